package cli_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestBoundsKeepsTheResponseToSIGTERMUnderBothFlags(t *testing.T) {
	clitest.InDirectory(t, clitest.JobWith("backoffLimit: 0,", "activeDeadlineSeconds: 600, terminationGracePeriodSeconds: 1800,", ""))
	const bounds = "bounds in.yaml --run 1h --ends succeed"
	checkAnswers(t, []wantedAnswer{
		{line: bounds, want: "Latest end: 10m1s"},
		{line: bounds + rulesOnStdin("{run: {do: succeed after 1h checkpoint 5m, onTerm: {after: 20m, exitCode: 1}}}"), want: "Latest end: 30m1s"},
	})
}

func TestBoundsWarnsOnlyOfARunTimeThatItUses(t *testing.T) {
	clitest.InDirectory(t, clitest.JobWith("", "initContainers: [{name: fetch, image: x}],", ""))
	checkAnswers(t, []wantedAnswer{
		{line: "bounds in.yaml --run 20m --fail-on-warning", want: "lasts 20m0s", lacks: "assumed"},
		{line: "bounds in.yaml --ends succeed,fail", want: "assumed to succeed after 5s"},
	})
}

func TestALineOverridesAnEntryForARegularContainerSilently(t *testing.T) {
	inFolderWithInits(t)
	rules := rulesOnStdin("{run: {containers: {dump: succeed after 5m, upload: succeed after 1m}}}")
	checkAnswers(t, []wantedAnswer{{line: "run endless.yaml --once --fail-on-warning" + doSteady + rules, want: "completed after 20m1s"}})
}

func TestAFailureRateGivesAnInstantCommandTheOddsOfALine(t *testing.T) {
	clitest.InDirectory(t, "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {backoffLimit: 1, "+
		"template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: x, command: [echo, hi]}]}}}}")
	const half = `(4[7-9]|5[0-2])(\.\d)?% of 2000 runs completed`
	checkAnswers(t, []wantedAnswer{
		{line: "sweep in.yaml --runs 2000 --do '50% fail'", want: half},
		{line: "sweep in.yaml --runs 2000 --set failure=0.5", want: half},
	})
}
