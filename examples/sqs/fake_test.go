package orders

import (
	"context"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// serveSQS makes a new fake serve the program's requests, and gives the SDK made-up credentials.
func serveSQS(t testing.TB, w *simexec.World) *fakeSQS {
	queues := &fakeSQS{t: t}
	w.HTTP = queues
	w.Env["AWS_REGION"] = "eu-west-1"
	w.Env["AWS_ACCESS_KEY_ID"], w.Env["AWS_SECRET_ACCESS_KEY"] = "test", "test"
	w.Env["AWS_EC2_METADATA_DISABLED"] = "true"
	return queues
}

// account is the start of each queue's URL. The fake reads only the name that follows.
const account = "https://sqs.eu-west-1.amazonaws.com/123456789012/"

// A fakeSQS serves standard queues over AWS's JSON protocol, in virtual time. Copy this file into your own test.
// Each queue exists, and has the default visibility timeout of 30s. SQS in docs/servers.md lists what it lacks.
type fakeSQS struct {
	t        testing.TB
	mu       sync.Mutex
	messages []*message
	count    int
}

type message struct {
	MessageId, Body, MD5OfBody, ReceiptHandle string
	Attributes                                map[string]string `json:",omitempty"`
	MessageAttributes                         json.RawMessage   `json:",omitempty"`

	queue             string
	sentAt, visibleAt time.Time
	receives          int
}

// A request holds the fields of a call, or of an entry in a batch.
type request struct {
	Id, QueueName, QueueUrl, MessageBody, ReceiptHandle                string
	MaxNumberOfMessages, WaitTimeSeconds, DelaySeconds                 int
	VisibilityTimeout                                                  *int
	MessageAttributes                                                  json.RawMessage
	AttributeNames, MessageSystemAttributeNames, MessageAttributeNames []string
	Entries                                                            []request
}

// A reply is a JSON object. A reply with the key __type is an error.
type reply = map[string]any

// Add puts messages into the named queue. Call it in the setup function.
func (s *fakeSQS) Add(queue string, bodies ...string) {
	for _, body := range bodies {
		s.do("SendMessage", queue, request{MessageBody: body})
	}
}

// Bodies returns the undeleted messages of the named queue, whether or not they are visible.
func (s *fakeSQS) Bodies(queue string) (bodies []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.messages {
		if m.queue == queue {
			bodies = append(bodies, m.Body)
		}
	}
	return bodies
}

func (s *fakeSQS) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var in request
	target, isSQS := strings.CutPrefix(r.Header.Get("X-Amz-Target"), "AmazonSQS.")
	if !isSQS || json.NewDecoder(r.Body).Decode(&in) != nil {
		s.t.Errorf("A request to %s is not in SQS's JSON protocol. Serve other hosts with an http.ServeMux. "+
			"For SQS, use at least aws-sdk-go v1.47.7, or service/sqs v1.28.0 of aws-sdk-go-v2.", r.Host)
		http.Error(w, "<ErrorResponse><Error><Code>UnsupportedProtocol</Code></Error></ErrorResponse>", http.StatusBadRequest)
		return
	}
	operation, isBatch := strings.CutSuffix(target, "Batch")
	queue := path.Base(in.QueueUrl)
	var out reply
	switch {
	case isBatch:
		out = s.doBatch(operation, queue, in.Entries)
	case operation == "ReceiveMessage":
		out = s.poll(r.Context(), queue, in)
	default:
		out = s.do(operation, queue, in)
	}
	w.Header().Set("Content-Type", "application/x-amz-json-1.0")
	if out["__type"] != nil {
		w.WriteHeader(http.StatusBadRequest)
	}
	_ = json.NewEncoder(w).Encode(out)
}

// poll waits for messages. An empty poll always takes time, or a loop of short polls would stop the clock.
func (s *fakeSQS) poll(ctx context.Context, queue string, in request) reply {
	end := time.Now().Add(seconds(in.WaitTimeSeconds))
	for {
		if out := s.do("ReceiveMessage", queue, in); len(out) > 0 {
			return out
		}
		time.Sleep(250 * time.Millisecond)
		if !time.Now().Before(end) || ctx.Err() != nil {
			return reply{}
		}
	}
}

