package release

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestInstall installs the commit HEAD as a user does, outside the checkout and without a
// tag: first from a git URL, and then from a module proxy with the zips that this produced.
func TestInstall(t *testing.T) {
	source := checkout(t)
	remote := t.TempDir()
	source.run(t, "git", "init", "--quiet", "--bare", "--initial-branch=main", remote)
	source.run(t, "git", "push", "--quiet", "--no-verify", remote, "HEAD:refs/heads/main")
	known := strings.Fields(source.run(t, "go", "env", "GOMODCACHE", "GOPROXY"))
	dependencies := proxyOf(known[0]) + "," + known[1]
	manifest := filepath.Join(source.dir, "examples", "manifests", "flaky.yaml")

	gitCache := t.TempDir()
	t.Run("git", func(t *testing.T) {
		install(t, "main", manifest, "GOMODCACHE="+gitCache, "GOPROXY="+dependencies, "GONOPROXY="+root,
			"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+remote+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+root)
	})
	t.Run("zips", func(t *testing.T) {
		install(t, "latest", manifest, "GOMODCACHE="+t.TempDir(), "GOPROXY="+proxyOf(gitCache)+","+dependencies, "GONOPROXY=none")
	})
}

// proxyOf returns the URL at which a module cache serves as a module proxy.
func proxyOf(cache string) string { return "file://" + filepath.Join(cache, "cache", "download") }

// install gets each module into a new module of its own, installs the program, and runs a Job
// with all three.
func install(t *testing.T, version, manifest string, env ...string) {
	bin := t.TempDir()
	// With -trimpath, the build cache serves a module wherever it is unpacked.
	env = append(env, "GOWORK=off", "GOSUMDB=off", "GOBIN="+bin, "GOFLAGS="+os.Getenv("GOFLAGS")+" -modcacherw -trimpath")
	for _, m := range []struct{ path, test string }{{root, "root.txt"}, {kube, "kube.txt"}} {
		user := shell{t.TempDir(), env}
		test, err := os.ReadFile(filepath.Join("testdata", m.test))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(user.dir, "user_test.go"), test, 0o644))
		user.run(t, "go", "mod", "init", "example.com/user")
		user.run(t, "go", "get", m.path+"@"+version)
		user.run(t, "go", "test", "-mod=mod", ".")
		if m.path == kube {
			// The test above uses one package. A stale pin may break another.
			user.run(t, "go", "build", "-mod=mod", kube+"/...")
		}
	}
	user := shell{t.TempDir(), env}
	user.run(t, "go", "install", root+"/examples/jobsim@"+version)
	assert.Contains(t, user.run(t, filepath.Join(bin, "jobsim"), "run", manifest), "Complete")
}
