package controller

import (
	"context"
	"reflect"
	"time"

	"k8s.io/client-go/tools/cache"
)

// waitForSync waits until the handlers have seen all existing objects, and returns false if ctx is done first. It
// avoids cache.WaitForCacheSync, whose polling period would visibly delay the controller's start in virtual time.
func waitForSync(ctx context.Context, handlers []cache.ResourceEventHandlerRegistration) bool {
	for _, h := range handlers {
		// HasSyncedChecker and its result type exist only in client-go v0.36 and later, so use reflection.
		if checker := reflect.ValueOf(h).MethodByName("HasSyncedChecker"); checker.IsValid() {
			select {
			case <-checker.Call(nil)[0].Interface().(interface{ Done() <-chan struct{} }).Done():
			case <-ctx.Done():
			}
		}
		for delay := time.Nanosecond; !h.HasSynced() && ctx.Err() == nil; delay = min(10*delay, 100*time.Millisecond) {
			time.Sleep(delay)
		}
	}
	return ctx.Err() == nil
}
