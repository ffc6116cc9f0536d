package board

// PastBoard is a board with all placements up to and including some time.
type PastBoard struct {
	Settings Settings    // active at that time, or else the first version
	Chunks   []PastChunk // those with placements by then, ascending
	// Settled is true if the board is final: no placement of that time can still arrive.
	Settled bool
}

// PastChunk is a chunk of a PastBoard.
type PastChunk struct {
	Chunk    ChunkID
	Sequence uint64 // the highest among the placements by then
	Tiles    *Tiles
}

// Heat counts users' placements per tile over a period.
type Heat struct {
	Width, Height int
	Counts        []uint32 // row by row
}
