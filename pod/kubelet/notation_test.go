package kubelet

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/pod"
)

// A syncCase is a single Sync, 100s after the pod started. TestNotation has a worked case. In this legend, T is a time
// in seconds since the pod started, and S is a number of seconds. An omitted number is 0.
type syncCase struct {
	why string // the name of the case

	// pod is "RESTARTPOLICY: CONTAINERS" or "RESTARTPOLICY: INIT CONTAINERS | CONTAINERS". Its grace period is 30s.
	// A name that ends in + is a sidecar. Settings follow a container's name, as in "Never: proxy+ | a,hook@10 b":
	//
	//	startup, liveness, readiness  has that probe
	//	probegrace@S                  its liveness probe has its own grace period
	//	hook@S                        has a preStop hook that sleeps
	//	neverpull                     has imagePullPolicy Never
	//	Never, OnFailure, Always      has its own restartPolicy
	//	Restart@CODE                  has restartPolicy Never, but restarts after that exit code
	//	RestartAllContainers@CODE     has restartPolicy Never, but that exit code restarts all containers
	pod string

	// runs is the state of the containers on the node now. shown is the state from which a Sync at second 99 made the
	// pod's stored status, or empty if there was no such Sync. In shown, ">" separates several such Syncs.
	// Both fields have one entry for each container, in the order of pod. An entry starts with a state:
	//
	//	new           has never started; the image is on the node
	//	starting      is being started
	//	run           has been running since second 0
	//	CODE@T        ran from second 0, and exited with that code at T
	//
	// Details follow the state and modify it, as in "run,since@50,ready":
	//
	//	since@T       started at T
	//	number@N      this is the container's Nth run
	//	again@T       the first run exited with 1 at T, and this second run began at once; the next back-off is 10s
	//	stop@T        was told to stop at T, when the pod had a grace period of 30s
	//	replacing     is being stopped because it failed a probe
	//	marked        has failed a probe, and waits for its turn to be stopped
	//	dead          has failed its liveness probe
	//	started       has passed its startup probe; stuck means that it has failed that probe
	//	ready         has passed its readiness probe; unready means that it has failed that probe
	//	aspod         has had no readiness result since the kubelet restarted, so it is ready if the pod is
	//	former        last ran before the node rebooted
	//	found         was not running when the kubelet restarted
	//	canceled      ended before it had started
	//	startfailed   its command could not be started
	//	pulling       its image is being pulled
	//	pulled@T      the latest pull of its image began at T
	//	pullfailed@T  the latest pull failed at T; a following pulldelay@S sets the back-off after that failure
	//	noconfig      cannot be created, because a ConfigMap is missing
	shown, runs string

	// given lists further circumstances, separated by spaces:
	//
	//	deleted     the pod is being deleted, with a deletionTimestamp of second 130
	//	deadline@S  the pod has activeDeadlineSeconds
	//	failed      the pod's stored phase is Failed
	//	evicted     the kubelet evicts the pod for node pressure; evicted@S also sets Eviction.GraceSeconds
	//	storage     the kubelet evicts the pod for exceeding a storage limit
	//	shutdown@S  the node shuts down, and limits the grace period to S
	//	rejected    the kubelet has refused to admit the pod
	//	rebooted    this is the first Sync after a reboot
	//	unmounted   a volume is not mounted yet
	//	cadence@T   the kubelet has the delays of a real kubelet (see Cadence), and last synced the pod at T
	given string

	// want is the Decision, or empty if there is nothing to do. It has up to seven parts, separated by ";":
	//
	//	Start a 20s, Stop b hook 5s 25s  the actions. Start shows the next back-off, and "started" for KeepsStarted.
	//	                                 Stop and Replace show the preStop time, and the time from SIGTERM to SIGKILL.
	//	Killing(a) DeadlineExceeded()    the events, each with its container, if any
	//	Failed a:Error(2)/1<137 Evicted  the phase, containers and reason, if the status has changed. Here, a has exited
	//	                                 with 2 and has restarted once, and its lastState has the exit code 137.
	//	sync in 5s                       RequeueAfter
	//	stopping; over; remove           IsStopping, IsOver and Remove, if they are true
	want string
}

func TestNotation(t *testing.T) {
	checkSyncs(t, []syncCase{{
		why:   "a container that fails for the second time waits 10s for its restart",
		pod:   "OnFailure: a",  // The pod has one container, named a.
		shown: "run,again@90",  // The status says that a restarted at second 90, and is running.
		runs:  "1@95,again@90", // In fact, that second run exited with code 1 at second 95.
		// There is no action. The kubelet records an event, updates the status, and syncs again at second 105.
		want: "BackOff(a); Running a:CrashLoopBackOff/1<1; sync in 5s",
	}})
}

