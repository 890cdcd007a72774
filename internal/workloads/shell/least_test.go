package shell

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

func TestLeastTime(t *testing.T) {
	for script, seconds := range map[string]time.Duration{
		"sleep 300; ./dump":                     300,
		"./setup; sleep 5m; ./dump; sleep 1":    301,
		"set -e\n./setup\nsleep 30\n./dump":     30,
		"./setup && sleep 30 && ./dump":         30,
		"sleep 30 && ./dump; echo done":         30,
		"sleep 30 || true; ./dump":              30,
		"./setup && sleep 30; ./dump":           0,
		"./dump || sleep 30":                    0,
		"./setup && sleep 30 || true":           0,
		"sleep 30 & ./dump":                     0,
		"sleep $N; ./dump":                      0,
		"if ./busy; then sleep 30; fi; ./dump":  0,
		"./done && exit 0; sleep 30; ./dump":    0,
		"sleep 1; ./done && exit 0; sleep 30":   1,
		"exec ./dump; sleep 30":                 0,
		". ./env; sleep 30; ./dump":             0,
		"sleep() { :; }; sleep 30; ./dump":      0,
		"until ./ready; do sleep 30; done; ./a": 0,
		"sleep 30; (":                           0,
	} {
		assert.Equal(t, seconds*time.Second, LeastTime(&pod.Container{Command: []string{"sh", "-c", script}}), script)
	}
	assert.Zero(t, LeastTime(&pod.Container{Image: "app", Args: []string{"sh", "-c", "sleep 30; ./dump"}}), "the entry point may ignore the args")
	assert.Zero(t, LeastTime(&pod.Container{}))
}
