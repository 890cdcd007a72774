package workload

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// Probability is a number from 0 (never) to 1 (always). [ParseProbability] parses one from
// text.
type Probability float64

// threshold is a probability, scaled for comparison with a random uint64. The event occurs if the
// random number is less than the field below. A probability of 1 sets the field always instead,
// because 2^64 does not fit in a uint64.
type threshold struct {
	below  uint64
	always bool
}

// threshold converts p to a threshold. Multiplying a float64 by 2^64 changes only its exponent, so
// it is exact, and for p < 1 the integer part fits in a uint64.
func (p Probability) threshold() threshold {
	switch {
	case p >= 1:
		return threshold{always: true}
	case p > 0:
		return threshold{below: uint64(math.Ldexp(float64(p), 64))}
	}
	return threshold{}
}

func (t threshold) probability() Probability {
	if t.always {
		return 1
	}
	return Probability(math.Ldexp(float64(t.below), -64))
}

// check returns an error unless p is between 0 and 1.
func (p Probability) check() error {
	if p >= 0 && p <= 1 {
		return nil
	}
	return fmt.Errorf("invalid probability %v: must be from 0 to 1", float64(p))
}

// probabilityWanted describes the syntax of ParseProbability, for error messages.
const probabilityWanted = `must be from 0 to 1, written as a decimal ("0.4"), a percentage ("40%") or a fraction ("2/5"), with at most 18 digits`

// maxProbabilityDigits limits the numerator and the denominator to 10^18, so that nothing
// overflows.
const maxProbabilityDigits = 18

// ParseProbability parses a decimal, a percentage or a fraction. "0.4", "40%" and "2/5" all
// give exactly the same value. A decimal may have an exponent, as in "1e-05".
func ParseProbability(text string) (Probability, error) {
	share, err := parseShare(text)
	if err != nil {
		return 0, err
	}
	nearest, _ := share.Float64()
	return Probability(nearest), nil
}

// parseShare is like ParseProbability, but does not round.
func parseShare(text string) (*big.Rat, error) {
	num, den, ok := parseFraction(text)
	if !ok || num > den {
		return nil, legible.Invalid("probability", text, errors.New(probabilityWanted))
	}
	return big.NewRat(int64(num), int64(den)), nil
}

func parseFraction(text string) (num, den uint64, ok bool) {
	if above, below, isRatio := strings.Cut(text, "/"); isRatio {
		num, okNum := parseDigits(above)
		den, okDen := parseDigits(below)
		return num, den, okNum && okDen && den > 0
	}
	exponent := 0
	if number, isPercent := strings.CutSuffix(text, "%"); isPercent {
		text, exponent = number, -2
	}
	return parseDecimal(text, exponent)
}

// parseDecimal parses a decimal number with an optional point and exponent, multiplies it by
// 10^exponent, and returns the result as a fraction.
func parseDecimal(text string, exponent int) (num, den uint64, ok bool) {
	if mantissa, power, has := strings.Cut(strings.ToLower(text), "e"); has {
		n, err := strconv.Atoi(power)
		if err != nil || n < -maxProbabilityDigits || n > maxProbabilityDigits {
			return 0, 0, false
		}
		text, exponent = mantissa, exponent+n
	}
	whole, decimals, hasPoint := strings.Cut(text, ".")
	if hasPoint && decimals == "" || whole == "" {
		return 0, 0, false
	}
	decimals = strings.TrimRight(decimals, "0")
	num, ok = parseDigits(whole + decimals)
	exponent -= len(decimals)
	for ; ok && exponent > 0; exponent-- {
		num, ok = num*10, num < 1e17
	}
	if !ok || exponent < -maxProbabilityDigits {
		return 0, 0, false
	}
	den = 1
	for ; exponent < 0; exponent++ {
		den *= 10
	}
	return num, den, true
}

// parseDigits parses a number up to 10^18 that consists only of digits, without a sign, underscores
// or spaces.
func parseDigits(text string) (uint64, bool) {
	if text == "" || strings.Trim(text, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.ParseUint(text, 10, 64)
	return n, err == nil && n <= 1e18
}
