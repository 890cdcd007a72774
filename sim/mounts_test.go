package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

var missingObjects = []sim.Reference{{Kind: "Secret", Name: "s"}, {Kind: "ConfigMap", Name: "m"}, {Kind: "PersistentVolumeClaim", Name: "c"}}

// lackingObjects returns a cluster without the missingObjects, and with the Job "a".
func lackingObjects(t *testing.T, cadence bool, change ...func(*job.Job)) *sim.Cluster {
	return newCluster(t, sim.Config{
		Workload: succeedsAfter(time.Minute), Missing: missingObjects, Nodes: []sim.Node{{Name: "east"}}, KubeletCadence: cadence,
	}, task("a", change...))
}

func mounting(v pod.Volume) func(*job.Job) {
	return func(j *job.Job) {
		v.Name = "v"
		spec := &j.Spec.Template.Spec
		spec.NodeName, spec.Extra = "east", &pod.ExtraSpec{Volumes: []pod.Volume{v}}
		spec.Containers[0].Extra = &pod.ExtraContainer{VolumeMounts: []pod.VolumeMount{{Name: "v", MountPath: "/v"}}}
	}
}

func readingEnv(from pod.EnvVarSource) func(*job.Job) {
	return func(j *job.Job) { j.Spec.Template.Spec.Containers[0].Env = []pod.EnvVar{{Name: "A", ValueFrom: &from}} }
}

func readingEnvFrom(from pod.EnvFromSource) func(*job.Job) {
	return func(j *job.Job) {
		j.Spec.Template.Spec.Containers[0].Extra = &pod.ExtraContainer{EnvFrom: []pod.EnvFromSource{from}}
	}
}

func TestKubeletWaitsForMissingObjects(t *testing.T) {
	const config, creating, setUp = "CreateContainerConfigError", "ContainerCreating", `FailedMount: MountVolume.SetUp failed for volume "v" : `
	for _, tc := range []struct {
		change        func(*job.Job)
		reason, event string
		start         time.Duration // if the objects are created after 605s
	}{
		{readingEnv(pod.EnvVarSource{SecretKeyRef: &pod.KeySelector{Name: "s", Key: "k"}}), config, `Failed: Error: secret "s" not found`, 610},
		{readingEnv(pod.EnvVarSource{ConfigMapKeyRef: &pod.KeySelector{Name: "m", Key: "k"}}), config, `Failed: Error: configmap "m" not found`, 610},
		{readingEnvFrom(pod.EnvFromSource{SecretRef: &pod.EnvReference{Name: "s"}}), config, `Failed: Error: secret "s" not found`, 610},
		{readingEnvFrom(pod.EnvFromSource{ConfigMapRef: &pod.EnvReference{Name: "m"}}), config, `Failed: Error: configmap "m" not found`, 610},
		// 0.5s + 1s + ... + 64s + 4 × 122s = 615.5s
		{mounting(pod.Volume{Secret: &pod.SecretVolume{SecretName: "s"}}), creating, setUp + `secret "s" not found`, 615},
		{mounting(pod.Volume{ConfigMap: &pod.ConfigMapVolume{Name: "m"}}), creating, setUp + `configmap "m" not found`, 615},
		{mounting(pod.Volume{Projected: &pod.ProjectedVolume{Sources: []pod.VolumeProjection{
			{Secret: &pod.KeysProjection{Name: "s"}}, {ConfigMap: &pod.KeysProjection{Name: "m"}},
		}}}), creating, setUp + `[secret "s" not found, configmap "m" not found]`, 615},
		{mounting(pod.Volume{PersistentVolumeClaim: &pod.ClaimVolume{ClaimName: "c"}}), creating,
			"FailedMount: Unable to attach or mount volumes: unmounted volumes=[v], unattached volumes=[], failed to process volumes=[v]: " +
				`error processing PVC default/c: failed to fetch PVC from API server: persistentvolumeclaims "c" not found`, 610},
	} {
		for _, cadence := range []bool{false, true} {
			c := lackingObjects(t, cadence, tc.change)
			var idle *sim.IdleError
			require.ErrorAs(t, c.Run(), &idle, tc.event)
			assert.True(t, idle.Repeats)
			assert.False(t, c.JobGoesOn("default", "a"))
			require.NoError(t, c.RunFor(605*time.Second-c.Elapsed()))
			status := c.Pods("")[0].Status
			assert.Equal(t, tc.reason, status.ContainerStatuses[0].State.Waiting.Reason)
			assert.Equal(t, tc.reason == config, status.Condition(pod.ReadyToStartContainers).Status == jobsim.ConditionTrue)
			var events []string
			for _, e := range c.Events("") {
				events = append(events, e.Reason+": "+e.Message)
			}
			assert.Contains(t, events, tc.event)

			for _, r := range missingObjects {
				require.NoError(t, c.SetMissing(r, false))
			}
			assert.True(t, c.JobGoesOn("default", "a"))
			require.NoError(t, c.Run())
			status = c.Pods("")[0].Status
			require.Equal(t, pod.Succeeded, status.Phase)
			if !cadence {
				assert.Equal(t, tc.start*time.Second, status.ContainerStatuses[0].State.Terminated.StartedAt.Sub(*status.StartTime), tc.event)
			}
		}
	}
}

