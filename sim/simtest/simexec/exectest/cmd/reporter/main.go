// Reporter connects to an MQTT broker, polls an export for a while, and then publishes that it is ready.
package main

import (
	"flag"
	"log"
	"net/http"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

var (
	polls        = flag.Int("polls", 1, "how often to poll the export")
	keepAlive    = flag.Duration("keep-alive", 0, "overrides Paho's default")
	message      = flag.String("message", "ready", "the message to publish")
	ignoresError = flag.Bool("ignore-error", false, "selects a bug: exit with 0 although the message is lost")
)

func await(token mqtt.Token) error {
	token.Wait()
	return token.Error()
}

func main() {
	flag.Parse()
	options := mqtt.NewClientOptions().AddBroker("broker:1883").SetAutoReconnect(false)
	if *keepAlive > 0 {
		options.SetKeepAlive(*keepAlive)
	}
	client := mqtt.NewClient(options)
	if err := await(client.Connect()); err != nil {
		log.Fatal(err)
	}
	for range *polls {
		if _, err := (&http.Client{Timeout: time.Minute}).Get("http://shop/export"); err != nil {
			log.Fatal(err)
		}
		time.Sleep(10 * time.Second)
	}
	if err := await(client.Publish("exports", 1, true, *message)); err != nil && !*ignoresError {
		log.Fatal(err)
	}
}
