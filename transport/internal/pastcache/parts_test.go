package pastcache

import (
	"bytes"
	"compress/gzip"
	"io"
	"math/rand/v2"
	"testing"

	"github.com/placed-board/placed/board"
)

// The quicker compression needs at least a bit for each byte. It must not make the download of plain pictures large.
func TestOnlyScatteredTilesSkipTheSearchForRepeats(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pictures := map[string]func(x, y int) int{
		"blank":     func(_, _ int) int { return 0 },
		"a flag":    func(x, _ int) int { return x / 17 },
		"stripes":   func(_, y int) int { return y / 5 },
		"scattered": func(_, _ int) int { return random.IntN(16) },
	}
	c := newCompressor()
	for _, width := range []board.Width{board.Width4, board.Width8} {
		var parts []*compressed
		var want []byte
		for name, colourAt := range pictures {
			var tiles board.Tiles
			for i := range tiles {
				tiles[i] = board.Colour(colourAt(i%board.ChunkSize, i/board.ChunkSize))
			}
			plain := tiles.AppendImage(nil, width)
			part := c.compress(plain)
			isPlain := name != "scattered"
			if hasRepeats(plain) != isPlain || isPlain && len(part.bytes) >= len(plain)/8 {
				t.Errorf("%s: %d bytes of %d; repeats: %v", name, len(part.bytes), len(plain), hasRepeats(plain))
			}
			parts = append(parts, &part)
			want = append(want, plain...)
		}
		reader, err := gzip.NewReader(bytes.NewReader(joinParts(parts)))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(reader); err != nil || !bytes.Equal(got, want) {
			t.Errorf("parts of both kinds do not unpack together: %v", err)
		}
	}
}
