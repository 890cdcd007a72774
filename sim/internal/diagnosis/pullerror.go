package diagnosis

import (
	"regexp"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/image"
)

// This file reads the errors of image pulls.

var (
	// explainedPullError matches the last two clauses of an error, if the last is only a class of errors, a link or a
	// date. The other clause must be plain words, apart from a digest. An ID would split one cause, and a URL may be signed.
	explainedPullError = regexp.MustCompile(`: ((?:input/output|[A-Za-z,.-]+)(?: [A-Za-z,.-]+)+)(?: sha256:\w+)?` +
		`(: (?:unknown|not found|https?://\S+|current time \S+ is \w+ \S+))$`)
	// nextPullError matches the start of each later error in a kubelet's list, which has one error for each credential.
	nextPullError = regexp.MustCompile(`, (?:rpc error: |failed to pull and unpack image )`)
	deniedPull    = regexp.MustCompile(`(?i)authoriz|authenticat|forbidden|denied|credentials`)
	rateLimit     = regexp.MustCompile(`429 Too Many Requests|toomanyrequests`)
	// outageError matches the errors that do not depend on the image.
	outageError = regexp.MustCompile(`(?i)\btimeout\b|deadline exceeded|no such host|server misbehaving|connection (refused|reset)|no route to host|` +
		`unreachable|name resolution|\bEOF$|rate limit|Too ?Many ?Requests|^50\d |certificate |HTTPS client|no space left`)
)

// rootOfPullError returns the innermost error of the runtime's message, or "" if the message only
// announces a back-off.
func rootOfPullError(message string) string {
	if _, root, found := strings.CutLast(message, ": "); found {
		return root
	}
	if strings.HasPrefix(message, "Back-off pulling image") {
		return ""
	}
	return message
}

// causeOfPullError is like rootOfPullError, but also keeps the previous clause if only that clause names the cause. Of
// a list of errors, it prefers the first for which the registry accepted the credential.
func causeOfPullError(message string) (cause string) {
	message, _, _ = strings.Cut(message, "; artifact err: ") // CRI-O also tries to pull the image as an artifact
	attempts := []string{message}
	if list, isList := strings.CutSuffix(message, "]"); isList && nextPullError.MatchString(list) {
		attempts = nextPullError.Split(list, -1)
	}
	for _, attempt := range attempts {
		cause = rootOfPullError(attempt)
		if m := explainedPullError.FindStringSubmatch(attempt); m != nil {
			cause = m[1] + m[2]
		}
		if status := rateLimit.FindString(attempt); status != "" && !outageError.MatchString(cause) {
			cause = status // the later clauses are only the response's body
		}
		if !deniedPull.MatchString(cause) {
			break
		}
	}
	return cause
}

// RegistryInOutage returns the registry of an image that cannot be pulled, if the error would affect any image from that
// registry. Otherwise it returns "".
func (c Cause) RegistryInOutage() string {
	if c.Kind != ImagePull || !outageError.MatchString(c.Message) {
		return ""
	}
	ref, _ := image.Parse(c.Detail) // an invalid name is never pulled
	return ref.Host
}
