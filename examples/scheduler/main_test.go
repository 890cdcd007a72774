package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
)

func TestBackfillingDoesNotDelayTheFirstGang(t *testing.T) {
	whole := amounts(1, 1, 8000)
	tr := trace{
		nodes: []sim.Node{{Name: "a", Allocatable: amounts(9, 9, 8000)}, {Name: "b", Allocatable: amounts(9, 9, 8000)}},
		jobs:  []submission{{0, 2 * time.Hour, 1, whole}, {0, time.Hour, 2, whole}, {0, 3 * time.Hour, 1, whole}, {0, time.Hour, 1, whole}},
	}
	for lookahead, want := range map[int][]float64{0: {0, 2, 3, 3}, 100: {0, 2, 3, 0}} {
		c, err := replay(tr, lookahead)
		require.NoError(t, err)
		u, _ := c.Usage()
		for i, j := range u.Jobs {
			assert.Equal(t, want[i], j.Wait.Hours(), "%s at lookahead %d", j.Name, lookahead)
		}
	}
}

func TestTraces(t *testing.T) {
	var out strings.Builder
	require.NoError(t, compare(&out, generate(200)))
	assert.Contains(t, out.String(), "Backfilling: 200 of 200 Jobs complete")

	nodes, pods := filepath.Join(t.TempDir(), "nodes.csv"), filepath.Join(t.TempDir(), "pods.csv")
	require.NoError(t, os.WriteFile(nodes, []byte("sn,cpu_milli,memory_mib,gpu\nx,8000,1024,1\n"), 0o600))
	const header = "cpu_milli,memory_mib,num_gpu,gpu_milli,creation_time,deletion_time,scheduled_time\n"
	require.NoError(t, os.WriteFile(pods, []byte(header+"1,1,1,600,0,7300,100\n1,1,1,600,0,60,\n"), 0o600))
	tr, err := readAlibaba(nodes, pods, 1, 1)
	require.NoError(t, err)
	require.NoError(t, compare(&out, tr))
	assert.Contains(t, out.String(), "mean 1.00h, 95% within 2.00h")
	assert.Contains(t, out.String(), "   75% ┤"+strings.Repeat("▃", 60)+"\n   50% ┤"+strings.Repeat("█", 60), "60% of the GPU is requested")
	assert.Contains(t, out.String(), "ignores gpu_spec")
	_, err = readAlibaba(pods, nodes, 1, 1)
	assert.ErrorContains(t, err, "there is no column gpu")
}

func TestCSVFromASpreadsheet(t *testing.T) {
	read := func(text string) ([]map[string]int, error) {
		file := filepath.Join(t.TempDir(), "nodes.csv")
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		return readCSV(file, "cpu_milli", "gpu")
	}
	rows, err := read("\ufeffCPU Milli, GPU \r\n,\r\n8000, \r\n,\r\n")
	require.NoError(t, err)
	assert.Equal(t, []map[string]int{{"cpu_milli": 8000, "gpu": 0}}, rows)
	for _, text := range []string{
		"cpu_milli;gpu\n  \n1.0E+03;2.0\n",
		"cpu_milli;gpu\n1,00E+03;2,0\n",
		"\ncpu_milli\tgpu\r1000\t2\r",
		",cpu_milli,gpu\n0,1000.000,2\n",
		"sn,cpu_milli,gpu\ntotal-1,1000,2\n",
		"sn,cpu_milli,gpu\r\nx,1000,2\r\nTotal,1000,2\r\n,,\r\n",
		"sn;cpu_milli;gpu\ntotal;1000;2\n\nGrand Total;1.000;2",
		"cpu_milli,gpu\n1000,2\nTOTAL:,2\n",
		"a;b,cpu_milli,\tgpu\n,1000,\t2\n",
	} {
		rows, err := read(text)
		require.NoError(t, err, text)
		assert.Equal(t, []map[string]int{{"cpu_milli": 1000, "gpu": 2}}, rows, text)
	}
	for _, cell := range []string{"12.000", "12,000", "1.5", "NaN", "Inf", "1e30", "x"} {
		_, err = read("cpu_milli;gpu\r\n\r\n" + cell + ";2\r\n")
		assert.ErrorContains(t, err, `nodes.csv:3: cpu_milli: "`+cell+`" must be a whole number`)
	}
	for text, want := range map[string]string{
		"cpu_milli|gpu\n1|2\n":      `in the header "cpu_milli|gpu"`,
		"cpu_milli,gpu\n1\n":        "wrong number of fields",
		"cpu_milli,gpu\n12,000,1\n": "wrong number of fields",
		"cpu_milli,gpu\n,\n":        "no rows",
	} {
		_, err = read(text)
		assert.ErrorContains(t, err, want)
	}
}
