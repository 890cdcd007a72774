// This worker takes orders from a gRPC service. Peek waits for an order, and Done removes it.
// With the argument "tls", it uses TLS.
package main

import (
	"context"
	"log"
	"os"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

func main() {
	security := insecure.NewCredentials()
	if slices.Contains(os.Args, "tls") {
		security = credentials.NewTLS(nil)
	}
	conn, err := grpc.NewClient("queue:9000", grpc.WithTransportCredentials(security))
	if err != nil {
		log.Fatal(err)
	}
	call := func(method, argument string) (string, error) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		reply := new(wrapperspb.StringValue)
		err := conn.Invoke(ctx, "/shop.Queue/"+method, wrapperspb.String(argument), reply)
		return reply.Value, err
	}
	for {
		order, err := call("Peek", "")
		if err == nil && order == "" {
			return
		}
		if err == nil {
			err = ship.Handle(context.Background(), order, func() error { _, err := call("Done", order); return err })
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
