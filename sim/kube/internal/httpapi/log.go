package httpapi

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// logReader reads the log of one container instance. A restart begins a new instance.
type logReader struct {
	pod     storage.Key
	opts    corev1.PodLogOptions
	start   time.Time // lines before this time are skipped
	skipped int       // the number of lines that tailLines leaves out
	bytes   int64     // the number of bytes that have been returned
}

// Log returns the log that a pod has written so far.
func Log(c *sim.Cluster, key storage.Key, opts corev1.PodLogOptions) ([]byte, error) {
	l, err := newLogReader(c, key, opts)
	if err := cmp.Or(validateLogOptions(&opts), err); err != nil {
		return nil, err
	}
	return l.read(c)
}

func validateLogOptions(opts *corev1.PodLogOptions) error {
	var errs field.ErrorList
	if n := opts.TailLines; n != nil && *n < 0 {
		errs = append(errs, field.Invalid(field.NewPath("tailLines"), *n, "must be greater than or equal to 0"))
	}
	if n := opts.LimitBytes; n != nil && *n < 1 {
		errs = append(errs, field.Invalid(field.NewPath("limitBytes"), *n, "must be greater than 0"))
	}
	return invalidOptions("PodLogOptions", errs)
}

// validateSince checks that a log request sets at most one of sinceSeconds and sinceTime, and that sinceSeconds is
// positive. Requests from the fake clientset skip this check.
func validateSince(opts *corev1.PodLogOptions) error {
	var errs field.ErrorList
	if n := opts.SinceSeconds; n != nil && opts.SinceTime != nil {
		errs = append(errs, field.Forbidden(field.NewPath(""), "at most one of `sinceTime` or `sinceSeconds` may be specified"))
	} else if n != nil && *n < 1 {
		errs = append(errs, field.Invalid(field.NewPath("sinceSeconds"), *n, "must be greater than 0"))
	}
	return invalidOptions("PodLogOptions", errs)
}

func newLogReader(c *sim.Cluster, key storage.Key, opts corev1.PodLogOptions) (*logReader, error) {
	l := &logReader{pod: key, opts: opts}
	if opts.SinceSeconds != nil {
		l.start = c.Now().Add(-time.Duration(min(*opts.SinceSeconds, 1<<31)) * time.Second)
	} else if opts.SinceTime != nil {
		l.start = opts.SinceTime.Time
	}
	lines, err := c.Logs(key.Namespace, key.Name, opts.Container, opts.Previous)
	if opts.TailLines != nil {
		l.skipped = int(max(0, int64(len(lines))-*opts.TailLines))
	}
	return l, badRequest(err)
}

// read returns the lines that have been written so far.
func (l *logReader) read(c *sim.Cluster) (text []byte, err error) {
	lines, err := c.Logs(l.pod.Namespace, l.pod.Name, l.opts.Container, l.opts.Previous)
	times, _ := c.LogTimes(l.pod.Namespace, l.pod.Name, l.opts.Container, l.opts.Previous) // fails only if Logs does
	for i := l.skipped; i < len(lines); i++ {
		text = l.appendLine(text, times[i], lines[i])
	}
	return text, badRequest(err)
}

// appendLine appends a line that was written at the given time to text, as far as the options allow.
func (l *logReader) appendLine(text []byte, at time.Time, line string) []byte {
	if at.Before(l.start) {
		return text
	}
	if l.opts.Timestamps {
		line = at.UTC().Format("2006-01-02T15:04:05.000000000Z07:00 ") + line
	}
	line += "\n"
	if limit := l.opts.LimitBytes; limit != nil {
		line = line[:min(int64(len(line)), *limit-l.bytes)]
	}
	l.bytes += int64(len(line))
	return append(text, line...)
}

// isFull reports whether the reader has returned as many bytes as it may.
func (l *logReader) isFull() bool { return l.opts.LimitBytes != nil && l.bytes == *l.opts.LimitBytes }

