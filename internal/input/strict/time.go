package strict

import (
	"time"

	"github.com/jobsim/jobsim/internal/input/document"
)

// durationWanted is the error detail for an invalid duration.
const durationWanted = "must be a length of time such as 90s, 10m or 2h30m"

// Duration reads a duration field, or returns nil if it is absent.
func (d *Decoder) Duration(o Object, field string) *time.Duration {
	v := o.Get(field)
	if !v.Given() {
		return nil
	}
	length, err := time.ParseDuration(ScalarText(v.Node))
	if err != nil || length < 0 || v.Kind == document.Number && length != 0 {
		d.Invalid(v, durationWanted)
		return nil
	}
	return &length
}

// RequiredDuration is like Duration, but records an error if the field is absent.
func (d *Decoder) RequiredDuration(o Object, field string) time.Duration {
	if length := d.Duration(o, field); length != nil {
		return *length
	}
	if !o.Get(field).Given() {
		d.Required(o, field, durationWanted)
	}
	return 0
}

// Time reads a timestamp field, or returns the zero time if it is absent.
func (d *Decoder) Time(o Object, field string) time.Time {
	v := o.Get(field)
	if !v.Given() {
		return time.Time{}
	}
	at, err := time.Parse(time.RFC3339, ScalarText(v.Node))
	switch {
	case err != nil:
		d.Invalid(v, "must be a time such as 2026-01-31T18:30:00Z")
	case at.IsZero():
		d.Invalid(v, "must be later than 0001-01-01T00:00:00Z")
	}
	return at
}
