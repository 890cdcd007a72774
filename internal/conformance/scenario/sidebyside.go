package scenario

import (
	"fmt"
	"strings"
)

// mostAligned is the maximum number of lines per input that the diff compares, because the memory needed is the product
// of both lengths. Any further lines are printed without being compared.
const mostAligned = 3000

// contextLines is the number of common lines shown before and after a difference.
const contextLines = 200

// sideBySide returns a diff of two lists of entries, based on their longest common subsequence. It
// splits multi-line entries into lines, so that only the differing lines are marked.
func sideBySide(a, b []string) string {
	a, b = strings.Split(strings.Join(a, "\n"), "\n"), strings.Split(strings.Join(b, "\n"), "\n")
	begin, end := 0, 0
	for begin < min(len(a), len(b)) && a[begin] == b[begin] {
		begin++
	}
	for end < min(len(a), len(b))-begin && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	lines := marked("  both       ", a[:begin])
	lines = append(lines, align(a[begin:len(a)-end], b[begin:len(b)-end])...)
	lines = append(lines, marked("  both       ", a[len(a)-end:])...)
	return strings.Join(shortened(lines), "")
}

func marked(mark string, lines []string) []string {
	var all []string
	for _, line := range lines {
		all = append(all, mark+line+"\n")
	}
	return all
}

// align merges two lists of lines, marking each line as common, Kubernetes-only or jobsim-only.
func align(a, b []string) []string {
	var restA, restB []string
	if len(a) > mostAligned {
		a, restA = a[:mostAligned], a[mostAligned:]
	}
	if len(b) > mostAligned {
		b, restB = b[:mostAligned], b[mostAligned:]
	}
	common := make([][]int, len(a)+1)
	for i := range common {
		common[i] = make([]int, len(b)+1)
	}
	for i := len(a) - 1; i >= 0; i-- {
		for j := len(b) - 1; j >= 0; j-- {
			if a[i] == b[j] {
				common[i][j] = common[i+1][j+1] + 1
			} else {
				common[i][j] = max(common[i+1][j], common[i][j+1])
			}
		}
	}
	var out []string
	for i, j := 0, 0; i < len(a) || j < len(b); {
		switch {
		case i < len(a) && j < len(b) && a[i] == b[j]:
			out = append(out, marked("  both       ", a[i:i+1])...)
			i, j = i+1, j+1
		case j == len(b) || i < len(a) && common[i+1][j] >= common[i][j+1]:
			out = append(out, marked("- kubernetes ", a[i:i+1])...)
			i++
		default:
			out = append(out, marked("+ jobsim     ", b[j:j+1])...)
			j++
		}
	}
	return append(append(out, marked("- kubernetes ", restA)...), marked("+ jobsim     ", restB)...)
}

// shortened drops the common lines that are more than contextLines away from any difference.
func shortened(lines []string) []string {
	near := make([]bool, len(lines))
	until := 0 // lines before this index have been handled
	for i, line := range lines {
		if line[0] == ' ' {
			continue
		}
		end := min(len(lines), i+contextLines+1)
		for j := max(until, i-contextLines); j < end; j++ {
			near[j] = true
		}
		until = end
	}
	var kept []string
	left := 0
	for i, line := range lines {
		if !near[i] {
			left++
			continue
		}
		if left > 0 {
			kept = append(kept, fmt.Sprintf("  … %d lines that both have\n", left))
			left = 0
		}
		kept = append(kept, line)
	}
	return kept
}
