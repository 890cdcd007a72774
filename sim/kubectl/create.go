package kubectl

import (
	"cmp"
	"errors"
	"maps"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// instantiateAnnotation marks a Job that was created manually from a CronJob.
const instantiateAnnotation = "cronjob.kubernetes.io/instantiate"

// created maps each subcommand of kubectl create, including upstream's aliases, to its kind,
// constructor and flags.
var created = map[string]struct {
	kind  string
	make  func(*session, string, []string) (jobsim.Object, error)
	flags []flag
}{
	"job":     {"job", (*session).newJob, []flag{fromFlag}},
	"cronjob": {"cronjob", (*session).newCronJob, []flag{scheduleFlag, restartFlag}},
	"cj":      {"cronjob", (*session).newCronJob, []flag{scheduleFlag, restartFlag}},
}

// narrowCreate returns the name and definition of the "kubectl create" subcommand in args, such as
// "create job". The parameter all holds the flags of every subcommand, and is used to parse args.
func narrowCreate(all verb, args []string) (string, verb) {
	word := Verb(args...)
	parsed, err := parseFlags(all.known(), "", args)
	if err == nil && len(parsed.args) > 0 {
		word = parsed.args[0]
	} else if err == nil {
		return "create", verb{all.run, []flag{outputFlag, filenameFlag, recursiveFlag, dryRunFlag}, all.elsewhere}
	}
	sub, ok := created[word]
	if !ok {
		return "create", all
	}
	const elsewhere = "allow-missing-template-keys field-manager save-config show-managed-fields template validate"
	return "create " + sub.kind, verb{all.run, append([]flag{outputFlag, dryRunFlag, imageFlag}, sub.flags...), elsewhere}
}

// create implements "kubectl create -f", "kubectl create job" and "kubectl create cronjob".
func (s *session) create() error {
	if err := s.beginChange(); err != nil {
		return err
	}
	if s.changed("filename") {
		if len(s.args) > 0 {
			return errorf("Unexpected args: %v\nSee 'kubectl create -h' for help and examples", s.args)
		}
		return errors.Join(s.eachInFiles(s.createObject), s.printChanged(false))
	}
	if len(s.args) == 0 || created[s.args[0]].make == nil {
		return errorf("kubectl create is simulated for -f FILE, a job and a cronjob: create job NAME --image=IMAGE [-- COMMAND], create job NAME --from=cronjob/NAME, or create cronjob NAME --image=IMAGE --schedule=SCHEDULE [-- COMMAND]")
	}
	what := created[s.args[0]]
	name, command, err := s.nameAndCommand(what.kind)
	if err != nil {
		return err
	}
	o, err := what.make(s, name, command)
	if err != nil {
		return err
	}
	s.place(o)
	made, err := s.createOne(o)
	if err != nil {
		e := failedf("failed to create %s: %s", what.kind, serverMessage(o, err))
		e.Err = err
		return e
	}
	return errors.Join(s.done(made, "created"), s.printChanged(false))
}

// newJob builds the Job for "kubectl create job", from either --image or --from.
func (s *session) newJob(name string, command []string) (jobsim.Object, error) {
	image, from := s.text("image", ""), s.text("from", "")
	switch {
	case (image == "") == (from == ""):
		return nil, errorf("either --image or --from must be specified")
	case from != "" && len(command) > 0:
		return nil, errorf("cannot specify --from and command")
	case from != "":
		return s.jobFrom(name, from)
	}
	return job.New(name, image, command...), nil
}

// newCronJob builds the CronJob for "kubectl create cronjob".
func (s *session) newCronJob(name string, command []string) (jobsim.Object, error) {
	var missing []string
	for _, flag := range []string{"image", "schedule"} {
		if !s.changed(flag) {
			missing = append(missing, strconv.Quote(flag))
		}
	}
	if len(missing) > 0 {
		return nil, errorf("required flag(s) %s not set", strings.Join(missing, ", "))
	}
	spec := job.New(name, s.text("image", ""), command...).Spec
	spec.Template.Spec.RestartPolicy = pod.RestartPolicy(cmp.Or(s.text("restart", ""), string(pod.RestartOnFailure)))
	return &cronjob.CronJob{
		APIVersion: cronjob.APIVersion, Kind: cronjob.Kind,
		Name: name,
		Spec: cronjob.Spec{
			Schedule:    s.text("schedule", ""),
			JobTemplate: cronjob.JobTemplate{ObjectMeta: jobsim.ObjectMeta{Name: name}, Spec: spec},
		},
	}, nil
}

// nameAndCommand returns the object name, which precedes "--", and the container command, which
// follows it (upstream: NameFromCommandArgs).
func (s *session) nameAndCommand(kind string) (string, []string, error) {
	before := len(s.args) - 1
	if s.dash > 0 {
		before = s.dash - 1
	}
	if before != 1 {
		return "", nil, errorf("exactly one NAME is required, got %d\nSee 'kubectl create %s -h' for help and examples", before, kind)
	}
	return s.args[1], s.args[2:], nil
}

// jobFrom builds the Job for "kubectl create job --from=cronjob/NAME". As upstream, its owner
// reference does not set blockOwnerDeletion.
func (s *session) jobFrom(name, from string) (jobsim.Object, error) {
	sel := &selection{}
	_, err := sel.arguments(s.kinds, []string{from})
	switch {
	case err != nil:
		return nil, err
	case len(sel.named) == 0:
		return nil, errorf("resource(s) were provided, but no name was specified")
	}
	o, err := s.named(sel.named[0])
	if err != nil {
		return nil, err
	}
	c, ok := o.(*cronjob.CronJob)
	if !ok {
		return nil, errorf("unknown object type *v1.%s", s.kinds.of(o).kind)
	}
	template := &c.Spec.JobTemplate
	annotations := map[string]string{instantiateAnnotation: "manual"}
	maps.Copy(annotations, template.Annotations)
	owner := c.ControllerReference()
	owner.BlockOwnerDeletion = nil
	return &job.Job{
		APIVersion: job.APIVersion, Kind: job.Kind,
		Name: name, Labels: template.Labels, Annotations: annotations, OwnerReferences: []jobsim.OwnerReference{owner},
		Spec: template.Spec,
	}, nil
}
