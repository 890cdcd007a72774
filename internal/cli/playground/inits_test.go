package playground

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachViewWarnsOnceOfAnUnknownInitContainer(t *testing.T) {
	const manifest = "{apiVersion: batch/v1, kind: Job, metadata: {name: demo}, spec: {template: {spec: " +
		"{restartPolicy: Never, initContainers: [{name: migrate, image: x}], containers: [{name: app, image: x}]}}}}"
	single := Simulate(t.Context(), Request{Manifest: manifest, Do: "fail x2, succeed"}).Notes
	for _, study := range []string{"", "whatif", "odds"} {
		notes := Simulate(t.Context(), Request{Manifest: manifest, Do: "fail x2, succeed", Study: study}).Notes
		assert.Equal(t, 1, strings.Count(notes, "container migrate of"), "%s: %s", study, notes)
		assert.Contains(t, notes, single, "the page shows the notes of both, without the equal lines")

		_, pasted, _ := strings.Cut(notes, "as in ")
		pasted, _, _ = strings.Cut(pasted, " at the end")
		report := Simulate(t.Context(), Request{Manifest: manifest + "\n---\n" + pasted, Do: "fail x2, succeed", Study: study})
		assert.Empty(t, report.Error, study)
		assert.NotContains(t, report.Notes, "migrate", study)
	}
}
