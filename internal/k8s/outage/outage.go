// Package outage decides when unresponsive nodes get the taint that evicts their pods (upstream:
// pkg/controller/nodelifecycle).
//
// Kubernetes slows down tainting if many nodes are unresponsive at once, because the control plane
// itself may be cut off.
package outage

import (
	"slices"
	"time"
)

// Node is the state of a node that affects tainting.
type Node struct {
	// Zone is the name of the node's zone. Each zone has its own rate limit.
	Zone string
	// Silent is true if the node has been unresponsive long enough to count as lost.
	Silent bool
	// Tainted is true if the node has the taint node.kubernetes.io/unreachable with the effect
	// NoExecute.
	Tainted bool
}

// Never is a time that is never reached.
const Never time.Duration = 1<<63 - 1

// These constants limit the rate at which nodes are tainted (upstream: ComputeZoneState,
// ReducedQPSFunc; kube-controller-manager: --node-eviction-rate, --secondary-node-eviction-rate,
// --large-cluster-size-threshold, --unhealthy-zone-threshold).
const (
	interval          = 10 * time.Second
	secondaryInterval = 100 * time.Second
	largeCluster      = 50
	unhealthyPercent  = 55
	unhealthyNodes    = 3
)

// Zones limits how fast the nodes of a cluster are tainted. The zero value describes a healthy
// cluster.
type Zones struct{ list []*zone }

// zone holds the tainting state of a zone that has at least one node.
type zone struct {
	name  string
	state state
	// silent is the number of unresponsive nodes in the zone, and all is the total number.
	silent, all int
	// removed is the number of deleted nodes that are still queued for a taint.
	removed int
	// interval is the minimum time between tainting two nodes, or 0 for the default.
	interval time.Duration
	// next is when the next node may be tainted.
	next time.Duration
}

// state classifies a zone by the share of its nodes that are unresponsive.
type state int

const (
	normal state = iota
	partial
	full
)

// Look removes the taint from responsive nodes and taints unresponsive nodes in order, as far as
// the rate limit allows. Call it whenever a node is added, removed, lost or recovered, and again at
// the time that it returns, which may be [Never].
func (z *Zones) Look(now time.Duration, nodes []Node) (again time.Duration) {
	z.count(nodes)
	isOut := z.limit(now)
	for i := range nodes {
		nodes[i].Tainted = nodes[i].Tainted && nodes[i].Silent && !isOut
	}
	again = Never
	for _, one := range z.list {
		again = min(again, one.taint(now, nodes))
	}
	return again
}

// Removed records the deletion of a node that was queued for a taint. The node still uses up a
// turn, ahead of the other nodes (upstream: doNoExecuteTaintingPass).
func (z *Zones) Removed(zone string) {
	for _, one := range z.list {
		if one.name == zone {
			one.removed++
		}
	}
}

// count updates the list of zones and each zone's total and unresponsive node counts.
func (z *Zones) count(nodes []Node) {
	for _, one := range z.list {
		one.silent, one.all = 0, 0
	}
	for _, n := range nodes {
		i := slices.IndexFunc(z.list, func(one *zone) bool { return one.name == n.Zone })
		if i < 0 {
			i = len(z.list)
			z.list = append(z.list, &zone{name: n.Zone})
		}
		z.list[i].all++
		if n.Silent {
			z.list[i].silent++
		}
	}
	z.list = slices.DeleteFunc(z.list, func(one *zone) bool { return one.all == 0 })
}

// limit updates the taint rate of each zone whose health changed (upstream: handleDisruption). It
// reports whether every node in the cluster has just become unresponsive, which stops all tainting.
// A zone that is entirely unresponsive while another zone is not keeps the normal rate.
func (z *Zones) limit(now time.Duration) (isOut bool) {
	isOut, wasOut := true, true
	for _, one := range z.list {
		isOut = isOut && stateOf(one.silent, one.all) == full
		wasOut = wasOut && one.state == full
	}
	if isOut && wasOut {
		return false
	}
	for _, one := range z.list {
		next := stateOf(one.silent, one.all)
		switch {
		case isOut:
			one.limit(now, Never)
		case wasOut || next != one.state:
			one.limit(now, intervalIn(next, one.all))
		}
		one.state = next
	}
	return isOut
}

func stateOf(silent, all int) state {
	switch {
	case silent > 0 && silent == all:
		return full
	case silent >= unhealthyNodes && silent*100 >= unhealthyPercent*all:
		return partial
	}
	return normal
}

// intervalIn returns the minimum time between tainting two nodes in a zone with the given health
// and number of nodes.
func intervalIn(s state, nodes int) time.Duration {
	switch {
	case s != partial:
		return interval
	case nodes > largeCluster:
		return secondaryInterval
	}
	return Never
}

// limit sets the minimum time between tainting two nodes of the zone. A node that is already
// waiting waits the full new interval (upstream: RateLimitedTimedQueue.SwapLimiter).
func (z *zone) limit(now, to time.Duration) {
	switch {
	case to == max(z.interval, interval):
		return
	case to == Never:
		z.next = Never
	case z.next > now:
		z.next = now + to
	}
	z.interval = to
}

// taint taints as many of the zone's unresponsive nodes as the rate limit allows. It returns when
// to try again, or Never if no node is waiting.
func (z *zone) taint(now time.Duration, nodes []Node) (again time.Duration) {
	for ; z.removed > 0; z.removed-- {
		if !z.takeTurn(now) {
			return z.next
		}
	}
	for i := range nodes {
		if nodes[i].Zone != z.name || !nodes[i].Silent || nodes[i].Tainted {
			continue
		}
		if !z.takeTurn(now) {
			return z.next
		}
		nodes[i].Tainted = true
	}
	return Never
}

// takeTurn reports whether the rate limit allows a taint now. If so, it starts the wait for the
// next taint.
func (z *zone) takeTurn(now time.Duration) bool {
	if z.next > now {
		return false
	}
	z.next = now + max(z.interval, interval)
	return true
}
