package whatif

import (
	"context"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/manifest"
)

// blockingRules are the lint rules whose findings may keep a Job from running or from doing its work.
var blockingRules = []lint.Rule{
	lint.NeverFires, lint.NeverExits, lint.RootUser, lint.ProbeFails, lint.BrokenCommand, lint.NotASidecar,
	lint.InjectedSidecar, lint.NeededTooEarly, lint.HookDeadlock, lint.NotExecutable, lint.SuspendedTemplate,
	lint.UnknownHook, lint.LaterService, lint.SharedClaim, lint.MissingKey,
}

// SetOrigin adds what the other files of the input say about the Job or CronJob: the patches that change
// it, and lint's findings that may keep it from running.
func (in *Input) SetOrigin(ctx context.Context, origin manifest.Origin) (err error) {
	if listed := hidden.Of(&origin); listed != nil {
		meta := in.object().GetObjectMeta()
		in.patches = listed.Inventory().PatchesOf(origin.File, origin.Kind, meta.Name, meta.Labels)
	}
	scope := lint.Scope{Origins: []manifest.Origin{origin}, Only: blockingRules}
	in.findings, err = lint.Checker{}.CheckScope(ctx, []jobsim.Object{in.object()}, scope)
	return err
}

// A gateInput holds the fields of an [Input] that serve the verdict.
type gateInput struct {
	patches  []inventory.Patch
	findings []lint.Finding
}
