package store

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/placed-board/placed/board"
)

// EncodeSettings encodes one version for the settings journal, as JSON. It preserves unknown fields that a newer release wrote. It
// fails if the result exceeds CommitRowBytesMax.
func EncodeSettings(r board.SettingsRecord) ([]byte, error) {
	b, err := r.Stored()
	if err != nil {
		return nil, fmt.Errorf("store: encode settings: %w", err)
	}
	if len(b) > CommitRowBytesMax {
		return nil, fmt.Errorf("store: settings of %d bytes are larger than %d: shorten the palette's names or the protected areas",
			len(b), CommitRowBytesMax)
	}
	return b, nil
}

// DecodeSettings decodes one version; an error wraps ErrCorrupt.
func DecodeSettings(b []byte) (board.SettingsRecord, error) {
	r, err := board.DecodeStored(b)
	if err != nil {
		return r, fmt.Errorf("store: decode settings: %w: %w", ErrCorrupt, err)
	}
	return r, nil
}

// ReadSettings returns the versions of the settings from a version on, ascending. A store without a board has none.
func ReadSettings(ctx context.Context, st Journals, from uint64) ([]board.SettingsRecord, error) {
	var records []board.SettingsRecord
	for entry, err := range st.Journal(ctx, Settings(), from) {
		var r board.SettingsRecord
		if err == nil {
			r, err = DecodeSettings(entry.Value)
		}
		if err != nil {
			return nil, fmt.Errorf("store: read settings: %w", err)
		}
		records = append(records, r)
	}
	return records, nil
}

// RestoredWhy begins the reason of the version with which a restore records itself. A colon and a note may follow.
const RestoredWhy = "restored"

// RecordsRestore reports whether a version of the settings is the record of a restore. In all releases, that record
// has the reason RestoredWhy, and the same values as the previous version.
func RecordsRestore(previous, version board.SettingsRecord) bool {
	if word, _, _ := strings.Cut(version.Why, ":"); word != RestoredWhy {
		return false
	}
	previous.Version = version.Version
	before, _ := json.Marshal(previous.Settings) // settings always encode
	after, _ := json.Marshal(version.Settings)
	return bytes.Equal(before, after)
}
