package strict

import (
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// Duration reads a duration field, or returns nil if it is absent.
func (d *Decoder) Duration(o Object, field string) *time.Duration {
	v := o.Get(field)
	if !v.Given() {
		return nil
	}
	length, err := legible.ParseNonNegative(ScalarText(v.Node))
	if err != nil {
		d.Invalid(v, err.Error())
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
		d.Required(o, field, legible.DurationWanted)
	}
	return 0
}

// Time reads a timestamp field, or returns the zero time if it is absent.
func (d *Decoder) Time(o Object, field string) time.Time {
	v := o.Get(field)
	if !v.Given() {
		return time.Time{}
	}
	at, err := legible.ParseTime(ScalarText(v.Node))
	if err != nil {
		d.Invalid(v, err.Error())
	}
	return at
}
