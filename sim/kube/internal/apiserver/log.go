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

// logReader reads the log of one run of a container.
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

// status returns the status of the container, which is zero if the pod or the status is missing.
func (l *logReader) status(c *sim.Cluster) (status pod.ContainerStatus) {
	if p := c.Pod(l.pod.Namespace, l.pod.Name); p != nil {
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			if s.Name == cmp.Or(l.opts.Container, p.Spec.Containers[0].Name) {
				return s
			}
		}
	}
	return status
}

func (r *request) log() (*response, error) {
	var opts corev1.PodLogOptions
	o, missing := r.existing()
	if err := cmp.Or(r.logOptions(&opts), validateLogOptions(&opts), missing); err != nil {
		return nil, err
	}
	spec := o.(*corev1.Pod).Spec
	named := slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool { return c.Name == opts.Container })
	if spec.NodeName == "" && (named || opts.Container == "" && len(spec.Containers) == 1) {
		empty := plain("text/plain", "")
		empty.code = http.StatusNoContent
		return empty, nil
	}
	l, err := newLogReader(r.store.Sim(), r.key, opts)
	if err != nil {
		return nil, err
	}
	text, err := l.read(r.store.Sim())
	followed := l.status(r.store.Sim())
	if !opts.Follow || opts.Previous || followed.State.Running == nil {
		return plain("text/plain", string(text)), err
	}
	return &response{contentType: "text/plain", next: func(ctx context.Context) (more []byte, err error) {
		if more, text = text, nil; len(more) > 0 {
			return more, nil
		}
		select {
		case <-time.After(logPoll):
		case <-ctx.Done():
			return nil, io.EOF
		}
		err = r.server.do(func(s Store) error {
			status := l.status(s.Sim())
			l.opts.Previous = status.RestartCount > followed.RestartCount
			more, err = l.read(s.Sim())
			if err != nil || status.State.Running == nil || l.opts.Previous || opts.LimitBytes != nil && l.bytes == *opts.LimitBytes {
				return io.EOF
			}
			return nil
		})
		return more, err
	}}, err
}

// logOptions decodes the query. client-go's scheme cannot, because it has no conversion for it.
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
