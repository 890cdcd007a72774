package kube_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/sim/workload"
)

// jobWith returns a Job whose container has these further fields, and mounts a volume with that source if there is one.
func jobWith(t *testing.T, container, volume string) *batchv1.Job {
	spec := fmt.Sprintf(`{restartPolicy: Never, containers: [{name: main, image: "app:1", %s}]}`, container)
	if volume != "" {
		spec = fmt.Sprintf(`{restartPolicy: Never, containers: [{name: main, image: "app:1", volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v, %s}]}`, volume)
	}
	j := &batchv1.Job{ObjectMeta: metaNamed("report")}
	require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &j.Spec.Template.Spec))
	return j
}

func envFrom(source string) string { return "env: [{name: P, valueFrom: {" + source + "}}]" }

func succeededPods(c kubernetes.Interface) int32 {
	return must(c.BatchV1().Jobs("default").Get(ctx, "report", metav1.GetOptions{})).Status.Succeeded
}

func eventMessages(c kubernetes.Interface) (messages string) {
	for _, e := range must(c.CoreV1().Events("default").List(ctx, metav1.ListOptions{})).Items {
		messages += e.Message + "\n"
	}
	return messages
}

// The messages are the kubelet's.
func TestStoredObjectsDecideWhetherAPodStarts(t *testing.T) {
	for name, c := range map[string]struct {
		container, volume string
		wantEvent         string // or "" if the pod starts
	}{
		"a Secret's key":          {container: envFrom("secretKeyRef: {name: db, key: password}")},
		"a misspelled key":        {container: envFrom("secretKeyRef: {name: db, key: pasword}"), wantEvent: "couldn't find key pasword in Secret default/db"},
		"an optional key":         {container: envFrom("secretKeyRef: {name: db, key: pasword, optional: true}")},
		"a Secret never created":  {container: envFrom("secretKeyRef: {name: other, key: pasword}")},
		"a deleted Secret":        {container: "envFrom: [{secretRef: {name: old}}]", wantEvent: `secret "old" not found`},
		"a deleted optional one":  {container: "envFrom: [{secretRef: {name: old, optional: true}}]"},
		"a token's key":           {container: envFrom("secretKeyRef: {name: robot, key: token}")},
		"a ConfigMap's key":       {container: envFrom("configMapKeyRef: {name: db, key: host}")},
		"binary data as variable": {container: envFrom("configMapKeyRef: {name: db, key: logo}"), wantEvent: "couldn't find key logo in ConfigMap default/db"},
		"binary data as file":     {volume: "configMap: {name: db, items: [{key: logo, path: a}]}"},
		"all keys as files":       {volume: "secret: {secretName: db}"},
		"the root certificate":    {volume: "configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: a}]}"},
		"a Secret's missing file": {volume: "secret: {secretName: db, items: [{key: host, path: a}]}", wantEvent: "references non-existent secret key: host"},
		"an optional file":        {volume: "secret: {secretName: db, optional: true, items: [{key: host, path: a}]}"},
		"a projected file": {
			volume: "projected: {sources: [{configMap: {name: db, items: [{key: port, path: a}]}}]}", wantEvent: "configmap references non-existent config key: port",
		},
	} {
		for _, kind := range []string{"server", "fake"} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				k := newCluster(t, workload.Succeed())
				var client kubernetes.Interface = k.Clientset()
				if kind == "server" {
					client = kubernetes.NewForConfigOrDie(k.RESTConfig())
				}
				secrets, create := client.CoreV1().Secrets("default"), metav1.CreateOptions{}
				must(secrets.Create(ctx, &corev1.Secret{ObjectMeta: metaNamed("db"), StringData: map[string]string{"password": "x"}}, create))
				must(secrets.Create(ctx, &corev1.Secret{ObjectMeta: metaNamed("old")}, create))
				require.NoError(t, secrets.Delete(ctx, "old", metav1.DeleteOptions{}))
				token := &corev1.Secret{ObjectMeta: metaNamed("robot"), Type: corev1.SecretTypeServiceAccountToken}
				token.Annotations = map[string]string{corev1.ServiceAccountNameKey: "default"}
				must(secrets.Create(ctx, token, create))
				must(client.CoreV1().ConfigMaps("default").Create(ctx, &corev1.ConfigMap{
					ObjectMeta: metaNamed("db"), Data: map[string]string{"host": "a"}, BinaryData: map[string][]byte{"logo": {1}},
				}, create))
				must(client.BatchV1().Jobs("default").Create(ctx, jobWith(t, c.container, c.volume), create))
				require.NoError(t, k.RunFor(time.Hour))
				assert.Equal(t, c.wantEvent == "", succeededPods(client) == 1)
				assert.Contains(t, eventMessages(client), c.wantEvent)
			})
		}
	}
}

func TestPodStartsOnceItsKeyExists(t *testing.T) {
	for name, j := range map[string]*batchv1.Job{
		"a variable": jobWith(t, envFrom("secretKeyRef: {name: db, key: password}"), ""),
		"a file":     jobWith(t, "", "secret: {secretName: db, items: [{key: password, path: a}]}"),
	} {
		k, c := serve(t, workload.Succeed())
		secrets := c.CoreV1().Secrets("default")
		must(secrets.Create(ctx, &corev1.Secret{ObjectMeta: metaNamed("db")}, metav1.CreateOptions{}))
		must(c.BatchV1().Jobs("default").Create(ctx, j, metav1.CreateOptions{}))
		filled := &corev1.Secret{ObjectMeta: metaNamed("db"), StringData: map[string]string{"password": "x"}}
		must(secrets.Update(ctx, filled, metav1.UpdateOptions{DryRun: []string{metav1.DryRunAll}}))
		require.NoError(t, k.RunFor(time.Hour))
		require.NoError(t, secrets.Delete(ctx, "db", metav1.DeleteOptions{}))
		require.NoError(t, k.RunFor(time.Hour))
		assert.Zero(t, succeededPods(c), name)

		must(secrets.Create(ctx, filled, metav1.CreateOptions{}))
		require.NoError(t, k.RunFor(5*time.Minute))
		assert.EqualValues(t, 1, succeededPods(c), name)
	}
}

func TestPodWithAnInvalidImageWaits(t *testing.T) {
	k, c := serve(t, nil)
	j := jobWith(t, "", "")
	j.Spec.Template.Spec.Containers[0].Image = "shop:"
	must(c.BatchV1().Jobs("default").Create(ctx, j, metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(time.Hour))
	pods := must(c.CoreV1().Pods("default").List(ctx, metav1.ListOptions{})).Items
	require.Len(t, pods, 1)
	assert.Equal(t, "InvalidImageName", pods[0].Status.ContainerStatuses[0].State.Waiting.Reason)
}

func TestSystemNamespacesGetTheRootCertificate(t *testing.T) {
	k, c := serve(t, nil)
	must(c.CoreV1().Namespaces().List(ctx, metav1.ListOptions{}))
	require.NoError(t, k.RunFor(0))
	var got []string
	for _, m := range must(c.CoreV1().ConfigMaps("").List(ctx, metav1.ListOptions{})).Items {
		got = append(got, m.Namespace+"/"+m.Name)
	}
	assert.Equal(t, []string{
		"default/kube-root-ca.crt", "kube-node-lease/kube-root-ca.crt", "kube-public/kube-root-ca.crt", "kube-system/kube-root-ca.crt",
	}, got)
}
