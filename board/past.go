package board

// PastBoard is the board as it was at a given time, including placements made at exactly that time.
// A node draws past boards chunk by chunk, so only other programs need this type.
type PastBoard struct {
	Settings Settings    // active at that time, or else the first version
	Chunks   []PastChunk // the chunks that had placements by then, sorted by ID
	// Settled is true if the board is final: no placement of that time can still arrive.
	Settled bool
}

// PastChunk is a chunk as it was at some time.
type PastChunk struct {
	Chunk    ChunkID
	Sequence uint64 // the chunk's highest sequence number at that time
	Tiles    *Tiles
}

// Heat is a heat map. It counts users' placements per tile over a period, or per square of tiles if it is scaled down.
type Heat struct {
	Width, Height int
	Counts        []uint32 // row by row
}
