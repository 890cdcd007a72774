package cluster

import (
	"context"
	"reflect"
	"unsafe" // also for go:linkname

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/nodelifecycle"
)

// These declarations link to unexported upstream functions: the node lifecycle controller's workers and
// periodic passes, and the garbage collector's resource discovery. The compiler does not check their
// signatures, so they are valid only for the release in go.mod. TestLinks fails if that release changes.

//go:linkname monitorNodeHealth k8s.io/kubernetes/pkg/controller/nodelifecycle.(*Controller).monitorNodeHealth
func monitorNodeHealth(*nodelifecycle.Controller, context.Context) error

//go:linkname doNoExecuteTaintingPass k8s.io/kubernetes/pkg/controller/nodelifecycle.(*Controller).doNoExecuteTaintingPass
func doNoExecuteTaintingPass(*nodelifecycle.Controller, context.Context)

//go:linkname doNodeProcessingPassWorker k8s.io/kubernetes/pkg/controller/nodelifecycle.(*Controller).doNodeProcessingPassWorker
func doNodeProcessingPassWorker(*nodelifecycle.Controller, context.Context)

//go:linkname doPodProcessingWorker k8s.io/kubernetes/pkg/controller/nodelifecycle.(*Controller).doPodProcessingWorker
func doPodProcessingWorker(*nodelifecycle.Controller, context.Context)

//go:linkname resyncMonitors k8s.io/kubernetes/pkg/controller/garbagecollector.(*GarbageCollector).resyncMonitors
func resyncMonitors(*garbagecollector.GarbageCollector, klog.Logger, map[schema.GroupVersionResource]struct{}) error

// field returns a pointer to the named field of a controller, even if the field is unexported.
func field[T any](controller any, name string) *T {
	f := reflect.ValueOf(controller).Elem().FieldByName(name)
	if f.Type() != reflect.TypeFor[T]() {
		panic("the field " + name + " is a " + f.Type().String())
	}
	return (*T)(unsafe.Pointer(f.UnsafeAddr()))
}
