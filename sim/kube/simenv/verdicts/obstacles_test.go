package verdicts

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file tests the verdict on a Job whose pods cannot start.

// neverStarts matches the start of a report whose first failure names a cause in the rest of the line.
const neverStarts = "Job never starts, as in none.*Case none: [^\n]*\n *Job \\w+ cannot start its work: [^\n]*"

type podEdit = func(*corev1.PodSpec)

func needsKey(p *corev1.PodSpec) {
	selector := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: "db"}, Key: "password"}
	p.Containers[0].Env = []corev1.EnvVar{{Name: "PASSWORD", ValueFrom: &corev1.EnvVarSource{SecretKeyRef: selector}}}
}

func mountsKey(p *corev1.PodSpec) {
	source := &corev1.SecretVolumeSource{SecretName: "db", Items: []corev1.KeyToPath{{Key: "password", Path: "password"}}}
	p.Volumes = []corev1.Volume{{Name: "db", VolumeSource: corev1.VolumeSource{Secret: source}}}
	p.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "db", MountPath: "/db"}}
}

func runsMountedFile(p *corev1.PodSpec) {
	mountsKey(p)
	p.Containers[0].Command = []string{"/db/password"}
}

func lacksTag(p *corev1.PodSpec) { p.Containers[0].Image = "app:" }

func secretWith(keys ...string) *corev1.Secret {
	s := &corev1.Secret{ObjectMeta: meta("db"), StringData: map[string]string{}}
	for _, k := range keys {
		s.StringData[k] = "x"
	}
	return s
}

func quota(name corev1.ResourceName, limit string) *corev1.ResourceQuota {
	return &corev1.ResourceQuota{ObjectMeta: meta("quota"), Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{name: resource.MustParse(limit)}}}
}

// A startTest describes the undisturbed run of sound code whose Job has a deadline. That code is an operator if step
// is set. Otherwise it is a function, whose runs are quicker.
type startTest struct {
	pod     podEdit
	job     func(*batchv1.Job)
	fixture client.Object
	work    string // "succeed after 1m" if empty
	step    func(*round) string
	after   func(*round)
	with    func(*simenv.Scenario)
	want    string
}

func (test startTest) operator() operator {
	o := operator{step: test.step, after: test.after}
	if test.work != "" {
		o.work = workload.MustParseRun(test.work)
	}
	o.job = func(j *batchv1.Job) {
		j.Spec.ActiveDeadlineSeconds = new(int64(600))
		if test.pod != nil {
			test.pod(&j.Spec.Template.Spec)
		}
		if test.job != nil {
			test.job(j)
		}
	}
	return o.and(func(s *simenv.Scenario) {
		s.Search = explore.Search{Case: "none", Disruptions: explore.Named("pull")}
		if test.fixture != nil {
			createFirst(s, test.fixture)
		}
		if test.step == nil {
			s.Operator, s.Result = nil, nil
			s.Run = func(t testing.TB, c *simenv.Case) error {
				return runJob(t.Context(), c.Client, (&round{operator: o}).newJob("a"))
			}
		}
		if test.with != nil {
			test.with(s)
		}
	})
}

// createFirst makes the test create the object before its other objects.
func createFirst(s *simenv.Scenario, o client.Object) {
	create := s.Create
	s.Create = func(t testing.TB, c *simenv.Case) {
		exitOn(t, c.Client.Create(t.Context(), o.DeepCopyObject().(client.Object)))
		create(t, c)
	}
}

// suppliesKeyAfter returns a change with which the Secret gets its key in the background.
func suppliesKeyAfter(d time.Duration) func(*simenv.Scenario) {
	return func(s *simenv.Scenario) {
		create := s.Create
		s.Create = func(t testing.TB, c *simenv.Case) {
			time.AfterFunc(d, func() { exitOn(t, c.Client.Update(t.Context(), secretWith("password"))) })
			create(t, c)
		}
	}
}

// deletesSecretSoon makes the test delete the Secret after 30 seconds.
func deletesSecretSoon(s *simenv.Scenario) {
	create := s.Create
	s.Create = func(t testing.TB, c *simenv.Case) {
		time.AfterFunc(30*time.Second, func() { exitOn(t, c.Client.Delete(t.Context(), secretWith())) })
		create(t, c)
	}
}

