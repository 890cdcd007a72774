package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func resultWith(t *testing.T, w workload.Workload, change func(*pod.Spec)) sim.Result {
	t.Helper()
	r, err := sim.RunJob(task("a", func(j *job.Job) { change(&j.Spec.Template.Spec) }), w)
	require.NoError(t, err)
	return r
}

func execProbe(command ...string) *pod.Probe {
	return &pod.Probe{Exec: &pod.ExecAction{Command: command}}
}

func TestEndlessContainerKeepsJobRunning(t *testing.T) {
	r := resultWith(t, workload.FromCommand(), func(s *pod.Spec) {
		s.Containers = append(s.Containers, pod.Container{Name: "shipper", Image: "busybox", Command: []string{"sh", "-c", "while true; do sleep 10; done"}})
	})
	assert.Equal(t, sim.JobRunning, r.Status)
	assert.Contains(t, r.String(), "still running container shipper")
}

func TestFailingStartupProbeOfSidecarIsFollowed(t *testing.T) {
	sidecar := func(s *pod.Spec) {
		s.InitContainers = []pod.Container{{
			Name: "proxy", Image: "busybox", RestartPolicy: new(pod.RestartAlways), Command: []string{"sleep", "infinity"}, StartupProbe: execProbe("false"),
		}}
	}
	r := resultWith(t, workload.FromCommand(), sidecar)
	assert.Equal(t, sim.JobRunning, r.Status)
	assert.Contains(t, r.String(), "sidecar proxy failed its startup probe")
	for _, run := range r.Runs {
		assert.Equal(t, "proxy", run.Container)
	}
	assert.Equal(t, job.Complete, resultWith(t, workload.OnProbe(workload.Health{}, workload.FromCommand()), sidecar).Status)
	assert.Equal(t, job.Complete, resultWith(t, workload.PerContainer(map[string]workload.Workload{"proxy": workload.Hang()}).Else(workload.Succeed()), sidecar).Status)
}

func TestEachExecProbeFollowsItsOwnCommand(t *testing.T) {
	for _, c := range []struct {
		liveness []string
		want     job.ConditionType
	}{
		{[]string{"true"}, job.Complete},
		{[]string{"./check"}, job.Complete},
		{[]string{"sleep", "0.5"}, job.Complete},
		{[]string{"sleep", "2"}, job.Failed},
		{[]string{"tail", "-f", "/dev/null"}, job.Failed},
		{[]string{"sh", "-c", "echo no; exit 1"}, job.Failed},
	} {
		r := resultWith(t, workload.FromCommand().Else(workload.After(time.Minute, workload.Succeed())), func(s *pod.Spec) {
			s.Containers[0].LivenessProbe, s.Containers[0].ReadinessProbe = execProbe(c.liveness...), execProbe("false")
		})
		assert.Equal(t, c.want, r.Status, "%q", c.liveness)
	}
}

func TestRunAsNonRootRefusesUserZero(t *testing.T) {
	yes, no, root, other := new(true), new(false), new(int64(0)), new(int64(1000))
	for i, c := range []struct {
		pod       pod.PodSecurityContext
		container pod.SecurityContext
		refused   bool
	}{
		{pod.PodSecurityContext{RunAsNonRoot: yes, RunAsUser: root}, pod.SecurityContext{}, true},
		{pod.PodSecurityContext{}, pod.SecurityContext{RunAsNonRoot: yes, RunAsUser: root}, true},
		{pod.PodSecurityContext{RunAsNonRoot: yes, RunAsUser: other}, pod.SecurityContext{RunAsUser: root}, true},
		{pod.PodSecurityContext{RunAsNonRoot: no, RunAsUser: root}, pod.SecurityContext{RunAsNonRoot: yes}, true},
		{pod.PodSecurityContext{RunAsNonRoot: yes, RunAsUser: root}, pod.SecurityContext{RunAsUser: other}, false},
		{pod.PodSecurityContext{RunAsNonRoot: yes, RunAsUser: root}, pod.SecurityContext{RunAsNonRoot: no}, false},
		{pod.PodSecurityContext{RunAsNonRoot: yes}, pod.SecurityContext{}, false},
	} {
		for _, isInit := range []bool{false, true} {
			r := resultWith(t, nil, func(s *pod.Spec) {
				s.Extra = &pod.ExtraSpec{SecurityContext: &c.pod}
				s.Containers[0].Extra = &pod.ExtraContainer{SecurityContext: &c.container}
				if isInit {
					s.InitContainers = s.Containers
					s.Containers = []pod.Container{{Name: "after", Image: "x", Extra: &pod.ExtraContainer{SecurityContext: &pod.SecurityContext{RunAsUser: other}}}}
				}
			})
			if !c.refused {
				assert.Equal(t, job.Complete, r.Status, i)
				continue
			}
			assert.Empty(t, r.Runs, i)
			assert.Contains(t, r.String(), "(CreateContainerConfigError: container's runAsUser breaks non-root policy)", i)
			assert.Contains(t, r.String(), "waits forever", i)
		}
	}
}
