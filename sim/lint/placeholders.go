package lint

import (
	"regexp"
	"strings"
)

// These patterns match the paths of fields, in a CronJob without spec.jobTemplate. Each starts with "|",
// so that they can be concatenated for compileAlternatives.
const (
	podRestart  = `|spec\.restartPolicy$`
	counts      = `|^spec\.(activeDeadlineSeconds|parallelism|completions)$`
	limits      = `|^spec\.backoffLimit(PerIndex)?$`
	commands    = `|\.(command|args|env|initContainers(\[\d+\])?)$|\]\.restartPolicy$`
	trialInputs = counts + commands + `|Probe|spec\.(activeDeadlineSeconds|schedulerName)$|successPolicy|/run-time$`
)

var (
	// fieldsReadByRule matches the fields on which a rule's findings depend, besides the field that they name.
	fieldsReadByRule = map[Rule]*regexp.Regexp{
		LimitUnreachable: compileAlternatives(counts + limits + podRestart + `|initContainers$`),
		DeadlineTooShort: compileAlternatives(trialInputs),
		LogsVanish:       compileAlternatives(`|\]\.restartPolicy$`),
		UncountedLimit:   compileAlternatives(podRestart),
		TTLTooShort:      compileAlternatives(counts + limits + podRestart + `|initContainers$`),
		ForbidStarves:    compileAlternatives(trialInputs + `|^spec\.schedule$`),
		NeverFires:       compileAlternatives(`|^spec\.suspend$`),
		PodsRefused:      compileAlternatives(`|\.resources\b|^metadata\.namespace$|priorityClassName$`),
		NeverExits:       compileAlternatives(commands + `|\.(hostPID|shareProcessNamespace)$`),
		RootUser:         compileAlternatives(`|securityContext$`),
		ProbeFails:       compileAlternatives(`|(startup|liveness)Probe|terminationGracePeriodSeconds$|\]\.restartPolicy$`),
		ClockChange:      compileAlternatives(`|^spec\.timeZone$`),
		BrokenCommand:    compileAlternatives(`|\.(command|args)$`),

		NeededTooEarly:      compileAlternatives(`|^metadata\.(namespace|annotations)$|^spec\.suspend$|\.optional$|(Ref|secret|configMap)\.name$|(secret|claim|serviceAccount)Name$`),
		ReplaceStarves:      compileAlternatives(trialInputs + `|^spec\.(schedule|suspend|timeZone)$`),
		InjectedSidecar:     compileAlternatives(`|template\.metadata\.annotations($|\.vault\.hashicorp\.com/agent-(pre|enable|cache-enable|inject-status))|/inject$|\.hostNetwork$`),
		MisplacedAnnotation: compileAlternatives(`|template\.metadata(\.annotations)?$`),
		FailedHookStays:     compileAlternatives(`|ttlSecondsAfterFinished$`),
		ImmutableJob:        compileAlternatives(`|^metadata\.annotations$|ttlSecondsAfterFinished$`),
		HiddenExitCode:      compileAlternatives(`|\.(command|args)$`),
	}
	// retryFields matches the fields that matter to trial runs only if a workload makes containers fail.
	retryFields = compileAlternatives(limits + `|restartPolicy|podFailurePolicy|podReplacementPolicy|maxFailedIndexes|completionMode`)
	// containerPathPrefix matches the start of a path up to its container, such as spec.template.spec.containers[0].
	containerPathPrefix = regexp.MustCompile(`^.*ontainers\[\d+\]`)
	// placeholderDecidesHang matches a command for which a placeholder decides whether it runs forever.
	placeholderDecidesHang = regexp.MustCompile(`^((\S*/)?(sleep|tail|\w*sh)( -\w+)* )?(\$\w+|\$\{\w+\}|\{\{.*\}\})( |$)`)
)

// compileAlternatives compiles a regular expression of the form "|a|b" as "a|b". The leading "|" lets
// callers concatenate lists of alternatives.
func compileAlternatives(patterns string) *regexp.Regexp {
	return regexp.MustCompile(strings.TrimPrefix(patterns, "|"))
}

// hasPlaceholderAt reports whether the manifest has a placeholder, such as ${LIMIT}, in the Job's
// field at path. The value of that field is then unknown.
func (s *subject) hasPlaceholderAt(path string) bool {
	return s.placeholders[s.jobPathPrefix+path] != ""
}

// dependsOnPlaceholder reports whether the finding could change with the real value of a placeholder,
// such as ${LIMIT}, in the manifest. Such a finding is withheld.
func (s *subject) dependsOnPlaceholder(f Finding) bool {
	for path := range s.placeholders {
		if inDifferentContainers(path, f.Field) { // the placeholder is in a container that f is not about
			continue
		}
		if path == f.Field || s.ruleDependsOn(f.Rule, path) {
			return true
		}
	}
	return false
}

// inDifferentContainers reports whether two paths lead to fields of two different containers.
func inDifferentContainers(a, b string) bool {
	containerA := containerPathPrefix.FindString(a)
	containerB := containerPathPrefix.FindString(b)
	if containerA == "" || containerB == "" {
		return false
	}
	return containerA != containerB
}

// ruleDependsOn reports whether the findings of a rule depend on the manifest's field at path.
func (s *subject) ruleDependsOn(rule Rule, path string) bool {
	pathInJob := strings.TrimPrefix(path, s.jobPathPrefix)
	if pattern := fieldsReadByRule[rule]; pattern != nil && pattern.MatchString(pathInJob) {
		return true
	}
	// Two rules simulate the Job. The settings for retries affect those trial runs only if containers
	// fail, which takes a workload from the user.
	usesTrials := rule == DeadlineTooShort || rule == ForbidStarves
	trialsMayRetry := usesTrials && s.userWorkload != nil
	return trialsMayRetry && retryFields.MatchString(pathInJob)
}

// allHangDependingOnPlaceholder reports whether each of the containers may run forever, depending on
// the value of a placeholder in its command. An example is "sleep ${DURATION}", where the value may be
// "infinity".
func allHangDependingOnPlaceholder(containers []container) bool {
	for _, c := range containers {
		if !placeholderDecidesHang.MatchString(c.commandLine()) {
			return false
		}
	}
	return true
}
