package main

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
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

// writeKubeconfig writes a kubeconfig for the server s to a new file with mode 0600. It fails if path exists. Readers
// never see a partial file. The returned function removes the file, unless the file has changed.
func writeKubeconfig(path string, s *server) (remove func(), err error) {
	text := fmt.Sprintf(kubeconfigFormat, s.url, base64.StdEncoding.EncodeToString(s.authority), s.token)
	temp, err := os.CreateTemp(filepath.Dir(path), ".jobsim-apiserver-*")
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig %s: %w", path, errors.Unwrap(err))
	}
	defer os.Remove(temp.Name())
	_, err = temp.WriteString(text)
	err = errors.Join(err, temp.Close())
	if err == nil {
		err = os.Link(temp.Name(), path) // unlike Rename, Link fails if path exists
	}
	if errors.Is(err, fs.ErrExist) {
		return nil, fmt.Errorf("--kubeconfig %s: the file exists; choose another name, or remove the file if no server uses it", path)
	}
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig %s: %w", path, err)
	}
	return func() {
		if data, _ := os.ReadFile(path); string(data) == text {
			_ = os.Remove(path) // if the file remains, the next run reports it
		}
	}, nil
}
