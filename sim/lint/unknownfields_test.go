package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/workload"
)

func TestRulesThatAPlaceholderSilences(t *testing.T) {
	// In the paths, POD stands for the pod's spec, MAIN for its first container, and VAULT for the
	// start of an annotation of Vault.
	fullPath := strings.NewReplacer("POD", "spec.template.spec", "MAIN", "spec.template.spec.containers[0]",
		"VAULT", "spec.template.metadata.annotations.vault.hashicorp.com/agent")
	rules := []Rule{
		LimitUnreachable, DeadlineTooShort, LogsVanish, UncountedLimit, TTLTooShort, ForbidStarves, NeverFires,
		PodsRefused, NeverExits, RootUser, ProbeFails, ClockChange, BrokenCommand, NeededTooEarly, ReplaceStarves,
		InjectedSidecar, MisplacedAnnotation, FailedHookStays, ImmutableJob, HiddenExitCode,
	}
	trialsAnd := func(others ...Rule) []Rule {
		return append(others, DeadlineTooShort, ForbidStarves, ReplaceStarves)
	}
	for paths, want := range map[string][]Rule{
		"MAIN.image POD.nodeName spec.podFailurePolicy":                nil,
		"spec.activeDeadlineSeconds spec.parallelism spec.completions": trialsAnd(LimitUnreachable, TTLTooShort),
		"spec.backoffLimit spec.backoffLimitPerIndex":                  {LimitUnreachable, TTLTooShort},
		"POD.restartPolicy":                                                     {LimitUnreachable, TTLTooShort, UncountedLimit},
		"MAIN.command MAIN.args":                                                trialsAnd(NeverExits, BrokenCommand, HiddenExitCode),
		"MAIN.env POD.initContainers[0]":                                        trialsAnd(NeverExits),
		"POD.initContainers":                                                    trialsAnd(NeverExits, LimitUnreachable, TTLTooShort),
		"MAIN.restartPolicy":                                                    trialsAnd(NeverExits, LogsVanish, ProbeFails),
		"MAIN.startupProbe MAIN.livenessProbe.periodSeconds":                    trialsAnd(ProbeFails),
		"MAIN.readinessProbe POD.activeDeadlineSeconds POD.schedulerName":       trialsAnd(),
		"spec.successPolicy metadata.annotations.jobsim.dev/run-time":           trialsAnd(),
		"POD.terminationGracePeriodSeconds":                                     {ProbeFails},
		"spec.schedule":                                                         {ForbidStarves, ReplaceStarves},
		"spec.suspend":                                                          {NeverFires, NeededTooEarly, ReplaceStarves},
		"spec.timeZone":                                                         {ClockChange, ReplaceStarves},
		"spec.ttlSecondsAfterFinished":                                          {FailedHookStays, ImmutableJob},
		"metadata.namespace":                                                    {PodsRefused, NeededTooEarly},
		"metadata.annotations":                                                  {NeededTooEarly, ImmutableJob},
		"POD.priorityClassName":                                                 {PodsRefused, NeededTooEarly},
		"MAIN.resources.limits.cpu":                                             {PodsRefused},
		"POD.hostPID POD.shareProcessNamespace":                                 {NeverExits, InjectedSidecar},
		"POD.securityContext MAIN.securityContext":                              {RootUser},
		"MAIN.envFrom[0].secretRef.optional MAIN.envFrom[0].secretRef.name":     {NeededTooEarly},
		"POD.volumes[0].configMap.name POD.volumes[0].secret.secretName":        {NeededTooEarly},
		"POD.volumes[0].projected.sources[0].secret.name":                       {NeededTooEarly},
		"POD.volumes[0].persistentVolumeClaim.claimName POD.serviceAccountName": {NeededTooEarly},
		"spec.template.metadata":                                                {MisplacedAnnotation},
		"spec.template.metadata.annotations":                                    {MisplacedAnnotation, InjectedSidecar},
		"VAULT-pre-populate VAULT-enable-quit VAULT-cache-enable VAULT-inject-status": {InjectedSidecar},
		"spec.template.metadata.labels.sidecar.istio.io/inject POD.hostNetwork":       {InjectedSidecar},
	} {
		for path := range strings.FieldsSeq(paths) {
			t.Run(path, func(t *testing.T) {
				var s subject
				silenced := slices.DeleteFunc(slices.Clone(rules), func(rule Rule) bool {
					return !s.ruleReadsField(rule, fullPath.Replace(path))
				})
				assert.ElementsMatch(t, want, silenced)
			})
		}
	}
}

func TestAPlaceholderInARetrySettingMattersIfContainersMayFail(t *testing.T) {
	var s subject
	s.scriptedBehavior = workload.Succeed()
	for _, path := range []string{
		"spec.backoffLimit", "spec.backoffLimitPerIndex", "spec.template.spec.restartPolicy", "spec.podFailurePolicy",
		"spec.podReplacementPolicy", "spec.maxFailedIndexes", "spec.completionMode",
	} {
		t.Run(path, func(t *testing.T) {
			assert.True(t, s.ruleReadsField(DeadlineTooShort, path))
			assert.True(t, s.ruleReadsField(ForbidStarves, path))
			assert.False(t, s.ruleReadsField(NeverExits, path))
		})
	}
}

func TestCommandsThatAPlaceholderMayMakeEndless(t *testing.T) {
	for line, want := range map[string]bool{
		"$CMD": true, "${CMD} a": true, "{{ .Cmd }}": true, "/bin/sleep $N": true, "tail -n $N": true, "bash -e -c $CMD": true,
		"echo $A": false, "$DIR/run": false,
	} {
		t.Run(line, func(t *testing.T) { assert.Equal(t, want, placeholderDecidesHang.MatchString(line)) })
	}
}
