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
			result := checker.Call(nil)[0].Interface()
			synced := result.(interface{ Done() <-chan struct{} })
			select {
			case <-synced.Done():
			case <-ctx.Done():
			}
		}
		delay := time.Nanosecond
		for !h.HasSynced() && ctx.Err() == nil {
			time.Sleep(delay)
			delay = min(10*delay, 100*time.Millisecond)
		}
	}
	return ctx.Err() == nil
}
