package archtest

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRelativeLinksWork(t *testing.T) {
	assert.Empty(t, brokenLinks(t, os.DirFS(root)))
}

func TestIndexListsEveryPage(t *testing.T) {
	const index = "docs/README.md"
	all := pages(t)
	assert.True(t, strings.Contains(all["README.md"], "]("+index+")"), "README.md has no link to %s", index)
	for name := range all {
		if page, ok := strings.CutPrefix(name, "docs/"); ok && name != index {
			assert.True(t, strings.Contains(all[index], "]("+page+")"), "%s has no link to %s", index, page)
		}
	}
}

func TestContributingListsEveryScript(t *testing.T) {
	guide := pages(t)["CONTRIBUTING.md"]
	scripts, err := fs.Glob(os.DirFS(root), ".ci/[a-z]*")
	require.NoError(t, err)
	require.NotEmpty(t, scripts)
	for _, script := range scripts {
		assert.True(t, strings.Contains(guide, "`"+script+"`"), "CONTRIBUTING.md does not list %s", script)
	}
}

func TestBrokenLinksFindsThem(t *testing.T) {
	const target = "# A server's `clock`\n```sh\n# comment\n```\n## Twice\n## Twice\n<a id=\"old\"></a>\n"
	for text, broken := range map[string]int{
		"[a](../b.md) [b](..) [c](https://example.com/#d)":            0,
		"[a](../b.md#a-servers-clock) [b](../b.md#twice-1)":           0,
		"# Own\n[a](#own) [b](../b.md#old)":                           0,
		"`f[T](x)`\n```go\nf[T](x)\n```":                              0,
		"[`a`](b.md) ![b](c.png)\n[c]: d.md":                          3,
		"[a](#twice) [b](../b.md#comment) [c](../b.md#twice-2 \"d\")": 3,
	} {
		files := fstest.MapFS{"docs/reference/a.md": {Data: []byte(text)}, "docs/b.md": {Data: []byte(target)}}
		assert.Len(t, brokenLinks(t, files), broken, text)
	}
}

var (
	fenceRegexp       = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	codeSpanRegexp    = regexp.MustCompile("`[^`\n]*`")
	linkRegexp        = regexp.MustCompile(`(?m)(?:\]\(|^\[[^\]\n]+\]: )([^)\s]+)`)
	headingRegexp     = regexp.MustCompile(`(?m)^#+ (.*)`)
	htmlAnchorRegexp  = regexp.MustCompile(`<a (?:id|name)="(.*?)"`)
	punctuationRegexp = regexp.MustCompile(`[^\pL\pN _-]`)
)

// brokenLinks returns the relative links in Markdown files that lead to no file or to no heading.
func brokenLinks(t *testing.T, files fs.FS) (broken []string) {
	all := markdownFiles(t, files)
	for name, page := range all {
		prose := codeSpanRegexp.ReplaceAllString(fenceRegexp.ReplaceAllString(page, ""), "")
		for _, match := range linkRegexp.FindAllStringSubmatch(prose, -1) {
			link := match[1]
			if strings.Contains(link, "://") {
				continue
			}
			file, anchor, _ := strings.Cut(link, "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			_, err := fs.Stat(files, target)
			if err != nil || anchor != "" && !anchors(all[target])[anchor] {
				broken = append(broken, name+": "+link)
			}
		}
	}
	return broken
}

// anchors returns the anchors that the page has on GitHub.
func anchors(page string) map[string]bool {
	page = fenceRegexp.ReplaceAllString(page, "")
	found := map[string]bool{}
	for _, match := range headingRegexp.FindAllStringSubmatch(page, -1) {
		slug := strings.ReplaceAll(punctuationRegexp.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-")
		anchor := slug
		for i := 1; found[anchor]; i++ {
			anchor = fmt.Sprint(slug, "-", i)
		}
		found[anchor] = true
	}
	for _, match := range htmlAnchorRegexp.FindAllStringSubmatch(page, -1) {
		found[match[1]] = true
	}
	return found
}

// markdownFiles returns the text of each Markdown file by its path. It leaves out downloads and build output.
func markdownFiles(t *testing.T, files fs.FS) map[string]string {
	t.Helper()
	found := map[string]string{}
	require.NoError(t, fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && isForeignFolder(path.Base(name)) {
			return fs.SkipDir
		}
		if path.Ext(name) != ".md" {
			return nil
		}
		text, err := fs.ReadFile(files, name)
		found[name] = string(text)
		return err
	}))
	return found
}

func isForeignFolder(name string) bool {
	switch name {
	case ".", ".ci", ".github":
		return false
	case "node_modules", "vendor", "dist":
		return true
	}
	return strings.HasPrefix(name, ".")
}
