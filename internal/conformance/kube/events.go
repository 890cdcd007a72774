package kube

import (
	"encoding/json"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
)

// startRecorder starts a client-go event recorder for the kubelet of the named node.
func startRecorder(s *Server, node string) (recorder record.EventRecorder, stop func()) {
	broadcaster := record.NewBroadcaster()
	broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: s.Client.CoreV1().Events("")})
	source := corev1.EventSource{Component: "kubelet", Host: node}
	return broadcaster.NewRecorder(legacyscheme.Scheme, source), broadcaster.Shutdown
}

// reference returns the involvedObject for an event about p. fieldPath names one of the pod's containers, or is empty.
func reference(p *corev1.Pod, fieldPath string) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: "v1", Kind: "Pod", Namespace: p.Namespace, Name: p.Name, UID: p.UID, FieldPath: fieldPath,
	}
}

// createEvent stores an event from a client-go recorder, and appends a suffix to its name if the name is taken. Names
// can collide because the recorder derives them from the time in nanoseconds, and the fake clock often stands still.
func (s *Server) createEvent(sent *corev1.Event) object {
	e := sent.DeepCopy()
	if s.events.rows[keyOf(e)] != nil {
		e.Name += "." + strconv.Itoa(len(s.events.keys))
	}
	if strings.HasPrefix(e.Message, combined) {
		s.combined[sent.Name+subject(e.Message)] = e.Name
	}
	return s.put(s.events, e)
}

// combined is the message prefix that client-go's event recorder gives to an event that aggregates similar events.
const combined = "(combined from similar events): "

// subject returns the first word after "(combined from similar events): " in an event's message, or "" if the message
// lacks that prefix. The word tells apart two combined events that were created in the same nanosecond and so have the
// same name.
func subject(text string) string {
	_, what, _ := strings.Cut(text, combined)
	word, _, _ := strings.Cut(what, " ")
	return word
}

// patchEvent applies the patch that client-go's event recorder sends when an event repeats. It returns NotFound if the
// recorder dropped the first occurrence, so that there is nothing to patch. It also returns NotFound if the name
// belongs to a different event from the same nanosecond.
func (s *Server) patchEvent(k key, patch []byte) (object, error) {
	repeat := &corev1.Event{}
	must(json.Unmarshal(patch, repeat))
	standsFor := subject(repeat.Message)
	if standsFor != "" {
		k.Name = s.combined[k.Name+standsFor]
	}
	stored, err := s.events.get(k)
	if err == nil && standsFor == "" && stored.(*corev1.Event).Message != repeat.Message {
		err = apierrors.NewNotFound(s.events.resource, k.Name)
	}
	if err != nil {
		return nil, err
	}
	before, err := json.Marshal(stored)
	must(err)
	after, err := strategicpatch.StrategicMergePatch(before, patch, corev1.Event{})
	must(err)
	e := &corev1.Event{}
	must(json.Unmarshal(after, e))
	return s.put(s.events, e), nil
}

// Events returns the stored events in the order of their creation.
func (s *Server) Events() []corev1.Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	return items[corev1.Event](s.events)
}
