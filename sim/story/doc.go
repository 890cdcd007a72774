// Package story plays stories: texts with commands in them and what the commands print. They
// are the lessons in examples/lessons, the transcripts in sim/testdata, what jobsim shell
// saves, and checks of manifests in CI.
//
//	# A Job that fails twice. What stands behind # is prose.
//
//	do fail x2 after 1s, succeed after 1s
//
//	job pi limit=4 never
//	----
//	job.batch/pi created
//
//	run
//	----
//	33s: now
//
//	expect job/pi status=Complete pods<=3
//
// # The form
//
// A command is one line. Below a line of four dashes stands what it prints, up to an empty
// line; or, where that has empty lines itself, between two such lines and two others; or, where
// it has lines of dashes too, between two longer ones. Where a story does not show what a command prints, the command must
// succeed: so a few lines with expect are enough to check a manifest.
//
// Some commands take a text, such as the manifest of apply. It stands below them, and ends with
// the four dashes.
//
// This is the form of github.com/cockroachdb/datadriven, but for three things: a command may
// go without output, only some take a text, and there are the longer lines of dashes.
//
// A story records and compares the warnings that Kubernetes or kubectl would print, but not
// jobsim's own warnings; see [Result].
//
// # The commands
//
// [Help] lists them. Those of kubectl work as they are typed, with the word kubectl or without;
// run alone lets time pass, and kubectl run makes a pod. Objects are named as kubectl does:
// job/pi. A pod may also go by its number in the order of creation: pod/2.
//
// With "cluster names=numbered" the pods of a Job are called pi-00001, pi-00002 and so on, so
// that a story can speak of them and does not change with the five random characters.
//
// # In Go
//
// [Parse] reads a story and [Story.Play] plays it in a [Session], which is a cluster that takes
// one command after the other:
//
//	s, err := story.Parse("pi.story", text)
//	result, err := s.Play(ctx, &story.Session{Dir: "testdata"})
//	for _, failure := range result.Failures { … }
package story
