// Package zoneinfo makes package time, and thus Kubernetes' code, use jobsim's time zone database.
package zoneinfo

import (
	"errors"
	"os"
	"path/filepath"
	"time"
)

// archive is the path of jobsim's time zone database, relative to the repository root.
const archive = "internal/k8s/zones/zoneinfo.zip"

// Use makes package time read jobsim's database. It also sets the local zone to UTC, because the CronJob
// controller uses the local zone for schedules without one. Call Use in TestMain, because package time
// locates its database only once, on first use.
func Use() error {
	path, err := find(archive)
	if err != nil {
		return err
	}
	time.Local = time.UTC
	return os.Setenv("ZONEINFO", path)
}

// find searches the working directory and its parents for the named file, and returns its path.
func find(name string) (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for {
		path := filepath.Join(dir, name)
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
		up := filepath.Dir(dir)
		if up == dir {
			return "", errors.New("no " + name + " above the working directory")
		}
		dir = up
	}
}
