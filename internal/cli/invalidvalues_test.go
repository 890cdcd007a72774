package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestExplanationsKeepTheCredentialsOfAnImage(t *testing.T) {
	clitest.InDirectory(t, jobWithContainer("a", `image: "bot:hunter2@example.com/shop:1"`))
	assert.Contains(t, assertKeepsSecret(t, "run in.yaml"), "waiting for image ...@example.com/shop:1")
	assert.Contains(t, assertKeepsSecret(t, "run in.yaml --until 1m --show why"), `parse image name "...@example.com/shop:1"`)

	clitest.InDirectory(t, strings.Replace(clitest.JobWith("", "", ""), "perl", "'bot:hunter2@example.com/shop:1'", 1))
	assertKeepsSecret(t, "whatif in.yaml")
	assertKeepsSecret(t, "whatif in.yaml -o json")
}

func TestErrorsKeepAnUnquotedPassword(t *testing.T) {
	clitest.InDirectory(t, jobWithContainer("a", "env: [{name: P, value: 24682468}], args: [--pin, 24682468]"))
	_, output := outcomeOf("lint in.yaml -o sarif")
	assert.Contains(t, output, "env[0].value is a string: write it in quotes")
	assert.NotContains(t, output, "24682468")
}
