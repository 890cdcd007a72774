package simenv

import (
	"io"
	"slices"
	"time"
)

// cacheLag is how long staleCache holds back the watch events of the written resource.
const cacheLag = 2 * time.Second

var staleCache = &fault{
	name:   "stale-cache",
	text:   "the {client}'s cache lags for 2s after",
	effect: "but watches report it 2s late",
}

// A laggingWatch is the body of a watch whose events staleCache can hold back.
type laggingWatch struct {
	io.ReadCloser
	process  *operatorProcess
	resource string
}

// Read implements io.Reader.
func (w laggingWatch) Read(p []byte) (int, error) {
	n, err := w.ReadCloser.Read(p)
	if until, ok := w.process.staleUntil.Load(w.resource); ok {
		time.Sleep(time.Until(until.(time.Time)))
	}
	return n, err
}

// endsDuringLag reports whether the last attempt of e was made while staleCache held events back.
func (j *journal) endsDuringLag(e *entry) bool {
	return slices.ContainsFunc(j.entries, func(lag *entry) bool {
		return lag.fault == staleCache && lag.first <= e.last && e.last <= lag.first+cacheLag
	})
}
