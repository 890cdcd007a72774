package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// A jobChoice is a Job or CronJob that --job can select.
type jobChoice struct {
	index int // among the objects of the input
	// names are the values of --job that select it, such as backup, prod/backup, cronjob/prod/backup and cronjob/backup.
	// The last name ends in a number such as #2, which tells objects with equal names apart.
	names []string
	label string // the first name that selects nothing else
}

// jobChoices returns the Jobs and CronJobs that name selects, or all of them if name is empty.
func jobChoices(objects []jobsim.Object, name string) []jobChoice {
	all := allJobChoices(objects)
	if name == "" {
		return all
	}
	return slices.DeleteFunc(all, func(c jobChoice) bool { return !slices.Contains(c.names, name) })
}

// allJobChoices returns a choice for each Job and CronJob among the objects. A choice lists the names that
// --job accepts for the object, such as pi, default/pi, job/pi and default/pi#1. Its label is the first of
// those names that selects no other object.
func allJobChoices(objects []jobsim.Object) []jobChoice {
	var all []jobChoice
	uses := map[string]int{} // how many objects each name selects
	for i, o := range objects {
		var kind string
		switch o.(type) {
		case *job.Job:
			kind = "job/"
		case *cronjob.CronJob:
			kind = "cronjob/"
		default:
			continue
		}
		plain := firstrun.Name(o)
		qualified := cmp.Or(o.GetObjectMeta().Namespace, sim.DefaultNamespace) + "/" + plain
		numbered := qualified + "#" + strconv.Itoa(uses[qualified]+1)
		names := []string{plain, qualified, kind + qualified, kind + plain, numbered}
		for _, name := range names {
			uses[name]++
		}
		all = append(all, jobChoice{index: i, names: names})
	}
	isUnique := func(name string) bool { return uses[name] == 1 }
	for i, c := range all {
		firstUnique := slices.IndexFunc(c.names, isUnique) // the numbered name is always unique
		all[i].label = c.names[firstUnique]
	}
	return all
}

// chooseJob returns the only Job or CronJob that name selects.
func chooseJob(objects []jobsim.Object, name string) (jobChoice, error) {
	found := jobChoices(objects, name)
	all := allJobChoices(objects)
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(all) == 0:
		return jobChoice{}, errors.New(strings.TrimSpace("there is no Job " + legible.Line(name)))
	case len(found) == 0:
		return jobChoice{}, fmt.Errorf("there is no Job %s: the files have %s", legible.Line(name), listLabels(all))
	}
	return jobChoice{}, fmt.Errorf("there are several Jobs: %s; choose one with --job NAME", listLabels(found))
}

// listLabels joins the labels of the choices with commas. It shortens a long list.
func listLabels(choices []jobChoice) string {
	labels := legible.Each(choices, func(c jobChoice) string { return legible.Line(c.label) })
	return strings.Join(legible.Items(labels, legible.MaxNames), ", ")
}
