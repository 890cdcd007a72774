package apiserver

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/table"
)

// logPoll is how often a followed log is checked for new lines.
const logPoll = 250 * time.Millisecond

// logReader reads the log of one container instance. A restart begins a new instance.
type logReader struct {
	pod   table.Key
	opts  corev1.PodLogOptions
	start time.Time // lines before this time are skipped
	lines int       // the number of lines that have been read or skipped
	bytes int64     // the number of bytes that have been returned
}

// Log returns the log that a pod has written so far.
func Log(c *sim.Cluster, key table.Key, opts corev1.PodLogOptions) ([]byte, error) {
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

func newLogReader(c *sim.Cluster, key table.Key, opts corev1.PodLogOptions) (*logReader, error) {
	l := &logReader{pod: key, opts: opts}
	if opts.SinceSeconds != nil {
		l.start = c.Now().Add(-time.Duration(min(*opts.SinceSeconds, 1<<31)) * time.Second)
	} else if opts.SinceTime != nil {
		l.start = opts.SinceTime.Time
	}
	lines, err := c.Logs(key.Namespace, key.Name, opts.Container, opts.Previous)
	if opts.TailLines != nil {
		l.lines = int(max(0, int64(len(lines))-*opts.TailLines))
	}
	return l, badRequest(err)
}

// read returns the lines that have been written since the last call.
func (l *logReader) read(c *sim.Cluster) (text []byte, err error) {
	lines, err := c.Logs(l.pod.Namespace, l.pod.Name, l.opts.Container, l.opts.Previous)
	times, _ := c.LogTimes(l.pod.Namespace, l.pod.Name, l.opts.Container, l.opts.Previous) // fails only if Logs does
	for ; l.lines < len(lines); l.lines++ {
		if times[l.lines].Before(l.start) {
			continue
		}
		if l.opts.Timestamps {
			text = times[l.lines].UTC().AppendFormat(text, "2006-01-02T15:04:05.000000000Z07:00 ")
		}
		text = append(append(text, lines[l.lines]...), '\n')
	}
	if limit := l.opts.LimitBytes; limit != nil {
		text = text[:min(int64(len(text)), *limit-l.bytes)]
	}
	l.bytes += int64(len(text))
	return text, badRequest(err)
}

// log serves pods/log. The response is empty if the pod has no node yet.
func (r *request) log() (*response, error) {
	var opts corev1.PodLogOptions
	o, missing := r.existing()
	if err := cmp.Or(r.logOptions(&opts), validateLogOptions(&opts), validateSince(&opts), missing); err != nil {
		return nil, err
	}
	spec := o.(*corev1.Pod).Spec
	named := slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool { return c.Name == opts.Container })
	implied := opts.Container == "" && len(spec.Containers) == 1
	if spec.NodeName == "" && (named || implied) {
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
	return r.follow(l, cmp.Or(opts.Container, spec.Containers[0].Name), text), nil
}

// follow serves a log request with follow=true. The response streams unsent, which is the log so far, and then each new
// line until the container exits or restarts. Besides polling, it reads the log whenever the pod changes, because a
// restart or deletion may discard the log before the next poll.
func (r *request) follow(l *logReader, container string, unsent []byte) *response {
	c := r.store.Sim()
	// LogRun identifies one start of the container. It cannot fail here, because the log has just been read.
	followedRun, _ := c.Pod(l.pod.Namespace, l.pod.Name).LogRun(container, false)
	ended, end := context.WithCancel(context.Background())
	// collect appends the followed run's new lines to unsent, and ends the stream if no more can follow.
	collect := func(p *pod.Pod) {
		latest, _ := p.LogRun(container, false)
		previous, _ := p.LogRun(container, true)
		// After one restart, the followed run's log is the "previous" log. After two restarts, it is gone.
		l.opts.Previous = latest != followedRun
		if latest == followedRun || previous == followedRun {
			more, _ := l.read(c) // fails if the pod is deleted and not retained
			unsent = append(unsent, more...)
		}
		running := slices.ContainsFunc(slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses),
			func(s pod.ContainerStatus) bool { return s.Name == container && s.State.Running != nil })
		runIsOver := !running || latest != followedRun
		limitReached := l.opts.LimitBytes != nil && l.bytes == *l.opts.LimitBytes
		if runIsOver || limitReached {
			end()
		}
	}
	var unwatch func()
	unwatch = c.Watch(func(e sim.WatchEvent) {
		if ended.Err() != nil {
			unwatch()
			return
		}
		if p, ok := e.Object.(*pod.Pod); ok && p.Namespace == l.pod.Namespace && p.Name == l.pod.Name {
			collect(p)
			if e.Type == sim.Deleted {
				end()
			}
		}
	})
	var wait time.Duration // zero, so that the first chunk is sent at once
	return &response{contentType: "text/plain", stop: end, next: func(context.Context) (more []byte, err error) {
		select {
		case <-time.After(wait):
			wait = logPoll
		case <-ended.Done():
		}
		err = r.server.do(func(Store) error {
			if ended.Err() == nil {
				collect(c.Pod(l.pod.Namespace, l.pod.Name))
			}
			more = unsent
			unsent = nil
			if ended.Err() != nil {
				return io.EOF
			}
			return nil
		})
		return more, err
	}}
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
