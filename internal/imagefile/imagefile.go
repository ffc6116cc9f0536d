// Package imagefile decodes hosts' pictures, and turns them into tiles. Begin with Decode.
package imagefile

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	_ "image/gif"  // registers the format
	_ "image/jpeg" // registers the format
	_ "image/png"  // registers the format
	"io"
	"os"
)

// Limits of a picture. A larger one is refused before it is decoded.
const (
	// PixelsMax is the same in the page. Photos of phones fit.
	PixelsMax = 64_000_000
	// NodeMemoryMax is the number of bytes that a node, which also serves players, spends on a picture's pixels.
	// A memory limit may allow less; see CheckBudget.
	NodeMemoryMax = 400 << 20
)

var errDamaged = errors.New("the picture is damaged, or uses a rare variant of its format: save it again as PNG")

// Read returns the content of a picture's file, unless it has more than bytesMax.
func Read(path string, bytesMax int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	file, err := io.ReadAll(io.LimitReader(f, bytesMax+1))
	if int64(len(file)) > bytesMax {
		return nil, fmt.Errorf("%s is larger than %d MB: scale the picture down", path, bytesMax>>20)
	}
	return file, err
}

// Decode returns a picture upright, as a browser shows it. Of an animation it takes the first frame. It ignores colour profiles.
// It refuses a picture whose pixels would take more than memoryMax bytes. Errors say what the host should do.
func Decode(file []byte, memoryMax int64) (*Picture, error) {
	config, format, err := image.DecodeConfig(bytes.NewReader(file))
	switch {
	case errors.Is(err, image.ErrFormat):
		return nil, formatFault(file)
	case err != nil || config.Width == 0 || config.Height == 0:
		return nil, errDamaged
	}
	if err := checkPixels(config, pixelsThatFit(file, format, config, memoryMax)); err != nil {
		return nil, err
	}
	picture := &Picture{stored: image.Pt(config.Width, config.Height), turn: orientationOf(file, format)}
	if format == "webp" {
		if picture.decodeWebP(file) != nil {
			return nil, errDamaged
		}
		return picture, nil
	}
	decoded, _, err := image.Decode(bytes.NewReader(file))
	if err != nil || decoded.Bounds().Empty() {
		return nil, errDamaged
	}
	picture.frame, picture.pixel = decoded.Bounds(), pixelsOf(decoded)
	return picture, nil
}

// formatFault says what to do with a file of another format, and names the common ones.
func formatFault(file []byte) error {
	const fault = "the file is not a PNG, JPEG, GIF or WebP picture"
	holds := func(text string) bool { return bytes.Contains(file[:min(len(file), 1024)], []byte(text)) }
	switch {
	case holds("ftypavi"):
		return errors.New(fault + ", but AVIF: export it as PNG or JPEG")
	case holds("ftyphei"), holds("ftypmif1"):
		return errors.New(fault + ", but HEIC, as phones save photos: export it as JPEG")
	case holds("<svg"):
		return errors.New(fault + ", but SVG: export it as PNG")
	}
	return errors.New(fault + ": save it in one of these formats")
}
