//go:build linux && (amd64 || arm64)

package servers

import (
	"testing"

	pb "cloud.google.com/go/pubsub/v2/apiv1/pubsubpb"
	"cloud.google.com/go/pubsub/v2/pstest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"
)

func servePubSub(t testing.TB, w *simexec.World, orders ...string) {
	fake := pstest.NewServer()
	fake.Close()                       // closes the socket that pstest always opens
	t.Cleanup(func() { fake.Close() }) // stops the subscriptions
	server, listener := grpc.NewServer(), bufconn.Listen(1<<16)
	pb.RegisterPublisherServer(server, &fake.GServer)
	pb.RegisterSubscriberServer(server, &fake.GServer)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	w.Servers["pubsub:8085"] = adapter.InMemory(t, listener.Dial)
	w.Env["PUBSUB_EMULATOR_HOST"] = "pubsub:8085"

	const topic, subscription = "projects/shop/topics/orders", "projects/shop/subscriptions/worker"
	_, err := fake.GServer.CreateTopic(t.Context(), &pb.Topic{Name: topic})
	require.NoError(t, err)
	_, err = fake.GServer.CreateSubscription(t.Context(), &pb.Subscription{Name: subscription, Topic: topic, AckDeadlineSeconds: 10})
	require.NoError(t, err)
	for _, order := range orders {
		fake.Publish(topic, []byte(order), nil)
	}
}
