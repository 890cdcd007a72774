package pod

import (
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// validateMounts validates a container's volumeMounts. Like upstream's ValidateVolumeMounts, it
// reports some errors without the index of the mount.
func validateMounts(errs *field.Errors, p field.Path, c *ExtraContainer, volumes volumesByName) {
	if len(c.VolumeMounts) == 0 {
		return
	}
	devices := map[string]string{}
	for _, d := range c.VolumeDevices {
		devices[d.Name] = d.DevicePath
	}
	paths, devicePaths := names{}, valuesOf(devices)
	for i := range c.VolumeMounts {
		m, at := &c.VolumeMounts[i], p.Index(i)
		require(errs, at.Child("name"), m.Name)
		if volumes[m.Name] == nil {
			errs.NotFound(at.Child("name"), m.Name)
		}
		require(errs, at.Child("mountPath"), m.MountPath)
		if paths.add(m.MountPath) {
			errs.Invalid(at.Child("mountPath"), m.MountPath, "must be unique")
		}
		if _, ok := devices[m.Name]; ok {
			errs.Invalid(at.Child("name"), m.Name, "must not already exist in volumeDevices")
		}
		if devicePaths[m.MountPath] {
			errs.Invalid(at.Child("mountPath"), m.MountPath, "must not already exist as a path in volumeDevices")
		}
		validateDescendingPath(errs, p.Child("subPath"), m.SubPath)
		if m.SubPath != "" && m.SubPathExpr != "" {
			errs.Invalid(at.Child("subPathExpr"), m.SubPathExpr, "subPathExpr and subPath are mutually exclusive")
		}
		validateDescendingPath(errs, p.Child("subPathExpr"), m.SubPathExpr)
		validateMountModes(errs, p, m, c.SecurityContext.isPrivileged())
	}
}

func validateMountModes(errs *field.Errors, p field.Path, m *VolumeMount, privileged bool) {
	propagation := field.ValueOr(m.MountPropagation, "None")
	optionalEnum(errs, p.Child("mountPropagation"), m.MountPropagation, "Bidirectional", "HostToContainer", "None")
	if propagation == "Bidirectional" && !privileged {
		errs.Forbidden(p.Child("mountPropagation"), "Bidirectional mount propagation is available only to privileged containers")
	}
	p = p.Child("recursiveReadOnly")
	optionalEnum(errs, p, m.RecursiveReadOnly, "Disabled", "Enabled", "IfPossible")
	if !slices.Contains([]string{"Enabled", "IfPossible"}, field.ValueOr(m.RecursiveReadOnly, "")) {
		return
	}
	if !m.ReadOnly {
		errs.Forbidden(p, "may only be specified when readOnly is true")
	}
	if propagation != "None" {
		errs.Forbidden(p, "may only be specified when mountPropagation is None or not specified")
	}
}

// validateDevices validates a container's volumeDevices (upstream: ValidateVolumeDevices).
func validateDevices(errs *field.Errors, p field.Path, c *ExtraContainer, volumes volumesByName) {
	if len(c.VolumeDevices) == 0 {
		return
	}
	mounts := map[string]string{}
	for _, m := range c.VolumeMounts {
		mounts[m.Name] = m.MountPath
	}
	seen, paths, mountPaths := names{}, names{}, valuesOf(mounts)
	for i, d := range c.VolumeDevices {
		name, path := p.Index(i).Child("name"), p.Index(i).Child("devicePath")
		if require(errs, name, d.Name) && seen.add(d.Name) {
			errs.Invalid(name, d.Name, "must be unique")
		}
		if v := volumes[d.Name]; v == nil {
			errs.NotFound(name, d.Name)
		} else if v.PersistentVolumeClaim == nil && v.Ephemeral == nil {
			errs.Invalid(name, d.Name, "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode")
		}
		require(errs, path, d.DevicePath)
		if hasBackstep(d.DevicePath) {
			errs.Invalid(path, d.DevicePath, "can not contain backsteps ('..')")
		} else if paths.add(d.DevicePath) {
			errs.Invalid(path, d.DevicePath, "must be unique")
		}
		if _, ok := mounts[d.Name]; ok {
			errs.Invalid(name, d.Name, "must not already exist in volumeMounts")
		}
		if mountPaths[d.DevicePath] {
			errs.Invalid(path, d.DevicePath, "must not already exist as a path in volumeMounts")
		}
	}
}

func valuesOf(m map[string]string) names {
	values := names{}
	for _, value := range m {
		values[value] = true
	}
	return values
}
