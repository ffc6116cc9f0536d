// Package pebble keeps a board in an embedded Pebble store: one process, one directory. It is the default store.
// "The engine" means the Pebble library. Begin with Open, then read Store.Commit.
//
// # Guarantees
//
// Commit returns after its bytes are synced to disk; the engine syncs concurrent commits together. Reads of a partition
// never return data that a power cut could still lose. A failed sync ends the process with one clear line and nothing
// more is acknowledged, because what the disk holds is unknown then. If the disk or the quota is full, or too many
// files are open, commits in flight wait until that ends, and new ones fail; see guard.go. Block snapshots are derived
// data: they are written without a sync and reach the disk with the next commit, or at Close.
//
// # Directory
//
// FORMAT holds the format of everything in the directory as JSON: {"format": store.FormatVersion, "pebble": the engine's own format}.
// A new store first writes FORMAT.first, and renames it to FORMAT after its first successful start. Open checks this file before it opens the engine.
// Open upgrades an old engine format, after it has written the new one to FORMAT.
// LOCK is locked by the process that uses the directory. SYNCED lets Open notice lost writes; see witness.go.
// All other files are the engine's. The sibling directory DIR.checkpoint holds the temporary copy for a backup,
// and DIR.checkpoint-feed that for the continuous backup.
//
// # Keys
//
// Numbers in keys are big endian, so that keys sort by number. An index is a store.Partition.Index.
//
//	'm'                                   the board: store.Meta as JSON
//	'l'                                   the board's lineage: a list of Ancestor as JSON
//	'h' class(1) index(2)                 a partition's head, see appendHead
//	'r' index(2) key                      a row of a shard or of claims, as it was given
//	'j' class(1) index(2) version(8)      a journal's entry, as it was given
//	's' block(2) slot(1)                  a block's snapshot in slot 0 or 1: CRC-32C over key and rest (4), version (8), data
//
// There are no deletes. The buckets of other stores (store.BucketCommits) have no meaning here: a journal is one range.
package pebble
