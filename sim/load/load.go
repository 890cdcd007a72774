// Package load reads what a simulation starts from: manifest files, and the
// workload documents that say what their containers do.
//
//	in, err := load.Files("flaky.yaml")     // and flaky.workload.yaml beside it
//	c, err := in.Cluster(sim.Config{Seed: 7})
//	err = c.Run()
//
// In a test, package sim/simtest does it in one line.
package load

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/apikinds"
	"github.com/jobsim/jobsim/internal/bounded"
	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/setup"
	"github.com/jobsim/jobsim/sim/workload"
)

// Input is all that some files hold. The zero Input is a cluster in which
// nothing is.
type Input struct {
	// Objects are the objects of the manifests, in their order.
	Objects []jobsim.Object
	// Origins says where each of Objects was written.
	Origins []manifest.Origin
	// Workload holds the rules of all workload documents, in the order in which
	// they were read; nil: there was no document.
	Workload *workload.Script
	// Setup is what the document of kind Cluster says; nil: there was none.
	Setup *setup.Cluster
	// Files are the paths of all that was read, also in directories and beside manifests; "-" is
	// standard input.
	Files []string
	// Sum is the SHA-256 sum, in hexadecimal, of the contents of all files in the order
	// in which they were read. Inputs with one Sum are the same.
	Sum string
	// Warnings are about input that was skipped or may not have the intended effect.
	Warnings []manifest.Warning
	// Notes are remarks that need no action.
	Notes []manifest.Warning
}

// Loader reads manifests, and the workload documents that go with them. The zero
// Loader is ready for use.
type Loader struct {
	// Workloads are further files with workload documents, or of a name such as
	// storm.cluster.yaml with one of kind Cluster; "-" is standard input. One that
	// is found beside a manifest too is read once.
	Workloads []string
	// Namespace is that of the objects that name none; empty: the default one. As with
	// kubectl apply -n, an object that names another one is an error then.
	Namespace string
	// Recursive has the directories in a directory read, too.
	Recursive bool
	// Dir is where the names of files begin that are not absolute; empty: the working
	// directory. Errors name the files without it.
	Dir string
	// Stdin is what "-" stands for; nil: standard input.
	Stdin io.Reader
	// Independent and KeepExports are as in [manifest.Reader]. With Independent, there may be
	// several Cluster documents, of which Input.Setup is the last.
	Independent, KeepExports bool
}

// Files reads manifest files, and the workload documents in them and in
// NAME.workload.yaml, or .yml, beside NAME.yaml. What the cluster is like, and what happens in
// it, may stand there too, or in NAME.cluster.yaml; see package sim/setup. Of a directory it reads the files
// whose names end in .json, .yaml or .yml, and skips with one warning those that are not
// manifests, such as Helm templates, values files, kustomizations and patches. A name of "-" is standard input. All
// that is wrong with any of them comes back at once, what [sim.Cluster.Check]
// refuses included.
func Files(names ...string) (*Input, error) { return Loader{}.Files(names...) }

// Config returns the settings of a cluster for the input: those of cfg, and where that leaves
// some out, what the documents say.
func (in *Input) Config(cfg sim.Config) sim.Config {
	if in == nil {
		return cfg
	}
	if cfg.Workload == nil && in.Workload != nil {
		cfg.Workload = in.Workload
	}
	return in.Setup.Config(cfg)
}

// Cluster returns a cluster that holds the objects and in which nothing has
// happened yet. What cfg says counts, and not the documents; see [Input.Config].
func (in *Input) Cluster(cfg sim.Config) (*sim.Cluster, error) {
	if in == nil {
		return nil, errors.New("load: Cluster: the Input is nil")
	}
	c, err := sim.New(in.Config(cfg))
	if err != nil {
		return nil, err
	}
	return c, c.Create(in.Objects...)
}

