package membership

// PaintingInterrupted reports whether no node can save placements, because the store fails or its disk is full.
// Only the embedded store reports its free space, and no other node can take over from that store.
func (h *Health) PaintingInterrupted() bool {
	return h.storeHealth().LowSpace || h.current().facts.PaintingInterrupted()
}
