package kubectl

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

const logsUsage = "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is a required argument for the logs command\nSee 'kubectl logs -h' for help and examples"

// selectorTail is the default of --tail if the pods are chosen by a label selector.
const selectorTail = 10

// defaultLogRequests is the default of --max-log-requests.
const defaultLogRequests = 5

// logRequest holds the options of "kubectl logs" that apply to each pod.
type logRequest struct {
	container     string
	allContainers bool
	previous      bool
	prefix        bool
	// tail is the number of lines to print from the end of the log. If it is negative, all lines
	// are printed.
	tail int64
	// timestamps prefixes each line with its time. If since is not zero, lines written before since
	// are omitted.
	timestamps bool
	since      time.Time
}

// logs implements "kubectl logs". Like kubectl, it looks up the objects before it validates most
// flags.
func (s *session) logs() error {
	if err := s.checkLogArguments(); err != nil {
		return err
	}
	objects, err := s.logObjects()
	if err != nil {
		return err
	}
	r, err := s.logRequest()
	if err != nil {
		return err
	}
	sources, err := s.logSources(objects, r)
	if err != nil {
		return err
	}
	show := s.logsOf
	if s.flag("follow") {
		show = s.followLogs
	}
	if most := s.number("max-log-requests", defaultLogRequests); s.flag("follow") && int64(len(sources)) > max(most, 1) {
		return failedf("you are attempting to follow %d log streams, but maximum allowed concurrency is %d, use --max-log-requests to increase the limit", len(sources), most)
	}
	for _, source := range sources {
		err := show(source, r)
		if refusal, ok := errors.AsType[*Error](err); ok && refusal.Reason != "" && s.flag("ignore-errors") {
			err = say(s.out, "error: %s", refusal.Message)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *session) checkLogArguments() error {
	selected := s.text("selector", "") != ""
	switch n := len(s.args); {
	case n == 0 && !selected, n > 2:
		return errorf(logsUsage)
	case n == 1 && selected:
		return errorf("only a selector (-l) or a POD name is allowed\nSee 'kubectl logs -h' for help and examples")
	case s.podTimeout() <= 0:
		return errorf("--pod-running-timeout must be higher than zero")
	}
	return nil
}

func (s *session) logRequest() (logRequest, error) {
	r := logRequest{
		container:     s.text("container", ""),
		allContainers: s.flag("all-containers"),
		previous:      s.flag("previous"),
		prefix:        s.flag("prefix") || s.flag("all-pods"),
		tail:          s.number("tail", -1),
	}
	if len(s.args) == 2 {
		r.container = s.args[1]
	}
	if s.text("selector", "") != "" && !s.changed("tail") {
		r.tail = selectorTail
	}
	if err := s.readSince(&r); err != nil {
		return r, err
	}
	switch {
	case r.allContainers && r.container != "":
		return r, errorf("--all-containers=true should not be specified with container name %s", r.container)
	case len(s.args) == 2 && s.changed("container"):
		return r, errorf("only one of -c or an inline [CONTAINER] arg is allowed")
	case r.tail < -1:
		return r, errorf("--tail must be greater than or equal to -1")
	}
	return r, nil
}

// logSource is one container of one pod.
type logSource struct {
	pod       *pod.Pod
	container string
}

// logSources returns the containers whose logs to print: one per pod, or all with --all-containers.
// It prints messages such as "Defaulted container" now, so that they precede the first log line.
func (s *session) logSources(objects []jobsim.Object, r logRequest) ([]logSource, error) {
	var sources []logSource
	var list []*pod.Pod
	for _, o := range objects {
		found, err := s.podsForLogs(o)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	for _, p := range list {
		if r.allContainers {
			for _, name := range podrules.ContainerNames(&p.Spec) {
				sources = append(sources, logSource{p, name})
			}
			continue
		}
		name, err := s.logContainer(p, r.container)
		if err != nil {
			return nil, err
		}
		sources = append(sources, logSource{p, name})
	}
	return sources, nil
}

// defaultContainerAnnotation names the container that kubectl uses if the command specifies none.
const defaultContainerAnnotation = "kubectl.kubernetes.io/default-container"

// logContainer chooses the container whose log to print: the named container, or else the pod's
// default-container annotation, or else its first container, for which kubectl prints a message.
func (s *session) logContainer(p *pod.Pod, name string) (string, error) {
	all := podrules.ContainerNames(&p.Spec)
	if name != "" {
		if !slices.Contains(all, name) {
			return "", failedf("container %s is not valid for pod %s out of: %s", name, p.Name, containerNames(p))
		}
		return name, nil
	}
	if name = p.Annotations[defaultContainerAnnotation]; name != "" {
		if slices.Contains(all, name) {
			return name, nil
		}
		if err := say(s.errOut, "Default container name %q not found in pod %s", name, p.Name); err != nil {
			return "", err
		}
	}
	if len(p.Spec.Containers) == 0 {
		return "", failedf("pod %s/%s does not have any containers", p.Namespace, p.Name)
	}
	name = p.Spec.Containers[0].Name
	if len(all) == 1 || s.flag("all-pods") {
		return name, nil
	}
	return name, say(s.errOut, "Defaulted container %q out of: %s", name, containerNames(p))
}

func containerNames(p *pod.Pod) string {
	names := legible.Each(p.Spec.Containers, func(c pod.Container) string { return c.Name })
	for _, c := range p.Spec.InitContainers {
		names = append(names, c.Name+" (init)")
	}
	return strings.Join(names, ", ")
}

// logsOf prints the log of one container. It prints nothing for an unscheduled pod, because the API
// server returns an empty response.
func (s *session) logsOf(source logSource, r logRequest) error {
	if source.pod.Spec.NodeName == "" {
		return nil
	}
	lines, err := s.logLines(source, r)
	if err != nil {
		return err
	}
	if r.tail >= 0 && int64(len(lines)) > r.tail {
		lines = lines[int64(len(lines))-r.tail:]
	}
	return s.printLog(source, r, lines)
}
