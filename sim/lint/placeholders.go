package lint

import (
	"regexp"
	"strings"
)

// These patterns match the paths of fields, in a CronJob without spec.jobTemplate. Each starts with "|",
// so that they can be concatenated for fieldsOf.
const (
	podRestart  = `|spec\.restartPolicy$`
	counts      = `|^spec\.(activeDeadlineSeconds|parallelism|completions)$`
	limits      = `|^spec\.backoffLimit(PerIndex)?$`
	commands    = `|\.(command|args|env|initContainers(\[\d+\])?)$|\]\.restartPolicy$`
	trialInputs = counts + commands + `|Probe|spec\.(activeDeadlineSeconds|schedulerName)$|successPolicy|/run-time$`
)

var (
	// reads matches the fields on which a rule's findings depend, besides the field that they name.
	reads = map[Rule]*regexp.Regexp{
		LimitUnreachable: fieldsOf(counts + limits + podRestart + `|initContainers$`),
		DeadlineTooShort: fieldsOf(trialInputs),
		LogsVanish:       fieldsOf(`|\]\.restartPolicy$`),
		UncountedLimit:   fieldsOf(podRestart),
		TTLTooShort:      fieldsOf(counts + limits + podRestart + `|initContainers$`),
		ForbidStarves:    fieldsOf(trialInputs + `|^spec\.schedule$`),
		NeverFires:       fieldsOf(`|^spec\.suspend$`),
		PodsRefused:      fieldsOf(`|\.resources\b|^metadata\.namespace$|priorityClassName$`),
		NeverExits:       fieldsOf(commands + `|\.(hostPID|shareProcessNamespace)$`),
		RootUser:         fieldsOf(`|securityContext$`),
		ProbeFails:       fieldsOf(`|(startup|liveness)Probe|terminationGracePeriodSeconds$|\]\.restartPolicy$`),
		ClockChange:      fieldsOf(`|^spec\.timeZone$`),
		BrokenCommand:    fieldsOf(`|\.(command|args)$`),

		NeededTooEarly:      fieldsOf(`|^metadata\.(namespace|annotations)$|^spec\.suspend$|\.optional$|(Ref|secret|configMap)\.name$|(secret|claim|serviceAccount)Name$`),
		ReplaceStarves:      fieldsOf(trialInputs + `|^spec\.(schedule|suspend|timeZone)$`),
		InjectedSidecar:     fieldsOf(`|template\.metadata\.annotations($|\.vault\.hashicorp\.com/agent-(pre|enable|cache-enable|inject-status))|/inject$|\.hostNetwork$`),
		MisplacedAnnotation: fieldsOf(`|template\.metadata(\.annotations)?$`),
		FailedHookStays:     fieldsOf(`|ttlSecondsAfterFinished$`),
		ImmutableJob:        fieldsOf(`|^metadata\.annotations$|ttlSecondsAfterFinished$`),
		HiddenExitCode:      fieldsOf(`|\.(command|args)$`),
	}
	// retries matches the fields that matter to trial runs only if a workload makes containers fail.
	retries = fieldsOf(limits + `|restartPolicy|podFailurePolicy|podReplacementPolicy|maxFailedIndexes|completionMode`)
	// inContainer matches the start of a path up to its container, such as spec.template.spec.containers[0].
	inContainer = regexp.MustCompile(`^.*ontainers\[\d+\]`)
	// openEnded matches a command for which a placeholder decides whether it runs forever.
	openEnded = regexp.MustCompile(`^((\S*/)?(sleep|tail|\w*sh)( -\w+)* )?(\$\w+|\$\{\w+\}|\{\{.*\}\})( |$)`)
)

// fieldsOf compiles a list of alternative patterns, each of which starts with "|".
func fieldsOf(patterns string) *regexp.Regexp {
	return regexp.MustCompile(strings.TrimPrefix(patterns, "|"))
}

// isUnknown reports whether the manifest has a placeholder in a field of the Job.
func (s *subject) isUnknown(path string) bool { return s.unknown[s.prefix+path] != "" }

// dependsOnPlaceholder reports whether another value for a placeholder could change the finding.
func (s *subject) dependsOnPlaceholder(f Finding) bool {
	for path := range s.unknown {
		if inDifferentContainers(path, f.Field) {
			continue
		}
		if path == f.Field || s.ruleReads(f.Rule, path) {
			return true
		}
	}
	return false
}

// inDifferentContainers reports whether two paths lead to fields of two different containers.
func inDifferentContainers(a, b string) bool {
	containerA := inContainer.FindString(a)
	containerB := inContainer.FindString(b)
	if containerA == "" || containerB == "" {
		return false
	}
	return containerA != containerB
}

// ruleReads reports whether the findings of a rule depend on the field at a path of the manifest.
func (s *subject) ruleReads(rule Rule, path string) bool {
	pathInJob := strings.TrimPrefix(path, s.prefix)
	if pattern := reads[rule]; pattern != nil && pattern.MatchString(pathInJob) {
		return true
	}
	usesTrials := rule == DeadlineTooShort || rule == ForbidStarves
	trialsMayRetry := usesTrials && s.work != nil
	return trialsMayRetry && retries.MatchString(pathInJob)
}

// allMayHang reports whether each of the containers has a command in which a placeholder decides
// whether it runs forever, as in "sleep ${DURATION}".
func allMayHang(containers []container) bool {
	for _, c := range containers {
		if !openEnded.MatchString(c.commandLine()) {
			return false
		}
	}
	return true
}
