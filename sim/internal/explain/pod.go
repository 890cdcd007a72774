package explain

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// The functions in this file describe one pod. Their texts name neither the pod nor a time, so
// that pods with the same outcome can be counted together.

// rejectedPrefix begins the status message of a pod that a kubelet did not admit.
const rejectedPrefix = "Pod was rejected: "

// failure says why a pod failed. A cause outside the pod comes first, because the exit codes are
// then only its consequence.
func failure(h *history.Pod, p Pod) string {
	status := &p.Status
	var disruption pod.Condition
	if c := status.Condition(pod.DisruptionTarget); c != nil && c.Status == jobsim.ConditionTrue {
		disruption = *c
	}
	switch {
	case p.Drained:
		return node + " was drained, which evicted the pod"
	case disruption.Reason == "EvictionByEvictionAPI":
		return "the pod was evicted from " + node + " through the Eviction API"
	case disruption.Reason == "PreemptionByScheduler":
		return "the scheduler preempted the pod on " + node + " to make room for a pod of higher priority"
	case status.Reason == "Terminated" && p.NodeShutDown:
		return node + " shut down, which terminated the pod"
	case status.Reason == "Terminated":
		return "the pod was preempted, as on a spot node"
	case disruption.Reason == "DeletionByTaintManager" && p.NodeLost:
		return node + " was lost (unreachable), so the pod was evicted"
	case disruption.Reason == "DeletionByTaintManager":
		return node + " got a NoExecute taint, which evicted the pod"
	case disruption.Reason == "DeletionByPodGC" && status.StartTime == nil:
		return node + " does not exist"
	case disruption.Reason == "DeletionByPodGC":
		return node + " was removed from the cluster"
	case status.Reason == "DeadlineExceeded":
		return pastDeadline(h)
	case status.Reason == "Evicted" && disruption.Reason != "":
		return "the kubelet evicted the pod from " + node + " (" + trimmed(status.Message) + ")"
	case status.Reason == "Evicted" && !strings.HasPrefix(status.Message, rejectedPrefix):
		return "the kubelet evicted the pod for exceeding its own storage limit, which sets no DisruptionTarget condition (" + trimmed(status.Message) + ")"
	case status.Reason != "":
		return "the kubelet of " + node + " rejected the pod (" + status.Reason + ": " + trimmed(strings.TrimPrefix(status.Message, rejectedPrefix)) + ")"
	case p.DeletionTimestamp != nil && p.NodeLost:
		return node + " was lost (unreachable), and the pod was deleted"
	case p.DeletionTimestamp != nil || !h.Removed.IsZero():
		return "the pod was deleted before it finished"
	}
	var first string
	var firstRun history.Run
	for i, c := range h.Containers {
		if len(c.Runs) == 0 || c.Sidecar {
			continue
		}
		if run := c.Runs[len(c.Runs)-1]; run.End != nil && run.End.ExitCode != 0 && (first == "" || run.Finished.Before(firstRun.Finished)) {
			first, firstRun = ending(h, i, run), run
		}
	}
	return cmp.Or(first, "the pod's phase became Failed")
}

// pastDeadline explains a pod that passed its own deadline. It names the containers that were to
// blame, if others had ended in time.
func pastDeadline(h *history.Pod) string {
	seconds := field.ValueOr(h.Spec.ActiveDeadlineSeconds, 0)
	text := fmt.Sprintf("the pod exceeded its own activeDeadlineSeconds of %d", seconds)
	due := field.ValueOr(h.Status.StartTime, h.Created).Add(apitime.Seconds(seconds))
	var late []string
	someEnded := false
	for _, c := range h.Containers {
		switch n := len(c.Runs); {
		case n == 0 || c.Init || c.Sidecar:
		case c.Runs[n-1].End != nil && c.Runs[n-1].Finished.Before(due):
			someEnded = true
		default:
			late = append(late, containerName(&c))
		}
	}
	if someEnded && len(late) > 0 {
		text += ", because " + list(late) + " kept running after the others had ended"
	}
	return text
}

