package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/placeholders"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/policy"
)

// A repository is the input of whatif: files whose Jobs need not be meant for one cluster.
type repository struct {
	*load.Input
	named []string // the files and folders on the command line
	stdin []byte
	// past holds how long the completed Jobs of each CronJob took, if the files are an export.
	past map[explore.ID][]time.Duration
}

// defineExclude adds the flag --exclude to cmd.
func (in *input) defineExclude(cmd *cobra.Command) {
	cmd.Flags().Var(funcValue{"GLOB", func(s string) error {
		in.loader.Exclude = append(in.loader.Exclude, s)
		return nil
	}}, "exclude", "files or folders to leave out, such as 'charts/**' or '*.tmpl.yaml'; may be repeated")
}

// readRepository reads the files as lint does, and prints the warnings that concern the named Job, or
// all Jobs if the name is empty.
func (in input) readRepository(e *environment, name string) (*repository, error) {
	r := &repository{named: in.files}
	var err error
	if slices.Contains(in.files, "-") || slices.Contains(in.workloads, "-") {
		r.stdin, err = bounded.ReadFile("-", e.stdin, bounded.MaxBytes) // it is needed more than once
		if err != nil {
			return nil, err
		}
	}
	in.loader.Lint = in.hasIndependentObjects(r.stdin)
	warnings := in.warnings
	in.warnings = warnOfNone // r.warn prints them below
	e.stdin = bytes.NewReader(r.stdin)
	r.Input, err = in.read(e)
	if err != nil {
		return nil, err
	}
	r.addRefusedObjects()
	r.takeHistory()
	r.warn(e, name, warnings)
	return r, nil
}

// hasIndependentObjects reports whether the files have objects, and no Cluster document that puts them all
// in one cluster. stdin is the content of the file "-".
func (in input) hasIndependentObjects(stdin []byte) bool {
	loader := load.Loader{
		Lint:      true,
		Exclude:   in.loader.Exclude,
		Workloads: in.workloads,
		Recursive: in.recursive,
		Stdin:     bytes.NewReader(stdin),
	}
	found, _ := loader.Files(in.files...) // the caller reads the files again, and reports any error
	if found == nil {
		return false
	}
	return found.Setup == nil && len(found.Objects) > 0
}

// addRefusedObjects adds to r.Invalid the errors of the invalid Pods that the loader has skipped. The
// loader reports such an error only if it is given the Pod's file by name.
func (r *repository) addRefusedObjects() {
	loader := load.Loader{Lint: true}
	for _, s := range r.Skipped {
		if s.Reason != manifest.ReasonRefused {
			continue
		}
		alone, _ := loader.Files(s.File)
		if alone != nil {
			r.Invalid = append(r.Invalid, alone.Invalid...)
		}
	}
}

// warn prints the warnings about the file of the named Job, or about all manifests if name does not select
// one Job. how is the value of --warnings. For several Jobs, it prints only the number of many warnings.
func (r *repository) warn(e *environment, name, how string) {
	const maxLines = 3
	shown := *r.Input
	chosen := jobChoices(r.Objects, name)
	if name != "" && len(chosen) == 1 {
		file := r.Origins[chosen[0].index].File
		isElsewhere := func(w manifest.Warning) bool { return w.File != file }
		shown.Warnings = slices.DeleteFunc(slices.Clone(r.Warnings), isElsewhere)
	}
	lines := warningLines(&shown, how)
	mayAbridge := len(chosen) > 1 && how == warnByDocument
	if mayAbridge && len(lines) > maxLines {
		lines = []string{fmt.Sprintf("there are %d warnings about the manifests; to see them, use --warnings all, or --job for one Job", len(r.Warnings))}
	}
	for _, line := range lines {
		e.warn(line)
	}
}

// text returns the content of one of the files.
func (r *repository) text(file string) ([]byte, error) {
	return bounded.ReadFile(file, bytes.NewReader(r.stdin), bounded.MaxBytes)
}

// invalid returns the problems of the files that were left out, or nil if there are none.
func (r *repository) invalid() error {
	var errs []error
	for _, e := range r.Invalid {
		errs = append(errs, e)
	}
	return errors.Join(errs...)
}

// invalidForOneCase is like invalid, but ignores a manifest that was merely found in a folder, because a
// case of another Job does not need it. Files with a Workload or Cluster document always count.
func (r *repository) invalidForOneCase() error {
	var errs []error
	for _, e := range r.Invalid {
		isInFolder := slices.ContainsFunc(r.named, func(name string) bool { return name != e.File && isBelow(e.File, name) })
		affectsAllJobs := strings.Contains(e.File, ".workload.") || strings.Contains(e.File, ".cluster.")
		if !isInFolder || affectsAllJobs {
			errs = append(errs, e)
		}
	}
	return errors.Join(errs...)
}

