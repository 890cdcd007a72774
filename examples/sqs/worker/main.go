// Worker takes orders from one SQS queue, packs each for the time WORK, and sends it to another queue. It exits
// when the first queue has stayed empty. BUG selects a mistake, and the worker without BUG has the corrections:
//
//   - early: It deletes an order before the work. Delete it last.
//   - impatient: It exits after one empty poll, although a killed pod's order is still hidden. Count the hidden
//     orders too. SQS's counts are approximate, so a real worker should see zero for several minutes.
//   - short: It hides an order for less time than the work takes. Choose a longer visibility timeout.
//   - unsent: It deletes an order although it could not be sent. Exit with an error instead.
package main

import (
	"cmp"
	"context"
	"log"
	"os"
	"time"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

var (
	bug      = os.Getenv("BUG")
	from, to = os.Getenv("FROM"), os.Getenv("TO")
	client   *sqs.Client
)

func main() {
	work := must(time.ParseDuration(cmp.Or(os.Getenv("WORK"), "1s")))
	hidden := work + 30*time.Second
	if bug == "short" {
		hidden = 30 * time.Second
	}
	client = sqs.NewFromConfig(must(config.LoadDefaultConfig(context.Background())))
	for {
		ctx, cancel := context.WithTimeout(context.Background(), work+time.Minute)
		input := &sqs.ReceiveMessageInput{QueueUrl: &from, WaitTimeSeconds: 20, VisibilityTimeout: int32(hidden.Seconds())}
		orders := must(client.ReceiveMessage(ctx, input)).Messages
		if len(orders) > 0 {
			pack(ctx, orders[0], work)
		} else if bug == "impatient" || isEmpty(ctx) {
			os.Exit(0)
		}
		cancel()
	}
}

func pack(ctx context.Context, order types.Message, work time.Duration) {
	remove := &sqs.DeleteMessageInput{QueueUrl: &from, ReceiptHandle: order.ReceiptHandle}
	if bug == "early" {
		must(client.DeleteMessage(ctx, remove))
	}
	time.Sleep(work)
	_, err := client.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: &to, MessageBody: order.Body})
	if err != nil && bug != "unsent" {
		log.Fatal(err)
	}
	if bug != "early" {
		must(client.DeleteMessage(ctx, remove))
	}
}

// isEmpty reports whether the queue has no order, not even a hidden one.
func isEmpty(ctx context.Context) bool {
	input := &sqs.GetQueueAttributesInput{QueueUrl: &from, AttributeNames: []types.QueueAttributeName{"All"}}
	counts := must(client.GetQueueAttributes(ctx, input)).Attributes
	return counts["ApproximateNumberOfMessages"] == "0" && counts["ApproximateNumberOfMessagesNotVisible"] == "0"
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
