package cli

import (
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var shapeSize = flag.Int("size", 100, "the number of CronJobs in BenchmarkShapes")

// BenchmarkShapes runs many hourly CronJobs for two hours. .ci/linear compares two sizes.
func BenchmarkShapes(b *testing.B) {
	b.Run("cronjobs-program", func(b *testing.B) {
		var text strings.Builder
		for i := range *shapeSize {
			fmt.Fprintf(&text, `---
{apiVersion: batch/v1, kind: CronJob, metadata: {name: c%d}, spec: {schedule: "%d * * * *", jobTemplate: {spec: {template: {spec:
  {restartPolicy: Never, containers: [{name: main, image: "busybox:1"}]}}}}}}
`, i, 1+i%50)
		}
		file := filepath.Join(b.TempDir(), "cronjobs.yaml")
		require.NoError(b, os.WriteFile(file, []byte(text.String()), 0o600))
		args := []string{"run", file, "--do", "succeed after 5s", "--until", "2h"}
		for b.Loop() {
			var stderr strings.Builder
			require.Zero(b, Run(b.Context(), args, nil, io.Discard, &stderr), stderr.String())
		}
	})
}
