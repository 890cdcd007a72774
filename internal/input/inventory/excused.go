package inventory

import "context"

// Package whatif needs the faults whose errors lint has turned into notes because of an overlay. They travel through the
// context, because a hidden field in one of lint's public types would make go-cmp panic in users' tests.

type excusedKey struct{}

// CollectExcused returns a context with which [ReportExcused] appends to the list.
func CollectExcused(ctx context.Context, list *[]Fault) context.Context {
	return context.WithValue(ctx, excusedKey{}, list)
}

// ReportExcused appends the faults to the list of [CollectExcused], if the context has one.
func ReportExcused(ctx context.Context, faults []Fault) {
	if list, ok := ctx.Value(excusedKey{}).(*[]Fault); ok {
		*list = append(*list, faults...)
	}
}
