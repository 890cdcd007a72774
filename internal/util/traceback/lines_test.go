package traceback

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestUserLines(t *testing.T) {
	trace := func(files ...string) string {
		const call = "app.(*T[...]).f({0x1, 0x2})\n\t"
		return "goroutine 1 [running]:\n" + call + strings.Join(files, " +0x1d\n"+call) + "\n"
	}
	const std, client = "/go/src/sync/once.go:5", "/mod/client@v1.2.0/conn.go:9"
	for name, test := range map[string]struct{ text, want string }{
		"libraries":          {trace(std, client, "/app/db.go:4", std, "/app/vendor/x/x.go:1", "/app/main.go:7"), "/app/db.go:4 /app/main.go:7"},
		"only libraries":     {trace(std, client), ""},
		"a similar folder":   {trace("/go/src2/main.go:7"), "/go/src2/main.go:7"},
		"a fake":             {trace("/app/fake_test.go:3", "/app/main.go:7"), "/app/main.go:7"},
		"only a test":        {trace(std, "/app/a_test.go:3", "/app/a_test.go:3"), "/app/a_test.go:3"},
		"recursion":          {trace("/app/a.go:1", "/app/a.go:2", "/app/a.go:2"), "/app/a.go:1 /app/a.go:2"},
		"trimmed paths":      {trace("net/http/client.go:5", "x.org/y@v1.0.0/y.go:1", "app/db/db.go:4"), "app/db/db.go:4"},
		"Windows":            {trace("C:/My App/main.go:7"), "C:/My App/main.go:7"},
		"the creator":        {trace(client) + "created by main.main in goroutine 1\n\t/app/main.go:7 +0x1d\n", ""},
		"a second goroutine": {"panic: f(x)\n\n" + trace("/app/a.go:1") + "\n" + trace("/app/b.go:1"), "/app/a.go:1"},
		"elided frames":      {trace(client) + "...9 frames elided...\nmain.main()\n\t/app/main.go:7\n", "/app/main.go:7"},
		"a cut number":       {strings.TrimSuffix(trace("/app/a.go:1", "/app/b.go:123"), "3\n"), "/app/a.go:1"},
		"no trace":           {"", ""},
	} {
		assert.Equal(t, test.want, strings.Join(UserLines(test.text, []string{"/go/src"}), " "), name)
	}
}
