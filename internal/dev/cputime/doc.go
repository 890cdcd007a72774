// Package cputime measures CPU time, so that benchmarks are reliable on a busy machine.
package cputime
