package httpapi

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

func (r *request) get() (*response, error) {
	o, err := r.existing()
	if err != nil {
		return nil, err
	}
	return &response{value: r.present(r.store, o)}, nil
}

// selection parses and validates the ListOptions in the query, and returns them with a selector for their labels and
// fields.
func (r *request) selection() (opts metav1.ListOptions, s storage.Selector, err error) {
	var checked internalversion.ListOptions
	if err := r.options(&opts); err != nil {
		return opts, s, err
	}
	if err := internalversion.Convert_v1_ListOptions_To_internalversion_ListOptions(&opts, &checked, nil); err != nil {
		return opts, s, badRequest(err)
	}
	if err := invalidOptions("ListOptions", validation.ValidateListOptions(&checked, true)); err != nil {
		return opts, s, err
	}
	s, err = storage.NewSelector(objects.New(r.gvk), r.key.Namespace, opts, r.selectable...)
	return opts, s, err
}

// invalidOptions returns an Invalid status, or nil if there are no errors.
func invalidOptions(kind string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(schema.GroupKind{Group: metav1.GroupName, Kind: kind}, "", errs)
}

// cursor is the decoded continue token of a paged list. It holds the revision that all pages show, and the last key of
// the previous page.
type cursor struct {
	Revision int64
	After    storage.Key
}

func (r *request) list() (*response, error) {
	opts, selector, err := r.selection()
	if err != nil {
		return nil, err
	}
	revision, err := storage.ParseRevision(opts.ResourceVersion)
	if err != nil {
		return nil, err
	}
	if opts.Watch {
		return r.watch(opts, selector, revision), nil
	}
	t := r.rows()
	at := cursor{Revision: t.Revision()}
	switch {
	case opts.Continue != "":
		if data, err := base64.RawURLEncoding.DecodeString(opts.Continue); err != nil || json.Unmarshal(data, &at) != nil {
			return nil, apierrors.NewBadRequest("invalid continue token")
		}
	case revision > at.Revision:
		return nil, tooNew(revision, at.Revision)
	case opts.ResourceVersionMatch == metav1.ResourceVersionMatchExact:
		at.Revision = revision
	}
	rows, err := t.ListAt(selector, at.Revision)
	if err != nil {
		return nil, err
	}
	rows = slices.DeleteFunc(rows, func(row *storage.Row) bool { return storage.Compare(row.Key, at.After) <= 0 })
	list := metav1.ListMeta{ResourceVersion: strconv.FormatInt(at.Revision, 10)}
	if left := int64(len(rows)) - opts.Limit; opts.Limit > 0 && left > 0 {
		rows = rows[:opts.Limit]
		at.After = rows[len(rows)-1].Key
		data, _ := json.Marshal(at) // cannot fail
		list.Continue, list.RemainingItemCount = base64.RawURLEncoding.EncodeToString(data), &left
	}
	return &response{value: deferred(func() (runtime.Object, error) { return r.buildList(list, objectsOf(rows)) })}, nil
}

// buildList converts items to the list or Table that the client asks for. Call it without the cluster's lock, because a
// long list takes seconds to build. For a Table, it takes the lock for 100 rows at a time, because rows read the store.
func (r *request) buildList(m metav1.ListMeta, items []objects.Object) (runtime.Object, error) {
	if r.view() != asTable {
		return r.presentList(nil, m, items), nil
	}
	all := r.table(nil, m, nil)
	for some := range slices.Chunk(items, 100) {
		err := r.server.do(func(s Store) error {
			part := r.table(s, m, some)
			all.ColumnDefinitions, all.Rows = part.ColumnDefinitions, append(all.Rows, part.Rows...)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func objectsOf(rows []*storage.Row) (all []objects.Object) {
	for _, row := range rows {
		all = append(all, row.Object())
	}
	return all
}

// tooNew returns the error for a request whose resourceVersion is newer than the current revision. The error makes a
// client-go reflector list again without a resourceVersion.
func tooNew(revision, current int64) error {
	err := apierrors.NewTimeoutError("Too large resource version: "+strconv.FormatInt(revision, 10)+", current: "+strconv.FormatInt(current, 10), 1)
	err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: metav1.CauseTypeResourceVersionTooLarge, Message: "Too large resource version"}}
	return err
}