// isBelow reports whether the path is in the folder, at any depth.
func isBelow(path, folder string) bool {
	below, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(below)
}

// idOf returns the ID of an object of that kind. A missing namespace is the default one.
func idOf(kind string, m *jobsim.ObjectMeta) explore.ID {
	return explore.ID{Kind: kind, Namespace: cmp.Or(m.Namespace, sim.DefaultNamespace), Name: m.Name}
}

// idAt returns the ID of the object with that index.
func (r *repository) idAt(index int) explore.ID {
	return idOf(r.Origins[index].Kind, r.Objects[index].GetObjectMeta())
}

// takeHistory removes the Jobs that a CronJob of the input owns, and records how long they took.
func (r *repository) takeHistory() {
	hasCronJob := map[explore.ID]bool{}
	var filesWithJobs []string
	for i, o := range r.Objects {
		if r.Origins[i].Kind == job.Kind {
			filesWithJobs = append(filesWithJobs, r.Origins[i].File)
		} else if _, isCronJob := o.(*cronjob.CronJob); isCronJob {
			hasCronJob[idOf(cronjob.Kind, o.GetObjectMeta())] = true
		}
	}
	var jobs []*job.Job
	for _, file := range slices.Compact(filesWithJobs) {
		text, _ := r.text(file) // it was just read
		jobs = append(jobs, ownedJobs(text)...)
	}
	r.past = runTimesByOwner(jobs)

	isHistory := map[explore.ID]bool{}
	for _, j := range jobs {
		isHistory[idOf(job.Kind, &j.ObjectMeta)] = hasCronJob[controllerIDOf(j)]
	}
	r.Input = r.keeping(func(i int) bool { return !isHistory[r.idAt(i)] })
}

// controllerIDOf returns the ID of the Job's controller. The Job must have one.
func controllerIDOf(j *job.Job) explore.ID {
	owner := j.ControllerOf()
	return explore.ID{Kind: owner.Kind, Namespace: cmp.Or(j.Namespace, sim.DefaultNamespace), Name: owner.Name}
}

// runTimesByOwner returns how long the completed Jobs of each controller took. The time of a Job with
// failed pods includes the failed attempts, so it counts only if the controller has no other completed Job.
func runTimesByOwner(jobs []*job.Job) map[explore.ID][]time.Duration {
	times := map[explore.ID][]time.Duration{}
	timesWithRetries := map[explore.ID][]time.Duration{}
	for _, j := range jobs {
		hasTimes := j.Status.StartTime != nil && j.Status.CompletionTime != nil
		if !j.Status.IsTrue(job.Complete) || !hasTimes {
			continue
		}
		owner := controllerIDOf(j)
		took := max(time.Second, j.Status.CompletionTime.Sub(*j.Status.StartTime))
		if j.Status.Failed > 0 {
			timesWithRetries[owner] = append(timesWithRetries[owner], took)
		} else {
			times[owner] = append(times[owner], took)
		}
	}
	for owner, withRetries := range timesWithRetries {
		if times[owner] == nil {
			times[owner] = withRetries
		}
	}
	return times
}

// ownedJobs returns the Jobs in a file that have a controller, with the status that the loader drops.
func ownedJobs(text []byte) []*job.Job {
	var jobs []*job.Job
	for value, err := range document.Read(text) {
		if err != nil {
			continue
		}
		isJobList := value.Node.GetText("kind") == "JobList" // its items need not state their kind
		nodes := []*document.Node{value.Node}
		if items := value.Node.Get("items"); items != nil {
			nodes = items.Items
		}
		for _, n := range nodes {
			isJob := isJobList || n.GetText("kind") == job.Kind
			if !isJob {
				continue
			}
			j := new(job.Job)
			err := json.Unmarshal(n.Without("spec").JSON(), j)
			if err == nil && j.ControllerOf() != nil {
				jobs = append(jobs, j)
			}
		}
	}
	return jobs
}

// keeping returns a copy of the input with only the objects for whose index keep returns true.
func (r *repository) keeping(keep func(i int) bool) *load.Input {
	in := *r.Input
	in.Objects = nil
	in.Origins = nil
	for i, o := range r.Objects {
		if keep(i) {
			in.Objects = append(in.Objects, o)
			in.Origins = append(in.Origins, r.Origins[i])
		}
	}
	return &in
}

// around returns the input for the cluster of one Job or CronJob, and its index there. The input has
// the objects and policies that may concern it, and no name twice.
func (r *repository) around(index int) (*load.Input, int) {
	if r.Setup != nil { // a Cluster document puts all objects in one cluster
		return r.Input, index
	}
	subject := r.Objects[index]
	isCompanion := r.companionsOf(index)
	in := r.keeping(func(i int) bool { return i == index || isCompanion[i] })
	in.Policies, in.PolicyPlaces = r.policiesOf(subject.GetObjectMeta().Namespace, r.Origins[index].File)
	return in, slices.Index(in.Objects, subject)
}

