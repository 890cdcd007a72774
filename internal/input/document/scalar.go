package document

import (
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// scalar is a resolved YAML scalar: its JSON value and its YAML tag.
type scalar struct {
	kind       Kind
	value, tag string
}

// asString returns a string scalar with the value s.
func asString(s string) scalar { return scalar{Text, s, "!!str"} }

// quoted is the set of YAML styles in which an untagged scalar is always a string.
const quoted = yaml.SingleQuotedStyle | yaml.DoubleQuotedStyle | yaml.LiteralStyle | yaml.FoldedStyle

// isInCurlyQuotes reports whether a scalar begins and ends with a curly quote, and has no straight quotes around those.
// A quote that is never closed counts too, because a comma between brackets ends the scalar.
func isInCurlyQuotes(y *yaml.Node) bool {
	rest := strings.TrimLeft(y.Value, legible.CurlyQuotes)
	if rest == y.Value || y.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 {
		return false
	}
	rest = strings.TrimSpace(rest)
	return strings.TrimRight(rest, legible.CurlyQuotes) != rest || !strings.ContainsAny(rest, legible.CurlyQuotes)
}

// resolveScalar determines the type and value of a scalar. An explicit tag such as !!str takes
// precedence. Otherwise a quoted scalar is a string, and resolvePlain handles the rest.
func resolveScalar(y *yaml.Node) (scalar, error) {
	if y.Style&yaml.TaggedStyle == 0 {
		if y.Style&quoted != 0 {
			return asString(y.Value), nil
		}
		return resolvePlain(y.Value)
	}
	switch y.Tag {
	case "!!binary":
		data, err := base64.StdEncoding.DecodeString(y.Value)
		if err != nil {
			return scalar{}, errors.New("yaml: !!binary value contains invalid base64 data")
		}
		return asString(string(data)), nil
	case "!!bool", "!!int", "!!float", "!!null":
		return resolveTagged(y.Tag, y.Value)
	}
	return asString(y.Value), nil // !!str, timestamps and application-specific tags
}

// resolveTagged reads a scalar whose tag names its type.
func resolveTagged(tag, s string) (scalar, error) {
	v, err := resolvePlain(s)
	if err == nil && tag != v.tag && (tag != "!!float" || v.tag != "!!int") {
		err = fmt.Errorf("yaml: cannot decode %s as a %s", v.tag, tag)
	}
	v.tag = tag
	return v, err
}

// plainWords maps the YAML 1.1 spellings of null, true and false to their values.
var plainWords = func() map[string]scalar {
	words := map[string]scalar{}
	add := func(v scalar, written ...string) {
		for _, s := range written {
			words[s] = v
		}
	}
	add(scalar{Null, "", "!!null"}, "", "~", "null", "Null", "NULL")
	add(scalar{Boolean, "true", "!!bool"}, "y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON")
	add(scalar{Boolean, "false", "!!bool"}, "n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF")
	return words
}()

// notFinite maps the YAML spellings of NaN and infinity, which JSON cannot represent.
var notFinite = map[string]float64{
	".nan": math.NaN(), ".NaN": math.NaN(), ".NAN": math.NaN(),
	".inf": math.Inf(1), ".Inf": math.Inf(1), ".INF": math.Inf(1),
	"+.inf": math.Inf(1), "+.Inf": math.Inf(1), "+.INF": math.Inf(1),
	"-.inf": math.Inf(-1), "-.Inf": math.Inf(-1), "-.INF": math.Inf(-1),
}

// floatPattern matches YAML's syntax for a float that starts with a digit or a sign. It is stricter
// than strconv.ParseFloat.
var floatPattern = regexp.MustCompile(`^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$`)

// resolvePlain resolves an unquoted scalar as go.yaml.in/yaml/v2 does, which Kubernetes uses.
// Booleans and null follow YAML 1.1. Integers may be in base 2, 8 (also as 010), 10 or 16, and may
// contain underscores. A number with a point or an exponent is a float. Everything else is a
// string, including timestamps and numbers outside the float64 range.
func resolvePlain(s string) (scalar, error) {
	if v, ok := plainWords[s]; ok {
		return v, nil
	}
	if f, ok := notFinite[s]; ok {
		value, err := floatNumber(f)
		return scalar{Number, value, "!!float"}, err
	}
	if strings.IndexByte("+-.0123456789", s[0]) < 0 {
		return asString(s), nil
	}
	if s[0] == '.' {
		return resolveFloat(s, s)
	}
	digits := strings.ReplaceAll(s, "_", "")
	if i, err := strconv.ParseInt(digits, 0, 64); err == nil {
		return scalar{Number, strconv.FormatInt(i, 10), "!!int"}, nil
	}
	if u, err := strconv.ParseUint(digits, 0, 64); err == nil {
		value, err := floatNumber(float64(u)) // kubectl sends integers beyond int64 as floats
		return scalar{Number, value, "!!int"}, err
	}
	if floatPattern.MatchString(digits) {
		return resolveFloat(s, digits)
	}
	return asString(s), nil
}

// resolveFloat returns a float scalar if strconv.ParseFloat accepts digits, the numeric text of s.
// Otherwise it returns s as a string scalar.
func resolveFloat(s, digits string) (scalar, error) {
	f, err := strconv.ParseFloat(digits, 64)
	if err != nil {
		return asString(s), nil
	}
	value, err := floatNumber(f)
	return scalar{Number, value, "!!float"}, err
}

// key converts the scalar to a JSON object key: 1 becomes "1", and yes becomes "true". A float is
// shortened as in sigs.k8s.io/yaml.
func (v scalar) key() (string, error) {
	if v.kind == Null {
		return "", errors.New("unsupported map key: null")
	}
	if v.tag != "!!float" {
		return v.value, nil
	}
	f, err := strconv.ParseFloat(v.value, 64)
	return strconv.FormatFloat(f, 'g', -1, 32), err
}
