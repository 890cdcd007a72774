package kube_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

// Parts of client-go assert the type of an API error instead of unwrapping it.
func TestAPIErrorsAreNotWrappedUnderFollow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{})
		require.NoError(t, err)
		defer k.Follow(sim.RealClock{})()
		jobs := k.Clientset().BatchV1().Jobs("default")
		_, err = jobs.Get(t.Context(), "pi", metav1.GetOptions{})
		assert.Implements(t, (*apierrors.APIStatus)(nil), err, "get")
		assert.Implements(t, (*apierrors.APIStatus)(nil), jobs.Delete(t.Context(), "pi", metav1.DeleteOptions{}), "delete")
		_, err = jobs.Create(t.Context(), pi(), metav1.CreateOptions{})
		require.NoError(t, err)
		_, err = jobs.Create(t.Context(), pi(), metav1.CreateOptions{})
		assert.Implements(t, (*apierrors.APIStatus)(nil), err, "create")
	})
}
