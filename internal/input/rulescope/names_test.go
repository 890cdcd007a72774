package rulescope

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMatchesGeneratedNames(t *testing.T) {
	const never, sometimes, always = "never", "sometimes", "always"
	for _, c := range []struct{ pattern, name, want string }{
		{"", "backup-########", always},
		{"backup-*", "backup-########", always},
		{"back*", "backup-########", always},
		{"backup-[0-9]*", "backup-########", always},
		{`backup\-????????`, "backup-########", always},
		{"backup-29970840", "backup-########", sometimes},
		{"*[05]", "backup-########", sometimes},
		{"backup", "backup-########", never},
		{"backup-2024", "backup-########", never},
		{"backup-2-*", "backup-########", never},
		{"backup-db-*", "backup-########", never},
		{"pi-x7k2p", "pi-?????", sometimes},
		{"pi-00001", "pi-?????", sometimes}, // with numbered pods
		{"pi-other", "pi-?????", never},
		{"p?", "pi", always},
		{"p", "pi", never},
		{"pie", "pi", never},
		{"pi", "pi", always},
		{"[a-c]ackup-*", "backup-########", always},
	} {
		assert.Equal(t, c.want != never, matches(c.pattern, c.name, forSome), "%v", c)
		assert.Equal(t, c.want == always, matches(c.pattern, c.name, forAll), "%v", c)
	}
}