func (s *fakeSQS) doBatch(operation, queue string, entries []request) reply {
	if len(entries) == 0 {
		return reply{"__type": "EmptyBatchRequest"}
	}
	if len(entries) > 10 {
		return reply{"__type": "TooManyEntriesInBatchRequest"}
	}
	successful, failed := []reply{}, []reply{}
	for _, entry := range entries {
		out := s.do(operation, queue, entry)
		if out["Id"] = entry.Id; out["__type"] == nil {
			successful = append(successful, out)
		} else {
			failed = append(failed, reply{"Id": entry.Id, "Code": out["__type"], "Message": out["__type"], "SenderFault": true})
		}
	}
	return reply{"Successful": successful, "Failed": failed}
}

// do carries out one operation.
func (s *fakeSQS) do(operation, queue string, in request) reply {
	s.mu.Lock()
	defer s.mu.Unlock()
	if in.MaxNumberOfMessages > 10 || in.WaitTimeSeconds > 20 || in.DelaySeconds > 900 || in.timeout() > 12*time.Hour {
		return reply{"__type": "InvalidParameterValue"}
	}
	hasHandle := func(m *message) bool { return m.queue == queue && strings.HasPrefix(in.ReceiptHandle, m.MessageId+"-") }
	switch operation {
	case "GetQueueUrl":
		return reply{"QueueUrl": account + in.QueueName}
	case "GetQueueAttributes":
		return s.attributes(queue)
	case "SendMessage":
		return s.send(queue, in)
	case "ReceiveMessage":
		return s.receive(queue, in)
	case "DeleteMessage": // an old handle deletes too, which SQS does not promise
		s.messages = slices.DeleteFunc(s.messages, hasHandle)
		return reply{}
	case "ChangeMessageVisibility":
		i := slices.IndexFunc(s.messages, hasHandle)
		if i < 0 || s.messages[i].isVisible() {
			return reply{"__type": "MessageNotInflight"}
		}
		s.messages[i].visibleAt = time.Now().Add(in.timeout())
		return reply{}
	}
	s.t.Errorf("The fake lacks the operation %q.", operation)
	return reply{"__type": "UnsupportedOperation"}
}

func (s *fakeSQS) send(queue string, in request) reply {
	s.count++
	m := &message{
		MessageId:         fmt.Sprint("m", s.count),
		Body:              in.MessageBody,
		MD5OfBody:         fmt.Sprintf("%x", md5.Sum([]byte(in.MessageBody))),
		MessageAttributes: in.MessageAttributes,
		queue:             queue,
		sentAt:            time.Now(),
		visibleAt:         time.Now().Add(seconds(in.DelaySeconds)),
	}
	s.messages = append(s.messages, m)
	return reply{"MessageId": m.MessageId, "MD5OfMessageBody": m.MD5OfBody}
}

func (s *fakeSQS) receive(queue string, in request) reply {
	var received []message
	for _, m := range s.messages {
		if m.queue == queue && m.isVisible() && len(received) < max(1, in.MaxNumberOfMessages) {
			m.receives++
			m.visibleAt = time.Now().Add(in.timeout())
			received = append(received, m.delivery(in))
		}
	}
	if received == nil {
		return nil
	}
	return reply{"Messages": received}
}

func (s *fakeSQS) attributes(queue string) reply {
	var visible, inFlight, delayed int
	for _, m := range s.messages {
		switch {
		case m.queue != queue:
		case m.isVisible():
			visible++
		case m.receives > 0:
			inFlight++
		default:
			delayed++
		}
	}
	return reply{"Attributes": map[string]string{
		"VisibilityTimeout":                     "30",
		"ApproximateNumberOfMessages":           fmt.Sprint(visible),
		"ApproximateNumberOfMessagesNotVisible": fmt.Sprint(inFlight),
		"ApproximateNumberOfMessagesDelayed":    fmt.Sprint(delayed),
	}}
}

func (m message) isVisible() bool { return !time.Now().Before(m.visibleAt) }

// delivery returns the message with a new handle. It has attributes only if the request asks for some.
func (m message) delivery(in request) message {
	m.ReceiptHandle = fmt.Sprint(m.MessageId, "-", m.receives)
	if len(in.AttributeNames)+len(in.MessageSystemAttributeNames) > 0 {
		m.Attributes = map[string]string{"SentTimestamp": fmt.Sprint(m.sentAt.UnixMilli()), "ApproximateReceiveCount": fmt.Sprint(m.receives)}
	}
	if len(in.MessageAttributeNames) == 0 {
		m.MessageAttributes = nil
	}
	return m
}

// timeout returns the visibility timeout of the request.
func (r request) timeout() time.Duration {
	if r.VisibilityTimeout == nil {
		return 30 * time.Second
	}
	return seconds(*r.VisibilityTimeout)
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }
