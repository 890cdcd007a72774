package httpapi

import (
	"cmp"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// bind serves pods/binding (upstream: BindingREST.Create).
func (r *request) bind() (*response, error) {
	var create metav1.CreateOptions
	var binding corev1.Binding
	if err := cmp.Or(r.options(&create), r.decodeBody(&binding)); err != nil {
		return nil, err
	}
	switch {
	case binding.Name != r.key.Name:
		return nil, apierrors.NewBadRequest("name in URL does not match name in Binding object")
	case binding.Target.Kind != "" && binding.Target.Kind != "Node":
		return nil, apierrors.NewBadRequest(`target.kind: Unsupported value: "` + binding.Target.Kind + `": supported values: "Node", "<empty>"`)
	case len(create.DryRun) > 0:
		return nil, apierrors.NewBadRequest("jobsim does not support dryRun for a binding")
	}
	if err := r.callAllWebhooks(nil, &binding, metav1.DeleteOptions{}); err != nil {
		return nil, err
	}
	success := metav1.Status{TypeMeta: statusType, Status: metav1.StatusSuccess, Code: http.StatusCreated}
	return &response{code: http.StatusCreated, value: success}, r.store.Bind(r.key, &binding)
}
