package simexec

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// A fileSet holds the content of files by their paths. A path that ends with a slash is a folder.
type fileSet map[string]string

// createFiles sets p.mounts, and fills the layers that are new.
func (p *process) createFiles(env variables) error {
	files := fileSet{"/tmp/": "", p.homeDir() + "/": "", p.workingDir() + "/": ""}
	p.mountRoot(files)
	p.mountVolumes(files, env)
	p.mountServiceAccount(files)
	p.mountProgram(files)
	for name, content := range p.Files {
		if !path.IsAbs(name) {
			return fmt.Errorf("World.Files has the path %q, but it must be an absolute path in the container", name)
		}
		files[name] = content
	}

	p.World.mu.Lock()
	defer p.World.mu.Unlock()
	var err error
	for _, name := range slices.Sorted(maps.Keys(files)) {
		clean := path.Clean(name)
		if m := p.mounts.of(clean); m.layer != "" && !p.filled[m.layer] {
			err = errors.Join(err, createFile(p.mounts.real(clean), files[name], strings.HasSuffix(name, "/")))
		}
	}
	for _, m := range p.mounts {
		p.filled[m.layer] = true
		_, isFile := files[m.path]
		if !isFile {
			err = errors.Join(err, createFile(m.dir, "", true))
		}
		mountPoint := path.Join(p.mounts.real(path.Dir(m.path)), path.Base(m.path)) // so that its folder lists it
		err = errors.Join(err, createFile(mountPoint, "", !isFile))
	}
	p.latestMounts = p.mounts
	if err != nil {
		return fmt.Errorf("cannot create the container's files: %w", err)
	}
	return nil
}

// createFile creates a file or folder with the virtual time, unless it exists.
func createFile(real, content string, isFolder bool) (err error) {
	if exists(real) {
		return nil
	}
	if folder := path.Dir(real); !exists(folder) {
		err = createFile(folder, "", true)
	}
	if isFolder {
		err = cmp.Or(err, os.Mkdir(real, 0o755))
	} else {
		err = cmp.Or(err, os.WriteFile(real, []byte(content), 0o644))
	}
	now := time.Now()
	return cmp.Or(err, os.Chtimes(real, now, now), os.Chtimes(path.Dir(real), now, now))
}

// newMount returns a mount in the layer.
func (p *process) newMount(name, layer string) mount {
	name = path.Join("/", name)
	return mount{path: name, dir: path.Join(p.dir, layer, name), layer: layer}
}

// podLayer returns the layer that lasts as long as the process's pod.
func (p *process) podLayer() string { return "pod-" + p.sim.Pod }

// mountRoot mounts the image, which is empty, and the files that every container may write.
func (p *process) mountRoot(files fileSet) {
	layer := fmt.Sprintf("run%d-%s", p.container.Run, p.sim.Pod)
	root := p.newMount("/", layer)
	extra := containerExtra(p.container.Spec)
	root.readOnly = extra.SecurityContext != nil && isTrue(extra.SecurityContext.ReadOnlyRootFilesystem)
	message := p.newMount(cmp.Or(extra.TerminationMessagePath, "/dev/termination-log"), layer)
	files[message.path] = ""
	p.mounts = mounts{root, message, p.newMount("/dev/shm", layer)}
}

// mountProgram puts the binary where the container's command has it, so that os.Executable names a file.
func (p *process) mountProgram(files fileSet) {
	inSearchPath := path.Join("/usr/local/bin", path.Base(p.command))
	name := path.Clean(p.command)
	switch {
	case !strings.Contains(p.command, "/"):
		name = inSearchPath
	case !path.IsAbs(name):
		name = path.Join(p.workingDir(), name)
	}
	if p.hasFolder(files, name) {
		p.remark("The command %s names the folder %s, so simexec has put the program at %s. If the image has a WORKDIR, set it as PWD in World.Env.",
			p.command, name, inSearchPath)
		name = inSearchPath
	}
	m := mount{path: name, dir: p.binary.path(), readOnly: true}
	p.executable = m.path
	files[m.path] = ""
	p.mounts = append(p.mounts, m)
}

// hasFolder reports whether the container's mounts or first files need a folder at the path.
func (p *process) hasFolder(files fileSet, name string) bool {
	paths := slices.AppendSeq(slices.Collect(maps.Keys(files)), maps.Keys(p.Files))
	for _, m := range p.mounts {
		if _, isFile := files[m.path]; !isFile {
			paths = append(paths, m.path+"/")
		}
	}
	return slices.ContainsFunc(paths, func(other string) bool { return strings.HasPrefix(other, name+"/") })
}

