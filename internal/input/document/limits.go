package document

import (
	"errors"
	"fmt"
)

// These limits bound the time and memory that a malicious file can use. They are far above the
// needs of real manifests.
const (
	// MaxBytes is the maximum size of a file.
	MaxBytes = 32 << 20
	// maxDepth is how deep lists and objects may nest. A Job reaches about 15;
	// Kubernetes itself stops at 10,000.
	maxDepth = 500
	// maxAliased limits the values that YAML aliases can expand to in one document, which stops
	// "billion laughs" attacks. A string counts as one extra value per aliasedText bytes. The limit
	// for a whole file is maxAliased plus one value per bytesPerAlias bytes.
	maxAliased    = 40_000
	aliasedText   = 64
	bytesPerAlias = 4
	// freeValues is the number of values, including keys, that any document may hold. A larger
	// document may hold one more value per so many bytes: bytesPerJSONValue for JSON,
	// bytesPerItemValue for a YAML List, and bytesPerValue for other YAML, which costs the most to
	// parse. This caps memory at 64 MB plus 20 times the input size; see TestMemory in package
	// load. Real manifests have at least 8 bytes per value, and etcd limits an object to 1.5 MB.
	freeValues        = 40_000
	bytesPerJSONValue = 18 // keys are not counted
	bytesPerItemValue = 8
	bytesPerValue     = 25
	// maxDocuments limits the documents in a file. Empty documents count too, because they cost as
	// much as small documents.
	maxDocuments = 100_000
)

// The messages of errTooDeep and errTooAliased match the decoders that Kubernetes uses.
var (
	errTooDeep    = fmt.Errorf("exceeded max depth of %d", maxDepth)
	errTooAliased = errors.New("yaml: document contains excessive aliasing")
	errTooLarge   = fmt.Errorf("request entity too large: limit is %d", MaxBytes)
	errAllAliases = fmt.Errorf("too many values from aliases in one file: limit is %d, and 1 more for each %d bytes", maxAliased, bytesPerAlias)
	errTooSplit   = fmt.Errorf("too many documents: limit is %d", maxDocuments)
)

// errTooMany returns the error for a document that exceeds the value limit: freeValues, plus one
// value per the given number of bytes.
func errTooMany(bytes int) error {
	return fmt.Errorf("too many values in one document: limit is %d, and 1 more for each %d bytes (an object in a cluster has at most 1.5 MB)", freeValues, bytes)
}
