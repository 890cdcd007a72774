package clienttest

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

var binaries = flag.String("binaries", "", "a `folder` with etcd and kube-apiserver, for TestRequestsToKubernetes")

// abbreviations expands the names in testdata/requests.txt.
var abbreviations = strings.NewReplacer(
	"$CORE", "/api/v1/namespaces/default",
	"$NAMESPACES", "/api/v1/namespaces",
	"$JOBS", "/apis/batch/v1/namespaces/default/jobs",
	"$CRONJOBS", "/apis/batch/v1/namespaces/default/cronjobs",
	"$REPORTS", "/apis/example.com/v1/namespaces/default/reports",
	"$APPS", "/apis/apps/v1/namespaces/default",
	"$RBAC", "/apis/rbac.authorization.k8s.io/v1",
	"$JOB", `"apiVersion":"batch/v1","kind":"Job"`,
	"$REPORT", `"apiVersion":"example.com/v1","kind":"Report"`,
	"$OWNER", `"apiVersion":"v1","kind":"Secret","name":"s","uid":"1"`,
	"$POD", podSpec,
	"$SPEC", `"spec":{"template":{"spec":{`+podSpec+`}}}`,
	"$SELECTED", `"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b","c":"d"}},"spec":{"containers":[{"name":"main","image":"db"}]}}`,
	"$STORAGE", `"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"2Gi"}}`,
	"$LARGE", strings.Repeat("x", 3<<20),
	"$MEBIBYTE", strings.Repeat("x", 1<<20),
	"$MERGE", "application/merge-patch+json",
	"$STRATEGIC", "application/strategic-merge-patch+json",
	"$JSONPATCH", "application/json-patch+json",
	"$APPLY", "application/apply-patch+yaml",
)

const podSpec = `"restartPolicy":"Never","containers":[{"name":"main","image":"perl"}]`

func TestRequestsToJobsim(t *testing.T) {
	playRequests(t, newCluster(t, "hang").RESTConfig(), func(kubernetes, jobsim string) string { return cmp.Or(jobsim, kubernetes) })
}

// TestRequestsToKubernetes starts etcd and kube-apiserver on loopback ports, and checks that
// testdata/requests.txt records their responses correctly.
func TestRequestsToKubernetes(t *testing.T) {
	if *binaries == "" {
		t.Skip("needs -binaries; see docs/reference/clients.md")
	}
	env := &envtest.Environment{UseExistingCluster: new(false), CRDDirectoryPaths: []string{"testdata/crds"}, ControlPlaneStartTimeout: 3 * time.Minute}
	env.ControlPlane.Etcd = &envtest.Etcd{Path: filepath.Join(*binaries, "etcd")}
	env.ControlPlane.GetAPIServer().Path = filepath.Join(*binaries, "kube-apiserver")
	config, err := env.Start()
	defer func() { assert.NoError(t, env.Stop()) }()
	require.NoError(t, err)
	version, err := discovery.NewDiscoveryClientForConfigOrDie(config).ServerVersion()
	require.NoError(t, err)
	t.Log("kube-apiserver", version)
	playRequests(t, config, func(kubernetes, _ string) string { return kubernetes })
}

// playRequests sends the script's requests. The function want selects the expected answer.
func playRequests(t *testing.T, config *rest.Config, want func(kubernetes, jobsim string) string) {
	script, err := os.ReadFile("testdata/requests.txt")
	require.NoError(t, err)
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	requests, differences := 0, 0
	var answer, message string // of the latest request
	for i, line := range strings.Split(string(script), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		if words, ok := strings.CutPrefix(line, "> "); ok {
			assert.Contains(t, message, words, "requests.txt:%d", i+1)
			continue
		}
		fields := append(strings.SplitN(abbreviations.Replace(line), " ", 4), "")
		kubernetes, jobsim, differs := strings.Cut(fields[0], "|")
		method, contentType, _ := strings.Cut(fields[1], ":")
		request, err := http.NewRequestWithContext(t.Context(), method, strings.TrimSuffix(config.Host, "/")+fields[2], strings.NewReader(fields[3]))
		require.NoError(t, err, line)
		request.Header.Set("Content-Type", cmp.Or(contentType, "application/json"))
		response, err := client.Do(request)
		require.NoError(t, err, line)
		if answer, message = readAnswer(response); answer != want(kubernetes, jobsim) {
			t.Errorf("requests.txt:%d: %s\ngot %s %s", i+1, line, answer, message)
		}
		if requests++; differs {
			differences++
		}
	}
	t.Logf("%d requests, %d known differences", requests, differences)
}

// readAnswer returns the status code, followed for an error by the reason in its Status.
func readAnswer(response *http.Response) (answer, message string) {
	defer response.Body.Close()
	if response.StatusCode < http.StatusBadRequest {
		return fmt.Sprint(response.StatusCode), ""
	}
	var status metav1.Status
	if err := json.NewDecoder(response.Body).Decode(&status); err != nil {
		return fmt.Sprint(response.StatusCode), err.Error()
	}
	return fmt.Sprintf("%d/%s", response.StatusCode, status.Reason), status.Message
}
