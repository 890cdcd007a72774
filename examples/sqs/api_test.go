package orders

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A directClient calls a handler without a network.
type directClient struct{ http.Handler }

func (c directClient) Do(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	c.ServeHTTP(w, r)
	return w.Result(), nil
}

// An errorRecorder keeps the latest error instead of failing the test.
type errorRecorder struct {
	testing.TB
	message string
}

func (r *errorRecorder) Errorf(format string, args ...any) { r.message = fmt.Sprintf(format, args...) }

func TestFakeRefusesTheQueryProtocol(t *testing.T) {
	test, reply := &errorRecorder{TB: t}, httptest.NewRecorder()
	(&fakeSQS{t: test}).ServeHTTP(reply, httptest.NewRequest("POST", account, strings.NewReader("Action=GetQueueUrl&QueueName=orders")))
	assert.Equal(t, http.StatusBadRequest, reply.Code)
	assert.Contains(t, test.message, "aws-sdk-go v1.47.7")
}

func TestFakeFollowsTheAPIReference(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, fake, began := t.Context(), &fakeSQS{t: t}, time.Now()
		client := sqs.New(sqs.Options{
			Region: "eu-west-1", HTTPClient: directClient{fake}, Credentials: credentials.NewStaticCredentialsProvider("test", "test", ""),
		})
		found, err := client.GetQueueUrl(ctx, &sqs.GetQueueUrlInput{QueueName: new("orders")})
		require.NoError(t, err)
		url := found.QueueUrl
		receive := func(in sqs.ReceiveMessageInput) []types.Message {
			in.QueueUrl, in.WaitTimeSeconds = url, 20
			out, err := client.ReceiveMessage(ctx, &in)
			require.NoError(t, err)
			return out.Messages
		}

		color := map[string]types.MessageAttributeValue{"color": {DataType: new("String"), StringValue: new("red")}}
		_, err = client.SendMessageBatch(ctx, &sqs.SendMessageBatchInput{QueueUrl: url, Entries: []types.SendMessageBatchRequestEntry{
			{Id: new("a"), MessageBody: new("lamp"), DelaySeconds: 5, MessageAttributes: color},
		}})
		require.NoError(t, err)
		first := receive(sqs.ReceiveMessageInput{})[0]
		assert.Equal(t, 5*time.Second, time.Since(began), "a long poll ends with the delay")
		assert.Empty(t, first.Attributes)
		assert.Empty(t, first.MessageAttributes)

		assert.Empty(t, receive(sqs.ReceiveMessageInput{}))
		second := receive(sqs.ReceiveMessageInput{
			MessageAttributeNames: []string{"All"}, MessageSystemAttributeNames: []types.MessageSystemAttributeName{"All"},
		})[0]
		assert.Equal(t, 35*time.Second, time.Since(began), "the message is hidden for 30s")
		assert.NotEqual(t, first.ReceiptHandle, second.ReceiptHandle)
		assert.Equal(t, "2", second.Attributes["ApproximateReceiveCount"])
		assert.Equal(t, color, second.MessageAttributes)

		release := &sqs.ChangeMessageVisibilityInput{QueueUrl: url, ReceiptHandle: second.ReceiptHandle, VisibilityTimeout: 0}
		_, err = client.ChangeMessageVisibility(ctx, release)
		require.NoError(t, err)
		_, err = client.ChangeMessageVisibility(ctx, release)
		assert.ErrorAs(t, err, new(*types.MessageNotInflight))

		_, err = client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: url, MaxNumberOfMessages: 11})
		assert.ErrorContains(t, err, "InvalidParameterValue")
		_, err = client.DeleteMessageBatch(ctx, &sqs.DeleteMessageBatchInput{QueueUrl: url, Entries: []types.DeleteMessageBatchRequestEntry{}})
		assert.ErrorAs(t, err, new(*types.EmptyBatchRequest))

		for range 2 { // the SDK repeats a delete whose reply is lost
			_, err = client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: url, ReceiptHandle: second.ReceiptHandle})
			require.NoError(t, err)
		}
		assert.Empty(t, fake.Bodies("orders"))
	})
}