// runJob creates the Job, and polls it until it has finished.
func runJob(ctx context.Context, c client.Client, j *batchv1.Job) error {
	if err := c.Create(ctx, j); err != nil {
		return err
	}
	for phaseOf(j) == running {
		time.Sleep(4 * time.Minute)
		if err := c.Get(ctx, key(j.Name), j); err != nil {
			return err
		}
	}
	if phaseOf(j) == failed {
		return errors.New("the Job failed")
	}
	return nil
}

func withoutResult(s *simenv.Scenario) { s.Result = nil }

func skipsNeverStarts(s *simenv.Scenario) { s.Search.Skip = []string{"job-never-starts"} }

func listsSecretAsMissing(s *simenv.Scenario) {
	s.Config.Missing = []sim.Reference{{Kind: "Secret", Name: "db"}}
}

func onlyIn(name string, edit podEdit) func(*batchv1.Job) {
	return func(j *batchv1.Job) {
		if j.Name == name {
			edit(&j.Spec.Template.Spec)
		}
	}
}

func TestJobThatCannotStart(t *testing.T) {
	const lacksKey = "couldn't find key password in Secret default/db"
	for _, test := range []struct {
		name string
		startTest
	}{
		{"key", startTest{pod: needsKey, fixture: secretWith(), want: lacksKey}},
		{"key-of-a-volume", startTest{pod: mountsKey, fixture: secretWith(), want: "non-existent secret key: password"}},
		{"key-of-an-init-container", startTest{fixture: secretWith(), want: lacksKey, pod: func(p *corev1.PodSpec) {
			needsKey(p)
			p.InitContainers, p.Containers = p.Containers, []corev1.Container{{Name: "other", Image: "app:1"}}
		}}},
		{"no-deadline", startTest{pod: needsKey, fixture: secretWith(), want: lacksKey, job: func(j *batchv1.Job) { j.Spec.ActiveDeadlineSeconds = nil }}},
		{"deadline-of-the-pod", startTest{fixture: secretWith(), want: lacksKey, pod: func(p *corev1.PodSpec) {
			needsKey(p)
			p.ActiveDeadlineSeconds = new(int64(60))
		}}},
		{"check", startTest{pod: lacksTag, want: `"app:"`, with: func(s *simenv.Scenario) { s.Check = func(testing.TB, *simenv.Case) {} }}},
		{"no-result", startTest{step: sound, pod: needsKey, fixture: secretWith(), want: lacksKey, with: withoutResult}},
		{"ttl", startTest{pod: needsKey, fixture: secretWith(), want: lacksKey, job: ttl(time.Minute)}},
		{"created-missing-secret", startTest{pod: needsKey, fixture: secretWith(), want: lacksKey, with: listsSecretAsMissing}},
		{"unrelated-missing-secret", startTest{pod: lacksTag, want: `"app:"`, with: listsSecretAsMissing}},
		{"root-user", startTest{want: "runAsNonRoot", pod: func(p *corev1.PodSpec) {
			p.SecurityContext = &corev1.PodSecurityContext{RunAsNonRoot: new(true), RunAsUser: new(int64(0))}
		}}},
		{"not-executable", startTest{pod: runsMountedFile, fixture: secretWith("password"), want: "execute bit"}},
		{"quota", startTest{fixture: quota("requests.cpu", "1"), want: "failed quota"}},
		{"quota-after-one-pod", startTest{fixture: quota("count/pods", "1"), want: "exceeded quota", job: func(j *batchv1.Job) { j.Spec.Completions = new(int32(2)) }}},
		{"invalid-pod", startTest{want: "matchLabelKeys", job: func(j *batchv1.Job) {
			j.Spec.Template.Labels = map[string]string{"app": "a"}
			j.Spec.Template.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
				MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: corev1.ScheduleAnyway,
				LabelSelector: &metav1.LabelSelector{MatchLabels: j.Spec.Template.Labels}, MatchLabelKeys: []string{"app"},
			}}
		}}},
		{"no-parallelism", startTest{want: "no pod was created", job: func(j *batchv1.Job) { j.Spec.Parallelism = new(int32(0)) }}},
		{"gate", startTest{want: "gates", pod: func(p *corev1.PodSpec) { p.SchedulingGates = []corev1.PodSchedulingGate{{Name: "example.com/hold"}} }}},
		{"no-node-fits", startTest{want: "didn't match", with: withZonedNode, pod: func(p *corev1.PodSpec) { p.NodeSelector = map[string]string{"zone": "b"} }}},
		{"missing-node", startTest{want: "node other does not exist", with: withZonedNode, pod: func(p *corev1.PodSpec) { p.NodeName = "other" }}},
		{"rejected", startTest{want: "NodeAffinity", with: withZonedNode, pod: func(p *corev1.PodSpec) {
			p.NodeName, p.NodeSelector = "one", map[string]string{"zone": "b"}
		}}},
		{"ignored-job", startTest{step: ignoresSecond, job: onlyIn("b", lacksTag), want: `"app:"`}},
	} {
		search(t, "bug/"+test.name, neverStarts+test.want, test.operator())
	}
}

func withZonedNode(s *simenv.Scenario) {
	s.Config.Nodes = []sim.Node{{Name: "one", Labels: map[string]string{"zone": "a"}}}
}

func TestJobThatMayStart(t *testing.T) {
	retries := func(r *round) string {
		if phase := r.run("a"); phase != failed {
			return phase
		}
		return r.run("a-2")
	}
	for _, test := range []struct {
		name string
		startTest
	}{
		{"supplied-key", startTest{pod: needsKey, fixture: secretWith("password")}},
		{"skipped", startTest{pod: needsKey, fixture: secretWith(), with: skipsNeverStarts}},
		{"accepted", startTest{pod: lacksTag, with: func(s *simenv.Scenario) { s.AcceptError = func(error) bool { return true } }}},
		{"listed-as-missing", startTest{pod: needsKey, with: listsSecretAsMissing}},
		{"account-listed-as-missing", startTest{with: func(s *simenv.Scenario) { s.Config.Missing = []sim.Reference{{Kind: "ServiceAccount"}} }}},
		{"fail", startTest{work: "fail"}},
		{"hang", startTest{work: "hang"}},
		{"pull", startTest{work: "imageCannotBePulled"}},
		{"config-map", startTest{work: "configMapMissing settings"}},
		{"rejected", startTest{work: `podRejected UnexpectedAdmissionError "no healthy devices"`}},
		{"optional-key", startTest{work: "fail", fixture: secretWith(), pod: func(p *corev1.PodSpec) {
			needsKey(p)
			p.Containers[0].Env[0].ValueFrom.SecretKeyRef.Optional = new(true)
		}}},
		{"unmounted-volume", startTest{work: "fail", fixture: secretWith(), pod: func(p *corev1.PodSpec) {
			mountsKey(p)
			p.Containers[0].VolumeMounts = nil
		}}},
		{"uncreated-secret", startTest{work: "fail", pod: needsKey}},
		{"placeholder", startTest{work: "fail", pod: func(p *corev1.PodSpec) { p.Containers[0].Image = "app:${TAG}" }}},
		{"late-key", startTest{work: "fail", pod: needsKey, fixture: secretWith(), with: suppliesKeyAfter(90 * time.Second)}},
		{"late-key-of-a-volume", startTest{work: "hang", pod: mountsKey, fixture: secretWith(), with: suppliesKeyAfter(90 * time.Second)}},
		{"key-for-the-retry", startTest{step: retries, pod: needsKey, fixture: secretWith(), with: suppliesKeyAfter(11 * time.Minute)}},
		{"secret-deleted-afterwards", startTest{step: sound, work: "fail", pod: needsKey, fixture: secretWith("password"), after: func(r *round) { r.remove(secretWith()) }}},
		{"secret-deleted-before-a-restart", startTest{work: "fail after 1m", fixture: secretWith("password"), with: deletesSecretSoon, pod: func(p *corev1.PodSpec) {
			needsKey(p)
			p.RestartPolicy = corev1.RestartPolicyOnFailure
		}}},
		{"lifted", startTest{work: "fail after 1m", pod: runsMountedFile, fixture: secretWith("password"), job: liftsNotExecutable}},
		{"lifted-and-succeeds", startTest{pod: runsMountedFile, fixture: secretWith("password"), job: liftsNotExecutable}},
		{"tight-quota", startTest{work: "hang", fixture: quota("pods", "1"), job: func(j *batchv1.Job) { j.Spec.Parallelism = new(int32(2)) }}},
		{"behind-a-hung-job", startTest{work: "hang", step: needsBoth, fixture: quota("pods", "1")}},
		{"behind-a-running-job", startTest{work: "succeed after 5m", step: needsBoth, fixture: quota("pods", "1"), with: func(s *simenv.Scenario) {
			s.Result, s.For = nil, time.Minute
		}}},
		{"optional-job", startTest{step: ignoresSecond, job: onlyIn("b", lacksTag), with: func(s *simenv.Scenario) { s.AnyJob = true }}},
		{"repaired-by-an-edit", startTest{step: afterEdit("", runsB).step, job: onlyIn("a", lacksTag), with: func(s *simenv.Scenario) {
			edited(s)
			s.Result, s.Check = nil, nil
		}}},
	} {
		search(t, "fixed/"+test.name, "", test.operator())
	}
}

