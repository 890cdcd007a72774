package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// maxBody is the largest request body, and the largest result of a patch, in bytes.
const maxBody = 3 << 20

var errTooLarge = apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("limit is %d", maxBody))

func (r *request) readBody() (err error) {
	if r.Body == nil {
		return nil
	}
	r.body, err = io.ReadAll(io.LimitReader(r.Body, maxBody+1))
	if len(r.body) > maxBody {
		return errTooLarge
	}
	return cmp.Or(badRequest(err), r.checkLimits())
}

// mediaType returns the type of the body, or an error if it is not one of the accepted types.
func (r *request) mediaType(accepted ...string) (string, error) {
	mediaType, _, _ := mime.ParseMediaType(cmp.Or(r.Header.Get("Content-Type"), runtime.ContentTypeJSON))
	if !slices.Contains(accepted, mediaType) {
		return "", Failure(http.StatusUnsupportedMediaType, metav1.StatusReasonUnsupportedMediaType,
			"the body of the request was in an unknown format - accepted media types include: %s", strings.Join(accepted, ", "))
	}
	return mediaType, nil
}

// bodyJSON converts the body to JSON.
func (r *request) bodyJSON() (data []byte, err error) {
	switch mediaType, err := r.mediaType(runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeProtobuf); {
	case err != nil:
		return nil, err
	case mediaType == runtime.ContentTypeYAML:
		data, err = yaml.YAMLToJSON(r.body)
		return data, badRequest(err)
	case mediaType == runtime.ContentTypeProtobuf:
		o, _, err := protobuf.NewSerializer(scheme.Scheme, scheme.Scheme).Decode(r.body, nil, nil)
		if err != nil {
			return nil, badRequest(err)
		}
		return encode(o)
	}
	return r.body, nil
}

// decodeBody decodes a body such as DeleteOptions, which is not an object of the request's resource. The body may be empty.
func (r *request) decodeBody(into runtime.Object) error {
	if len(r.body) == 0 {
		return nil
	}
	data, err := r.bodyJSON()
	if err != nil {
		return err
	}
	return badRequest(kjson.UnmarshalCaseSensitivePreserveInts(data, into))
}

// decode decodes data as an object of the request's resource. fieldValidation says how to treat
// unknown and duplicate fields.
func (r *request) decode(data []byte, fieldValidation string) (objects.Object, error) {
	if depth, _ := measure(data, maxStoredDepth); depth > maxStoredDepth {
		return nil, tooDeep(maxStoredDepth)
	}
	o := objects.New(r.gvk)
	unknown, err := unmarshal(data, o)
	if err != nil {
		return nil, r.undecodable(err)
	}
	gvk := o.GetObjectKind().GroupVersionKind()
	lacksType := gvk.Kind == "" || gvk.Version == ""
	if r.custom && lacksType {
		return nil, r.undecodable(errors.New("apiVersion and kind are required"))
	}
	if err := r.checkKind(o); err != nil {
		return nil, err
	}
	var texts []string
	for _, e := range append(unknown, r.normalize(o)...) {
		texts = append(texts, e.Error())
	}
	switch {
	case len(texts) == 0 || fieldValidation == metav1.FieldValidationIgnore:
	case fieldValidation == metav1.FieldValidationStrict:
		return nil, r.undecodable(errors.New("strict decoding error: " + strings.Join(texts, ", ")))
	default:
		r.server.Warn(texts...)
	}
	if secret, ok := o.(*corev1.Secret); ok {
		mergeStringData(secret)
	}
	if objects.IsBuiltin(o) {
		o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // typed clients return objects without a kind
	} else {
		o.GetObjectKind().SetGroupVersionKind(r.storage.GroupVersion().WithKind(r.gvk.Kind))
	}
	return o, r.checkKey(o)
}

// mergeStringData moves a Secret's stringData into its data. Kubernetes does so while it decodes, so webhooks see
// only data, and the writer owns the keys there.
func mergeStringData(s *corev1.Secret) {
	if s.Data == nil && len(s.StringData) > 0 {
		s.Data = map[string][]byte{}
	}
	for key, value := range s.StringData {
		s.Data[key] = []byte(value)
	}
	s.StringData = nil
}

// unmarshal decodes data into o, and returns the unknown and duplicate fields. In an
// unstructured object it finds unknown fields only in the metadata.
func unmarshal(data []byte, o objects.Object) (unknown []error, err error) {
	u, ok := o.(*unstructured.Unstructured)
	if !ok {
		return kjson.UnmarshalStrict(data, o)
	}
	u.Object = nil
	if unknown, err = kjson.UnmarshalStrict(data, &u.Object); err != nil {
		return nil, err
	}
	if u.Object == nil {
		return nil, errors.New("the object is null")
	}
	var typed metav1.PartialObjectMetadata
	if data, err = encode(map[string]any{"metadata": u.Object["metadata"]}); err != nil {
		return nil, err
	}
	more, err := kjson.UnmarshalStrict(data, &typed)
	if err != nil {
		return nil, err
	}
	u.Object["metadata"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(&typed.ObjectMeta)
	return append(unknown, more...), err
}

func (r *request) undecodable(err error) error {
	return badRequest(fmt.Errorf("%s in version %q cannot be handled as a %[1]s: %[3]w", r.gvk.Kind, r.gvk.Version, err))
}

// checkKind returns an error if the apiVersion or kind of o does not match the request's resource.
func (r *request) checkKind(o objects.Object) error {
	switch gvk := o.GetObjectKind().GroupVersionKind(); {
	case gvk.Version != "" && gvk.GroupVersion() != r.gvk.GroupVersion():
		return badRequest(fmt.Errorf("the API version in the data (%s) does not match the expected API version (%s)", gvk.GroupVersion(), r.gvk.GroupVersion()))
	case gvk.Kind != "" && gvk.Kind != r.gvk.Kind:
		return badRequest(fmt.Errorf("the kind in the data (%s) does not match the expected kind (%s)", gvk.Kind, r.gvk.Kind))
	}
	return nil
}

// checkKey gives o the request's namespace. It returns an error if o contradicts the URL.
func (r *request) checkKey(o objects.Object) error {
	switch {
	case r.key.Name != "" && o.GetName() != r.key.Name:
		return badRequest(fmt.Errorf("the name of the object (%s) does not match the name on the URL (%s)", o.GetName(), r.key.Name))
	case r.namespaced && o.GetNamespace() != "" && o.GetNamespace() != r.key.Namespace:
		return apierrors.NewBadRequest("the namespace of the provided object does not match the namespace sent on the request")
	}
	o.SetNamespace(r.key.Namespace)
	return nil
}
