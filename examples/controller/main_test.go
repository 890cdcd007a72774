package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// answer is an HTTP response. Its zero value is NotFound.
type answer struct {
	code int
	body string
}

func (a answer) write(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(cmp.Or(a.code, http.StatusNotFound))
	_, _ = io.WriteString(w, a.body)
}

func lease(renewedAgo time.Duration, seconds int) answer {
	renewed := time.Now().Add(-renewedAgo).UTC().Format(metav1.RFC3339Micro)
	return answer{http.StatusOK, fmt.Sprintf(`{"spec": {"renewTime": %q, "leaseDurationSeconds": %d}}`, renewed, seconds)}
}

func nodes(items string) answer { return answer{http.StatusOK, `{"items": [` + items + `]}`} }

// kubeconfigFor writes a kubeconfig that names only the given server.
func kubeconfigFor(t *testing.T, server string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, `{"apiVersion": "v1", "kind": "Config", "current-context": "test",
		"contexts": [{"name": "test", "context": {"cluster": "test"}}],
		"clusters": [{"name": "test", "cluster": {"server": %q}}]}`, server), 0o600))
	return file
}

// The program makes no request beyond its checks unless they show that it is safe to start.
func TestChecksBeforeStart(t *testing.T) {
	const own, pods = "example.com/jobsim", "fail after 1s"
	const running, unknown = "has a kube-controller-manager", "cannot tell whether"
	for name, test := range map[string]struct {
		lease, nodes    answer
		managedBy, pods string
		refusal         string // empty if the program starts
	}{
		"no lease":                {},
		"stale lease":             {lease: lease(time.Hour, 15)},
		"fresh lease":             {lease: lease(0, 15), refusal: running},
		"long lease":              {lease: lease(2*time.Minute, 3600), refusal: running},
		"lease without renewTime": {lease: answer{http.StatusOK, "{}"}, refusal: unknown},
		"lease unauthorized":      {lease: answer{code: http.StatusUnauthorized}, refusal: unknown},
		"lease forbidden":         {lease: answer{code: http.StatusForbidden}, refusal: unknown},
		"lease throttled":         {lease: answer{code: http.StatusTooManyRequests}, refusal: unknown},
		"lease server error":      {lease: answer{code: http.StatusInternalServerError}, refusal: unknown},
		"own name":                {lease: lease(0, 15), managedBy: own},
		"no nodes":                {pods: pods, nodes: nodes("")},
		"hand-made node-1":        {pods: pods, nodes: nodes(`{"metadata": {"name": "node-1"}}`)},
		"real node":               {pods: pods, managedBy: own, nodes: nodes(`{"metadata": {"name": "a"}}`), refusal: `has the Node "a"`},
		"real node-1":             {pods: pods, nodes: nodes(`{"metadata": {"name": "node-1"}, "status": {"nodeInfo": {"kubeletVersion": "v1.37.2"}}}`), refusal: `has the Node "node-1"`},
		"nodes forbidden":         {pods: pods, nodes: answer{code: http.StatusForbidden}, refusal: unknown},
		"nodes not served":        {pods: pods, managedBy: own, refusal: unknown},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var started atomic.Bool
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch r.Method + " " + r.URL.Path {
				case "GET /apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager":
					test.lease.write(w)
				case "GET /api/v1/nodes":
					test.nodes.write(w)
				default:
					started.Store(true)
					cancel()
				}
			}))
			defer server.Close()
			var log strings.Builder
			err := run(ctx, &log, kubeconfigFor(t, server.URL), test.managedBy, test.pods)
			assert.Contains(t, log.String(), server.URL)
			assert.Equal(t, test.refusal == "", started.Load(), "started; error: %v", err)
			if test.refusal != "" {
				assert.ErrorContains(t, err, test.refusal)
			}
		})
	}
}
