package job_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// templateChanges validates an update of a Job's pod spec, and returns only the "field is immutable" errors. The
// arguments old and now hold the pod spec before and after the update, as YAML. The patch is applied to both versions
// of the Job, for example to suspend it.
func templateChanges(t *testing.T, patch, old, now string) (refused []*jobsim.FieldError) {
	t.Helper()
	with := func(spec string) *job.Job {
		j := stored(t, patch)
		j.Spec.Template.Spec = pod.Spec{Containers: []pod.Container{{Name: "pi", Image: "perl:5.34"}}}
		require.NoError(t, yaml.Unmarshal([]byte(spec), &j.Spec.Template.Spec), spec)
		return j
	}
	for _, err := range job.ValidateUpdate(with(now), with(old)) {
		if err.Detail == "field is immutable" {
			refused = append(refused, err)
		}
	}
	return refused
}

// The scheduling fields and container resources of a pod template may change only while the Job is suspended
// (KEP-2926, KEP-5440).
func TestWhatMayChangeOfATemplate(t *testing.T) {
	const near = `podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {}}]}`
	const nodes = `nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}`
	const one = `containers: [{name: a, image: x, resources: {limits: {cpu: 1}}}]`
	for _, c := range []struct {
		old, now string
		may      bool
		why      string
	}{
		{``, `{nodeSelector: {a: b}, tolerations: [{operator: Exists}], schedulingGates: [{name: g}]}`, true, "scheduling fields may change"},
		{``, `affinity: {` + nodes + `}`, true, "node affinity may be added"},
		{`affinity: {` + nodes + `}`, ``, true, "node affinity may be removed"},
		{`affinity: {` + near + `}`, `affinity: {` + near + `, ` + nodes + `}`, true, "node affinity may be added next to an unchanged pod affinity"},
		{``, `affinity: {` + near + `}`, false, "pod affinity may not be added"},
		{`affinity: {` + near + `, ` + nodes + `}`, ``, false, "pod affinity may not be removed together with node affinity"},
		{`affinity: {` + near + `}`, `affinity: {}`, false, "pod affinity may not be removed by itself"},
		{one, `containers: [{name: a, image: x, resources: {limits: {cpu: 2}, requests: {memory: 1Gi}}}]`, true, "a container's resources may change"},
		{`{` + one + `, initContainers: [{name: i, image: x}]}`, `{` + one + `, initContainers: [{name: i, image: x, resources: {limits: {cpu: 1}}}]}`, true, "an init container's resources may change"},
		{one, `containers: [{name: b, image: x, resources: {limits: {cpu: 2}}}]`, false, "a container's name may not change"},
		{one, `containers: [{name: a, image: y, resources: {limits: {cpu: 2}}}]`, false, "a container's image may not change"},
		{one, `containers: [{name: a, image: x}, {name: b, image: x}]`, false, "the number of containers may not change"},
	} {
		assert.Equal(t, c.may, len(templateChanges(t, suspended, c.old, c.now)) == 0, c.why)
		assert.NotEmpty(t, templateChanges(t, ``, c.old, c.now), "not of a Job that runs: %s", c.why)
	}
	assert.Empty(t, templateChanges(t, ``, one, `containers: [{name: a, image: x, resources: {limits: {cpu: 1000m}}}]`),
		"the same amount, written in another way")

	labelled := stored(t)
	labelled.Spec.Template.Labels["a"] = "b"
	assert.NotEmpty(t, job.ValidateUpdate(labelled, stored(t)), "a label")
}

func TestARefusedTemplateIsShownWithTheNamesOfItsGoType(t *testing.T) {
	errs := templateChanges(t, ``, ``, `{tolerations: [{key: a, operator: Exists}], schedulingGates: [{name: g}],
  affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {a: b}}}]}},
  containers: [{name: a, image: x, args: [], env: [{name: A, value: "<"}], resources: {limits: {cpu: 1}}}]}`)
	require.Len(t, errs, 1)
	for _, part := range []string{
		`"Tolerations":[{"Key":"a","Operator":"Exists","Value":"","Effect":"","TolerationSeconds":null}]`,
		`"SchedulingGates":[{"Name":"g"}]`,
		`"Affinity":{"NodeAffinity":null,"PodAffinity":{"RequiredDuringSchedulingIgnoredDuringExecution":[{"LabelSelector":{"matchLabels":{"a":"b"}},"Namespaces":null,"TopologyKey":"zone","NamespaceSelector":null,"MatchLabelKeys":null,"MismatchLabelKeys":null}],"PreferredDuringSchedulingIgnoredDuringExecution":null},"PodAntiAffinity":null}`,
		`"Command":null,"Args":[],`, // a nil list is shown as null, and an empty list as []
		`"Env":[{"Name":"A","Value":"\u003c","ValueFrom":null}]`,
		`"Resources":{"Limits":{"cpu":"1"},"Requests":null,"Claims":null}`,
	} {
		assert.Contains(t, errs[0].BadValue, part)
	}
}

func TestARefusedTemplateShowsProbesAndHooks(t *testing.T) {
	errs := templateChanges(t, ``, ``, `containers: [{name: a, image: x, lifecycle: {preStop: {sleep: {seconds: 3}}},
  livenessProbe: {grpc: {port: 81, service: s}, periodSeconds: 7}, readinessProbe: {httpGet: {path: /ready, port: 80}}}]`)
	require.Len(t, errs, 1)
	for _, part := range []string{
		`"LivenessProbe":{"Exec":null,"HTTPGet":null,"TCPSocket":null,"GRPC":{"Port":81,"Service":"s",`,
		`"PeriodSeconds":7,`,
		`"ReadinessProbe":{"Exec":null,"HTTPGet":{"Path":"/ready","Port":80,`,
		`"StartupProbe":null`,
		`"Lifecycle":{"PostStart":null,"PreStop":{"Exec":null,"HTTPGet":null,"TCPSocket":null,"Sleep":{"Seconds":3}}`,
	} {
		assert.Contains(t, errs[0].BadValue, part)
	}
}

func TestChangesToTheTemplateOfASuspendedJob(t *testing.T) {
	assert.Empty(t, templateChanges(t, suspended, ``, `affinity: {}`), "an empty affinity may be added")
	assert.Len(t, templateChanges(t, suspended, `initContainers: [{name: i, image: x}]`, ``), 1, "a container may not be removed")

	old := stored(t, suspended)
	j := stored(t, suspended, `spec: {template: {spec: {containers: [{name: pi, image: "perl:5.34", resources: {limits: {cpu: 1}}}]}}}`)
	assert.Empty(t, job.ValidateUpdate(j, old))
	assert.Equal(t, stored(t, suspended), old, "the stored Job keeps its resources")
}
