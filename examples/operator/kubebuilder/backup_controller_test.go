package kubebuilder

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/examples/operator/backup"
)

func nightly() *backup.Backup {
	return &backup.Backup{
		Namespace: "default", Name: "nightly",
		Spec: backup.Spec{Image: "postgres:18", MemoryMiB: 512, Jobs: 2},
	}
}

var _ = Describe("Backup Controller", func() {
	It("is done once its Job has completed", func() {
		b := nightly()
		Expect(k8sClient.Create(ctx, b)).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(cluster.RunFor(5 * time.Minute)).To(Succeed()) // Jobs run only while virtual time passes
			g.Expect(k8sClient.Get(ctx, client.ObjectKeyFromObject(b), b)).To(Succeed())
			g.Expect(b.Status.Phase).To(Equal(backup.Done))
		}).WithTimeout(time.Minute).Should(Succeed())
	})
})
