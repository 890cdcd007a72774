package casetest

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestGistJoinsTheMessagesOfOneBug(t *testing.T) {
	for name, pair := range map[string][2]string{
		"rand.Text":        {"sent /notice/K5QXAZLSMVZGK3TFOJQXIZLE7A", "sent /notice/KQXAZLSMVZGKTFOJQXIZLEABCD"},
		"a UUID":           {"key 0b9c1a52-1111-4abc-8def-0123456789ab", "key 7d444840-9dc0-11d1-b245-5ffdce74fad2"},
		"a hash":           {"commit deadbe", "commit 0123f9"},
		"letters":          {"key qWeRtYuIoP", "key AbcDEfGhiJ"},
		"base64":           {"token ab+c/defghijklmnopqrst==.", "token zyxwvutsrq/ponmlkjihgf==."},
		"a pod":            {"held by pay-00001", "held by pay-00002"},
		"a generated name": {"Job pay-x7k2p", "Job pay-bcdfg"},
		"a temporary file": {"open /tmp/TestPay123456/001/a.tmp98765", "open /tmp/TestPay123456/017/a.tmp1234567"},
		"RFC 3339":         {"at 2026-01-01T00:00:10Z", "at 2026-01-02T09:30:00.5Z"},
		"a log's time":     {"2026/01/01 00:00:10 locked", "2026/01/02 01:10:40 locked"},
		"a duration":       {"after 1m2.5s", "after 300ms"},
		"a stack":          {"goroutine 7 f(0xc0)", "goroutine 81 f(0xd8)"},
	} {
		assert.Equal(t, Gist(pair[0]), Gist(pair[1]), name)
	}
}

func TestGistKeepsBugsApart(t *testing.T) {
	for _, pair := range [][2]string{
		{"0 notices were sent", "2 notices were sent"},
		{"paid 900", "paid 1800"},
		{"/data/report is gone", "/data/archive is gone"},
		{"customer1 is missing", "supplier1 is missing"},
		{"BackoffLimitExceeded", "DeadlineExceeded"},
		{"OOMKilled", "ContainerStatusUnknown"},
		{"status ROLLBACK", "status COMMITTED"},
		{"notices_that_were_sent_today=0", "notices_that_were_sent_today=2"},
	} {
		assert.NotEqual(t, Gist(pair[0]), Gist(pair[1]))
	}
}
