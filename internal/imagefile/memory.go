package imagefile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"image/color"
)

// What reading a picture takes besides its pixels.
const (
	resultBytes = 12 << 20 // the logo or the tiles that are made of it
	fileCopies  = 4        // the file, the buffers in which it arrived, and the copies that WebP needs
)

// CheckBudget refuses a picture if its file, its pixels and its result would take more than budget bytes.
// It reads only the header. It leaves all other faults to Decode.
func CheckBudget(file []byte, budget int64) error {
	config, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || config.Width == 0 || config.Height == 0 {
		return nil
	}
	pixelsMax := pixelsThatFit(file, format, config, max(0, budget-resultBytes-fileCopies*int64(len(file))))
	if pixelsMax == PixelsMax {
		return nil
	}
	return checkPixels(config, pixelsMax)
}

// pixelsThatFit returns how many pixels of a file's encoding fit into memoryMax bytes, up to PixelsMax.
func pixelsThatFit(file []byte, format string, config image.Config, memoryMax int64) int64 {
	return int64(min(PixelsMax, float64(memoryMax)/bytesPerPixel(file, format, config)))
}

// checkPixels refuses a picture with more than pixelsMax pixels.
func checkPixels(config image.Config, pixelsMax int64) error {
	if int64(config.Width)*int64(config.Height) <= pixelsMax {
		return nil
	}
	size := fmt.Sprintf("the picture has %dx%d pixels", config.Width, config.Height)
	if pixelsMax < 2e6 {
		return fmt.Errorf("%s: scale it down to about 1000x500, and save it as PNG", size)
	}
	return fmt.Errorf("%s: scale it down to at most %d megapixels", size, pixelsMax/1e6)
}

// bytesPerPixel estimates the memory that decoding takes. It needs a file whose header image.DecodeConfig has read.
func bytesPerPixel(file []byte, format string, config image.Config) float64 {
	switch format {
	case "jpeg":
		return jpegBytesPerPixel(file, config)
	case "png":
		return pngBytesPerPixel(file, config)
	case "gif":
		return 2
	}
	return 6.5 // WebP: lossy colours, and an alpha channel that is decoded as a whole picture
}

// pngBytesPerPixel is about 1 for a file with a palette, 4 for most others, and up to 16.
func pngBytesPerPixel(file []byte, config image.Config) float64 {
	const (
		depthAt, colourTypeAt, interlacedAt = 24, 25, 28
		paletted                            = 3
		rowBuffers                          = 2 // they matter only in a picture of very few rows
	)
	size := 4.0
	switch {
	case file[colourTypeAt] == paletted:
		size = 1
	case file[depthAt] == 16:
		size = 8
	}
	if file[interlacedAt] != 0 {
		size *= 2 // the passes, and the whole picture
	}
	return size * float64(config.Height+rowBuffers) / float64(config.Height)
}

// jpegBytesPerPixel is 1.5 for a phone's photo, and up to 24 for a progressive file in CMYK.
func jpegBytesPerPixel(file []byte, config image.Config) float64 {
	const (
		baseline, extended, progressive = 0xc0, 0xc1, 0xc2 // the markers of a frame's header
		componentsAt, componentBytes    = 10, 3
		worst                           = 24
	)
	rest := file[2:]
	for len(rest) > componentsAt && rest[0] == 0xff && rest[1] > progressive && rest[1] != 0xff {
		rest = rest[min(len(rest), 2+int(binary.BigEndian.Uint16(rest[2:]))):]
	}
	isFrame := len(rest) > componentsAt && rest[0] == 0xff && bytes.Contains([]byte{baseline, extended, progressive}, rest[1:2])
	if !isFrame || len(rest) < componentsAt+componentBytes*int(rest[componentsAt-1]) {
		return worst
	}
	samples, most := 0, 1
	for i := range int(rest[componentsAt-1]) {
		factors := int(rest[componentsAt+componentBytes*i+1]) // horizontal and vertical, in four bits each
		n := (factors >> 4) * (factors & 0xf)
		samples, most = samples+n, max(most, n)
	}
	size := float64(samples) / float64(most)
	if rest[1] == progressive {
		size *= 5 // the decoder also keeps a coefficient of four bytes for each sample
	}
	if config.ColorModel == color.CMYKModel || config.ColorModel == color.RGBAModel {
		size += 4 // the decoder converts these into a copy
	}
	return size
}