// Files reads as the function [Files] does.
func (l Loader) Files(names ...string) (*Input, error) {
	if len(names) == 0 {
		return nil, errors.New("load: Files: no file is named")
	}
	found, err := l.find(names)
	if err != nil {
		return nil, err
	}
	in := Input{Files: legible.Each(slices.Concat(found.manifests, found.workloads), l.path)}
	var errs []error
	checker, err := sim.New(sim.Config{})
	if err != nil {
		return nil, err
	}
	reader := manifest.Reader{
		Check:    func(o jobsim.Object) error { return errors.Join(l.checkNamespace(o), checker.Check(o)) },
		Workload: func(raw manifest.Raw) error { return in.addDocument(raw, l.Independent) },
		Optional: found.inDirectory, Independent: l.Independent, KeepExports: l.KeepExports,
	}
	sources := l.readAll(found.manifests, &errs)
	manifests, skipped := withoutKustomize(sources, found)
	if len(manifests) > 0 {
		result, err := reader.Read(manifests...)
		if err != nil {
			errs = append(errs, err)
		} else {
			in.Objects, in.Origins, in.Warnings, in.Notes = result.Objects, result.Origins, result.Warnings, result.Notes
			skipped = append(skipped, result.Skipped...)
		}
	}
	scripts := l.readAll(found.workloads, &errs)
	in.Sum = sum(append(sources, scripts...))
	named := in.Setup != nil
	for _, source := range scripts {
		kind := workload.Kind
		if endsIn(source.Name, clusterEndings) {
			kind = setup.Kind
		}
		if kind == setup.Kind && named { // which goes before one that lies beside a manifest
			continue
		}
		errs = append(errs, in.addDocument(manifest.Raw{File: source.Name, Line: 1, Kind: kind, Data: source.Data}, l.Independent))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	if l.Namespace != "" {
		for _, o := range in.Objects {
			o.GetObjectMeta().Namespace = l.Namespace
		}
	}
	if len(in.Objects) == 0 {
		text := strings.Join(names, ", ") + ": no Jobs, CronJobs or Pods to run" + found.recursionHint()
		if len(skipped) > 0 {
			text += "; " + describeSkipped(skipped)
		}
		return nil, errors.New(text)
	}
	if len(skipped) > 0 {
		in.Warnings = append(in.Warnings, manifest.Warning{Text: describeSkipped(skipped)})
	}
	in.warnOfRemovedAPIs()
	if in.Setup != nil {
		in.Setup.Namespace = l.Namespace
	}
	if err := in.Setup.Check(in.Objects); err != nil && !l.Independent {
		return nil, err
	}
	return &in, nil
}

// warnOfRemovedAPIs adds a warning for each object that a current API server would not recognize.
func (in *Input) warnOfRemovedAPIs() {
	for _, o := range in.Origins {
		if release := apikinds.RemovedIn(o.APIVersion, o.Kind); release != "" {
			text := fmt.Sprintf("%s %s was removed in Kubernetes %s; jobsim reads it as batch/v1", o.APIVersion, o.Kind, release)
			in.Warnings = append(in.Warnings, manifest.Warning{Place: o.Place, Text: text, Reason: manifest.ReasonRemovedAPI})
		}
	}
}

// checkNamespace refuses an object of another namespace than that of the Loader.
func (l Loader) checkNamespace(o jobsim.Object) error {
	if is := o.GetObjectMeta().Namespace; l.Namespace != "" && is != "" && is != l.Namespace {
		return fmt.Errorf("the namespace from the provided object %q does not match the namespace %q", is, l.Namespace)
	}
	return nil
}

// sum is the sum of what was read. The length of each file goes before it, so that a
// line which moves from one to another makes a difference.
func sum(sources []manifest.Source) string {
	h := sha256.New()
	for _, s := range sources {
		fmt.Fprintf(h, "%d\n%s", len(s.Data), s.Data)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// readAll reads the files that can be read.
func (l Loader) readAll(names []string, errs *[]error) []manifest.Source {
	var sources []manifest.Source
	for _, name := range names {
		data, err := l.readFile(name)
		if err != nil {
			*errs = append(*errs, err)
			continue
		}
		sources = append(sources, manifest.Source{Name: name, Data: data})
	}
	return sources
}

func (l Loader) readFile(name string) ([]byte, error) {
	stdin := l.Stdin
	if stdin == nil {
		stdin = os.Stdin
	}
	data, err := bounded.ReadFile(l.path(name), stdin, bounded.MaxBytes)
	if wrong, ok := errors.AsType[*os.PathError](err); ok {
		wrong.Path = legible.Line(name)
	}
	return data, err
}

// addDocument adds what a document of jobsim's own says.
func (in *Input) addDocument(raw manifest.Raw, severalClusters bool) error {
	if raw.Kind != setup.Kind {
		return in.addRules(raw.File, raw.Line, raw.Data)
	}
	document, err := setup.ParseAt(raw.File, raw.Line, raw.Data)
	if err == nil && in.Setup != nil && !severalClusters {
		return fmt.Errorf("%s:%d: there is a second document of kind %s: a run has one cluster", legible.Line(raw.File), raw.Line, setup.Kind)
	}
	in.Setup = document
	return err
}

// addRules appends the rules of a workload document that begins at that line
// of the file.
func (in *Input) addRules(name string, line int, data []byte) error {
	script, err := workload.ParseAt(name, line, data)
	if err != nil {
		return err
	}
	if in.Workload == nil {
		in.Workload = &workload.Script{Name: script.Name}
	}
	if err := in.Workload.Append(script); err != nil {
		return fmt.Errorf("%s:%d: %w", legible.Line(name), line, err)
	}
	return nil
}
