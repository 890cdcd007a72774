package load_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
)

// placedJob returns a Job whose pods have the label app with its name, and sleep for 100 seconds.
func placedJob(name, spec, podSpec string) string {
	return "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: " + name + "}, spec: {" + spec + "template: {metadata: {labels: {app: " + name + "}}, " +
		"spec: {" + podSpec + "restartPolicy: Never, containers: [{name: main, image: app, command: [sleep, '100']}]}}}}\n"
}

func clusterWith(fields string) string {
	return "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, " + fields + "}\n"
}

func TestWhatAnUndescribedClusterHas(t *testing.T) {
	const (
		onNAS     = "nodeSelector: {kubernetes.io/hostname: nas}, "
		required  = "requiredDuringSchedulingIgnoredDuringExecution"
		byHost    = "topologyKey: kubernetes.io/hostname, "
		server    = "labelSelector: {matchLabels: {app: server}}"
		twoAtOnce = "parallelism: 2, completions: 2, activeDeadlineSeconds: 150, "
	)
	beside := func(term string) string {
		return "affinity: {podAffinity: {" + required + ": [{" + byHost + term + "}]}}, "
	}
	apartBy := func(key string) string {
		return "podAntiAffinity: {" + required + ": [{topologyKey: " + key + ", labelSelector: {matchLabels: {app: a}}}]}"
	}
	inZones := func(terms ...string) string {
		for i, values := range terms {
			terms[i] = "{matchExpressions: [{key: zone, operator: In, values: [" + values + "]}]}"
		}
		return "affinity: {nodeAffinity: {" + required + ": {nodeSelectorTerms: [" + strings.Join(terms, ", ") + "]}}, "
	}
	deployment := func(replicas, app string) string {
		return "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {replicas: " + replicas + ", template: {metadata: {labels: {app: " + app + "}}}}}\n"
	}
	client := placedJob("a", "", beside(server))
	for name, c := range map[string]struct {
		input          string
		config         sim.Config
		completes      bool
		wantAssumption string
	}{
		"a named node": {input: placedJob("a", "", onNAS), completes: true, wantAssumption: "assuming a node named nas for job a"},
		"a name in matchFields": {
			input:          placedJob("a", "", "affinity: {nodeAffinity: {"+required+": {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [nas]}]}]}}}, "),
			completes:      true,
			wantAssumption: "assuming a node named nas for job a",
		},
		"listed nodes":           {input: placedJob("a", "", onNAS) + clusterWith("nodes: [{name: other}]")},
		"a node that comes late": {input: placedJob("a", "activeDeadlineSeconds: 200, ", onNAS) + clusterWith("steps: [{at: 5m, addNode: nas}]")},
		"a step in Go": {
			input:  placedJob("a", "activeDeadlineSeconds: 200, ", onNAS),
			config: sim.Config{Steps: []sim.Step{{At: 5 * time.Minute, Do: func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "nas"}) }}}},
		},

		"a lock by operating system": {input: placedJob("a", twoAtOnce, "affinity: {"+apartBy("kubernetes.io/os")+"}, ")},
		"separate zones":             {input: placedJob("a", twoAtOnce, "affinity: {"+apartBy("zone")+"}, "), completes: true},
		"separate zones in one zone": {input: placedJob("a", twoAtOnce, "nodeSelector: {zone: west}, affinity: {"+apartBy("zone")+"}, ")},
		"an affinity for one zone":   {input: placedJob("a", twoAtOnce, inZones("west")+apartBy("zone")+"}, ")},
		"two terms for one zone":     {input: placedJob("a", twoAtOnce, inZones("west", "west")+apartBy("zone")+"}, ")},
		"an affinity for two zones":  {input: placedJob("a", twoAtOnce, inZones("west, east")+apartBy("zone")+"}, "), completes: true},
		"a term for each zone":       {input: placedJob("a", twoAtOnce, inZones("west", "east")+apartBy("zone")+"}, "), completes: true},
		"separate nodes in one zone": {input: placedJob("a", twoAtOnce, inZones("west")+apartBy("kubernetes.io/hostname")+"}, "), completes: true},
		"separate nodes on one node": {
			input:          placedJob("a", twoAtOnce, onNAS+"affinity: {"+apartBy("kubernetes.io/hostname")+"}, "),
			wantAssumption: "assuming a node named nas",
		},
		"separate nodes beside one pod": {
			input: placedJob("server", "", "") + placedJob("a", twoAtOnce, strings.Replace(beside(server), "{", "{"+apartBy("kubernetes.io/hostname")+", ", 1)),
		},

		"an application": {input: client, completes: true, wantAssumption: "assuming that an application with the labels app=server runs a pod"},
		"expressions and another namespace": {
			input: placedJob("a", "", beside("namespaces: [shop], labelSelector: {matchExpressions: "+
				"[{key: app, operator: In, values: [web, db]}, {key: tier, operator: Exists}, {key: old, operator: DoesNotExist}]}")),
			completes:      true,
			wantAssumption: "an application with the labels app=web,tier=any runs",
		},
		"labels that no pod can have":    {input: placedJob("a", "", beside("labelSelector: {matchLabels: {app: db}, matchExpressions: [{key: app, operator: DoesNotExist}]}"))},
		"a Job that ends too early":      {input: placedJob("server", "", "") + placedJob("a", "completions: 3, ", beside(server))},
		"another Deployment":             {input: client + deployment("1", "shop")},
		"a Deployment without replicas":  {input: client + deployment("0", "server")},
		"no application on listed nodes": {input: client + clusterWith("nodes: [{name: a}]")},
	} {
		t.Run(name, func(t *testing.T) {
			in := loadFolder(t, load.Loader{}, map[string]string{"in.yaml": c.input})
			run, err := in.Prepare(load.Options{Config: c.config})
			require.NoError(t, err)
			var assumed string
			for _, a := range run.Assumptions {
				if a.Kind == load.AssumedPlatform || a.Kind == load.AssumedNeighbor {
					assumed += a.String()
				}
			}
			assert.Contains(t, assumed, c.wantAssumption)
			assert.Equal(t, c.wantAssumption == "", assumed == "", assumed)

			cluster, err := in.Cluster(c.config)
			require.NoError(t, err)
			assert.Equal(t, c.completes, strings.HasPrefix(strings.Join(completedJobs(t, cluster), ","), "a"), cluster.Explain())
		})
	}
}

func TestRemovedNodeIsNotAssumedAgain(t *testing.T) {
	in := loadFolder(t, load.Loader{}, map[string]string{"in.yaml": placedJob("a", "", "nodeSelector: {kubernetes.io/hostname: nas}, ")})
	c, err := in.Cluster(sim.Config{})
	require.NoError(t, err)
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.RemoveNode("nas"))
	assert.Empty(t, completedJobs(t, c))

	require.NoError(t, c.AddNode(sim.Node{Name: "nas"}))
	assert.Equal(t, []string{"a"}, completedJobs(t, c))
}
