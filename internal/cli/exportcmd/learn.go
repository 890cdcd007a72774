package exportcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/learned"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/learn"
)

const learnHelp = `Derives a Workload from the statuses of real pods. The Workload describes how long their
containers ran and how often they failed, by exit code and by attempt. Unusually slow runs
get a separate entry. Comments in the output give sample sizes and confidence intervals, and
point out data that was omitted or is too sparse.

PODS are files with the output of kubectl get jobs,pods -o json or -o yaml, or - for standard
input. The Jobs show whether pods are missing, for example because a deadline deleted them.
You can combine snapshots taken at different times. Jobs of one CronJob, and Jobs with
generated or numbered names, share a rule.

Exit status: 0 on success, 1 if no container has finished a run, 2 for bad input or flags.`

// LearnCommand returns the command jobsim learn.
func LearnCommand(e *cmdutil.Environment) *cobra.Command {
	out := cmdoutput.Output{Stdout: e.Stdout}
	cmd := &cobra.Command{
		Use: "learn PODS... [flags]", Short: "Derives a Workload from real pods", Long: learnHelp,
		RunE: func(cmd *cobra.Command, files []string) error {
			if len(files) == 0 {
				return cmdutil.UsageError(cmd, "no FILE given")
			}
			if err := out.Check(); err != nil {
				return fmt.Errorf("--to: %w", err)
			}
			if err := out.Spare(cmdoutput.LearnedFile, files); err != nil {
				return err
			}
			pods, jobs, err := readSample(files, e.Stdin)
			if err != nil {
				return err
			}
			model := learn.From(pods)
			incomplete := incompleteJobs(jobs, pods)
			countMissingRuns(model, incomplete, pods[0].Namespace)
			if _, err := model.Script(); err != nil {
				if len(incomplete) > 0 {
					err = fmt.Errorf("%w; %s", err, describeMissing(incomplete))
				}
				return &cmdutil.StatusError{Status: cmdutil.ExitFailed, Err: err}
			}
			for _, text := range model.Warnings() {
				e.Warn(text)
			}
			if len(incomplete) == 0 {
				return out.Write(model.WriteWorkload)
			}
			note := describeMissing(incomplete) +
				", so real runs may take longer or fail more often than this Workload says. Do not use it to lower either setting."
			e.Note(note)
			return out.Write(func(w io.Writer) error { // the file's next reader has not seen standard error
				if err := model.WriteWorkload(w); err != nil {
					return err
				}
				_, err := fmt.Fprintln(w, "# Note:", strings.Join(strings.Fields(note), " "))
				return err
			})
		},
	}
	cmd.Flags().StringVar(&out.Path, "to", "", "write to this file instead of standard output")
	return cmd
}

// readSample reads the pods and Jobs of all files.
func readSample(files []string, stdin io.Reader) (pods []*pod.Pod, jobs []*job.Job, err error) {
	var allDeleted error
	for _, name := range files {
		data, err := bounded.ReadFile(name, stdin, cmdutil.MaxSaved)
		if err != nil {
			return nil, nil, err
		}
		if name == "-" {
			name = "standard input"
		}
		moreJobs := whatif.JobsWithoutSpec(data)
		more, err := learn.Read(name, data)
		if failed := incompleteJobs(moreJobs, nil); errors.Is(err, learned.ErrNoPods) && len(failed) > 0 {
			// Another file may have pods, and then these Jobs count as missing runs.
			allDeleted = fmt.Errorf("%w.\nIf you did export the pods, every pod was deleted, and %s", err, describeMissing(failed))
		} else if err != nil {
			return nil, nil, err
		}
		pods = append(pods, more...)
		jobs = append(jobs, moreJobs...)
	}
	if len(pods) == 0 {
		return nil, nil, allDeleted
	}
	return pods, jobs, nil
}

// incompleteJobs returns the failed Jobs that have counted pods that the sample does not show running to their end.
func incompleteJobs(jobs []*job.Job, pods []*pod.Pod) (incomplete []*job.Job) {
	type identity struct{ namespace, name, uid string }
	endedByOwner := map[identity]int32{}
	isCounted := map[identity]bool{} // several snapshots may show one pod or Job
	for _, p := range pods {
		id := identity{p.Namespace, p.Name, string(p.UID)}
		hasEnded := p.Status.Phase == pod.Succeeded || p.Status.Phase == pod.Failed
		if owner := p.ControllerOf(); owner != nil && hasEnded && p.DeletionTimestamp == nil && !isCounted[id] {
			isCounted[id] = true
			endedByOwner[identity{p.Namespace, owner.Name, string(owner.UID)}]++
		}
	}
	for _, j := range jobs {
		id := identity{j.Namespace, j.Name, string(j.UID)}
		lacksPods := j.Status.Succeeded+j.Status.Failed > endedByOwner[id]
		if j.Status.IsTrue(job.Failed) && lacksPods && !isCounted[id] {
			isCounted[id] = true
			incomplete = append(incomplete, j)
		}
	}
	return incomplete
}

// countMissingRuns counts each Job in the rules that its pods would have contributed to. A rule without a
// namespace was learned in podNamespace.
func countMissingRuns(model *learn.Model, incomplete []*job.Job, podNamespace string) {
	for _, j := range incomplete {
		prefix, _ := learned.Prefix(j.Name) // the pattern nightly-* would also match the CronJob nightly-eu
		for i, r := range model.Rules {
			hasName := r.Job == j.Name || r.Job == prefix+"*"
			if hasName && cmp.Or(r.Namespace, podNamespace) == j.Namespace {
				model.Rules[i].MissingRuns++
			}
		}
	}
}

// describeMissing names the Jobs whose runs are missing, and the usual cause.
func describeMissing(incomplete []*job.Job) string {
	names := legible.Each(incomplete, func(j *job.Job) string { return j.Name + " (" + j.Status.Condition(job.Failed).Reason + ")" })
	return fmt.Sprintf("the sample lacks runs of %s: %s. A Job deletes its running pods when it reaches its deadline or backoff limit",
		legible.Count(len(names), "failed Job"), strings.Join(legible.Items(names, 3), ", "))
}