var missingCommand = regexp.MustCompile(`exec: "(.*?)": (executable file not found|stat .*no such file)`)

// ending says how a run of the pod's i-th container ended.
func ending(h *history.Pod, i int, run history.Run) string {
	name, end := containerName(&h.Containers[i]), run.End
	switch command := missingCommand.FindStringSubmatch(end.Message); {
	case command != nil:
		return fmt.Sprintf("%s could not start (command %s not found)", name, command[1])
	case end.Reason == pod.ReasonStartError:
		return fmt.Sprintf("%s could not start (%s)", name, trimmed(end.Message))
	case run.FailedProbe != "":
		return fmt.Sprintf("%s failed its %s probe (stopped with exit code %d)", name, run.FailedProbe, end.ExitCode)
	case end.Reason == pod.ReasonOOMKilled:
		if limit := h.Spec.Container(i).Resources.Limits["memory"]; limit != "" {
			return fmt.Sprintf("%s ran out of memory (OOMKilled, exit code %d, limit %s)", name, end.ExitCode, limit)
		}
		return fmt.Sprintf("%s ran out of memory (OOMKilled, exit code %d)", name, end.ExitCode)
	case run.Rebooted():
		return name + " died in a reboot of its node (exit code 255)"
	}
	return fmt.Sprintf("%s exited with code %d", name, end.ExitCode)
}

func containerName(c *history.Container) string {
	switch {
	case c.Init:
		return "init container " + c.Name
	case c.Sidecar:
		return "sidecar " + c.Name
	}
	return "container " + c.Name
}

// policyEffects say what each action of a podFailurePolicy does.
var policyEffects = map[job.PodFailurePolicyAction]string{
	job.ActionFailJob:   "fails the Job without a retry",
	job.ActionFailIndex: "fails the index without a retry",
	job.ActionIgnore:    "keeps this from counting as a failure",
	job.ActionCount:     "counts this as a failure",
}

// policyNote returns a sentence to append about the podFailurePolicy rule that matches a failed
// pod, or "" if the Job has no policy. It names the exit code that matched, unless cause does.
func policyNote(spec *job.Spec, p *pod.Pod, cause string) string {
	if spec.PodFailurePolicy == nil {
		return ""
	}
	j := &job.Job{Spec: *spec}
	i, ok := j.PodFailurePolicyRuleFor(p)
	if !ok {
		return ". No podFailurePolicy rule matches, so this counts as a failure"
	}
	rule, on := spec.PodFailurePolicy.Rules[i], ""
	for _, pattern := range rule.OnPodConditions {
		if c := p.Status.Condition(pattern.Type); c != nil && c.Status == pattern.Status {
			on = " on condition " + string(c.Type)
		}
	}
	for s := range p.Status.AllContainers() {
		alone := &pod.Pod{Status: pod.Status{Phase: pod.Failed, ContainerStatuses: []pod.ContainerStatus{*s}}}
		if n, ok := j.PodFailurePolicyRuleFor(alone); !ok || n != i {
			continue
		}
		if strings.Contains(cause, "container "+s.Name+" ") {
			on = ""
			break
		}
		on = fmt.Sprintf(" on exit code %d of container %s", s.State.Terminated.ExitCode, s.Name)
	}
	return fmt.Sprintf(". Rule %d of the podFailurePolicy (%s%s) %s", i, rule.Action, on, policyEffects[rule.Action])
}

// failsJob reports whether the text of a failure has the note of a FailJob rule.
func failsJob(text string) bool { return strings.HasSuffix(text, policyEffects[job.ActionFailJob]) }

// lingering is the part of a state that says that one container keeps a pod from ending.
const lingering = ", although "

