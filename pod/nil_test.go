package pod_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/pod"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Pod.String":      pod.Pod.String,
			"Pod.GoString":    pod.Pod.GoString,
			"Status.String":   pod.Status.String,
			"Status.GoString": pod.Status.GoString,

			// The functions of deprecated.go.
			"ValidateTemplateUpdate": pod.ValidateTemplateUpdate,

			"Container.HasProbes":             (*pod.Container).HasProbes,
			"Container.MarshalJSON":           pod.Container.MarshalJSON,
			"Container.UnmarshalJSON":         (*pod.Container).UnmarshalJSON,
			"RawJSON.MarshalJSON":             pod.RawJSON.MarshalJSON,
			"RawJSON.UnmarshalJSON":           (*pod.RawJSON).UnmarshalJSON,
			"Spec.MarshalJSON":                pod.Spec.MarshalJSON,
			"Spec.UnmarshalJSON":              (*pod.Spec).UnmarshalJSON,
			"Port.MarshalJSON":                pod.Port.MarshalJSON,
			"Port.String":                     pod.Port.String,
			"Port.UnmarshalJSON":              (*pod.Port).UnmarshalJSON,
			"Container.IsSidecar":             (*pod.Container).IsSidecar,
			"Container.RestartRule":           (*pod.Container).RestartRule,
			"Container.RestartsAllContainers": (*pod.Container).RestartsAllContainers,
			"Spec.AllContainersCouldRestart":  (*pod.Spec).AllContainersCouldRestart,
			"Spec.RestartPolicyOf":            (*pod.Spec).RestartPolicyOf,
			"ParseQuantity":                   pod.ParseQuantity,
			"Quantity.Add":                    pod.Quantity.Add,
			"Quantity.Sub":                    pod.Quantity.Sub,
			"Quantity.Cmp":                    pod.Quantity.Cmp,
			"Quantity.IsSame":                 pod.Quantity.IsSame,
			"Quantity.MarshalJSON":            pod.Quantity.MarshalJSON,
			"Quantity.String":                 pod.Quantity.String,
			"Quantity.UnmarshalJSON":          (*pod.Quantity).UnmarshalJSON,
			"Container.PreStopSeconds":        (*pod.Container).PreStopSeconds,
			"Pod.IsActive":                    (*pod.Pod).IsActive,
			"Pod.IsReady":                     (*pod.Pod).IsReady,
			"Pod.IsTerminal":                  (*pod.Pod).IsTerminal,
			"Pod.IsTerminating":               (*pod.Pod).IsTerminating,
			"Pod.LogRun":                      (*pod.Pod).LogRun,
			"Pod.PrepareForCreate":            (*pod.Pod).PrepareForCreate,
			"Pod.PrepareForUpdate":            (*pod.Pod).PrepareForUpdate,
			"Pod.SetDefaults":                 (*pod.Pod).SetDefaults,
			"Spec.Container":                  (*pod.Spec).Container,
			"Spec.HasSidecar":                 (*pod.Spec).HasSidecar,
			"Spec.QOSClass":                   (*pod.Spec).QOSClass,
			"Status.AllContainers":            (*pod.Status).AllContainers,
			"Status.Condition":                (*pod.Status).Condition,
			"Status.Latest":                   (*pod.Status).Latest,
			"Status.Restarts":                 (*pod.Status).Restarts,
			"Template.SetDefaults":            (*pod.Template).SetDefaults,
			"TemplateWarnings":                pod.TemplateWarnings,
			"Validate":                        pod.Validate,
			"Toleration.Tolerates":            (*pod.Toleration).Tolerates,
			"ParseTaint":                      pod.ParseTaint,
			"Quantity.MilliValue":             pod.Quantity.MilliValue,
			"Quantity.Value":                  pod.Quantity.Value,
			"ResourceList.Validate":           pod.ResourceList.Validate,
			"Spec.Requests":                   (*pod.Spec).Requests,
			"Spec.SelectsNode":                (*pod.Spec).SelectsNode,
			"Taint.String":                    pod.Taint.String,
			"ValidateTaints":                  pod.ValidateTaints,
			"ValidateTemplate":                pod.ValidateTemplate,
			"ValidateUpdate":                  pod.ValidateUpdate,
			"ValidateStatusUpdate":            pod.ValidateStatusUpdate,
			"Spec.ContainerShouldRestart":     (*pod.Spec).ContainerShouldRestart,
			"Warnings":                        pod.Warnings,
		},
	}.Check(t)
}
