// Package cputime is the clock of benchmarks on a machine that does other things too.
package cputime
