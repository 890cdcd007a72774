package adapter

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/search/casetest"
)

func kafkaRequest(key byte) []byte { return append([]byte{0, 0, 0, 30, 0, key}, make([]byte, 28)...) }

func TestEndlessFetches(t *testing.T) {
	assert.True(t, isKafkaFetch(kafkaRequest(1)))
	assert.False(t, isKafkaFetch(kafkaRequest(0)))
	for name, test := range map[string]struct {
		otherSteps     int
		pause, silence time.Duration
		want           error
	}{
		"only fetches":  {silence: time.Second, want: errEndlessFetches},
		"other steps":   {silence: time.Second, otherSteps: 1},
		"time passes":   {silence: time.Second, pause: time.Second},
		"quick replies": {silence: longestPoll - 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			var series fetchSeries
			var err error
			for i := range 1000 {
				time.Sleep(test.pause)
				series.sent(i * (1 + test.otherSteps))
				err = series.answered(test.silence)
			}
			assert.Equal(t, test.want, err, name)
		})
	}
}

func TestKafkaConsumerOfTwoPartitionsStopsTheSearch(t *testing.T) {
	slow.Test(t)
	defer func(limit time.Duration) { maxSilence = limit }(maxSilence)
	maxSilence = time.Second
	address := listen(t, func(c net.Conn) {
		for {
			if _, err := io.ReadFull(c, kafkaRequest(1)); err != nil {
				return
			}
			time.Sleep(200 * time.Millisecond)
			_, _ = c.Write([]byte{0})
		}
	})
	var aborted error
	runCase(t, "none", func(ctx context.Context, t testing.TB) {
		abort := func(err error) { aborted = err }
		ctx = casetest.WithProgramCase(ctx, &casetest.ProgramCase{T: t, Abort: abort, Remark: func(string) {}, Progress: func() {}})
		first, second := dialAs(ctx, t, Server{Address: address}, ""), dialAs(ctx, t, Server{Address: address}, "")
		for i := 0; i < 200 && aborted == nil; i++ {
			_, _ = io.MultiWriter(first, second).Write(kafkaRequest(1))
			_, _ = first.Read(make([]byte, 1))
			_, _ = second.Read(make([]byte, 1))
		}
	})
	assert.Equal(t, errEndlessFetches, aborted)
	assert.ErrorContains(t, aborted, "adapter.InMemory")
}
