package cassandra

import (
	"encoding/binary"
	"fmt"

	"github.com/placed-board/placed/store"
)

// The column head holds all of a store.Head except its version:
//
//	1 byte    headFormat
//	8 bytes   Attempt
//	8 bytes   Owner.Incarnation
//	uvarint   Owner.SettingsVersion
//	1 byte    the length of Owner.Address, which follows
//	the rest  State
const (
	headFormat = 1

	attemptOffset     = 1
	incarnationOffset = attemptOffset + 8
	settingsOffset    = incarnationOffset + 8
)

// appendHead appends the value of the column head to b.
func appendHead(b []byte, h *store.Head) []byte {
	b = append(b, headFormat)
	b = binary.LittleEndian.AppendUint64(b, h.Attempt)
	b = binary.LittleEndian.AppendUint64(b, h.Owner.Incarnation)
	b = binary.AppendUvarint(b, h.Owner.SettingsVersion)
	b = append(b, byte(len(h.Owner.Address)))
	b = append(b, h.Owner.Address...)
	return append(b, h.State...)
}

// decodeHead decodes the columns head_version and head. Errors wrap store.ErrCorrupt or store.ErrFormat.
func decodeHead(version int64, b []byte) (store.Head, error) {
	if version == 0 && len(b) == 0 {
		return store.Head{}, nil
	}
	corrupt := func(what string) (store.Head, error) {
		return store.Head{}, fmt.Errorf("head of version %d: %s: %w", version, what, store.ErrCorrupt)
	}
	switch {
	case version <= 0:
		return corrupt("no such version")
	case len(b) == 0:
		return corrupt("empty")
	case b[0] > headFormat:
		return store.Head{}, fmt.Errorf("head of version %d: format %d, this placed knows %d: %w",
			version, b[0], headFormat, store.ErrFormat)
	case b[0] != headFormat || len(b) < settingsOffset:
		return corrupt("cut short")
	}
	h := store.Head{Version: uint64(version), Attempt: binary.LittleEndian.Uint64(b[attemptOffset:])}
	h.Owner.Incarnation = binary.LittleEndian.Uint64(b[incarnationOffset:])
	b = b[settingsOffset:]
	settings, n := binary.Uvarint(b)
	if n <= 0 || len(b) == n { // the address's length must follow
		return corrupt("settings version")
	}
	h.Owner.SettingsVersion = settings
	b = b[n:]
	addressLen := int(b[0])
	b = b[1:]
	if len(b) < addressLen {
		return corrupt("owner's address")
	}
	h.Owner.Address = string(b[:addressLen])
	if state := b[addressLen:]; len(state) > 0 {
		h.State = state
	}
	return h, nil
}
