package kubectl

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
)

// changeFormats lists the -o formats that are allowed for commands that modify objects.
var changeFormats = slices.DeleteFunc(slices.Sorted(slices.Values(outputFormats)), func(format string) bool {
	return format == "wide" || strings.HasPrefix(format, "custom-columns")
})

// beginChange parses and validates --dry-run and -o for a command that modifies objects.
func (s *session) beginChange() error {
	if err := s.readDryRun(); err != nil {
		return err
	}
	output, err := s.output()
	if format, _, _ := strings.Cut(output, "="); err == nil && output != "" && !slices.Contains(changeFormats, format) {
		return errorf("unable to match a printer suitable for the output format %q, allowed formats are: %s", output, strings.Join(changeFormats, ","))
	}
	return err
}

// place sets the namespace of an object that kubectl has generated. In a client-side dry run it
// does so only if -n is given, so that the output can serve as a manifest.
func (s *session) place(o jobsim.Object) {
	s.generates = s.dry == onClient
	if s.dry != onClient || s.changed("namespace") {
		o.GetObjectMeta().Namespace = s.namespace
	}
}

// done prints the result of an operation, such as "job.batch/pi created", or only the object's name
// for -o name. For other output formats, it saves the object for printChanged.
func (s *session) done(o jobsim.Object, what string) error {
	switch s.text("output", "") {
	case "":
		return say(s.out, "%s %s%s", Reference(o), what, dryRunSuffixes[s.dry])
	case "name":
		return say(s.out, "%s", Reference(o))
	}
	s.whole = append(s.whole, o)
	return nil
}

// printChanged prints the objects that the command created or modified, in the -o format. If asList
// is true and there are several objects, it prints them as one List.
func (s *session) printChanged(asList bool) error {
	output := s.text("output", "")
	if asList && len(s.whole) > 1 {
		return s.writeObjects(s.whole, output, false)
	}
	for i, o := range s.whole {
		if i > 0 && output == "yaml" {
			if err := say(s.out, "---"); err != nil {
				return err
			}
		}
		if err := s.writeObjects([]jobsim.Object{o}, output, true); err != nil {
			return err
		}
	}
	return nil
}
