//go:build linux && (amd64 || arm64)

package exectest

import (
	"testing"

	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"github.com/stretchr/testify/require"
)

func serveS3(t testing.TB, w *simexec.World) *s3mem.Backend {
	store := s3mem.New()
	require.NoError(t, store.CreateBucket("shop"))
	w.HTTP = gofakes3.New(store, gofakes3.WithHostBucket(true)).Server()
	w.Env["BUCKET"] = "shop"
	w.Env["AWS_ACCESS_KEY_ID"], w.Env["AWS_SECRET_ACCESS_KEY"] = "test", "test"
	return store
}