// mountVolumes mounts the container's volumes, and adds the files that the kubelet puts there.
func (p *process) mountVolumes(files fileSet, env variables) {
	type earlierMount struct {
		mount
		volume, subPath string
	}
	var earlier []earlierMount
	volumeMounts := slices.Clone(containerExtra(p.container.Spec).VolumeMounts)
	slices.SortStableFunc(volumeMounts, func(a, b pod.VolumeMount) int {
		return cmp.Compare(len(a.SubPath+a.SubPathExpr), len(b.SubPath+b.SubPathExpr))
	})
	for _, vm := range volumeMounts {
		volumes := p.container.Pod.Spec.Extra.Volumes
		v := volumes[slices.IndexFunc(volumes, func(v pod.Volume) bool { return v.Name == vm.Name })]
		subPath := path.Join("/", vm.SubPath, env.expand(vm.SubPathExpr))
		if content, isProjected := p.projectedFiles(v, vm.MountPath); isProjected {
			p.mountProjected(files, vm.MountPath, subPath, content)
			continue
		}

		m := p.newMount(vm.MountPath, sharedLayer)
		if v.EmptyDir != nil || v.Ephemeral != nil {
			m = p.newMount(vm.MountPath, p.podLayer())
		}
		m.isVolume = true
		m.readOnly = vm.ReadOnly || v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ReadOnly || v.NFS != nil && v.NFS.ReadOnly
		holdsThis := func(e earlierMount) bool { return e.volume == v.Name && isWithin(subPath, e.subPath) }
		if i := slices.IndexFunc(earlier, holdsThis); i >= 0 { // two mounts of one volume share their files
			m.dir = path.Join(earlier[i].dir, strings.TrimPrefix(subPath, earlier[i].subPath))
		} else if vm.SubPathExpr != "" { // it can differ between pods
			m.dir, m.subFolder = path.Join(m.dir, subPath), subPath
		}
		earlier = append(earlier, earlierMount{m, v.Name, subPath})
		p.mounts = append(p.mounts, m)
	}
}

// mountProjected mounts the part of content that is within subPath, read-only.
func (p *process) mountProjected(files fileSet, mountPath, subPath string, content fileSet) {
	m := p.newMount(mountPath, p.podLayer())
	m.readOnly = true
	p.mounts = append(p.mounts, m)
	for name, text := range content {
		if name = path.Join("/", name); isWithin(name, subPath) {
			files[path.Join(m.path, strings.TrimPrefix(name, subPath))] = text
		}
	}
}

// projectedFiles returns the files of a read-only volume that the kubelet fills, by their paths in the volume.
// isProjected is false for any other volume.
func (p *process) projectedFiles(v pod.Volume, mountPath string) (files fileSet, isProjected bool) {
	var sources []pod.VolumeProjection
	switch {
	case v.ConfigMap != nil:
		sources = []pod.VolumeProjection{{ConfigMap: &pod.KeysProjection{Name: v.ConfigMap.Name, Items: v.ConfigMap.Items, Optional: v.ConfigMap.Optional}}}
	case v.Secret != nil:
		sources = []pod.VolumeProjection{{Secret: &pod.KeysProjection{Name: v.Secret.SecretName, Items: v.Secret.Items, Optional: v.Secret.Optional}}}
	case v.DownwardAPI != nil:
		sources = []pod.VolumeProjection{{DownwardAPI: &pod.DownwardAPIProjection{Items: v.DownwardAPI.Items}}}
	case v.Projected != nil:
		sources = v.Projected.Sources
	case v.Image == nil:
		return nil, false
	}
	files = fileSet{}
	for _, s := range sources {
		switch {
		case s.ConfigMap != nil:
			p.projectKeys(files, "ConfigMap", s.ConfigMap, mountPath)
		case s.Secret != nil:
			p.projectKeys(files, "Secret", s.Secret, mountPath)
		case s.ServiceAccountToken != nil:
			files[s.ServiceAccountToken.Path] = p.token()
		case s.DownwardAPI != nil:
			for _, item := range s.DownwardAPI.Items {
				files[item.Path] = p.downwardValue(item.FieldRef, item.ResourceFieldRef)
			}
		}
	}
	return files, true
}

// projectKeys adds the files for the keys of a ConfigMap or Secret.
func (p *process) projectKeys(files fileSet, kind string, source *pod.KeysProjection, mountPath string) {
	data := p.configData(kind, source.Name)
	isInMount := func(name string) bool { return isWithin(name, path.Join("/", mountPath)) }
	isNeeded := !isTrue(source.Optional) && !slices.ContainsFunc(slices.Collect(maps.Keys(p.Files)), isInMount)
	if data == nil && isNeeded {
		p.remark("The manifest has no %s %s, so its files are missing from %s. World.Files can supply them.", kind, source.Name, mountPath)
	}
	if len(source.Items) == 0 {
		maps.Copy(files, data)
	}
	for _, item := range source.Items {
		if content, ok := data[item.Key]; ok {
			files[item.Path] = content
		} else if data != nil && isNeeded {
			p.remark("The %s %s has no key %s, so that file is missing from %s. A real pod would not start.", kind, source.Name, item.Key, mountPath)
		}
	}
}

// containerExtra returns the container's less common fields, which may all be empty.
func containerExtra(c *pod.Container) *pod.ExtraContainer {
	return cmp.Or(c.Extra, new(pod.ExtraContainer))
}

func isTrue(b *bool) bool { return b != nil && *b }
