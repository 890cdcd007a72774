package httpapi

import (
	"net/http"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// answerReview handles a request such as SelfSubjectAccessReview, and stores nothing. There is one
// user, who is allowed to do everything.
func (r *request) answerReview() (*response, error) {
	if r.Method != http.MethodPost || r.key.Name != "" {
		return nil, errMethod
	}
	o, err := r.bodyObject(r.query.Get("fieldValidation"))
	if err != nil {
		return nil, err
	}
	allowed := authorizationv1.SubjectAccessReviewStatus{Allowed: true, Reason: "jobsim does not simulate authorization"}
	switch all := []string{"*"}; o := o.(type) {
	case *authenticationv1.SelfSubjectReview:
		o.Status.UserInfo = authenticationv1.UserInfo{Username: "jobsim", Groups: []string{"system:masters", "system:authenticated"}}
	case *authorizationv1.SelfSubjectAccessReview:
		o.Status = allowed
	case *authorizationv1.SubjectAccessReview:
		o.Status = allowed
	case *authorizationv1.LocalSubjectAccessReview:
		o.Status = allowed
	case *authorizationv1.SelfSubjectRulesReview:
		o.Status = authorizationv1.SubjectRulesReviewStatus{
			ResourceRules:    []authorizationv1.ResourceRule{{Verbs: all, APIGroups: all, Resources: all}},
			NonResourceRules: []authorizationv1.NonResourceRule{{Verbs: all, NonResourceURLs: all}},
		}
	}
	return &response{code: http.StatusCreated, value: objects.WithKind(o, r.gvk)}, nil
}
