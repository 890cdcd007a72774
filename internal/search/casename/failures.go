package casename

// These are the names of the built-in failures. Package explore says what each does.
const (
	Fail         = "fail"
	OOM          = "oom"
	Pull         = "pull"
	NoRoom       = "no-room"
	Drain        = "drain"
	Evict        = "evict"
	Preempt      = "preempt"
	Delete       = "delete"
	LoseNode     = "lose-node"
	Suspend      = "suspend"
	Restart      = "restart"
	CronDown     = "cron-down"
	FailAlways   = "fail-always"
	Hang         = "hang"
	BadImage     = "bad-image"
	NodeGone     = "node-gone"
	Dependency   = "dependency"
	SlowSidecar  = "slow-sidecar"
	NoRoomEver   = "no-room-ever"
	NoExit       = "no-exit"
	HangAll      = "hang-all"
	BadImageAll  = "bad-image-all"
	BadMainImage = "bad-main-image"
)

// A Trait is a fact about a built-in failure.
type Trait uint

// These are the traits of failures.
const (
	Transient      Trait = 1 << iota // it goes away by itself
	RestartsPod                      // it interrupts a running pod, whose work starts over
	SendsSIGTERM                     // the pod's containers get SIGTERM
	DeletesPod                       // someone deletes a healthy pod through the API, while the Job goes on
	KeepsPodsApart                   // it fails or delays a pod, but never leaves an old pod running beside its replacement
	HitsEveryJob                     // every Job of a CronJob gets stuck
	NeedsSchedule                    // it cannot happen to a Job that is started by hand
)

var traits = map[string]Trait{
	Fail:        Transient | RestartsPod | KeepsPodsApart,
	OOM:         Transient | RestartsPod | KeepsPodsApart,
	Pull:        Transient | KeepsPodsApart,
	NoRoom:      Transient | KeepsPodsApart,
	Drain:       Transient | RestartsPod | SendsSIGTERM | DeletesPod,
	Evict:       Transient | RestartsPod | SendsSIGTERM,
	Preempt:     Transient | RestartsPod | SendsSIGTERM,
	Delete:      Transient | RestartsPod | SendsSIGTERM | DeletesPod,
	LoseNode:    Transient | RestartsPod | SendsSIGTERM,
	Suspend:     Transient | RestartsPod | SendsSIGTERM,
	Restart:     Transient,
	CronDown:    Transient | NeedsSchedule,
	Dependency:  Transient | KeepsPodsApart,
	SlowSidecar: Transient,
	NoRoomEver:  HitsEveryJob,
	HangAll:     HitsEveryJob | NeedsSchedule,
	BadImageAll: HitsEveryJob | NeedsSchedule,
}

// Is reports whether the named failure has the trait.
func Is(failure string, t Trait) bool { return traits[failure]&t != 0 }
