// Package registry provides the request context that Kubernetes' registry strategies need.
package registry

import (
	"context"

	genericapirequest "k8s.io/apiserver/pkg/endpoints/request"
)

// Jobs, CronJobs and Pods are the API resources for which the tests need request contexts.
var (
	Jobs     = Resource{"batch", "v1", "jobs"}
	CronJobs = Resource{"batch", "v1", "cronjobs"}
	Pods     = Resource{"", "v1", "pods"}
)

// Resource identifies an API resource by its group, version and plural name.
type Resource struct{ Group, Version, Name string }

// Request returns the context for a call on the resource or, if subresource is not empty, on a subresource
// such as "status". Since 1.37, strategies also run declarative validation, and read the API version from the
// context.
func (r Resource) Request(namespace, subresource string) context.Context {
	ctx := genericapirequest.WithNamespace(context.Background(), namespace)
	return genericapirequest.WithRequestInfo(ctx, &genericapirequest.RequestInfo{
		IsResourceRequest: true,
		APIGroup:          r.Group, APIVersion: r.Version, Resource: r.Name, Subresource: subresource,
		Namespace: namespace,
	})
}
