package storycmd

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/story"
)

// These types are the JUnit XML report of jobsim play. It has a test suite for each story and a
// test case for each command.

type junitReport struct {
	XMLName  xml.Name     `xml:"testsuites"`
	Tests    int          `xml:"tests,attr"`
	Failures int          `xml:"failures,attr"`
	Errors   int          `xml:"errors,attr"`
	Suites   []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Cases    []junitCase `xml:"testcase"`
}

type junitCase struct {
	Class   string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	File    string        `xml:"file,attr"`
	Line    int           `xml:"line,attr"`
	Failure *junitFailure `xml:"failure"`
	Error   *junitFailure `xml:"error"`
}

type junitFailure struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",cdata"`
}

// newJUnitFailure escapes control characters and invalid UTF-8. XML does not allow them, and
// encoding/xml copies them into a CDATA section unchanged.
func newJUnitFailure(message, text string) *junitFailure {
	return &junitFailure{legible.Escape(message, ""), legible.Escape(text, "\n\t")}
}

// writeJUnit writes the results of the stories as JUnit XML.
func writeJUnit(w io.Writer, list []played) error {
	var report junitReport
	for _, p := range list {
		var suite junitSuite
		if p.err != nil {
			suite = invalidStorySuite(p)
		} else {
			suite = suiteOf(p.result)
		}
		report.Tests += suite.Tests
		report.Failures += suite.Failures
		report.Errors += suite.Errors
		report.Suites = append(report.Suites, suite)
	}
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	encoder := xml.NewEncoder(w)
	encoder.Indent("", "  ")
	if err := encoder.Encode(report); err != nil {
		return err
	}
	_, err := io.WriteString(w, "\n")
	return err
}

// suiteOf returns a test suite with a test case for each command of a story.
func suiteOf(r *story.Result) junitSuite {
	s, failures := r.Story, r.Failures
	suite := junitSuite{Name: s.Name, Tests: len(s.Steps), Failures: len(failures)}
	for _, step := range s.Steps {
		line, _, _ := strings.Cut(step.Command, "\n")
		c := junitCase{Class: s.Name, Name: fmt.Sprintf("%d: %s", step.Line, line), File: s.Name, Line: step.Line}
		if len(failures) > 0 && failures[0].Step.Line == step.Line {
			message, text, _ := strings.Cut(failures[0].String(), "\n")
			c.Failure = newJUnitFailure(message, text)
			failures = failures[1:]
		}
		suite.Cases = append(suite.Cases, c)
	}
	return suite
}

// invalidStorySuite returns the test suite for an invalid story. Its only test case holds the error.
func invalidStorySuite(p played) junitSuite {
	message, _, _ := strings.Cut(p.err.Error(), "\n")
	c := junitCase{Class: p.name, Name: "mistake", File: p.name, Error: newJUnitFailure(message, p.err.Error())}
	if at, ok := errors.AsType[*story.Error](p.err); ok {
		c.Line = at.Line
	}
	return junitSuite{Name: p.name, Tests: 1, Errors: 1, Cases: []junitCase{c}}
}
