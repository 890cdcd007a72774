package cli

import (
	"io"
	"path/filepath"

	"github.com/jobsim/jobsim/sim/timeline"
)

// pictureFormat writes a timeline in one file format.
type pictureFormat func(p *timeline.Picture, w io.Writer, text timeline.TextOptions) error

func asText(p *timeline.Picture, w io.Writer, text timeline.TextOptions) error {
	return p.WriteText(w, text)
}

// pictureFormats maps file extensions to timeline formats.
var pictureFormats = map[string]pictureFormat{
	".html": func(p *timeline.Picture, w io.Writer, _ timeline.TextOptions) error { return p.WriteHTML(w) },
	".svg": func(p *timeline.Picture, w io.Writer, _ timeline.TextOptions) error {
		return p.WriteSVG(w, timeline.SVGOptions{})
	},
	".txt": asText,
}

// pictureValue returns the value of a flag that names an output file for a timeline. Setting the flag
// stores the file's name in *name, and validates it.
func pictureValue(name *string) funcValue {
	return funcValue{"FILE", func(s string) error {
		*name = s
		return checkPicture(s)
	}}
}

// checkPicture returns an error unless name is "-" or has the extension of a timeline format.
func checkPicture(name string) error {
	if name == "-" || pictureFormats[filepath.Ext(name)] != nil {
		return nil
	}
	return &unsupportedError{name, "FILE.html, FILE.svg, FILE.txt, -"}
}

// writePicture writes a timeline to the named file, or as text to stdout if name is "-".
func writePicture(p *timeline.Picture, name string, text timeline.TextOptions, stdout io.Writer) error {
	if name == "-" {
		return p.WriteText(stdout, text)
	}
	return output{path: name}.write(func(w io.Writer) error { return pictureFormats[filepath.Ext(name)](p, w, text) })
}
