package nodes

// byLoad is a min-heap of nodes in the order of [Node.IsEmptierThan]. It implements heap.Interface.
type byLoad []*Node

func (h byLoad) Len() int           { return len(h) }
func (h byLoad) Less(i, j int) bool { return h[i].IsEmptierThan(h[j]) }

func (h byLoad) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = i, j
}

func (h *byLoad) Push(x any) {
	n := x.(*Node)
	n.heapIndex = len(*h)
	*h = append(*h, n)
}

func (h *byLoad) Pop() any {
	last := len(*h) - 1
	n := (*h)[last]
	(*h)[last], *h = nil, (*h)[:last]
	return n
}

// IsEmptierThan reports whether n has fewer pods than the other node, or has as many and was added
// first.
func (n *Node) IsEmptierThan(other *Node) bool {
	return n.podCount < other.podCount || n.podCount == other.podCount && n.ordinal < other.ordinal
}

// Search calls visit for the nodes, beginning with the emptiest. If visit returns false, Search may
// skip any node that is fuller than the visited one.
func (g *Registry) Search(visit func(*Node) bool) { g.byLoad.search(0, visit) }

func (h byLoad) search(i int, visit func(*Node) bool) {
	if i < len(h) && visit(h[i]) {
		h.search(2*i+1, visit)
		h.search(2*i+2, visit)
	}
}
