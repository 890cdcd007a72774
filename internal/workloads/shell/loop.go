package shell

import (
	"slices"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// idlePrograms are the commands with which a loop only keeps its container alive.
var idlePrograms = []string{"sleep", "wait", "true", ":", "echo", "printf", "date"}

// IsWorkerLoop takes a container whose command seems to run forever. It reports whether the only cause is a loop
// that does some work, as in "while true; do ./take-one; done". It returns false for a command that only waits in
// the end, such as "./report && tail -f /dev/null".
func IsWorkerLoop(c *pod.Container) bool { return workerLoops.Get(c, endsInWorkerLoop) }

var workerLoops Memo[bool]

func endsInWorkerLoop(c *pod.Container) bool {
	return slices.ContainsFunc(commandLine(c), func(script string) bool {
		file, err := parseScript(script, syntax.LangBash)
		if err != nil || !hasStatement(file, isWorkerLoop) {
			return false
		}
		sh := shell{script: script, container: c, firstStep: &Trace{}, lastStep: &Trace{}, functions: map[string]outcomeSet{}}
		p := sh.newPredictor()
		p.workerLoopsEnd = true
		return p.predictScript(file.Stmts) == unpredictable
	})
}

// isWorkerLoop reports whether the statement is a loop whose body runs a command other than the idlePrograms.
func isWorkerLoop(s *syntax.Stmt) bool {
	switch loop := s.Cmd.(type) {
	case *syntax.WhileClause:
		return doesWork(loop.Do)
	case *syntax.ForClause:
		return doesWork(loop.Do)
	}
	return false
}

// doesWork reports whether the statements run a command other than the idlePrograms.
func doesWork(body []*syntax.Stmt) bool {
	return hasStatement(&syntax.Block{Stmts: body}, func(s *syntax.Stmt) bool {
		call, isCall := s.Cmd.(*syntax.CallExpr)
		return isCall && len(call.Args) > 0 && !slices.Contains(idlePrograms, programName(programOf(s)))
	})
}
