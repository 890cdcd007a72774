package load_test

import (
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
)

var exampleFiles = map[string]string{
	"pi.yaml": `
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "perl:5.34"}]
`,
	"pi.workload.yaml": `
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: pi
  run: fail, succeed
`,
}

func ExampleFiles() {
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	for name, text := range exampleFiles {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			log.Fatal(err)
		}
	}

	in, err := load.Files(filepath.Join(dir, "pi.yaml")) // also reads pi.workload.yaml
	if err != nil {
		log.Fatal(err)
	}
	c, err := in.Cluster(sim.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := c.Run(); err != nil {
		log.Fatal(err)
	}
	status := c.Job("default", "pi").Status
	fmt.Println("failed:", status.Failed, "succeeded:", status.Succeeded)
	// Output: failed: 1 succeeded: 1
}
