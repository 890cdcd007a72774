package cmdinput

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/input/chart"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
)

// These limit the time and the output of helm template, for each chart. Tests lower them.
var (
	helmTimeout   = 30 * time.Second
	maxHelmOutput = bounded.MaxBytes
)

// helmOptions holds the flags --helm and --helm-values, and the charts that were rendered.
type helmOptions struct {
	Enabled bool
	values  []string
	charts  []*chart.Chart
}

// DefineHelm adds the flags for Helm charts to cmd.
func (in *Input) DefineHelm(cmd *cobra.Command) {
	h := &in.Helm
	cmd.Flags().BoolVar(&h.Enabled, "helm", false, "render each Helm chart with helm template")
	cmd.Flags().Var(cmdutil.FuncValue{Kind: "FILE", Parse: h.addValues}, "helm-values", "a values file for every chart; implies --helm; may be repeated")
}

// addValues handles one --helm-values flag.
func (h *helmOptions) addValues(file string) error {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return errors.New("there is no such file; it must be a local file, not a URL, a folder or a pipe")
	}
	h.Enabled = true
	h.values = append(h.values, file)
	return nil
}

// QuotedFlags returns the flags, quoted for a shell.
func (h *helmOptions) quotedFlags() []string {
	if !h.Enabled {
		return nil
	}
	words := []string{"--helm"}
	for _, file := range h.values {
		words = append(words, "--helm-values", cmdutil.Quote(file))
	}
	return words
}

// UseHelm makes in.loader render charts if --helm is set. Each chart is rendered once, however often the
// files are loaded. minor is the minor version of Kubernetes, or 0 for Helm's default.
func (in *Input) UseHelm(ctx context.Context, e *cmdutil.Environment, minor int) error {
	h := &in.Helm
	if !h.Enabled {
		return nil
	}
	program, err := exec.LookPath("helm")
	if err != nil {
		return errors.New("--helm needs the program helm, which is not in PATH; install Helm 3.16 or later: https://helm.sh/docs/intro/install/")
	}
	// Without --namespace, Helm would take the namespace from the user's kubeconfig.
	flags := []string{"--namespace=" + cmp.Or(in.Namespace, sim.DefaultNamespace)}
	if minor > 0 {
		flags = append(flags, fmt.Sprintf("--kube-version=1.%d.0", minor))
	}
	for _, file := range h.values {
		flags = append(flags, "--values="+asCSVField(cmdoutput.RealPath(file)))
	}
	var once sync.Once
	hidden.Set(&in.Loader, func(files []string) ([]*chart.Chart, error) {
		once.Do(func() { h.charts, err = renderCharts(ctx, e, program, flags, chart.Find(files)) })
		return h.charts, err
	})
	return nil
}

// asCSVField quotes a value for a flag that Helm would split at commas.
func asCSVField(value string) string {
	if !strings.ContainsAny(value, `,"`) {
		return value
	}
	return `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
}

// isChart reports whether the folder holds a chart that Helm has rendered.
func (h *helmOptions) isChart(folder string) bool {
	return slices.ContainsFunc(h.charts, func(c *chart.Chart) bool { return c.Folder == filepath.Clean(folder) })
}

// IsTemplate reports whether the file is a template that Helm has rendered.
func (h *helmOptions) IsTemplate(file string) bool {
	return slices.ContainsFunc(h.charts, func(c *chart.Chart) bool { return c.Owns(file) })
}

// renderCharts renders the charts in the folders, several at a time. It fails only if it is interrupted.
func renderCharts(ctx context.Context, e *cmdutil.Environment, program string, flags, folders []string) ([]*chart.Chart, error) {
	ctx, stop := cmdutil.UntilInterrupt(ctx)
	defer stop()
	defer e.Status.Clear()
	progress := cmdutil.NewCounter(e, "Rendering charts", len(folders))
	charts := make([]*chart.Chart, len(folders))
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, folder := range folders {
		group.Go(func() error {
			charts[i] = renderChart(ctx, program, flags, folder)
			progress.Add()
			return ctx.Err()
		})
	}
	if group.Wait() != nil {
		return nil, &cmdutil.StatusError{Status: cmdutil.ExitBound, Err: cmdutil.ErrInterrupted}
	}
	return charts, nil
}

// renderChart runs helm template on the chart in the folder.
func renderChart(ctx context.Context, program string, flags []string, folder string) *chart.Chart {
	if chart.IsLibrary(folder) {
		return &chart.Chart{Folder: folder}
	}
	// Helm cannot take an absolute path for a flag, or for a chart in a repository.
	args := append([]string{"template", cmdoutput.RealPath(folder)}, flags...)
	if chart.MayHaveRemoteSchema(folder) {
		args = append(args, "--skip-schema-validation")
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	ctx, stop := context.WithTimeoutCause(ctx, helmTimeout, fmt.Errorf("it did not finish within %s", legible.Duration(helmTimeout)))
	defer stop()
	stdout, stderr := &helmOutput{cancel: cancel}, &helmOutput{cancel: cancel}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout, cmd.Stderr = stdout, stderr
	cmd.WaitDelay = time.Second // a wrapper's child may keep the pipes open

	err := cmd.Run()
	if ctx.Err() != nil {
		return chart.Failed(folder, context.Cause(ctx).Error())
	}
	if err != nil {
		return chart.Failed(folder, cmp.Or(helmMessage(stderr.data), err.Error()))
	}
	return chart.Rendered(folder, stdout.data, stderr.data)
}

// helmMessage returns the error in Helm's standard error, without the warnings before it.
func helmMessage(stderr []byte) string {
	if _, message, ok := bytes.Cut(stderr, []byte("Error: ")); ok {
		stderr = message
	}
	message, _, _ := strings.Cut(string(stderr), "Use --debug flag")
	return strings.TrimSpace(message)
}

// helmOutput collects what Helm prints. It cancels the run if that exceeds maxHelmOutput.
type helmOutput struct {
	data   []byte
	cancel context.CancelCauseFunc
}

func (o *helmOutput) Write(p []byte) (int, error) {
	if len(o.data)+len(p) > maxHelmOutput {
		err := fmt.Errorf("its output exceeds %d MiB", maxHelmOutput>>20)
		o.cancel(err)
		return 0, err
	}
	o.data = append(o.data, p...)
	return len(p), nil
}
