package region

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// blockLoaded adopts the state that the store has returned, publishes it, and handles the messages that waited. The
// load is repeated if it failed, or if the last commit used settings that this node lacks. Those settings may give the
// block to another region.
func (b *Block) blockLoaded(wallMs int64, m BlockLoaded) {
	if m.Generation != b.generation || b.loaded {
		return
	}
	b.loading = false
	if m.Failed || m.Head.Owner.SettingsVersion > b.rules.Version() {
		b.loadAtMs = wallMs + partition.LoadRetryMs
		b.requestSettingsIfNewer(m.Head)
		return
	}
	b.loaded = true
	b.conflict.ForgetWinner()
	b.headCheck.Restart(wallMs, partition.HeadCheckMs)
	b.state = m.State
	b.commits.Version = m.State.Version
	b.snapshotVersion = m.SnapshotVersion
	if b.state.Version > b.snapshotVersion {
		b.changedAtMs = max(wallMs, 1) // 0 would mean "unchanged"
	}
	b.sinceSnapshot = int(b.state.Version - b.snapshotVersion) // a lower bound: each commit has at least one placement
	b.publishImages(thisNode)
	for _, t := range b.tileRequests {
		t.Reply(b.tile(t.At))
	}
	b.tileRequests = nil
	deferred := b.deferred
	b.deferred = nil
	for _, delivery := range deferred {
		b.applyPlacements(wallMs, delivery)
	}
}

// requestSettingsIfNewer requests the settings if the head's settings version is newer than ours.
func (b *Block) requestSettingsIfNewer(head store.Head) {
	if version := head.Owner.SettingsVersion; version > b.rules.Version() {
		b.emit(NeedSettings{Version: version})
	}
}

// thisNode is the empty address, which means this node's own feed.
const thisNode = ""

// publishImages sends the block's images to the feed of the node at the given address.
func (b *Block) publishImages(to string) {
	b.emit(PublishImages{To: to, Message: ImagesOf(b.id, b.state)})
}

// ImagesOf returns a copy of the tiles of each chunk in state that has placements.
func ImagesOf(b board.BlockID, state *store.BlockState) Images {
	images := Images{Block: b, Version: state.Version}
	for chunkIndex, c := range state.Chunks {
		if c != nil {
			tiles := c.Tiles
			image := ChunkImage{Chunk: b.Chunk(chunkIndex), Sequence: c.Sequence, Tiles: &tiles}
			images.Chunks = append(images.Chunks, image)
		}
	}
	return images
}
