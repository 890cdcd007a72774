package job_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/job"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Job.String":                      job.Job.String,
			"Job.GoString":                    job.Job.GoString,
			"Status.String":                   job.Status.String,
			"Status.GoString":                 job.Status.GoString,
			"Job.WithRestartPolicy":           (*job.Job).WithRestartPolicy,
			"Job.WithBackoffLimit":            (*job.Job).WithBackoffLimit,
			"Job.WithCompletions":             (*job.Job).WithCompletions,
			"Job.WithParallelism":             (*job.Job).WithParallelism,
			"Job.WithActiveDeadlineSeconds":   (*job.Job).WithActiveDeadlineSeconds,
			"Job.WithCompletionMode":          (*job.Job).WithCompletionMode,
			"Job.WithBackoffLimitPerIndex":    (*job.Job).WithBackoffLimitPerIndex,
			"Job.WithMaxFailedIndexes":        (*job.Job).WithMaxFailedIndexes,
			"Job.WithSuspend":                 (*job.Job).WithSuspend,
			"Job.WithTTLSecondsAfterFinished": (*job.Job).WithTTLSecondsAfterFinished,
			"Job.WithContainer":               (*job.Job).WithContainer,
			"Job.WithInitContainer":           (*job.Job).WithInitContainer,
			"Job.WithSidecar":                 (*job.Job).WithSidecar,
			"Job.Prepare":                     (*job.Job).Prepare,

			// The functions of deprecated.go.
			"Release12":               job.Release12,
			"Job.GenerateSelector":    (*job.Job).GenerateSelector,
			"Controller.WithDefaults": job.Controller.WithDefaults,

			"Results.Equal":                   job.Results.Equal,
			"CleanUp":                         job.CleanUp,
			"CompletionIndex":                 job.CompletionIndex,
			"Controller.Plan":                 job.Controller.Plan,
			"Controller.PlanCounted":          job.Controller.PlanCounted,
			"Controller.Reconcile":            job.Controller.Reconcile,
			"Controller.RetryAfter":           job.Controller.RetryAfter,
			"Controller.Settle":               job.Controller.Settle,
			"Controller.SyncDelay":            job.Controller.SyncDelay,
			"Controller.Validate":             job.Controller.Validate,
			"CreatedEvent":                    job.CreatedEvent,
			"Creation.Additions":              job.Creation.Additions,
			"Creation.SetIndex":               job.Creation.SetIndex,
			"DeletedEvent":                    job.DeletedEvent,
			"FailedDeleteEvent":               job.FailedDeleteEvent,
			"Indexes.Add":                     job.Indexes.Add,
			"Indexes.Contains":                job.Indexes.Contains,
			"Indexes.Count":                   job.Indexes.Count,
			"Indexes.Equal":                   job.Indexes.Equal,
			"Indexes.String":                  job.Indexes.String,
			"Indexes.Union":                   job.Indexes.Union,
			"Job.ControllerReference":         (*job.Job).ControllerReference,
			"Job.IsHistory":                   (*job.Job).IsHistory,
			"Job.ManagedByExternalController": (*job.Job).ManagedByExternalController,
			"Job.PodFailurePolicyRuleFor":     (*job.Job).PodFailurePolicyRuleFor,
			"Job.NewPod":                      (*job.Job).NewPod,
			"Job.PrepareForCreate":            (*job.Job).PrepareForCreate,
			"Job.PrepareForUpdate":            (*job.Job).PrepareForUpdate,
			"Job.SetDefaults":                 (*job.Job).SetDefaults,
			"New":                             job.New,
			"ParseIndexes":                    job.ParseIndexes,
			"PodCounts.Count":                 (*job.PodCounts).Count,
			"RefusedEvent":                    job.RefusedEvent,
			"Rules":                           job.Rules,
			"SlowStart":                       job.SlowStart,
			"SlowStartBatches":                job.SlowStartBatches,
			"Spec.SetTemplateDefaults":        (*job.Spec).SetTemplateDefaults,
			"SpecWarnings":                    job.SpecWarnings,
			"Status.Condition":                (*job.Status).Condition,
			"Status.FinishedCondition":        (*job.Status).FinishedCondition,
			"Status.Finished":                 (*job.Status).Finished,
			"Status.IsTrue":                   (*job.Status).IsTrue,
			"UpdateWarnings":                  job.UpdateWarnings,
			"Validate":                        job.Validate,
			"ValidateStatusUpdate":            job.ValidateStatusUpdate,
			"ValidateTemplateSpec":            job.ValidateTemplateSpec,
			"ValidateUpdate":                  job.ValidateUpdate,
			"StatusRefused":                   job.StatusRefused,
			"Warnings":                        job.Warnings,
			"WithoutLimitAndDelay":            job.WithoutLimitAndDelay,
		},
	}.Check(t)
}
