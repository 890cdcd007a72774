package fast

import "time"

// podState is a pod that has not ended.
type podState struct {
	event // the pod's next event
	// since is when the current run started or, if the container waits, when the latest run ended.
	since time.Duration
	// restarted is the time of the latest restart, and delay is the back-off before the next.
	restarted, delay      time.Duration
	created, preemptAt    time.Duration
	index, replica        int32
	failures              int32 // the earlier pods of the index that count toward its limit
	container, run        int32
	restarts, exitCode    int32 // of all containers, and of the current run
	waits                 bool  // the container is in its crash loop back-off
	preempted, isHopeless bool  // the next event is a preemption, which the run had no real chance to escape
}

// podHeap is a binary heap with the pod of the next event first. It does not use container/heap,
// which would allocate for each pod.
type podHeap []podState

func (h *podHeap) add(p podState) {
	pods := append(*h, p)
	i := len(pods) - 1
	for ; i > 0 && p.before(pods[(i-1)/2].event); i = (i - 1) / 2 {
		pods[i] = pods[(i-1)/2]
	}
	pods[i], *h = p, pods
}

func (h *podHeap) removeFirst() {
	last := len(*h) - 1
	(*h)[0], *h = (*h)[last], (*h)[:last]
	if last > 1 {
		h.sinkFirst()
	}
}

// sinkFirst restores the order after the first pod has changed.
func (h podHeap) sinkFirst() {
	p, i := h[0], 0
	for child := 1; child < len(h); child = 2*i + 1 {
		if child+1 < len(h) && h[child+1].before(h[child].event) {
			child++
		}
		if !h[child].before(p.event) {
			break
		}
		h[i], i = h[child], child
	}
	h[i] = p
}
