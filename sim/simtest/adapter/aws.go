package adapter

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// These expressions match only the name of an operation, so that a report cannot show a request's data.
var (
	awsTarget = regexp.MustCompile(`^[\w.]+\.([A-Z][A-Za-z0-9]*)$`)
	awsAction = regexp.MustCompile(`^[A-Z][A-Za-z0-9]*$`)
)

// awsOperation returns the operation of a request in AWS's JSON or query protocol, or "" for any other request.
func awsOperation(r *http.Request, body []byte) string {
	if r.Method != http.MethodPost { // a PUT to S3 may store a form
		return ""
	}
	if match := awsTarget.FindStringSubmatch(r.Header.Get("X-Amz-Target")); match != nil {
		return match[1]
	}
	if !isForAWS(r) || !strings.HasPrefix(r.Header.Get("Content-Type"), "application/x-www-form-urlencoded") {
		return ""
	}
	form, _ := url.ParseQuery(string(body))
	if !form.Has("Version") {
		return ""
	}
	return awsAction.FindString(form.Get("Action"))
}

// isForAWS reports whether a request shows that it is meant for AWS or an emulator. Not all requests are signed.
func isForAWS(r *http.Request) bool {
	return strings.HasPrefix(r.Header.Get("Authorization"), "AWS4-") ||
		strings.HasPrefix(r.UserAgent(), "aws-sdk-") ||
		strings.HasSuffix(r.URL.Hostname(), ".amazonaws.com")
}
