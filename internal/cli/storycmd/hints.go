package storycmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// useRealKubectl is the way on for what the shell lacks.
const useRealKubectl = "use the real kubectl with jobsim-apiserver, in your own shell: " +
	"https://github.com/jobsim/jobsim/blob/main/docs/clients.md"

// hint prints text on a terminal, unless text is empty. A hint is not a warning, and no story records it.
func (sh *shell) hint(text string) {
	if text != "" && sh.input.interactive() {
		fmt.Fprint(sh.env.Stderr, cmdutil.ScreenOf(sh.env.Stdout.To).Wrap("Hint: "+text+"\n", "    "))
	}
}

// noteChange records a change of an object for hintAtTime.
func (sh *shell) noteChange(e sim.WatchEvent) {
	_, isCronJob := e.Object.(*cronjob.CronJob)
	isNewCronJob := isCronJob && e.Type == sim.Added // it waits for its schedule in a real cluster too
	sh.hasNewChange = sh.hasNewChange || !isNewCronJob
}

// hintAtTime is called after each command. It gives a hint at the first read after a change that the user has made,
// if the cluster has yet to react to that change.
func (sh *shell) hintAtTime(line string, words []string, hasTimePassed bool) {
	first, _, _ := strings.Cut(line, " ")
	switch {
	case hasTimePassed, first == "run", first == "until", kubectl.TakesTime(words...):
		sh.hasNewChange = false
	case sh.hasNewChange && slices.Contains(readingVerbs, kubectl.Verb(words...)):
		sh.hasNewChange = false
		c := sh.session.Cluster()
		if at, isDue := c.Next(); isDue && at <= c.Elapsed()+time.Second {
			sh.hint("the cluster reacts to your change only when time passes. Try: run 1s")
		}
	}
}

var readingVerbs = []string{"get", "describe", "logs", "events", "pods", "status", "show"}

// wayPastRefusal returns the hint for a command that was refused, or "" if there is none.
func wayPastRefusal(words []string, refusal error) string {
	verb := kubectl.Verb(words...)
	isNotSimulated := strings.Contains(refusal.Error(), " simulated")
	switch {
	case verb == "drain", verb == "cordon", verb == "uncordon":
		return "this shell has its own command for that: node " + verb + " NAME"
	case verb == "exec", verb == "attach":
		return "no real program runs here. To see what a container does, try logs or describe."
	case isNotSimulated && slices.Contains([]string{"explain", "edit", "create", "config", "api-resources"}, verb):
		return "for that command, " + useRealKubectl
	case kubectl.TakesTime(words...) && strings.Contains(refusal.Error(), "has no end"):
		return "to watch until you press Ctrl-C, " + useRealKubectl
	}
	return ""
}

// withWayOn adds a way on to err, the error of a line that starts with word, if word is a common Unix command.
func withWayOn(word string, err error) error {
	switch word {
	case "vi", "vim", "nvim", "nano", "emacs", "code", "cat":
		return fmt.Errorf("unknown command %q: open the file in another window and use apply -f FILE, or %s", word, useRealKubectl)
	case "sleep":
		return fmt.Errorf("unknown command %q: to let time pass, use run, as in: run 60s", word)
	case "k":
		return fmt.Errorf("unknown command %q: write kubectl in full", word)
	}
	return err
}