func liftsNotExecutable(j *batchv1.Job) {
	j.Annotations = map[string]string{"jobsim.dev/lint-ignore": "not-executable"}
}

// Once its Job starts, the search sees that the operator never reports a success.
func TestBugBehindAJobThatCannotStart(t *testing.T) {
	mute := func(r *round) string {
		if phase := sound(r); phase != done {
			return phase
		}
		return running
	}
	search(t, "bug/empty-secret", neverStarts, startTest{step: mute, pod: needsKey, fixture: secretWith()}.operator())
	search(t, "bug/supplied-key", "never reports, as in none", startTest{step: mute, pod: needsKey, fixture: secretWith("password")}.operator())

	skipped := startTest{pod: lacksTag, with: func(s *simenv.Scenario) {
		s.Search = explore.Search{Disruptions: explore.Named("fail-always")}
		skipsNeverStarts(s)
	}}
	search(t, "fixed/skipped-in-a-search", "", skipped.operator())
}

// timesOut returns a test of a function that runs the named Jobs in turn, and waits two minutes for each. After a timeout,
// it sends the requests. The test has a Check, so the timeout itself is allowed.
func (test startTest) timesOut(names string, requests ...cleanup) operator {
	o := test.operator()
	run := func(t testing.TB, c *simenv.Case) error {
		for _, name := range strings.Fields(names) {
			j := (&round{operator: o}).newJob(name)
			exitOn(t, c.Client.Create(t.Context(), j))
			time.Sleep(2 * time.Minute)
			exitOn(t, c.Client.Get(t.Context(), key(name), j))
			if phaseOf(j) != done {
				for _, send := range requests {
					exitOn(t, send(t.Context(), c.Client, j))
				}
				return context.DeadlineExceeded
			}
		}
		return nil
	}
	timed := o
	timed.with = func(s *simenv.Scenario) {
		o.with(s)
		s.Run, s.Check = run, func(testing.TB, *simenv.Case) {}
	}
	return timed
}

// The wait ends before the Job's deadline, so the Job neither fails nor is stuck.
func TestJobThatIsGivenUpBeforeItStarts(t *testing.T) {
	const lacksKey = neverStarts + "couldn't find key password"
	deletes := deletesJob(client.PropagationPolicy("Background"))
	blocked := startTest{pod: needsKey, fixture: secretWith()}
	search(t, "bug/deleted", lacksKey, blocked.timesOut("a", deletes))
	search(t, "bug/second-step", lacksKey, startTest{job: onlyIn("b", needsKey), fixture: secretWith()}.timesOut("a b"))
	search(t, "fixed/supplied-key", "", startTest{pod: needsKey, fixture: secretWith("password")}.timesOut("a", deletes))
	search(t, "fixed/slow-job", "", startTest{work: "hang"}.timesOut("a", deletes))
	blocked.with = skipsNeverStarts
	search(t, "fixed/skipped", "", blocked.timesOut("a", deletes))

	blocked.step = sound
	blocked.with = func(s *simenv.Scenario) { s.Result, s.For = nil, time.Minute }
	search(t, "bug/short-case", lacksKey, blocked.operator())

	fallsBack := func(r *round) string {
		if r.Data["fallback"] == "" {
			r.ensure("a")
			time.Sleep(time.Minute)
			r.remove(r.newJob("a"))
			r.Data["fallback"] = "b"
		}
		return r.run("b")
	}
	search(t, "fixed/falls-back", "", startTest{step: fallsBack, job: onlyIn("a", needsKey), fixture: secretWith(), with: withoutResult}.operator())
}
