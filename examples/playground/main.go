// Command playground builds a web page that runs jobsim in the browser, and serves it on loopback.
// With -o DIR it writes the page as a static site instead. Run it in a checkout of jobsim:
//
//	go run ./examples/playground
//
// The page has a code editor if .ci/js has built one, which needs npm. Otherwise it has a plain text area.
package main

import (
	"bytes"
	"compress/gzip"
	"embed"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing/fstest"
)

//go:embed web
var web embed.FS

// builtEditor is the file in web that .ci/js writes. Git ignores it.
const builtEditor = "editor.built.js"

func main() {
	log.SetFlags(0)
	dir := flag.String("o", "", "write the site to this `directory` instead of serving it")
	port := flag.Int("port", 8080, "port to serve on, or 0 for any free port")
	flag.Parse()
	if flag.NArg() > 0 {
		log.Fatalf("unexpected argument %q; to write the site to a directory, use -o", flag.Arg(0))
	}
	log.Print("Compiling jobsim to WebAssembly…")
	site, err := build()
	if err != nil {
		log.Fatal(err)
	}
	if *dir != "" {
		if err := write(site, *dir); err != nil {
			log.Fatal(err)
		}
		return
	}
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", *port))
	if err != nil {
		log.Fatalf("%v; choose another port with -port", err)
	}
	log.Printf("Open http://%s/", listener.Addr())
	log.Fatal(http.Serve(listener, http.FileServerFS(site)))
}

// build returns the files of the site: the pages, Go's loader for WebAssembly, and the simulator.
func build() (fstest.MapFS, error) {
	site, err := readPages()
	if err != nil {
		return nil, err
	}
	root, err := goTool("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	loader, readErr := os.ReadFile(filepath.Join(root, "lib", "wasm", "wasm_exec.js"))
	program, compileErr := compile()
	if err := errors.Join(readErr, compileErr); err != nil {
		return nil, err
	}
	site["wasm_exec.js"] = &fstest.MapFile{Data: loader}
	// The page decompresses this file. Some servers would decode a name that ends in .gz for it.
	site["jobsim.wasm.gzip"] = &fstest.MapFile{Data: program}
	return site, nil
}

// readPages returns the files in the folder web. The built editor, if there is one, replaces editor.js.
func readPages() (fstest.MapFS, error) {
	entries, err := web.ReadDir("web")
	if err != nil {
		return nil, err
	}
	pages := fstest.MapFS{}
	for _, entry := range entries {
		data, err := fs.ReadFile(web, "web/"+entry.Name())
		if err != nil {
			return nil, err
		}
		pages[entry.Name()] = &fstest.MapFile{Data: data}
	}
	if editor, ok := pages[builtEditor]; ok {
		pages["editor.js"] = editor
		delete(pages, builtEditor)
	} else {
		log.Print("The page has a plain text area. For line numbers and colors, run .ci/js first; it needs npm.")
	}
	return pages, nil
}

// compile returns the simulator as gzipped WebAssembly.
func compile() ([]byte, error) {
	dir, err := os.MkdirTemp("", "playground")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "jobsim.wasm")
	args := []string{"build", "-ldflags=-s -w", "-o", path}
	// These packages need no speed, and the download shrinks without inlining.
	for _, pattern := range []string{
		"internal/cli/...", "internal/input/...", "internal/whatif", "sim/internal/diagnosis", "sim/internal/explain",
		"sim/kubectl", "sim/lint", "sim/load", "sim/manifest", "sim/setup", "sim/timeline",
		"internal/k8s/jsonpath", "internal/k8s/kubectlcore", "internal/k8s/patch", "internal/workloads/shell", "sim/bounds", "sim/learn",
	} {
		args = append(args, "-gcflags=github.com/jobsim/jobsim/"+pattern+"=-l")
	}
	for _, pattern := range []string{
		"github.com/spf13/...", "go.yaml.in/...", "gopkg.in/...", "mvdan.cc/...", "sigs.k8s.io/...",
		"archive/tar", "encoding/xml", "html/template", "text/template/...",
	} {
		args = append(args, "-gcflags="+pattern+"=-l")
	}
	if _, err := goTool(append(args, "github.com/jobsim/jobsim/examples/playground/wasm")...); err != nil {
		return nil, err
	}
	program, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	_, err = w.Write(program)
	err = errors.Join(err, w.Close())
	return packed.Bytes(), err
}

// goTool runs the go command for WebAssembly and returns its output.
func goTool(args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "GOOS=js", "GOARCH=wasm"), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w; the playground needs Go and a checkout of jobsim", args[0], err)
	}
	return strings.TrimSpace(string(out)), nil
}

// write stores the site in dir, and replaces the files of an earlier build.
func write(site fstest.MapFS, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, file := range site {
		if err := os.WriteFile(filepath.Join(dir, name), file.Data, 0o644); err != nil {
			return err
		}
	}
	return nil
}
