// Clients talks to server:1 with the client that its first argument names.
package main

import (
	"context"
	"errors"
	"log"
	"net"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/eclipse/paho.golang/paho"
	mqtt "github.com/eclipse/paho.mqtt.golang"
	imap "github.com/emersion/go-imap/client"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"golang.org/x/crypto/ssh"
)

const (
	address = "server:1"
	idle    = 10 * time.Minute // longer than any client's keep-alives allow
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	clients := map[string]func(){
		"nats": useNATS, "jetstream": useJetStream, "mqtt": useMQTT, "mqtt5": useMQTT5,
		"imap": useIMAP, "ssh": useSSH, "mongodb": useMongoDB, "by-hand": pingByHand,
	}
	clients[os.Args[1]]()
}

func post(path string) {
	client := http.Client{Timeout: time.Minute}
	if response := must(client.Post("http://shop/"+path, "", nil)); response.StatusCode != http.StatusOK {
		log.Fatal(response.Status)
	}
}

func useNATS() {
	conn := must(nats.Connect(address, nats.NoReconnect()))
	time.Sleep(idle)
	check(conn.Publish("orders", []byte("order")))
	check(conn.FlushTimeout(time.Second))
}

// useJetStream drains a stream. With the argument "ack-early", it has a bug that loses orders.
func useJetStream() {
	ctx, acksEarly := context.Background(), slices.Contains(os.Args, "ack-early")
	js := must(jetstream.New(must(nats.Connect(address, nats.NoReconnect()))))
	consumer := must(js.Consumer(ctx, "orders", "worker"))
	for must(consumer.Info(ctx)).NumPending > 0 {
		order := must(consumer.Next())
		if acksEarly {
			check(order.DoubleAck(ctx))
		}
		post(string(order.Data()))
		if err := order.DoubleAck(ctx); !errors.Is(err, jetstream.ErrMsgAlreadyAckd) {
			check(err)
		}
	}
}

func useMQTT() {
	await := func(token mqtt.Token) {
		token.Wait()
		check(token.Error())
	}
	client := mqtt.NewClient(mqtt.NewClientOptions().AddBroker(address).SetAutoReconnect(false))
	await(client.Connect())
	time.Sleep(idle)
	await(client.Publish("orders", 1, false, ""))
}

// useMQTT5 publishes while the client sends its first ping.
func useMQTT5() {
	client := paho.NewClient(paho.ClientConfig{Conn: must(net.Dial("tcp", address))})
	must(client.Connect(context.Background(), &paho.Connect{ClientID: "a", KeepAlive: 30}))
	must(client.Publish(context.Background(), &paho.Publish{Topic: "orders", QoS: 1}))
	time.Sleep(idle)
}

func useIMAP() {
	client := must(imap.Dial(address))
	time.Sleep(idle)
	check(client.Noop())
}

// useSSH dials by itself, and then hands the connection to the library.
func useSSH() {
	conn, _, _, err := ssh.NewClientConn(must(net.Dial("tcp", address)), address, &ssh.ClientConfig{HostKeyCallback: ssh.InsecureIgnoreHostKey()})
	check(err)
	time.Sleep(idle)
	_, _, err = conn.SendRequest("ping", true, nil)
	check(err)
}

// useMongoDB pings, and then sleeps for as long as the second argument says.
func useMongoDB() {
	client := must(mongo.Connect(options.Client().ApplyURI("mongodb://" + address)))
	check(client.Ping(context.Background(), nil))
	time.Sleep(must(time.ParseDuration(os.Args[2])))
}

// pingByHand uses none of the program's libraries, and reads only when a reply is due.
func pingByHand() {
	conn, reply := must(net.Dial("tcp", address)), make([]byte, 100)
	must(conn.Read(reply))
	for range 20 {
		time.Sleep(10 * time.Second)
		must(conn.Write([]byte("PING\r\n")))
		must(conn.Read(reply))
		post("up")
	}
}
