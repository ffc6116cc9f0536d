package transfer

import (
	"cmp"
	"fmt"
	"os"
	"regexp"

	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/imagefile"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/services/archive"
)

// Limits of an imported picture. A larger one is refused.
const (
	pictureBytesMax  = 100 << 20
	pictureMemoryMax = 2 << 30 // bytes; enough for imagefile.PixelsMax in every format
)

// pictureName matches the names of pictures. It includes formats that placed cannot read, so that they get the right advice.
var pictureName = regexp.MustCompile(`(?i)\.(png|gif|jpe?g|jfif|webp|avif|heic|bmp|tiff?|svg)$`)

// picture sets the picture to import, and the board's size and palette. It counts the pixels that are not in the palette.
func (c *ImportCommand) picture(config *archive.ImportConfig) (offPalette int, err error) {
	switch {
	case len(c.Files) > 1:
		return 0, terminal.Usagef("a board starts from one picture: name only that file. Add more with placed ctl stamp")
	case c.Origin != "" || c.Height != 0:
		return 0, terminal.Usagef("--origin and --height do not apply to a picture: crop it first, or scale it with --width")
	}
	s := &config.Settings
	if c.Palette != "" {
		if s.Palette, err = parse.PaletteFile(c.Palette); err != nil {
			return 0, err
		}
	}
	file, err := imagefile.Read(c.Files[0], pictureBytesMax)
	if err != nil {
		return 0, err
	}
	memory := memlimit.FromCgroup(os.DirFS("/"))
	if err := imagefile.CheckBudget(file, memory.PictureBytes()); err != nil {
		return 0, fmt.Errorf("%s: %w, or give the container more than its %v of memory", c.Files[0], err, memory)
	}
	picture, err := imagefile.Decode(file, pictureMemoryMax)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", c.Files[0], err)
	}
	s.Width = cmp.Or(c.Width, picture.Size().X)
	s.Height = imagefile.HeightAt(picture, s.Width)
	if err := s.Validate(); err != nil {
		return 0, terminal.Usagef("impossible board: %w. To scale the picture, use --width", err)
	}
	tiles, offPalette := imagefile.Tiles(picture, s.Width, s.Palette)
	config.Picture = &tiles
	return offPalette, nil
}
