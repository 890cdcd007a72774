package lint

import (
	"cmp"
	"slices"
	"strings"
)

// A check describes how to apply one lint rule.
type check struct {
	rule Rule
	// severity applies to the findings that do not set their own.
	severity Severity
	find     finder
	// needsBuiltIn is true if the rule is skipped for Jobs managed by an external controller.
	needsBuiltIn bool
}

// checks has one entry for each rule, in the order of Rules.
var checks = []check{
	{rule: LimitUnreachable, severity: Error, find: one((*subject).limitUnreachable), needsBuiltIn: true},
	{rule: DeadlineTooShort, severity: Error, find: simulated((*subject).deadlineTooShort), needsBuiltIn: true},
	{rule: LogsVanish, severity: Note, find: one((*subject).logsVanish), needsBuiltIn: true},
	{rule: UncountedLimit, severity: Error, find: one((*subject).uncountedLimit), needsBuiltIn: true},
	{rule: TTLTooShort, severity: Note, find: one((*subject).ttlTooShort), needsBuiltIn: true},
	{rule: ForbidStarves, severity: Error, find: simulated((*subject).forbidStarves), needsBuiltIn: true},
	{rule: NeverFires, severity: Error, find: one((*subject).neverFires)},
	{rule: EveryMinute, severity: Note, find: one((*subject).everyMinute)},
	{rule: ForbidNoDeadline, severity: Note, find: one((*subject).forbidNoDeadline), needsBuiltIn: true},
	{rule: RemovedAPI, severity: Note, find: one((*subject).removedAPI)},
	{rule: PodsRefused, severity: Note, find: simulated((*subject).podsRefused), needsBuiltIn: true},
	{rule: NeverExits, severity: Error, find: perContainer((*subject).neverExits), needsBuiltIn: true},
	{rule: RootUser, severity: Error, find: one((*subject).rootUser)},
	{rule: ProbeFails, severity: Error, find: perContainer((*subject).probeFails), needsBuiltIn: true},
	{rule: EitherDay, severity: Note, find: one((*subject).eitherDay)},
	{rule: ClockChange, severity: Note, find: one((*subject).clockChange)},
	{rule: UnsupportedField, severity: Error, find: (*subject).unsupportedFields},
	{rule: BrokenCommand, severity: Error, find: perContainer((*subject).brokenCommand)},
	{rule: UnevenStep, severity: Note, find: one((*subject).unevenStep)},
	{rule: NoFailedHistory, severity: Note, find: one((*subject).noFailedHistory)},
	{rule: NotASidecar, severity: Note, find: perContainer((*subject).notASidecar)},
	{rule: ReplaceStarves, severity: Error, find: one((*subject).replaceStarves), needsBuiltIn: true},
	{rule: HiddenExitCode, severity: Note, find: perContainer((*subject).hiddenExitCode)},
	{rule: InjectedSidecar, severity: Note, find: (*subject).injectedSidecars, needsBuiltIn: true},
	{rule: MisplacedAnnotation, severity: Note, find: (*subject).misplacedAnnotations},
	{rule: NeededTooEarly, severity: Error, find: simulated((*subject).neededTooEarly), needsBuiltIn: true},
	{rule: FailedHookStays, severity: Note, find: one((*subject).failedHookStays)},
	{rule: HookDeadlock, severity: Note, find: one((*subject).hookDeadlock)},
	{rule: ImmutableJob, severity: Note, find: one((*subject).immutableJob)},
	{rule: TTLReruns, severity: Note, find: one((*subject).ttlReruns)},
	{rule: ServiceSelectsJob, severity: Note, find: perPeer((*subject).serviceSelectsJob), needsBuiltIn: true},
	{rule: BudgetSelectsJob, severity: Note, find: perPeer((*subject).budgetSelectsJob), needsBuiltIn: true},
	{rule: AntiAffinitySelectsJob, severity: Note, find: perPeer((*subject).antiAffinitySelectsJob), needsBuiltIn: true},
}

// check applies the lint rules to the subject, and returns their findings. If only is not empty, check
// applies just the rules that it lists.
func (s *subject) check(only []Rule) ([]Finding, error) {
	var findings []Finding
	for _, c := range checks {
		isSelected := len(only) == 0 || slices.Contains(only, c.rule)
		if !isSelected || s.skips(c, findings) {
			continue
		}
		found, err := c.find(s)
		if err != nil {
			return nil, err
		}
		for _, f := range found {
			f.Rule = c.rule
			f.Severity = cmp.Or(f.Severity, c.severity)
			if !s.dependsOnPlaceholder(f) {
				findings = append(findings, s.located(f))
			}
		}
	}
	return findings, nil
}

// skips reports whether a check is silenced or does not apply to the subject. earlier holds the
// findings of the earlier checks.
func (s *subject) skips(c check, earlier []Finding) bool {
	ignored := splitList(s.meta.Annotations[IgnoreAnnotation])
	if slices.Contains(ignored, string(c.rule)) {
		return true
	}
	mayBeExternal := s.job.ManagedByExternalController() || s.isUnknown("spec.managedBy")
	if c.needsBuiltIn && mayBeExternal {
		return true
	}
	switch c.rule {
	case TTLTooShort: // the controller of a custom resource watches its Jobs, and does not poll them
		return s.template != nil
	case ForbidNoDeadline: // ForbidStarves already asks for a deadline
		return slices.ContainsFunc(earlier, func(f Finding) bool { return f.Rule == ForbidStarves })
	}
	return false
}

// splitList returns the items of a list that is separated by commas or spaces.
func splitList(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}

// located returns f with the subject's kind, namespace and name, and with the path that its field has
// in the manifest.
func (s *subject) located(f Finding) Finding {
	f.Kind = s.kind
	// A placeholder is shown as it was written, not as the value that replaced it.
	f.Name = cmp.Or(s.unknown["metadata.name"], s.meta.Name)
	f.Namespace = cmp.Or(s.unknown["metadata.namespace"], namespaceOf(&s.meta))
	f.Field = s.pathInResource(f.Field)
	return f
}

// pathInResource returns the path that a field of the Job's spec has in the custom resource that holds
// the Job. It returns path unchanged if there is no such resource, or if the field is not in the spec.
func (s *subject) pathInResource(path string) string {
	rest, isInSpec := strings.CutPrefix(path, "spec.")
	if s.template == nil || !isInSpec {
		return path
	}
	return s.template.Path + "." + rest
}

// A finder implements one lint rule. It returns the problems that it finds in a Job or CronJob.
type finder func(*subject) ([]Finding, error)

// simulated adapts a lint check that can fail, and returns at most one Finding, to the finder type.
func simulated(find func(*subject) (*Finding, error)) finder {
	return func(s *subject) ([]Finding, error) {
		f, err := find(s)
		if f == nil {
			return nil, err
		}
		return []Finding{*f}, err
	}
}

// one adapts a lint check that returns at most one Finding to the finder type.
func one(find func(*subject) *Finding) finder {
	return func(s *subject) ([]Finding, error) {
		f := find(s)
		if f == nil {
			return nil, nil
		}
		return []Finding{*f}, nil
	}
}

// perContainer returns a lint rule that calls find for each container of the pod template.
func perContainer(find func(*subject, container) *Finding) finder {
	return func(s *subject) ([]Finding, error) {
		var findings []Finding
		for _, c := range s.containers() {
			if f := find(s, c); f != nil {
				findings = append(findings, *f)
			}
		}
		return findings, nil
	}
}
