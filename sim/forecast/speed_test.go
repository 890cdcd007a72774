package forecast_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/internal/history"
	"github.com/jobsim/jobsim/sim/workload"
)

// largeExport returns what kubectl get -o json prints for 300 hourly CronJobs after three runs.
func largeExport(b *testing.B) []byte {
	c, err := sim.New(sim.Config{Workload: workload.MustParseRun("succeed after 2m")})
	require.NoError(b, err)
	j := job.New("j", "registry.example.com/app:1")
	main := &j.Spec.Template.Spec.Containers[0]
	main.Resources.Requests = pod.ResourceList{"cpu": "100m", "memory": "128Mi"}
	for i := range 10 {
		main.Env = append(main.Env, pod.EnvVar{Name: fmt.Sprint("SETTING_", i), Value: "value"})
	}
	for i := range 300 {
		require.NoError(b, c.Create(cronjob.New(fmt.Sprint("app-", i), "0 * * * *", j)))
	}
	require.NoError(b, c.RunFor(3*time.Hour+10*time.Minute))
	items := objectsOf(c)
	for _, e := range c.Events("") {
		items = append(items, &e)
	}
	data, err := json.MarshalIndent(map[string]any{"apiVersion": "v1", "kind": "List", "items": items}, "", "    ")
	require.NoError(b, err)
	return data
}

// BenchmarkLargeExport reports how many times as long as json.Unmarshal into any it takes to read the
// objects of an export, and to make the whole forecast.
func BenchmarkLargeExport(b *testing.B) {
	data := largeExport(b)
	timeOf := func(read func(io.Reader) error) float64 {
		runtime.GC()
		start := time.Now()
		require.NoError(b, read(bytes.NewReader(data)))
		return time.Since(start).Seconds()
	}
	var unmarshal, objects, whole float64
	for b.Loop() {
		unmarshal += timeOf(func(io.Reader) error { return json.Unmarshal(data, new(any)) })
		objects += timeOf(func(export io.Reader) error {
			r := history.Reader{Observe: func(history.Revision) {}, Only: []string{cronjob.Kind, job.Kind, pod.Kind, history.EventKind}}
			return r.Read(export)
		})
		whole += timeOf(func(export io.Reader) error {
			_, err := forecast.Read(forecast.Options{}, export)
			return err
		})
	}
	b.ReportMetric(float64(len(data))/1e6, "MB")
	b.ReportMetric(objects/unmarshal, "read/unmarshal")
	b.ReportMetric(whole/unmarshal, "forecast/unmarshal")
}
