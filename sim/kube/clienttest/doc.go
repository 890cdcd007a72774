// Package clienttest tests the API server of package kube with real clients:
// controller-runtime, client-go's dynamic client, kubectl and Helm. It is a
// separate module, so that users of package kube do not depend on them.
package clienttest
