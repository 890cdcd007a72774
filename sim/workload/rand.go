package workload

import (
	"math/bits"
	"time"

	"github.com/jobsim/jobsim/internal/util/random"
)

// Rand is a stream of random numbers for one consumer, such as one run of one container. Each
// stream is derived from the cluster's seed and the identity of the consumer. Adding a pod, or
// sampling more numbers in one pod, therefore does not affect the others.
//
// A seed gives the same numbers in every release and on every architecture. The generator is
// SplitMix64 (Steele, Lea, Flood: "Fast splittable pseudorandom number generators", 2014). Each
// method documents how it maps the generator's output, and uses only integer arithmetic.
//
// The zero Rand is the stream with state 0, and a nil *Rand draws the first
// number of that stream each time. A Rand is not safe for concurrent use. It is
// for simulation, not for secrets.
type Rand random.Source

// NewRand returns the random stream for a seed and an identity, which is any list of strings that
// names the stream's consumer. The same arguments give the same stream, and different arguments
// give unrelated streams, even ("ab", "c") and ("a", "bc"). Use NewRand to fill in [Attempt.Rand]
// when you run a [Workload] without a cluster.
func NewRand(seed uint64, identity ...string) *Rand {
	id := random.New(seed)
	for _, part := range identity {
		id = id.Name(part)
	}
	r := Rand(id.Source())
	return &r
}

// Uint64 returns the next number of the stream, uniformly distributed over all 64-bit values.
func (r *Rand) Uint64() uint64 {
	if r == nil {
		r = new(Rand)
	}
	return (*random.Source)(r).Uint64()
}

// IntN returns a uniformly distributed integer from 0 to n-1, or 0 if n ≤ 1. It takes the next
// number u of the stream and returns the high 64 bits of u × n. To avoid bias, it takes another u
// if the low 64 bits are below 2^64 mod n.
func (r *Rand) IntN(n int) int {
	if n <= 1 {
		return 0
	}
	return int(r.uint64n(uint64(n)))
}

// Chance returns true with probability p. It always consumes exactly one number u, and returns
// true if u is less than p × 2^64, rounded down. A result that is true for some p is therefore
// true for every higher p, so runs with the same seed and different probabilities are
// comparable. Chance returns true if p is 1 or more, and false if p is 0 or less, or NaN.
func (r *Rand) Chance(p Probability) bool { return r.below(p.threshold()) }

func (r *Rand) below(t threshold) bool {
	u := r.Uint64()
	return t.always || u < t.below
}

// Duration returns a duration sampled uniformly from lo to hi, inclusive. It returns lo if hi
// is not greater than lo.
func (r *Rand) Duration(lo, hi time.Duration) time.Duration {
	if hi <= lo {
		return lo
	}
	span := uint64(hi) - uint64(lo) + 1
	if span == 0 { // the range covers all 2^64 durations
		return time.Duration(r.Uint64())
	}
	return time.Duration(uint64(lo) + r.uint64n(span))
}

// Exponential returns a duration sampled from the exponential distribution with the given mean.
// It consumes one number u and returns mean × −ln(u/2^64), rounded down; a u of 0 counts as 1.
// The result is at most 45 times the mean, and is capped at the maximum Duration. Exponential
// returns 0 if mean is 0 or less.
func (r *Rand) Exponential(mean time.Duration) time.Duration {
	u := max(r.Uint64(), 1)
	if mean <= 0 {
		return 0
	}
	high, low := bits.Mul64(uint64(mean), negativeLog(u))
	if high >= 1<<(logBits-1) {
		return 1<<63 - 1
	}
	return time.Duration(high<<(64-logBits) | low>>logBits)
}

// uint64n returns a number from 0 to n-1 for n > 0: the high word of draw × n.
// To be exactly uniform, a draw whose low word is below 2^64 mod n is thrown
// away and the next one taken (Lemire: "Fast random integer generation in an
// interval", 2019).
func (r *Rand) uint64n(n uint64) uint64 {
	high, low := bits.Mul64(r.Uint64(), n)
	if low < n {
		for reject := -n % n; low < reject; {
			high, low = bits.Mul64(r.Uint64(), n)
		}
	}
	return high
}

const (
	// logBits is the number of fractional bits in the result of negativeLog.
	logBits = 48
	// ln2 is ln(2) × 2^64, rounded.
	ln2 = 0xb17217f7d1cf79ac
)

// negativeLog returns −ln(u/2^64) × 2^48, rounded down to within a few units,
// for u > 0. It finds the binary logarithm digit by digit: squaring a number
// in [1, 2) doubles its logarithm, and the next digit is whether the square
// has reached 2.
func negativeLog(u uint64) uint64 {
	zeros := bits.LeadingZeros64(u)
	x := u << zeros // in [1, 2), with 63 fractional bits
	var fraction uint64
	for range logBits {
		high, low := bits.Mul64(x, x) // in [1, 4), with 126 fractional bits
		fraction <<= 1
		if high>>63 == 1 {
			fraction |= 1
			x = high
		} else {
			x = high<<1 | low>>63
		}
	}
	binary := uint64(zeros+1)<<logBits - fraction
	natural, _ := bits.Mul64(binary, ln2)
	return natural
}
