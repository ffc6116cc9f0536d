package store

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
)

// The ban index is a journal of the users who may have a ban. The ban itself is in the user's row. A user enters the index before the ban is
// written, so a crash can leave an extra name, but never omit one. An upgraded board may have bans that are not in the index.
// The first listing adds them, and then writes an entry without users, which marks the index as complete.

// banIndexEntryUsers is how many users fit into one entry of the index.
const banIndexEntryUsers = CommitRowBytesMax/(board.UserBytesMax+1) - 1

// Exists reports whether the user was ever banned or unbanned.
func (b Ban) Exists() bool { return b.BanNote != nil || b.BannedUntilMs != 0 }

// IndexBans adds users to the ban index. Call it before their bans are written.
func IndexBans(ctx context.Context, st Store, users ...board.UserID) error {
	for batch := range slices.Chunk(users, banIndexEntryUsers) {
		if err := appendToBanIndex(ctx, st, batch); err != nil {
			return err
		}
	}
	return nil
}

// appendToBanIndex writes one entry. It retries after each conflict, until ctx ends.
func appendToBanIndex(ctx context.Context, st Store, users []board.UserID) error {
	value := []byte{recordVersion}
	for _, user := range users {
		value = appendUser(value, user)
	}
	for {
		head, err := st.Head(ctx, BanIndex())
		if err != nil {
			return fmt.Errorf("store: read the ban index: %w", err)
		}
		applied, err := Append(ctx, st, BanIndex(), head.Version+1, value)
		if err != nil {
			return fmt.Errorf("store: write the ban index: %w", err)
		}
		if applied {
			return nil
		}
	}
}

// banLookupsMax is the most users whose rows are read one by one from a shared store. With more in the index, Bans pages through all rows,
// which takes fewer requests.
const banLookupsMax = 2000

// Bans returns the newest ban of each user who has one, including bans that were lifted. It reads one row for each of these users.
// It scans all rows instead if the index is incomplete, or if the store is shared and the index has more than banLookupsMax users.
func Bans(ctx context.Context, st Store) (map[board.UserID]Ban, error) {
	users, complete, err := ReadBanIndex(ctx, st)
	if err != nil {
		return nil, fmt.Errorf("store: read the ban index: %w", err)
	}
	bans := map[board.UserID]Ban{}
	if complete && (len(users) <= banLookupsMax || !st.Capabilities().Shared) {
		for user := range users {
			row, err := ReadUserRow(ctx, st, user)
			if err != nil {
				return nil, fmt.Errorf("store: user %q: %w", user, err)
			}
			if row.Ban.Exists() {
				bans[user] = row.Ban
			}
		}
		return bans, nil
	}
	for shard := range board.UserShards {
		found, err := ScanBans(ctx, st, Shard(shard))
		if err != nil {
			return nil, err
		}
		maps.Copy(bans, found)
	}
	// The list is correct even if the store refuses these writes. The next call then scans again.
	if !complete && IndexBans(ctx, st, slices.Sorted(maps.Keys(bans))...) == nil {
		_ = appendToBanIndex(ctx, st, nil)
	}
	return bans, nil
}

// ReadBanIndex returns the users in the ban index, and whether it is complete.
func ReadBanIndex(ctx context.Context, st Journals) (users map[board.UserID]bool, complete bool, err error) {
	return readBanIndexFrom(ctx, st, 1)
}

func readBanIndexFrom(ctx context.Context, st Journals, version uint64) (users map[board.UserID]bool, complete bool, err error) {
	users = map[board.UserID]bool{}
	for entry, err := range st.Journal(ctx, BanIndex(), version) {
		if err != nil {
			return nil, false, err
		}
		d := decoder{b: entry.Value}
		d.version("ban index")
		complete = complete || len(d.b) == 0
		for len(d.b) > 0 {
			users[d.user()] = true
		}
		if err := d.end(); err != nil {
			return nil, false, err
		}
	}
	return users, complete, nil
}

// ScanBans reads all rows of a shard and returns their bans, including lifted ones. After an error it returns those that it has read.
func ScanBans(ctx context.Context, st Store, shard Partition) (map[board.UserID]Ban, error) {
	bans := map[board.UserID]Ban{}
	for row, err := range st.Rows(ctx, shard, "") {
		if err != nil {
			return bans, fmt.Errorf("%v: %w", shard, err)
		}
		r, err := DecodeUserRow(row.Value)
		if err != nil {
			return bans, fmt.Errorf("%v: user %q: %w", shard, row.Key, err)
		}
		if r.Ban.Exists() {
			bans[board.UserID(row.Key)] = r.Ban
		}
	}
	return bans, nil
}
