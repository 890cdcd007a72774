package main

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const kubeconfigFormat = `apiVersion: v1
kind: Config
current-context: jobsim
contexts:
- name: jobsim
  context: {cluster: jobsim, user: jobsim, namespace: default}
clusters:
- name: jobsim
  cluster:
    server: %s
    certificate-authority-data: %s
users:
- name: jobsim
  user: {token: %q}
`

// withChecksum prepends a comment by which a later run recognizes an unchanged kubeconfig.
func withChecksum(text string) string {
	return fmt.Sprintf("# Written by jobsim-apiserver. sha256:%x\n%s", sha256.Sum256([]byte(text)), text)
}

// contents returns the text of a small regular file, or "" if path is anything else.
func contents(path string) string {
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() || info.Size() > 1<<20 {
		return ""
	}
	data, _ := os.ReadFile(path) // an unreadable file is not this program's
	return string(data)
}

// removeStaleKubeconfig removes the kubeconfig that an earlier run has left at path. It returns an
// error if there is any other file.
func removeStaleKubeconfig(path string) error {
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	text := contents(path)
	if _, body, _ := strings.Cut(text, "\n"); text != withChecksum(body) {
		return fmt.Errorf("--kubeconfig %s: the file exists, and another program has written or changed it; choose another name or remove the file", path)
	}
	return os.Remove(path)
}

// writeKubeconfig creates the kubeconfig of s with mode 0600. Readers never see a partial file.
// The returned function removes the file, unless the file has changed.
func writeKubeconfig(path string, s *server) (remove func(), err error) {
	text := withChecksum(fmt.Sprintf(kubeconfigFormat, s.url, base64.StdEncoding.EncodeToString(s.certificate), s.token))
	temp, err := os.CreateTemp(filepath.Dir(path), ".jobsim-apiserver-*")
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig %s: %w", path, errors.Unwrap(err))
	}
	defer os.Remove(temp.Name())
	_, err = temp.WriteString(text)
	if err = errors.Join(err, temp.Close()); err == nil {
		err = os.Link(temp.Name(), path) // unlike Rename, Link fails if path exists
	}
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig %s: %w", path, err)
	}
	return func() {
		if contents(path) == text {
			_ = os.Remove(path) // if the file remains, the next run removes it
		}
	}, nil
}
