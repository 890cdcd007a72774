// Package orders tests an SQS worker that uses aws-sdk-go-v2. To test your own worker, copy fake_test.go.
package orders
