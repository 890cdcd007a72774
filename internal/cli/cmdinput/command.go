package cmdinput

// A Command says which command reads the input. That decides its flags, and which notes its own report would repeat.
type Command int

// These are the commands that read manifests. Replay is run --case, and Sweep also stands for choose.
const (
	Run Command = iota
	Replay
	Whatif
	Lint
	Sweep
	Cron
	Bounds
)

// separatesJobs reports whether the command makes its own cluster for each Job.
func (c Command) separatesJobs() bool { return c == Lint || c.choosesRunTime() }

// choosesRunTime reports whether the command assumes a run time of its own, and says so itself.
func (c Command) choosesRunTime() bool { return c == Whatif || c == Replay }

// givesFigures reports whether the command sums up many runs, and does not explain each Job.
func (c Command) givesFigures() bool { return c == Sweep || c == Cron || c == Bounds }

// ignoresCluster reports whether the command takes no cluster settings.
func (c Command) ignoresCluster() bool { return c == Lint || c == Bounds }
