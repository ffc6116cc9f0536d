package actors

// IgnoreGaps makes feeds accept placements although earlier ones are missing. It is set before Start.
var IgnoreGaps bool

// IgnoreRoom makes shards accept more placements than their limits allow. It is set before Start.
var IgnoreRoom bool

// mutantGap makes the feed believe that it has all earlier placements.
func mutantGap(f *Feed, m PlacementsPublished) {
	if !IgnoreGaps {
		return
	}
	for i := range m.Tiles {
		c := f.chunk(m.Tiles[i].Chunk)
		if m.Tiles[i].Sequence > c.head+1 {
			c.head = m.Tiles[i].Sequence - 1
		}
	}
}
