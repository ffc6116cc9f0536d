package history

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/store"
)

// Origin identifies the contents of the store that something was derived from. Every derived file has one.
// A node uses such a file only if it computes the same Origin from its store.
//
// Epochs and versions are not enough. If an operator puts back an older copy of the store, the board keeps its epoch,
// and may reach the same versions again. So an Origin is a hash of the jobs, and of the last entry that was read
// of each journal. An entry has times and random IDs, so it stands for all entries before it.
type Origin uint64

// BoardOrigin returns the origin of an empty board.
func BoardOrigin(epoch uint64) Origin { return Origin(epoch) }

// With returns the origin of something that was derived from both. The order matters.
func (o Origin) With(other Origin) Origin {
	both := binary.LittleEndian.AppendUint64(nil, uint64(o))
	both = binary.LittleEndian.AppendUint64(both, uint64(other))
	return Origin(xxhash.Sum64(both))
}

// JournalOrigin returns the origin of a journal up to a version. It is 0 if the journal lacks that version.
func JournalOrigin(ctx context.Context, st store.Journals, p store.Partition, version uint64) (Origin, error) {
	if version == 0 {
		return 0, nil
	}
	for entry, err := range store.UpTo(st, version).Journal(ctx, p, version) {
		if err != nil {
			return 0, fmt.Errorf("%v: %w", p, err)
		}
		return EntryOrigin(entry), nil
	}
	return 0, nil
}

// EntryOrigin returns the origin of a journal up to one of its entries.
func EntryOrigin(entry store.JournalEntry) Origin {
	content := Origin(xxhash.Sum64(entry.Value))
	return Origin(entry.Version).With(content)
}

// Origin returns the origin of the first count jobs. It is 0 if the rule has fewer.
func (r *Rule) Origin(count int) Origin {
	if count > len(r.jobs) {
		return 0
	}
	return r.origins()[count]
}

// originsOf returns the origin of no job, of the first one, of the first two, and so on.
func originsOf(jobs []store.Job) []Origin {
	origins := make([]Origin, len(jobs)+1)
	for i := range jobs {
		origins[i+1] = origins[i].With(jobOrigin(jobs[i]))
	}
	return origins
}

func jobOrigin(job store.Job) Origin {
	text := fmt.Append(nil, job)
	return Origin(xxhash.Sum64(text))
}