func checkSyncs(t *testing.T, tests []syncCase) {
	t.Helper()
	for _, test := range tests {
		o := observe(test.pod, test.shown, test.runs, test.given)
		d := Kubelet{}.Sync(o)
		assert.Equal(t, test.want, showDecision(o.Pod, d), test.why)
		assert.Equal(t, d, new(pool).Sync(Kubelet{}, o), "%s, with a pool", test.why)
	}
}

// observe returns an Observation at second 100 of the pod that parsePod makes of spec. The pod's status reports the
// runs in shown, which may list several steps separated by ">". The words in given name further circumstances.
func observe(spec, shown, runs, given string) Observation {
	p := parsePod(spec)
	if shown != "" {
		p.Status.StartTime = new(epoch)
		for step := range strings.SplitSeq(shown, ">") {
			p.Status = Kubelet{}.Sync(Observation{Now: sec(99), Pod: p, Runs: parseRuns(step)}).Status
		}
	}
	o := Observation{Now: sec(100), Pod: p, Runs: parseRuns(runs)}
	for word := range strings.FieldsSeq(given) {
		switch word, n := cutNumber(word); word {
		case "deleted":
			p.DeletionTimestamp = new(sec(130))
		case "deadline":
			withDeadline(p, int64(n))
		case "failed":
			p.Status.Phase = pod.Failed
		case "evicted":
			o.Eviction = &Eviction{Message: "low on memory", GraceSeconds: int64(n)}
		case "storage":
			o.Eviction = &Eviction{Message: "over its limit", Cause: StorageLimit}
		case "shutdown":
			o.Eviction = &Eviction{Message: "shutting down", Cause: NodeShutdown, GraceSeconds: int64(n)}
		case "rejected":
			o.Rejection = &Rejection{Reason: "OutOfcpu", Message: "no room"}
		case "rebooted":
			o.Rebooted = true
		case "unmounted":
			o.AwaitsVolumes = true
		case "cadence": // the number is the time of the previous Sync
			o.Cadence = &Cadence{Synced: sec(n)}
		default:
			panic("unknown circumstance " + word)
		}
	}
	return o
}

// cutNumber splits "stop@95" into its word and its number. The number is 0 if there is none.
func cutNumber(text string) (string, float64) {
	word, number, _ := strings.Cut(text, "@")
	n, _ := strconv.ParseFloat(number, 64)
	return word, n
}

// parsePod makes a pod of a text such as "Never: setup proxy+ | a,hook b". The init containers come before the bar,
// a name that ends in + is a sidecar, and a container's settings follow its name.
func parsePod(text string) *pod.Pod {
	policy, containers, _ := strings.Cut(text, ":")
	inits, mains, hasInits := strings.Cut(containers, "|")
	if !hasInits {
		inits, mains = "", containers
	}
	p := onePod(pod.RestartPolicy(policy))
	p.Spec.InitContainers, p.Spec.Containers = parseContainers(inits), parseContainers(mains)
	return p
}

func parseContainers(text string) []pod.Container {
	var containers []pod.Container
	for field := range strings.FieldsSeq(text) {
		words := strings.Split(field, ",")
		name, isSidecar := strings.CutSuffix(words[0], "+")
		c := pod.Container{Name: name, Image: "perl"}
		for _, word := range words[1:] {
			configure(&c, word)
		}
		if isSidecar {
			c.RestartPolicy = new(pod.RestartAlways)
		}
		containers = append(containers, c)
	}
	return containers
}

func configure(c *pod.Container, setting string) {
	switch word, n := cutNumber(setting); word {
	case "startup":
		c.StartupProbe = &pod.Probe{FailureThreshold: 4}
	case "liveness":
		c.LivenessProbe = &pod.Probe{FailureThreshold: 3}
	case "probegrace":
		c.LivenessProbe.TerminationGracePeriodSeconds = new(int64(n))
	case "readiness":
		c.ReadinessProbe = &pod.Probe{}
	case "hook":
		withPreStop(c, int64(n))
	case "neverpull":
		c.ImagePullPolicy = pod.PullNever
	case "Never", "OnFailure", "Always":
		c.RestartPolicy = new(pod.RestartPolicy(word))
	case "Restart", "RestartAllContainers": // a rule for one exit code
		c.RestartPolicy = new(pod.RestartNever)
		c.RestartPolicyRules = append(c.RestartPolicyRules, restartRule(pod.ContainerRestartRuleAction(word), pod.ExitCodesIn, int32(n)))
	default:
		panic("unknown setting " + word)
	}
}