// state says what a pod that has not ended is doing, apart from terminating. The text follows
// "Pod x is".
func state(h *history.Pod, p Pod) string {
	switch {
	case p.Orphaned:
		return "orphaned and left running"
	case p.NodeLost:
		return "cut off: " + node + " is lost (unreachable)"
	case p.Spec.NodeName == "":
		return "waiting " + cmp.Or(holdup(h, history.Scheduling), "for a node")
	case p.MountFailure != "":
		return "waiting " + mountHoldup(p.MountFailure)
	}
	var running, exited []string
	for s := range p.Status.AllContainers() {
		i := slices.IndexFunc(h.Containers, func(c history.Container) bool { return c.Name == s.Name })
		if i < 0 {
			continue
		}
		c, w, end := &h.Containers[i], s.State.Waiting, s.State.Terminated
		failed := end != nil && end.ExitCode != 0 && p.Spec.RestartPolicy == pod.RestartPolicyOnFailure
		switch {
		case w != nil && history.IsPull(w.Reason):
			return "waiting " + pullHoldup(h, i)
		case len(c.Runs) > 0 && c.Runs[len(c.Runs)-1].End != nil && (failed || w != nil && (w.Reason == pod.ReasonCrashLoopBackOff || w.Reason == pod.ReasonRunContainerError)):
			return "in CrashLoopBackOff: " + ending(h, i, c.Runs[len(c.Runs)-1])
		case w != nil && w.Reason != pod.ReasonContainerCreating && w.Reason != pod.ReasonPodInitializing:
			return "waiting " + configHoldup(c, w.Reason, w.Message)
		case c.Sidecar && s.State.Running != nil && !field.ValueOr(s.Started, true):
			return "waiting for the startup probe of " + containerName(c)
		case c.Sidecar:
		case s.State.Running != nil:
			running = append(running, containerName(c))
		case end != nil && !c.Init:
			exited = append(exited, ending(h, i, history.Run{End: end}))
		}
	}
	switch {
	case len(running) == 0 && len(exited) > 0:
		return "not reported as ended yet, after " + list(exited)
	case len(running) == 0:
		return "starting"
	case len(exited) > 0:
		return "still running " + list(running) + lingering + list(exited)
	}
	return "still running " + list(running)
}

// holdup says what a pod waited for during an activity, or "" if nothing was wrong. The text
// follows "waiting".
func holdup(h *history.Pod, activity history.Activity) string {
	if activity == history.Scheduling && h.Unschedulable != "" {
		why, _, _ := strings.Cut(h.Unschedulable, " preemption: ")
		why, _, _ = strings.Cut(why, " no new claims to deallocate")
		why = strings.Replace(why, " not found. not found", " not found", 1) // the scheduler repeats this for a claim
		return "for a node (" + trimmed(why) + ")"
	}
	if activity == history.Mounting {
		return mountHoldup(h.MountFailure)
	}
	for i := range h.Containers {
		for _, w := range h.Containers[i].Waits {
			switch {
			case activity == history.ImagePull && history.IsPull(w.Reason):
				return pullHoldup(h, i)
			case activity == history.ConfigError && w.Reason == pod.ReasonCreateContainerConfigError:
				return configHoldup(&h.Containers[i], w.Reason, w.Message)
			}
		}
	}
	return ""
}

// pullHoldup names the image of the i-th container, and the root of the latest pull error, which
// is the last part of the runtime's message.
func pullHoldup(h *history.Pod, i int) string {
	why := pod.ReasonImagePullBackOff
	for _, w := range h.Containers[i].Waits {
		if at := strings.LastIndex(w.Message, ": "); history.IsPull(w.Reason) && at >= 0 {
			why = pod.ReasonImagePullBackOff + ": " + w.Message[at+2:]
		} else if w.Reason == pod.ReasonErrImagePull {
			why = pod.ReasonImagePullBackOff + ": " + w.Message
		}
		if w.Reason == pod.ReasonErrImageNeverPull || w.Reason == "InvalidImageName" {
			why = w.Reason
		}
	}
	return fmt.Sprintf("for image %s, which could not be pulled (%s)", h.Spec.Container(i).Image, why)
}

func mountHoldup(message string) string {
	return "in ContainerCreating for a volume (FailedMount: " + trimmed(message) + ")"
}

func configHoldup(c *history.Container, reason, message string) string {
	message, _, _ = strings.Cut(message, ` (pod: "`)
	return fmt.Sprintf("to start %s (%s)", containerName(c), trimmed(reason+": "+message))
}
