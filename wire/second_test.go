package wire

import (
	"bytes"
	"testing"

	"github.com/placed-board/placed/board"
)

func secondCases() []goldenCase {
	last := board.NewChunkID(199, 199)
	return []goldenCase{
		{"a second without changes", liveFeed, &Second{Second: 1_800_000_000, SettingsVersion: 1, Report: 1, Last: board.NewChunkID(19, 1)}},
		{"a second with a run", liveFeed, &Second{
			Second: 1_800_000_001, Poll: true, SettingsVersion: 7, Online: 300, Watchers: 1_200_000, Report: 2000,
			First: 40, Last: 300, Chunks: []ChunkAt{{40, 129}, {300, 1}},
			Frame: &Frame{Tick: 12, Repair: true, Sections: []Section{{Chunk: 40, Width: board.Width4, Sequence: 128, Tiles: []Tile{{7, 3}}}}},
		}},
		{"a second with groups, an image and the largest numbers", liveFeed, &Second{
			Second: counterMax, SettingsVersion: counterMax, Online: counterMax, Watchers: counterMax, Report: counterMax,
			Groups: []board.GroupVersion{{ID: "abcd2345", Version: 3}, {ID: "zyxw7654", Version: counterMax}},
			First:  last, Last: last, Chunks: []ChunkAt{{last, counterMax}},
			Frame: &Frame{Repair: true, Sections: []Section{
				{Chunk: 0, Width: board.Width8, Sequence: 5, Tiles: goldenTiles(40, board.Width8)},
				{Chunk: last, Kind: SectionSet, Width: board.Width4, Sequence: counterMax, Image: goldenImage(board.Width4)},
			}},
		}},
	}
}

func secondRejects() []rejectCase {
	const head = "01 00 05 01 00 00 01" // up to the groups
	return []rejectCase{
		{"an empty second", liveFeed, []byte{}, whyShort},
		{"a second of another version", liveFeed, raw("02 00 05 01 00 00 01 00 00 00 00"), "a second of an unknown version"},
		{"a second with an unknown flag", liveFeed, raw("01 02 05 01 00 00 01 00 00 00 00"), whyFlag},
		{"a second above 63 bits", liveFeed, raw("01 00", uv(1<<63), "01 00 00 01 00 00 00 00"), "a time above 63 bits"},
		{"a second with a report of 0", liveFeed, raw("01 00 05 01 00 00 00 00 00 00 00"), "a report of 0"},
		{"a second with 65 groups", liveFeed, raw(head, "41", make([]byte, 2*65), "00 00 00"), "too many groups"},
		{"a second with a long group ID", liveFeed, raw(head, "01 09", []byte("abcdefghi"), "01 00 00 00"), "a text that is too long or not UTF-8"},
		{"a second without its list of chunks", liveFeed, raw(head, "00 00 00"), whyShort},
		{"a second with an invalid end of its range", liveFeed, raw(head, "00 00", uv(200), "00"), whyChunk},
		{"a second with a reversed range", liveFeed, raw(head, "00 02 01 00"), "a range that ends before it begins"},
		{"a second with a chunk before its range", liveFeed, raw(head, "00 02 03 01 0101"), "a chunk outside its range"},
		{"a second with a chunk after its range", liveFeed, raw(head, "00 02 03 02 0201 0201"), "a chunk outside its range"},
		{"a second with 401 chunks", liveFeed, raw(head, "00 00 00", uv(401), bytes.Repeat([]byte{1}, 2*401)), "too many chunks"},
		{"a second with an ordinary frame", liveFeed, raw(head, "00 00 00 00", "82 01 00 0100"), "not a repair frame"},
		{"a second with a cut frame", liveFeed, raw(head, "00 00 00 00", "83 01 01 08 0100"), whyBeyond},
	}
}

func secondValue(s *Second) object {
	groups := []object{}
	for _, g := range s.Groups {
		groups = append(groups, object{"id": g.ID, "version": u64(g.Version)})
	}
	v := object{
		"second": i64(s.Second), "poll": s.Poll, "settingsVersion": u64(s.SettingsVersion), "online": u64(s.Online), "watchers": u64(s.Watchers),
		"report": u64(s.Report), "groups": groups, "first": s.First, "last": s.Last, "chunks": chunksAtValue(s.Chunks),
	}
	if s.Frame != nil {
		_, v["frame"] = goldenValue(s.Frame)
	}
	return v
}

func TestGoldenSeconds(t *testing.T) {
	checkGolden(t, "seconds.json", secondCases())
	checkRejects(t, "second_rejects.json", secondRejects())
}

func FuzzDecodeSecond(f *testing.F) {
	for _, c := range secondCases() {
		f.Add(encodeAny(c.message))
	}
	for _, c := range secondRejects() {
		f.Add(c.bytes)
	}
	f.Fuzz(func(t *testing.T, b []byte) { checkDecoder(t, liveFeed, b) })
}