// parseRuns makes runs of a text such as "new starting run,stop@95 1@90", where 1@90 exited with code 1 at second 90.
// Further details of a run follow its state.
func parseRuns(text string) []Run {
	var runs []Run
	for field := range strings.FieldsSeq(text) {
		words := strings.Split(field, ",")
		r := Run{State: Running, Number: 1, StartedAt: epoch, Image: ImagePresent}
		switch state, n := cutNumber(words[0]); state {
		case "run":
		case "new":
			r = Run{Image: ImagePresent}
		case "starting":
			r.State, r.StartedAt = Starting, time.Time{}
		default:
			code, _ := strconv.Atoi(state)
			r.State, r.ExitCode, r.FinishedAt = Exited, int32(code), sec(n)
		}
		for _, word := range words[1:] {
			addDetail(&r, word)
		}
		runs = append(runs, r)
	}
	return runs
}

func addDetail(r *Run, detail string) {
	switch word, n := cutNumber(detail); word {
	case "since":
		r.StartedAt = sec(n)
	case "number":
		r.Number = int32(n)
	case "again": // the first run failed at that time, and the container restarted at once
		r.Number, r.StartedAt = 2, sec(n)
		r.Last = &pod.ContainerStateTerminated{ExitCode: 1, Reason: pod.ReasonError, StartedAt: epoch, FinishedAt: sec(n)}
		r.CrashLoop = backoff.Entry{Delay: 10 * time.Second, Updated: sec(n)}
	case "stop":
		r.Stopping, r.StopOrdered, r.PodGraceSeconds = true, sec(n), 30
	case "replacing":
		r.Replacing = true
	case "marked":
		r.Replacing, r.Marked = true, true
	case "dead":
		r.Liveness = ProbeFailure
	case "stuck":
		r.Startup = ProbeFailure
	case "started":
		r.Startup = ProbeSuccess
	case "ready":
		r.Readiness = ProbeSuccess
	case "unready":
		r.Readiness = ProbeFailure
	case "aspod":
		r.Readiness = ProbeAsPod
	case "former":
		r.Former = true
	case "found":
		r.Found = true
	case "canceled":
		r.StartedAt = time.Time{}
	case "startfailed":
		r.StartFailed, r.StartedAt, r.Message = true, time.Time{}, "no such command"
	case "pulling":
		r.Image = ImagePulling
	case "pulled":
		r.PullStarted = sec(n)
	case "pullfailed":
		r.Image, r.PullFailed, r.PullError = ImageFailed, sec(n), "not found"
	case "pulldelay":
		r.ImagePull = backoff.Entry{Delay: time.Duration(n) * time.Second, Updated: r.PullFailed}
	case "noconfig":
		r.ConfigError = "no such ConfigMap"
	default:
		panic("unknown detail " + word)
	}
}

// showDecision writes the actions, the events, the status if it changed, the requeue delay and the flags in a line.
// It returns "" if there is nothing to do.
func showDecision(p *pod.Pod, d Decision) string {
	var actions, events []string
	for _, a := range d.Actions {
		actions = append(actions, showAction(p, a))
	}
	for _, e := range d.Events {
		_, container, _ := strings.Cut(strings.TrimSuffix(e.FieldPath, "}"), "{")
		events = append(events, e.Reason+"("+container+")")
	}
	parts := []string{
		strings.Join(actions, ", "), strings.Join(events, " "), onlyIf(d.StatusChanged, showStatus(d.Status)),
		onlyIf(d.RequeueAfter != 0, "sync in "+d.RequeueAfter.String()),
		onlyIf(d.IsStopping, "stopping"), onlyIf(d.IsOver, "over"), onlyIf(d.Remove, "remove"),
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

func onlyIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

// showAction writes a Start with its new back-off, and a Stop or Replace with its preStop time and grace period.
func showAction(p *pod.Pod, a Action) string {
	kinds := [...]string{Pull: "Pull", Start: "Start", Stop: "Stop", Replace: "Replace", Mark: "Mark", Reset: "Reset", Abandon: "Abandon"}
	return kinds[a.Kind] + " " + p.Spec.Container(a.Container).Name +
		onlyIf(a.CrashLoop.Delay != 0, " "+a.CrashLoop.Delay.String()) + onlyIf(a.KeepsStarted, " started") +
		onlyIf(a.PreStop != 0, " hook "+a.PreStop.String()) + onlyIf(a.Grace != 0, " "+a.Grace.String())
}

// showStatus writes the phase, the containers and the reason. "a:Running/1<137" has restarted once, after exit code 137.
func showStatus(s pod.Status) string {
	text := string(s.Phase)
	for _, c := range slices.Concat(s.InitContainerStatuses, s.ContainerStatuses) {
		text += " " + c.Name + ":" + showState(&c)
		if last := c.LastTerminationState.Terminated; last != nil {
			text += fmt.Sprintf("<%d", last.ExitCode)
		}
	}
	return strings.TrimSpace(text + " " + s.Reason)
}
