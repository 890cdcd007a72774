package adapter

import (
	"regexp"
	"slices"
)

var amqp = &protocol{
	library:         regexp.MustCompile(`/(amqp091-go|streadway/amqp)\.`),
	start:           regexp.MustCompile("^" + amqpGreeting),
	keepAlives:      map[string]string{"\x08\x00\x00\x00\x00\x00\x00\xce": ""},
	newDescriber:    func() describer { return new(amqpWire).sent },
	editWrite:       func(_, b []byte) []byte { return withoutHeartbeats(b) },
	lacksHeartbeats: true,
	clockAdvice: "That includes RabbitMQ's consumer_timeout, which by default can close a real worker's channel if a delivery " +
		"is not acknowledged within 30 minutes. See RabbitMQ in docs/servers.md.",
}

// These are the types of frame in AMQP 0-9-1.
const (
	amqpMethodFrame = 1
	amqpHeaderFrame = 2
	amqpBodyFrame   = 3
)

// amqpMethods names the usual methods of a client by the numbers of their class and method.
var amqpMethods = map[[2]byte]string{
	{10, 11}: "connection.start-ok", {10, 31}: "connection.tune-ok", {10, 40}: "connection.open",
	{10, 50}: "connection.close", {10, 51}: "connection.close-ok",
	{20, 10}: "channel.open", {20, 40}: "channel.close", {20, 41}: "channel.close-ok",
	{40, 10}: "exchange.declare", {40, 20}: "exchange.delete",
	{50, 10}: "queue.declare", {50, 20}: "queue.bind", {50, 30}: "queue.purge", {50, 40}: "queue.delete", {50, 50}: "queue.unbind",
	{60, 10}: "basic.qos", {60, 20}: "basic.consume", {60, 30}: "basic.cancel", {60, 40}: "basic.publish",
	{60, 70}: "basic.get", {60, 80}: "basic.ack", {60, 90}: "basic.reject", {60, 120}: "basic.nack",
	{85, 10}: "confirm.select",
	{90, 10}: "tx.select", {90, 20}: "tx.commit", {90, 30}: "tx.rollback",
}

// amqpLabel returns the name of the frame that begins b, or "" if the frame is unknown.
func amqpLabel(b []byte) string {
	const class, method = 8, 10 // the offsets of their low bytes
	switch {
	case string(b) == amqpGreeting:
		return "protocol header"
	case len(b) <= class:
	case b[0] == amqpHeaderFrame:
		return "content header"
	case b[0] == amqpBodyFrame:
		return "content body"
	case b[0] == amqpMethodFrame && len(b) > method:
		return amqpMethods[[2]byte{b[class], b[method]}]
	}
	return ""
}

// amqpGreeting is the first write of a client.
const amqpGreeting = "AMQP\x00\x00\x09\x01"

// An amqpWire follows the writes of an AMQP client.
type amqpWire struct {
	getsConfirms bool // the server replies to basic.publish
}

// sent is the [describer] for AMQP.
func (w *amqpWire) sent(b []byte) (label string, getsReply bool) {
	switch label = amqpLabel(b); label {
	case "", "content header", "content body", "connection.tune-ok", "channel.close-ok", "basic.ack", "basic.nack", "basic.reject":
		return label, false
	case "basic.publish":
		return label, w.getsConfirms
	case "confirm.select":
		w.getsConfirms = true
	}
	return label, true
}

// withoutHeartbeats returns the bytes to send for b. It turns off the server's heartbeats, which follow real time.
func withoutHeartbeats(b []byte) []byte {
	const size, interval = 20, 17 // the frame's length, and the offset of two bytes with the interval
	if len(b) != size || amqpLabel(b) != "connection.tune-ok" {
		return b
	}
	return slices.Concat(b[:interval], []byte{0, 0}, b[interval+2:])
}
