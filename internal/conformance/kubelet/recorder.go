package kubelet

import (
	"fmt"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
)

// recorder writes a kubelet's events to the test's trace. It drops events once the channel gone is closed, which
// happens when that kubelet is shut down.
type recorder struct {
	trace *Trace
	gone  chan struct{}
}

func (r *recorder) isGone() bool {
	select {
	case <-r.gone:
		return true
	default:
		return false
	}
}

func (r *recorder) Event(about runtime.Object, kind, reason, message string) {
	path := ""
	if ref, ok := about.(*corev1.ObjectReference); ok {
		path = ref.FieldPath
	}
	if r.isGone() {
		return
	}
	r.trace.event(time.Now(), kind, reason, path, message)
}

func (r *recorder) Eventf(about runtime.Object, kind, reason, format string, args ...any) {
	r.Event(about, kind, reason, fmt.Sprintf(format, args...))
}

func (r *recorder) AnnotatedEventf(about runtime.Object, _ map[string]string, kind, reason, format string, args ...any) {
	r.Eventf(about, kind, reason, format, args...)
}

func (r *recorder) WithLogger(klog.Logger) record.EventRecorderLogger { return r }

// discard is a logger that drops all output.
var discard = logr.Discard()
