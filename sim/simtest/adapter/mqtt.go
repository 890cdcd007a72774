package adapter

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"slices"
)

var mqtt = &protocol{
	library:      regexp.MustCompile(`/eclipse/(paho%2emqtt%2egolang|paho\.golang/paho)\.`),
	start:        regexp.MustCompile(`^\x10`), // CONNECT, which may come in pieces
	keepAlives:   map[string]string{"\xc0\x00": "\xd0\x00", "": ""},
	newDescriber: func() describer { return new(mqttWire).sent },
	editWrite:    withLongKeepAlive,
	refusesEdit:  "\x20\x02\x00\x02", // the CONNACK of a Mosquitto with max_keepalive
}

// mqttNotice matches the packets that get no reply: PUBLISH with QoS 0, PUBACK and PUBCOMP.
var mqttNotice = regexp.MustCompile(`^[\x30\x31\x40\x70]`)

// An mqttWire follows the writes of an MQTT client, which may send one packet in several pieces.
type mqttWire struct {
	missing int // how many bytes of the current packet are still to come
}

// sent is the [describer] for MQTT.
func (w *mqttWire) sent(b []byte) (label string, getsReply bool) {
	startsPacket := w.missing <= 0 && len(b) > 0
	if startsPacket {
		length, sizeOfLength := binary.Uvarint(b[1:])
		w.missing = 1 + sizeOfLength + int(length)
	}
	w.missing -= len(b)
	return "", startsPacket && !mqttNotice.Match(b)
}

// withLongKeepAlive raises the keep-alive in CONNECT to 18 hours. The broker counts it in real time, and gets none
// of the client's pings. The value 0 would turn it off, but some brokers refuse that value.
func withLongKeepAlive(opening, b []byte) []byte {
	i := keepAliveOffset(slices.Concat(opening, b)) - len(opening)
	if i < 0 || i >= len(b) {
		return b
	}
	if isOff := bytes.HasPrefix(b[i:], []byte{0, 0}); isOff {
		return b
	}
	return slices.Concat(b[:i], []byte{0xff}, b[i+1:])
}

// keepAliveOffset returns the offset of the keep-alive's high byte in a CONNECT, or -1 if the packet is still too
// short to show it.
func keepAliveOffset(connect []byte) int {
	const typeSize, nameLengthSize, levelAndFlagsSize = 1, 2, 2
	_, sizeOfLength := binary.Uvarint(connect[typeSize:])
	name := typeSize + sizeOfLength + nameLengthSize
	if sizeOfLength <= 0 || len(connect) < name {
		return -1
	}
	return name + int(connect[name-1]) + levelAndFlagsSize
}