// log serves pods/log. The response is empty if the pod has no node yet.
func (r *request) log() (*response, error) {
	var opts corev1.PodLogOptions
	_, missing := r.existing()
	if err := cmp.Or(r.logOptions(&opts), validateLogOptions(&opts), validateSince(&opts), missing); err != nil {
		return nil, err
	}
	p := r.store.Sim().Pod(r.key.Namespace, r.key.Name)
	index, err := podrules.LogContainer(p, opts.Container)
	if err != nil {
		return nil, badRequest(err)
	}
	if p.Spec.NodeName == "" {
		empty := plain("text/plain", "")
		empty.code = http.StatusNoContent
		return empty, nil
	}
	l, err := newLogReader(r.store.Sim(), r.key, opts)
	if err != nil {
		return nil, err
	}
	text, err := l.read(r.store.Sim())
	if err != nil || !opts.Follow || opts.Previous {
		return plain("text/plain", string(text)), err
	}
	return r.follow(l, p, p.Spec.Container(index).Name, text), nil
}

// follow serves a log request with follow=true. The response streams unsent, which is the log so far, and then each new
// line until the container exits or restarts.
func (r *request) follow(l *logReader, followed *pod.Pod, container string, unsent []byte) *response {
	c := r.store.Sim()
	// LogRun identifies one start of the container. It cannot fail here, because the log has just been read.
	run, _ := followed.LogRun(container, false)
	ended, end := context.WithCancel(context.Background())
	if !isRunning(followed, container, run) || l.isFull() {
		end()
	}
	written := make(chan struct{}, 1)
	stopLines := c.WatchLogs(func(line sim.LogLine) {
		isFollowed := line.Namespace == l.pod.Namespace && line.Pod == l.pod.Name && line.Container == container && line.Run == run
		if !isFollowed || ended.Err() != nil {
			return
		}
		unsent = l.appendLine(unsent, line.Time, line.Text)
		if l.isFull() {
			end()
		}
		select {
		case written <- struct{}{}:
		default:
		}
	})
	var stopChanges func()
	stopChanges = c.Watch(func(e sim.WatchEvent) {
		p, isPod := e.Object.(*pod.Pod)
		if isPod && p.UID == followed.UID && (e.Type == sim.Deleted || !isRunning(p, container, run)) {
			end()
		}
		if ended.Err() != nil {
			stopLines()
			stopChanges()
		}
	})

	due := time.After(0) // the first chunk is sent at once
	return &response{contentType: "text/plain", stop: end, next: func(context.Context) (more []byte, err error) {
		select {
		case <-written:
		case <-due:
		case <-ended.Done():
		}
		err = r.server.do(func(Store) error {
			more, unsent = unsent, nil
			if ended.Err() != nil {
				return io.EOF
			}
			due = r.server.nextTask(c)
			return nil
		})
		return more, err
	}}
}

// isRunning reports whether that run of the pod's container is in progress.
func isRunning(p *pod.Pod, container string, run int32) bool {
	latest, _ := p.LogRun(container, false)
	return latest == run && podrules.StatusOf(p, container).State.Running != nil
}

// nextTask returns a channel that receives when a followed log must let the cluster catch up with its synctest bubble,
// because nothing else may be advancing the cluster. Outside a bubble it returns nil.
func (s *Server) nextTask(c *sim.Cluster) <-chan time.Time {
	// The shortest wait lets tasks in one instant pass. The longest finds a task that a client has scheduled meanwhile.
	const shortest, longest = 250 * time.Millisecond, 5 * time.Minute
	if !s.InBubble {
		return nil
	}
	at, ok := c.Next()
	if !ok {
		return time.After(longest)
	}
	return time.After(min(max(at-c.Elapsed(), shortest), longest))
}

// logOptions decodes the query into opts by hand, because client-go's scheme has no conversion for PodLogOptions.
func (r *request) logOptions(opts *corev1.PodLogOptions) error {
	var errs []error
	for name, into := range map[string]**int64{"tailLines": &opts.TailLines, "limitBytes": &opts.LimitBytes, "sinceSeconds": &opts.SinceSeconds} {
		if r.query.Has(name) {
			n, err := strconv.ParseInt(r.query.Get(name), 10, 64)
			*into, errs = &n, append(errs, err)
		}
	}
	if r.query.Has("sinceTime") {
		opts.SinceTime = new(metav1.Time)
		errs = append(errs, opts.SinceTime.UnmarshalQueryParameter(r.query.Get("sinceTime")))
	}
	for name, into := range map[string]*bool{"follow": &opts.Follow, "previous": &opts.Previous, "timestamps": &opts.Timestamps} {
		errs = append(errs, runtime.Convert_Slice_string_To_bool(new(r.query[name]), into, nil))
	}
	opts.Container = r.query.Get("container")
	return badRequest(cmp.Or(errs...))
}
