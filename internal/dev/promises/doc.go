// Package promises has only tests. Each test quotes a sentence of the manual, and checks it for 360 shapes of Job:
//
//   - The restart policy is Never or OnFailure.
//   - The Job has one pod, or is serial, parallel, Indexed or a work queue.
//   - The pod has one container, an init container, two containers or a sidecar.
//   - The Job stands alone, has a TTL of 0, or comes from a CronJob.
//   - The Job is undisturbed, loses a pod to an eviction, or is suspended for a minute.
//
// The oracle is a log of the workload's calls and of watch events, and never reads a Result.
// With JOBSIM_SLOW, each test checks a fixed sample of the shapes. A plain go test checks only the first
// few of them to which the sentence applies. The flag -all-shapes checks all shapes, and
// -shape OnFailure/serial selects some.
package promises
