// Package replica keeps a current backup of a board in a bucket, and restores boards from that backup.
//
// A Sender backs up the embedded store: it uploads the store's files from time to time, and the new writes every few
// seconds (ADR 0036). Cassandra offers no feed of its writes, so a Periodic uploads the whole board each time
// (ADR 0046). Both write the same format.
//
// Read the terms below, and then Sender.Round and Restore. docs/contributing/backup-rules.md lists what the backup
// promises, and TestSim checks those promises.
//
// # Bases, logs and copies
//
//   - A position is Pebble's sequence number. It grows by one with each key that the store writes.
//   - A base is a full backup. The base object is a manifest, which lists the files of a Pebble checkpoint.
//     Most of those files are Pebble's immutable tables (SSTables).
//   - A log is an incremental backup: the writes between two positions.
//   - A copy is a restore point: a base alone, or a base and the logs up to some position.
//     The code identifies a copy by its last object, in variables named last.
//   - An object is whole if the bucket has exactly the bytes that were sent. A missing or altered object is damaged.
//     A copy is whole if all its objects are whole.
//   - A tag is an object's ETag. A listing of the bucket includes the tags, so it reveals altered objects.
//
// # Runs, lineages and branches
//
//   - An epoch is a random number that a board gets when it is created, restored or reset.
//   - A run is a sequence of bases and logs from one store, without a gap. A Sender begins a new run at each start,
//     and whenever it cannot go on with the old run, for example because the bucket has lost an object.
//   - The lineage of a run lists its ancestors: the earlier runs from which its store descends. Each entry has an end:
//     the position at which the store left the ancestor.
//   - A run continues an ancestor if the ancestor has no copy beyond that end. Copies beyond the end mean that another
//     server has kept sending to the ancestor.
//   - A tip is a run that has a copy, and that no other run continues.
//   - A branch is a tip with the runs that it continues. It has the copies of one board. A bucket usually has one
//     branch. It gets a second branch if two servers send to it, for example after a disk was cloned.
//     A restore into Cassandra, or from the copy of a Periodic, also begins a new branch.
//
// # Checks and holds
//
//   - A check lists the bucket, to see whether the newest copy is whole.
//   - To read an object back is to download it and verify its checksum.
//   - A board is unchanged if it was restored, and no person has changed it since. That may be a trial restore: a
//     test of the backup, while the real server still runs.
//   - A held board sends nothing to the bucket. hold.go explains why unchanged boards and empty boards are held.
//
// # Names of objects
//
//	EPOCH/RUN/TIME-FROM-TO.base          a base; sent after its files
//	EPOCH/RUN/TIME-NAME-SIZE-MTIME.file  a file of a base; later bases of the same epoch reuse the object
//	EPOCH/RUN/TIME-FROM-TO.log           a log, compressed with zstd
//	EPOCH/RUN/TIME-FROM-TO.early         a log that was made before the run's first base was complete
//	EPOCH/RUN/TIME-current.idle          an idle mark for the copy that was made at TIME
//
// The content of an idle mark is the last time at which its copy was known to have every write.
//
// FROM and TO are positions. Writes go on during a checkpoint, so a base shows the store at some position between
// FROM and TO. A Periodic's positions are milliseconds.
// Every object ends with a checksum: the XXH64 of its name and content.
package replica
