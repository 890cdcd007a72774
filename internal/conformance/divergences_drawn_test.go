package conformance

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// drawnDivergences are past differences that reproduce only with the exact generated times. A feature's
// random values depend only on the seed and its name, so new features do not change these scenarios.
var drawnDivergences = []struct {
	seed           uint64
	features, name string
}{
	{0x341f875aad6d7f2f, "many pods;two nodes;node lost again;another Job;another pod evicted", "a node that is back before it was missed has no pod tried again"},
	{0xd72c34857812794b, "pods that always fail;two nodes;node lost;node lost again;another Job;a Job of the same name in another namespace", "the taint that evicts is a change of a node"},
	{0x532a9ac5f054c202, "suspended at first;matchExpressions in the selector;an index without its pod;limit and deadline in one sync;slow start;refused at first;suspended again;deadline cleared;pod evicted;stray pod;two actions at one moment;controller sees changes late;resized again and again", "any deletion of a sync may be the last event before they are dropped"},
	{0x0250574f2f9814b9, "many pods;parallelism 0 at first;completions and parallelism changed together again;two nodes;scaled up and down", "a pod gets the name of one that is gone"},
	{0x083580f36e5facd0, "many failures in a row;another Job;a Job of the same name in another namespace", "a pod gets the name of one in another namespace"},
	{0x09d68e35bdcf62f2, "parallelism;ttlSecondsAfterFinished;image errors;slow start;uneven nodes;job deleted, foreground;controller sees changes late;creation of pods fails;pods edited at will", "a pod is created for a Job that waits for its dependents, just after one has gone"},
	{0x0ec38d4e2e00ae7a, "many pods;backoffLimit;restartPolicy OnFailure;an index without its pod;failing pods;long runs;slow start;made anew;a Job with the same selector in another namespace", "the last deletion that is reported is a repeat on one side alone"},
	{0x0519468f825b5aaf, "many pods;few pods counted a sync;ttl changed;some calls for pods fail", "a pod whose release fails again is among the few that a sync takes"},
	{0x8b34f2983e62caf2, "many pods;restartPolicy OnFailure;init container;failing pods;made anew;some calls for pods fail", "orphans are released in an order, and the first calls fail"},
	{0x2aaf73f25608949c, "completions;sidecar that ends;another Job with the same selector;stray pod;some calls for pods fail", "a pod is adopted, deleted and released in one sync"},
	{0x8feb205d7361f1d3, "many pods;few pods counted a sync;pod deleted at once;pod edited;job deleted, orphan", "a sync releases active pods before they are orphaned"},
	{0x0090b6bc014dff5a, "podFailurePolicy;made anew;another Job with the same selector;some calls for pods fail", "pods are adopted in an order, and one of the calls fails"},
	{0xabebb10c2baf88b1, "restartPolicy OnFailure;two containers;sidecar;config errors;node rebooted;another Job with the same selector", "two containers of a pod can be created at one moment, after a reboot"},
	{0xdb5b8e26d4b75a3e, "restartPolicy OnFailure;activeDeadlineSeconds;init container;pods that always fail;equal behaviors;config errors;node rebooted;refused at first", "a kubelet that can create a container after a reboot looks once"},
	{0x7fd60dd079c56ef2, "two containers;maxFailedIndexes;equal behaviors;config errors;full node;node rebooted;refused at first", "a reboot lets two containers be created that never ran"},
	{0x0c675244437e7b13, "many pods;equal behaviors;config errors;node lost again;another Job with the same selector;pod released and returned;job deleted, orphan", "a Job adopts pods that were released as orphans, and deletes its own as surplus"},
	{0x0a3895deede1cb0f, "many pods;pod activeDeadlineSeconds;full node;node lost again;made anew;another Job;controller sees changes late", "a late controller syncs a Job that is gone before it releases its pods"},
	{0x31f52e6af492aa61, "many pods;ttlSecondsAfterFinished;limit and deadline in one sync;slow scheduling;pod released;two actions at one moment;controller sees changes late;resized again and again", "a pod is gone with the patch that orphans it: the answer names no Job, which waits for nothing"},
	{0x392fa91fb44b2a50, "parallelism 0 at first;image errors;slow start;refused at first;suspended and scaled in one edit;pod released;controller sees changes late", "a Job past its deadline does not wait for a pod that is gone as it is orphaned"},
	{0x5ac0547b7151b6ba, "finalizers of the template;two nodes;node lost;resumed;scaled up and down;pod deleted;another pod deleted;pod quota", "pods that end when they are overdue count for the quota until it is worked out anew"},
	{0x12db156ac5adb3cb, "pod activeDeadlineSeconds;limit and deadline in one sync;slow start;slow scheduling;short back-off;node lost again;another Job with the same selector;another Job, without pods;policy changed;another pod evicted;controller restarted;job deleted, foreground;controller sees changes late", "the garbage collector finds nothing to do before a late sync creates a pod"},
	{0xac77d165c8c6e586, "many pods;manualSelector;maxFailedIndexes;failing pods;few pods counted a sync;other batch period;made anew", "an Indexed Job adopts many pods that have ended, and counts few of them"},
	{0x51e9bcb9abf8772a, "long runs;another Job with the same selector;another pod evicted;another stray pod;controller sees changes late;some calls for pods fail", "a late controller adopts one pod for two Jobs, and the second call is refused and times out"},
	{0xdd3fde7d2bcfc2a3, "parallelism;finalizers of the template;ttlSecondsAfterFinished;podFailurePolicy;an index without its pod;pods that always fail;few pods counted a sync;pod released and returned", "a pod fails the Job that adopts it, and is not among the few that are counted"},
	{0xa555298efc937b53, "parallelism;backoffLimit;pod activeDeadlineSeconds;slow start;uneven nodes;few creations and deletions a sync;another Job of the same name;limit changed;another pod deleted", "a sync comes between the deadlines of two pods at one moment"},
}

func TestDrawnDivergences(t *testing.T) {
	for _, d := range drawnDivergences {
		t.Run(d.name, func(t *testing.T) {
			with := strings.Split(d.features, ";")
			others := slices.DeleteFunc(scenario.FeatureNames(), func(name string) bool { return slices.Contains(with, name) })
			s := scenario.GenerateWith(d.seed, with, others...)
			require.ElementsMatch(t, with, s.Features)
			_, diff := compare(t, s, nil)
			require.Empty(t, diff)
		})
	}
}

// TestDrawnCronDivergences reruns the random CronJob scenarios on which jobsim once differed from Kubernetes.
func TestDrawnCronDivergences(t *testing.T) {
	for name, seed := range map[string]uint64{
		"SuccessfulDelete before a crash, with an edited CronJob": 0xa46fff58ca6b1dd9,
		"SuccessfulDelete before a crash, with calls that fail":   0x0765db5072310c65,
	} {
		t.Run(name, func(t *testing.T) {
			s := scenario.GenerateCron(seed, nil)
			require.NotNil(t, s.CronJobController.Crash)
			_, diff := compare(t, s, nil)
			require.Empty(t, diff)
		})
	}
}
