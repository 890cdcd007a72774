//go:build linux && (amd64 || arm64)

package servers

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"cloud.google.com/go/pubsub/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/redis/go-redis/v9"
	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/api/option"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

// serverOf follows a recipe without a main package, and returns its server.
func serverOf(t testing.TB, serve recipe) adapter.Server {
	w := &simexec.World{Servers: map[string]adapter.Server{}, Env: map[string]string{}}
	serve(t, w, "book", "lamp")
	return slices.Collect(maps.Values(w.Servers))[0]
}

func TestFunctionTwins(t *testing.T) {
	for name, test := range map[string]struct {
		serve recipe
		drain func(context.Context, adapter.DialFunc, ship.Shipper) error
	}{
		"Redis":     {serveRedis, drainRedis},
		"JetStream": {serveJetStream, drainJetStream},
		"PubSub":    {servePubSub, drainPubSub},
	} {
		broken, slow := sample(), sample()
		broken.WantFailure = lostOrder
		slow.Outage, slow.Search.Disruptions = 20*time.Second, explore.Named("slow-reply", "outage-one", "outage-all")
		for twin, scenario := range map[string]simtest.Scenario{"correct": sample(), "broken": broken, "outage": slow} {
			t.Run(name+"/"+twin, func(t *testing.T) {
				simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
					server, shop := serverOf(t, test.serve), newShop()
					main := func(ctx context.Context) error {
						return test.drain(ctx, server.Dialer(ctx), ship.Shipper{Transport: adapter.Transport(ctx, shop), AcksEarly: twin == "broken"})
					}
					return simtest.Program{Main: main, Check: shop.check(t)}
				})
			})
		}
	}
}

// A server without the target topic or stream shows that a program ignores the last error of its write.
func TestMissingTargetIsRefused(t *testing.T) {
	for name, test := range map[string]struct {
		serve   recipe
		publish func(context.Context, adapter.DialFunc) error
		want    string
	}{
		"JetStream": {serveJetStream, func(ctx context.Context, dial adapter.DialFunc) error {
			conn, _ := nats.Connect("nats:4222", nats.SetCustomDialer(dial), nats.SkipHostLookup())
			defer conn.Close()
			js, _ := jetstream.New(conn)
			_, err := js.Publish(ctx, "packed", nil)
			return err
		}, "no response from stream"},
		"Kafka": {serveKafka, func(ctx context.Context, dial adapter.DialFunc) error {
			client, _ := kgo.NewClient(kgo.Dialer(dial))
			defer client.Close()
			return client.ProduceSync(ctx, &kgo.Record{Topic: "packed"}).FirstErr()
		}, "UNKNOWN_TOPIC"},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.ExploreProgram(t, oneCase("none"), func(t testing.TB) simtest.Program {
				server := serverOf(t, test.serve)
				return simtest.Program{Main: func(ctx context.Context) error {
					assert.ErrorContains(t, test.publish(ctx, server.Dialer(ctx)), test.want)
					return nil
				}}
			})
		})
	}
}

func dialGRPC(dial adapter.DialFunc) (*grpc.ClientConn, error) {
	return grpc.NewClient("passthrough:///server:9000", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) { return dial(ctx, "tcp", address) }))
}

func drainRedis(ctx context.Context, dial adapter.DialFunc, s ship.Shipper) error {
	client := redis.NewClient(&redis.Options{Dialer: dial})
	defer client.Close()
	for isIdle := false; ; {
		order, err := client.LIndex(ctx, "taken", 0).Result()
		if err == redis.Nil && isIdle {
			return nil
		}
		if err == redis.Nil {
			order, err = client.BLMove(ctx, "orders", "taken", "LEFT", "RIGHT", time.Minute).Result()
		}
		if isIdle = err == redis.Nil; isIdle {
			continue
		}
		if err == nil {
			err = s.Handle(ctx, order, func() error { return client.LRem(ctx, "taken", 1, order).Err() })
		}
		if err != nil {
			return err
		}
	}
}

func drainJetStream(ctx context.Context, dial adapter.DialFunc, s ship.Shipper) error {
	conn, err := nats.Connect("nats:4222", nats.SetCustomDialer(dial), nats.SkipHostLookup())
	if err != nil {
		return err
	}
	defer conn.Close()
	js, _ := jetstream.New(conn)
	consumer, err := js.CreateOrUpdateConsumer(ctx, "orders", jetstream.ConsumerConfig{Durable: "worker"})
	for err == nil {
		var m jetstream.Msg
		switch m, err = consumer.Next(); err {
		case nil:
			err = s.Handle(ctx, string(m.Data()), func() error { return m.DoubleAck(ctx) })
		case nats.ErrTimeout:
			var info *jetstream.ConsumerInfo
			if info, err = consumer.Info(ctx); err == nil && info.NumPending == 0 && info.NumAckPending == 0 {
				return nil
			}
		}
	}
	return err
}

func drainPubSub(ctx context.Context, dial adapter.DialFunc, s ship.Shipper) error {
	conn, err := dialGRPC(dial)
	if err != nil {
		return err
	}
	client, err := pubsub.NewClient(ctx, "shop", option.WithGRPCConn(conn))
	if err != nil {
		return err
	}
	defer client.Close()
	limited, cancel := context.WithTimeout(ctx, 90*time.Second)
	defer cancel()
	var failed atomic.Bool
	err = client.Subscriber("worker").Receive(limited, func(_ context.Context, m *pubsub.Message) {
		if s.Handle(ctx, string(m.Data), func() error { m.Ack(); return nil }) != nil {
			failed.Store(true)
			m.Nack()
		}
	})
	if failed.Load() {
		return errors.New("an order has failed")
	}
	return cmp.Or(err, ctx.Err())
}
