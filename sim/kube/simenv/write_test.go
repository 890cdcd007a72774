package simenv

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

func coreRef(resource, name string) ref {
	return ref{schema.GroupVersionResource{Version: "v1", Resource: resource}, "default", name}
}

func jobRef(name string) ref {
	return ref{schema.GroupVersionResource{Group: "batch", Version: "v1", Resource: "jobs"}, "default", name}
}

func inNamespace(namespace string, r ref) ref {
	r.namespace = namespace
	return r
}

// request returns a request for a line such as "GET /api". It is only passed to functions, and never sent.
func request(line string) *http.Request {
	method, target, _ := strings.Cut(line, " ")
	return httptest.NewRequest(method, target, nil)
}

// A trackedBody is a body that records whether it was closed.
type trackedBody struct {
	io.Reader
	closed bool
}

func (b *trackedBody) Close() error {
	b.closed = true
	return nil
}

var errBroken = errors.New("broken")

func TestActionNames(t *testing.T) {
	for want, a := range map[string]action{
		"create jobs/pay":        {"create", jobRef("pay"), ""},
		"create jobs/shop/pay":   {"create", inNamespace("shop", jobRef("pay")), ""},
		"update jobs/pay/status": {"update", jobRef("pay"), "status"},
		"delete jobs":            {"delete", jobRef(""), ""},
	} {
		t.Run(want, func(t *testing.T) { assert.Equal(t, want, a.String()) })
	}
}

func TestWhichRequestsAreWrites(t *testing.T) {
	const jobs = "/apis/batch/v1/namespaces/default/jobs"
	namespace := inNamespace("", coreRef("namespaces", "shop"))
	custom := ref{schema.GroupVersionResource{Group: "example.com", Version: "v2", Resource: "status"}, "default", "a"}
	for line, want := range map[string]action{
		"POST " + jobs:                                         {"create", jobRef(""), ""},
		"PUT " + jobs + "/pay":                                 {"update", jobRef("pay"), ""},
		"PATCH " + jobs + "/pay/status":                        {"patch", jobRef("pay"), "status"},
		"DELETE " + jobs + "/pay":                              {"delete", jobRef("pay"), ""},
		"POST /api/v1/namespaces/default/pods/a/eviction":      {"create", coreRef("pods", "a"), "eviction"},
		"PUT /api/v1/namespaces/shop":                          {"update", namespace, ""},
		"PUT /api/v1/namespaces/shop/status":                   {"update", namespace, "status"},
		"PUT /apis/example.com/v2/namespaces/default/status/a": {"update", custom, ""},

		"GET " + jobs:                            {},
		"POST " + jobs + "?dryRun=All":           {},
		"POST /version":                          {},
		"POST /api/v1/namespaces/default/events": {},
		"PATCH /apis/events.k8s.io/v1/namespaces/default/events/e":     {},
		"PUT /apis/coordination.k8s.io/v1/namespaces/default/leases/l": {},
		"POST /apis/authentication.k8s.io/v1/tokenreviews":             {},
		"POST /apis/authorization.k8s.io/v1/subjectaccessreviews":      {},
	} {
		t.Run(line, func(t *testing.T) {
			got, ok := parseAction(request(line))
			assert.Equal(t, want, got)
			assert.Equal(t, want != action{}, ok)
		})
	}
}

func TestTheNameOfAWrittenObject(t *testing.T) {
	for name, test := range map[string]struct {
		inPath, body  string
		want          string
		generatesName bool
	}{
		"in the body":               {body: `{"metadata":{"name":"a","generateName":"b-"}}`, want: "a"},
		"generated":                 {body: `{"metadata":{"generateName":"b-"}}`, want: "b-", generatesName: true},
		"in the path of a patch":    {inPath: "a", body: `{"metadata":{"labels":{}}}`, want: "a"},
		"absent from DeleteOptions": {body: `{"kind":"DeleteOptions"}`},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWrite(action{object: jobRef(test.inPath)}, runtime.ContentTypeJSON, []byte(test.body))
			assert.Equal(t, jobRef(test.want), w.object)
			assert.Equal(t, test.generatesName, w.generatesName)
		})
	}
}

