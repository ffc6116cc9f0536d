package parse

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
)

// PxlsInfo is what the /info of a Pxls site says about its board.
type PxlsInfo struct {
	Palette       []board.PaletteEntry
	Width, Height int // in tiles; 0 if the file does not say
}

// PxlsInfoFile reads the /info of a Pxls site. It also reads any other palette, as PaletteFile does.
func PxlsInfoFile(path string) (PxlsInfo, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return PxlsInfo{}, fmt.Errorf("palette: %w", err)
	}
	info, err := parsePxlsInfo(text)
	if err != nil {
		return PxlsInfo{}, terminal.Usagef("palette %s: %w", path, err)
	}
	return info, nil
}

func parsePxlsInfo(text []byte) (info PxlsInfo, err error) {
	info.Palette, err = parsePalette(text)
	if err != nil {
		return info, err
	}
	var size struct{ Width, Height json.RawMessage }
	_ = json.Unmarshal(text, &size) // a palette that is not a JSON object has no size
	info.Width, err = parseSide("width", size.Width)
	if err != nil {
		return info, err
	}
	info.Height, err = parseSide("height", size.Height)
	return info, err
}

// parseSide reads a width or a height, which may be in quotes. It returns 0 for a missing one.
func parseSide(name string, value json.RawMessage) (int, error) {
	if value == nil {
		return 0, nil
	}
	tiles, err := strconv.ParseFloat(strings.Trim(string(value), `" `), 64)
	if err != nil || tiles < 1 || tiles > math.MaxInt32 || tiles != math.Trunc(tiles) {
		return 0, fmt.Errorf("%s cannot be %s: write a whole number of tiles", name, value)
	}
	return int(tiles), nil
}