// companionsOf returns the set of the indexes of the objects that may satisfy the pod affinity of the
// object with that index. They are in its folder, or in a file that was named. Of objects with one name,
// only the first counts. The set is empty if the object has no pod affinity.
func (r *repository) companionsOf(index int) map[int]bool {
	affinity := firstrun.PodSpec(r.Objects[index]).Affinity
	if affinity == nil || affinity.PodAffinity == nil {
		return nil
	}
	folder := filepath.Dir(r.Origins[index].File)
	taken := map[explore.ID]bool{r.idAt(index): true}
	companions := map[int]bool{}
	for i := range r.Objects {
		id := r.idAt(i)
		file := r.Origins[i].File
		isNear := filepath.Dir(file) == folder || slices.Contains(r.named, file)
		isDuplicate := id.Name != "" && taken[id] // generated names never collide
		if isNear && !isDuplicate {
			companions[i] = true
			taken[id] = true
		}
	}
	return companions
}

// policiesOf returns the policies that apply to a Job of that namespace and file, and their places. Of
// policies with one kind and name, it returns only the nearest, or the last of the nearest.
func (r *repository) policiesOf(namespace, file string) (policies []policy.Object, places []manifest.Place) {
	foldersUpTo := func(place manifest.Place) int {
		way, _ := filepath.Rel(filepath.Dir(file), filepath.Dir(place.File))
		return strings.Count(way, "..")
	}
	positionOf := map[explore.ID]int{} // in the results
	for i, p := range r.Policies {
		place := r.PolicyPlaces[i]
		if !r.policyApplies(p, place, namespace, file) {
			continue
		}
		goType := fmt.Sprintf("%T", p) // it stands for the kind
		id := idOf(goType, p.GetObjectMeta())
		position, isKnown := positionOf[id]
		if !isKnown {
			positionOf[id] = len(policies)
			policies = append(policies, p)
			places = append(places, place)
		} else if foldersUpTo(place) <= foldersUpTo(places[position]) {
			policies[position] = p
			places[position] = place
		}
	}
	return policies, places
}

// policyApplies reports whether the policy at that place applies to a Job of that namespace and file.
// A PriorityClass always does. Any other policy must be in the Job's namespace. Unless both state that
// namespace, the policy must also be in the Job's folder or above it, or in a file that was named.
func (r *repository) policyApplies(p policy.Object, place manifest.Place, namespace, file string) bool {
	if _, isGlobal := p.(*policy.PriorityClass); isGlobal {
		return true
	}
	policyNamespace := p.GetObjectMeta().Namespace
	if cmp.Or(policyNamespace, sim.DefaultNamespace) != cmp.Or(namespace, sim.DefaultNamespace) {
		return false
	}
	if namespace != "" && policyNamespace != "" {
		return true
	}
	return isBelow(file, filepath.Dir(place.File)) || slices.Contains(r.named, place.File)
}

// subjectOf returns the prepared input with the choice of one Job or CronJob. If its pods do not fit
// the default node, the result has a node that suits them.
func subjectOf(in *load.Input, run *load.Run, index int, past []time.Duration) whatif.Input {
	subject := whatif.Input{Config: run.Config, Objects: run.Objects, Index: index, HasWorkload: in.Workload != nil, Past: past}
	spec := firstrun.PodSpec(run.Objects[index])
	usesDefaultCluster := len(run.Config.Nodes) == 0 && len(run.Config.Steps) == 0
	if usesDefaultCluster && !fitsDefaultNode(spec) {
		n := nodeFor(spec, sim.DefaultNode)
		subject.Node = &sim.Node{Name: n.Name, Labels: n.Labels}
	}
	return subject
}

// locate sets the place of a report's object. A name with a placeholder is shown as it is written.
func (r *repository) locate(report *whatif.Report, index int) {
	written := placeholders.Of(r.Objects[index].GetObjectMeta())
	report.File = r.Origins[index].File
	report.Line = r.Origins[index].Line
	report.Namespace = cmp.Or(written["metadata.namespace"], report.Namespace)
	report.Name = cmp.Or(written["metadata.name"], report.Name)
}

// pastOf returns how long the completed Jobs of the object took.
func (r *repository) pastOf(index int) []time.Duration {
	return r.past[r.idAt(index)]
}

// unchecked says how many files hold a Job that could not be read, or returns "" if none does.
func (r *repository) unchecked() string {
	var files []string
	for _, s := range r.Skipped {
		if s.JobLine > 0 && !slices.Contains(files, s.File) {
			files = append(files, s.File)
		}
	}
	if len(files) == 0 {
		return ""
	}
	return fmt.Sprintf("The Jobs in %s were not checked, because they are in templates, patches or other objects; jobsim lint lists them.\n",
		legible.Count(len(files), "other file"))
}
