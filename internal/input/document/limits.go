package document

import (
	"errors"
	"fmt"
)

// Bounds on what is read, so that a hostile file costs no more than an honest
// one. They are far above what a real manifest needs.
const (
	// MaxBytes is the most that one file may hold.
	MaxBytes = 32 << 20
	// maxDepth is how deep lists and objects may nest. A Job reaches about 15;
	// Kubernetes itself stops at 10,000.
	maxDepth = 500
	// maxAliased is how many values may come from YAML aliases in a document; a text counts once more
	// for each aliasedText bytes. Ten aliases of ten aliases of … ("a billion laughs") end here. In a file there
	// may be as many, and one more for each bytesPerAlias.
	maxAliased    = 40_000
	aliasedText   = 64
	bytesPerAlias = 4
	// freeValues is how many values, keys included, any document may hold. A larger one may
	// hold more, one for so many of its bytes: JSON, a List in YAML, and all other YAML, whose
	// trees cost most. So reading takes at most 64 MB and 20 times the input: TestMemory of
	// package load measures it. In what people write and kubectl prints, a value has 8 bytes
	// and more, and the largest object that etcd stores has 1.5 MB.
	freeValues        = 40_000
	bytesPerJSONValue = 18 // keys are not counted
	bytesPerItemValue = 8
	bytesPerValue     = 25
	// maxDocuments is how many documents a file may hold; an empty one costs as much as
	// a small one.
	maxDocuments = 100_000
)

// The words of the first two are those of the decoders that Kubernetes uses.
var (
	errTooDeep    = fmt.Errorf("exceeded max depth of %d", maxDepth)
	errTooAliased = errors.New("yaml: document contains excessive aliasing")
	errTooLarge   = fmt.Errorf("request entity too large: limit is %d", MaxBytes)
	errAllAliases = fmt.Errorf("too many values from aliases in one file: limit is %d, and 1 more for each %d bytes", maxAliased, bytesPerAlias)
	errTooSplit   = fmt.Errorf("too many documents: limit is %d", maxDocuments)
)

// errTooMany is about a document that holds more than freeValues, and more than one value
// for so many bytes.
func errTooMany(bytes int) error {
	return fmt.Errorf("too many values in one document: limit is %d, and 1 more for each %d bytes (an object in a cluster has at most 1.5 MB)", freeValues, bytes)
}
