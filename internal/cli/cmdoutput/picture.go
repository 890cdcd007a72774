package cmdoutput

import (
	"io"
	"path/filepath"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim/timeline"
)

// pictureFormat writes a timeline in one file format.
type pictureFormat func(p *timeline.Picture, w io.Writer, text timeline.TextOptions) error

// pictureFormats maps file extensions to timeline formats.
var pictureFormats = map[string]pictureFormat{
	".html": func(p *timeline.Picture, w io.Writer, _ timeline.TextOptions) error { return p.WriteHTML(w) },
	".svg": func(p *timeline.Picture, w io.Writer, _ timeline.TextOptions) error {
		return p.WriteSVG(w, timeline.SVGOptions{})
	},
	".txt": (*timeline.Picture).WriteText,
}

// PictureValue returns the value of a flag that names an output file for a timeline. Setting the flag
// stores the file's name in *name, and validates it.
func PictureValue(name *string) cmdutil.FuncValue {
	return cmdutil.FuncValue{Kind: "FILE", Parse: func(s string) error {
		*name = s
		return CheckPicture(s)
	}}
}

// CheckPicture returns an error unless name is "-" or has the extension of a timeline format.
func CheckPicture(name string) error {
	if name == "-" || pictureFormats[filepath.Ext(name)] != nil {
		return nil
	}
	return &cmdutil.UnsupportedError{Word: name, Allowed: "FILE.html, FILE.svg, FILE.txt, -"}
}

// WritePicture writes a timeline to the named file, or as text to stdout if name is "-".
func WritePicture(p *timeline.Picture, name string, text timeline.TextOptions, stdout io.Writer) error {
	if name == "-" {
		return p.WriteText(stdout, text)
	}
	return Output{Path: name}.Write(func(w io.Writer) error { return pictureFormats[filepath.Ext(name)](p, w, text) })
}
