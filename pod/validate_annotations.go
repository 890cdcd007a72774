package pod

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// These are the pod annotations whose values the API server validates.
const (
	mirrorAnnotation       = "kubernetes.io/config.mirror"
	deletionCostAnnotation = "controller.kubernetes.io/pod-deletion-cost"
	seccompAnnotation      = "seccomp.security.alpha.kubernetes.io/pod"
	seccompPrefix          = "container.seccomp.security.alpha.kubernetes.io/"
	appArmorPrefix         = "container.apparmor.security.beta.kubernetes.io/"
)

// validateAnnotations validates the annotations that have a special meaning on a pod (upstream:
// ValidatePodSpecificAnnotations). It omits the tolerations annotation, an alpha feature from 2016.
func validateAnnotations(errs *field.Errors, p field.Path, annotations map[string]string, s *Spec, allowInvalidCost bool) {
	if value, ok := annotations[mirrorAnnotation]; ok && s.NodeName == "" {
		errs.Invalid(p.Key(mirrorAnnotation), value, "must set spec.nodeName if mirror pod annotation is set")
	}
	if !allowInvalidCost && !hasValidDeletionCost(annotations) {
		errs.Invalid(p.Key(deletionCostAnnotation), annotations[deletionCostAnnotation], "must be a 32bit integer")
	}
	if profile, ok := annotations[seccompAnnotation]; ok {
		validateSeccomp(errs, p.Child(seccompAnnotation), profile)
	}
	keys := field.Keys(annotations)
	for _, key := range keys {
		if strings.HasPrefix(key, seccompPrefix) {
			validateSeccomp(errs, p.Child(key), annotations[key])
		}
	}
	for _, key := range keys {
		if container, ok := strings.CutPrefix(key, appArmorPrefix); ok {
			validateAppArmor(errs, p.Key(key), s, container, annotations[key])
		}
	}
}

// hasValidDeletionCost reports whether the deletion cost annotation is absent or a 32-bit integer
// with no plus sign or leading zero. Like upstream, it allows leading zeros after a minus sign.
func hasValidDeletionCost(annotations map[string]string) bool {
	cost, ok := annotations[deletionCostAnnotation]
	if !ok {
		return true
	}
	if cost != "0" && strings.IndexAny(cost, "-123456789") != 0 {
		return false
	}
	_, err := strconv.ParseInt(cost, 10, 32)
	return err == nil
}

func validateSeccomp(errs *field.Errors, p field.Path, profile string) {
	if profile == "runtime/default" || profile == "docker/default" || profile == "unconfined" {
		return
	}
	path, isLocal := strings.CutPrefix(profile, "localhost/")
	if !isLocal {
		errs.Invalid(p, profile, "must be a valid seccomp profile")
		return
	}
	validateDescendingPath(errs, p, path)
}

func validateAppArmor(errs *field.Errors, p field.Path, s *Spec, container, profile string) {
	isNamed := func(c Container) bool { return c.Name == container }
	if !slices.ContainsFunc(s.InitContainers, isNamed) && !slices.ContainsFunc(s.Containers, isNamed) {
		errs.Invalid(p, container, "container not found")
	}
	switch {
	case profile == "", profile == "runtime/default", profile == "unconfined":
	case !strings.HasPrefix(profile, "localhost/"):
		errs.Invalid(p, profile, fmt.Sprintf("invalid AppArmor profile name: %q", profile))
	}
}