func TestWhichBodiesRepeatAWrite(t *testing.T) {
	for name, test := range map[string]struct {
		first, second string
		repeats       bool
	}{
		"another value":           {`{"a":1}`, `{"a":2}`, false},
		"another JSON patch":      {`[{"value":1}]`, `[{"value":2}]`, false},
		"another order":           {`{"a":1,"b":2}`, `{"b":2, "a":1}`, true},
		"another resourceVersion": {`{"metadata":{"resourceVersion":"1"}}`, `{"metadata":{"resourceVersion":"2"}}`, true},
		"other managed fields":    {`{"metadata":{"managedFields":[1]}}`, `{"metadata":{}}`, true},
		"another message":         {`{"message":"a \"b\""}`, `{"message":"c"}`, true},
		"another time":            {`{"t":"2026-01-01T00:00:00Z"}`, `{"t":"2026-01-02 03:04:05.6+01:00"}`, true},
		"another UID":             {`{"u":"` + uid1 + `"}`, `{"u":"` + uid2 + `"}`, true},
	} {
		t.Run(name, func(t *testing.T) {
			a := action{verb: "patch", object: jobRef("pay")}
			first := newWrite(a, runtime.ContentTypeJSON, []byte(test.first))
			second := newWrite(a, runtime.ContentTypeJSON, []byte(test.second))
			assert.Equal(t, test.repeats, first == second)
		})
	}
}

const (
	uid1 = "00000000-0000-4000-8000-00000000000a"
	uid2 = "11111111-1111-4111-8111-11111111111b"
)

func TestAWriteInProtobuf(t *testing.T) {
	j := namedJob("pay")
	j.APIVersion = "batch/v1"
	j.Kind = "Job"
	var body bytes.Buffer
	require.NoError(t, protobuf.NewSerializer(scheme.Scheme, scheme.Scheme).Encode(j, &body))
	create := action{verb: "create", object: jobRef("")}
	assert.Equal(t, jobRef("pay"), newWrite(create, runtime.ContentTypeProtobuf, body.Bytes()).object)
	assert.Equal(t, "undecodable", newWrite(create, runtime.ContentTypeProtobuf, []byte("undecodable")).content)
}

func TestReadAnswer(t *testing.T) {
	const body = `{"message":"why","metadata":{"name":"pay"}}`
	for _, want := range []answer{
		{code: http.StatusOK},
		{code: http.StatusCreated, created: "pay"},
		{code: http.StatusBadRequest, message: "why"},
		{code: http.StatusConflict, message: "why"},
	} {
		t.Run(http.StatusText(want.code), func(t *testing.T) {
			response := &http.Response{StatusCode: want.code, Body: io.NopCloser(strings.NewReader(body))}
			got, err := readAnswer(response)
			require.NoError(t, err)
			assert.Equal(t, want, got)
			left, _ := io.ReadAll(response.Body)
			assert.Equal(t, body, string(left), "the operator must still get the body")
		})
	}
}

func TestReadAnswerReportsABrokenBody(t *testing.T) {
	body := &trackedBody{Reader: iotest.ErrReader(errBroken)}
	_, err := readAnswer(&http.Response{StatusCode: http.StatusCreated, Body: body})
	assert.ErrorIs(t, err, errBroken)
	assert.True(t, body.closed)
}

func TestReadAllAcceptsAMissingBody(t *testing.T) {
	var body io.ReadCloser
	data, err := readAndRestoreBody(&body)
	assert.NoError(t, err)
	assert.Empty(t, data)
}

// A name with a space is valid for a Role. For a Job, it is a mistake that the report must show.
func TestANameWithASpaceIsShownAsItIs(t *testing.T) {
	assert.Equal(t, "create jobs/my job", action{verb: "create", object: jobRef("my job")}.String())
}

func TestASpaceBecomesASlashInACaseName(t *testing.T) {
	j := newJournal(func(ref) bool { return true })
	assert.Equal(t, "create/jobs/my/job", j.newMomentName(action{verb: "create", object: jobRef("my job")}))
	assert.Equal(t, "update/jobs/a/status", j.newMomentName(action{verb: "update", object: jobRef(" a "), subresource: "status"}))
}