func TestKubeletNeedsNoOptionalOrUnusedObject(t *testing.T) {
	optional := new(true)
	for _, change := range [][]func(*job.Job){
		{readingEnv(pod.EnvVarSource{SecretKeyRef: &pod.KeySelector{Name: "s", Key: "k", Optional: optional}})},
		{readingEnvFrom(pod.EnvFromSource{ConfigMapRef: &pod.EnvReference{Name: "m", Optional: optional}})},
		{mounting(pod.Volume{Secret: &pod.SecretVolume{SecretName: "s", Optional: optional}})},
		{mounting(pod.Volume{Secret: &pod.SecretVolume{SecretName: "other"}})},
		{mounting(pod.Volume{Secret: &pod.SecretVolume{SecretName: "s"}}), func(j *job.Job) { j.Spec.Template.Spec.Containers[0].Extra = nil }},
	} {
		c := lackingObjects(t, false, change...)
		require.NoError(t, c.Run())
		assert.Less(t, c.Elapsed(), 70*time.Second)
	}
}

func TestDeadlineEndsTheWaitForAMissingObject(t *testing.T) {
	for _, needs := range []func(*job.Job){
		mounting(pod.Volume{Secret: &pod.SecretVolume{SecretName: "s"}}),
		readingEnvFrom(pod.EnvFromSource{SecretRef: &pod.EnvReference{Name: "s"}}),
	} {
		for _, deadline := range []func(*job.Job){
			func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(3600)) },
			func(j *job.Job) {
				j.Spec.Template.Spec.ActiveDeadlineSeconds, j.Spec.BackoffLimit = new(int64(3600)), new(int32(0))
			},
		} {
			c := lackingObjects(t, false, needs, deadline)
			require.NoError(t, c.Run())
			assert.EqualValues(t, 1, c.Job("default", "a").Status.Failed)
			assert.InDelta(t, 3600, c.Elapsed().Seconds(), 5)
		}
	}
}

func TestKubeletRestartRetriesAMountAtOnce(t *testing.T) {
	c := lackingObjects(t, false, mounting(pod.Volume{Secret: &pod.SecretVolume{SecretName: "s"}}))
	require.NoError(t, c.RunFor(500*time.Second))
	require.NoError(t, c.SetMissing(missingObjects[0], false))
	require.NoError(t, c.RestartKubelet("east"))
	require.NoError(t, c.RunFor(time.Second))
	assert.Equal(t, pod.Running, c.Pods("")[0].Status.Phase)
}
