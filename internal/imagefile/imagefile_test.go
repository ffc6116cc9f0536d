package imagefile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"image"
	"image/color"
	"image/color/palette"
	"image/gif"
	"image/jpeg"
	"image/png"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testjson"
)

// The page checks the same file. When this fails, placed ctl stamps other colours than the desk.
func TestTilesAreThoseOfThePage(t *testing.T) {
	var golden struct {
		Palette []board.PaletteEntry
		Cases   []struct {
			Width, Height int
			Dotted, Flat  bool
			TilesWide     int `json:"tiles_wide"`
			Colours       []int16
		}
	}
	file, _ := os.ReadFile("testdata/tiles.json")
	testjson.Decode(t, file, &golden)
	for _, c := range golden.Cases {
		picture := image.NewNRGBA(image.Rect(0, 0, c.Width, c.Height))
		for i := range c.Width * c.Height {
			x, y, noise := i%c.Width, i/c.Width, uint32(i+1)*0x9e3779b1
			if 2*x < c.Width {
				noise |= 1 << 31 // opaque
			}
			if !c.Dotted || x%3+y%3 == 0 {
				picture.SetNRGBA(x, y, color.NRGBA{R: uint8(noise), G: uint8(noise >> 8), B: uint8(noise >> 16), A: uint8(noise >> 24)})
			}
		}
		if c.Flat {
			picture = diamond(c.Width)
		}
		if got, _ := Tiles(pictureOf(picture), c.TilesWide, golden.Palette); !slices.Equal(got.Colours, c.Colours) {
			t.Errorf("%d pixels to %d tiles:\n got %v\nwant %v", c.Width, c.TilesWide, got.Colours, c.Colours)
		}
	}
}

func pictureOf(pixels *image.NRGBA) *Picture {
	return &Picture{stored: pixels.Rect.Max, frame: pixels.Rect, pixel: pixels.NRGBAAt}
}

func TestColoursKeepTheirHue(t *testing.T) {
	colours := board.DefaultPalette()
	nearest := matcher(colours)
	want := map[uint32]string{
		0xe74c3c: "red", 0x800000: "red", 0x000080: "blue", 0x1f3a5f: "light blue", 0x006400: "green",
		0x555555: "grey", 0x708090: "grey", 0x0d1117: "black", 0x000010: "black", 0xfffdd0: "white", // a slight tint is no hue
	}
	for _, e := range colours {
		want[uint32(e.RGB)] = e.Name
	}
	for rgb, name := range want {
		i, exact := nearest(color.NRGBA{R: uint8(rgb >> 16), G: uint8(rgb >> 8), B: uint8(rgb)})
		if colours[i].Name != name || exact != (uint32(colours[i].RGB) == rgb) {
			t.Errorf("#%06x became %s (exact: %t), want %s", rgb, colours[i].Name, exact, name)
		}
	}
}

// Each file has 32x32 pixels. Its quarters are white, red, blue, and transparent or else black. Later frames are green.
func TestFilesOfOtherPrograms(t *testing.T) {
	const white, black, red, blue = 0, 3, 5, 13
	for name, last := range map[string]int16{
		"lossy.webp": black, "progressive.jpg": black, "cmyk.jpg": black,
		"alpha.webp": board.Transparent, "animated.png": board.Transparent,
		"animated-lossy.webp": board.Transparent, "animated-lossless.webp": board.Transparent,
	} {
		file, _ := os.ReadFile("testdata/" + name)
		picture, err := Decode(file, NodeMemoryMax)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got, _ := Tiles(picture, 2, board.DefaultPalette()); !slices.Equal(got.Colours, []int16{white, red, blue, last}) {
			t.Errorf("%s: got %v", name, got.Colours)
		}
		for end := range file {
			Decode(file[:end], NodeMemoryMax) // must not panic
		}
	}
}

// A phone's photo must fit, and a progressive file of the same size must not exhaust a node's memory.
func TestMemoryDependsOnTheEncoding(t *testing.T) {
	for name, want := range map[string]float64{"progressive.jpg": 7.5, "cmyk.jpg": 8, "animated.png": 4.25} {
		file, _ := os.ReadFile("testdata/" + name)
		need := int64(32 * 32 * want)
		_, enough := Decode(file, need)
		if _, short := Decode(file, need-1); enough != nil || short == nil {
			t.Errorf("%s with %d bytes: %v; with one less: %v", name, need, enough, short)
		}
	}
}

// pngHeader returns the beginning of a PNG file, which has no pixels.
func pngHeader(width, height uint32, depth, colourType, interlaced byte) []byte {
	chunk := binary.BigEndian.AppendUint32([]byte("IHDR"), width)
	chunk = binary.BigEndian.AppendUint32(chunk, height)
	chunk = append(chunk, depth, colourType, 0, 0, interlaced)
	chunk = binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(chunk))
	return append([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x0d"), chunk...)
}

// A picture that exceeds its budget gets a small node killed.
func TestCheckBudget(t *testing.T) {
	const budget, rgba = 64 << 20, 6
	plain := pngHeader(4000, 3000, 8, rgba, 0)
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"12 megapixels":    {plain, ""},
		"48 megapixels":    {pngHeader(8000, 6000, 8, rgba, 0), "at most 13 megapixels"},
		"16 bits":          {pngHeader(4000, 3000, 16, rgba, 0), "at most 6 megapixels"},
		"interlaced":       {pngHeader(4000, 3000, 8, rgba, 1), "at most 6 megapixels"},
		"a single row":     {pngHeader(12e6, 1, 8, rgba, 0), "at most 4 megapixels"},
		"a large file":     {append(plain, make([]byte, 4<<20)...), "at most 9 megapixels"},
		"a huge file":      {append(plain, make([]byte, 14<<20)...), "about 1000x500"},
		"GIF":              {[]byte("GIF89a\x00\x20\x00\x10\x00\x00\x00"), "at most 27 megapixels"},
		"no picture":       {[]byte("<svg/>"), ""},
		"a picture of 0x0": {[]byte("GIF89a\x00\x00\x00\x00\x00\x00\x00"), ""},
	} {
		err := CheckBudget(c.file, budget)
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
		if err := CheckBudget(c.file, math.MaxInt64); err != nil {
			t.Errorf("%s without a limit: %v", name, err)
		}
	}
}

// exif returns the segment of a JPEG file that has its orientation.
func exif(orientation string) []byte {
	return []byte("\xff\xe1\x00\x1eExif\x00\x00MM\x00*\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00" + orientation + "\x00\x00")
}

func FuzzOrientation(f *testing.F) {
	segment := exif("\x06")
	for end := range len(segment) + 1 {
		f.Add(segment[:end])
	}
	f.Fuzz(func(_ *testing.T, file []byte) { orientationOf(file, "jpeg") })
}

func TestDecode(t *testing.T) {
	// The top left quarter is white, and the rest black.
	picture := image.NewPaletted(image.Rect(0, 0, 16, 16), palette.WebSafe)
	for i := range 64 {
		picture.Set(i%8, i/8, color.White)
	}
	var asPNG, asGIF, asJPEG, frame bytes.Buffer
	png.Encode(&asPNG, picture)
	gif.Encode(&asGIF, picture, nil)
	jpeg.Encode(&asJPEG, picture, nil)
	gif.EncodeAll(&frame, &gif.GIF{
		Image: []*image.Paletted{picture.SubImage(image.Rect(8, 0, 16, 16)).(*image.Paletted)}, Delay: []int{0}, Config: image.Config{Width: 16, Height: 16},
	})
	turned := func(orientation string) []byte {
		return slices.Insert(slices.Clone(asJPEG.Bytes()), 2, exif(orientation)...)
	}
	const white, black, none = 0, 3, board.Transparent
	for name, c := range map[string]struct {
		file []byte
		want []int16 // of the quarters
	}{
		"PNG":                 {asPNG.Bytes(), []int16{white, black, black, black}},
		"GIF":                 {asGIF.Bytes(), []int16{white, black, black, black}},
		"a small first frame": {frame.Bytes(), []int16{none, black, none, black}},
		"JPEG":                {asJPEG.Bytes(), []int16{white, black, black, black}},
		"upside down":         {turned("\x03"), []int16{black, black, black, white}},
		"turned left":         {turned("\x06"), []int16{black, white, black, black}},
		"turned right":        {turned("\x08"), []int16{black, black, white, black}},
	} {
		decoded, err := Decode(c.file, NodeMemoryMax)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got, _ := Tiles(decoded, 2, board.DefaultPalette()); !slices.Equal(got.Colours, c.want) {
			t.Errorf("%s: got %v, want %v", name, got.Colours, c.want)
		}
	}
	for file, want := range map[string]string{
		"\x00\x00\x00\x18ftypheic":           "HEIC",
		"\x00\x00\x00\x18ftypavif":           "AVIF",
		"<svg/>":                             "not a PNG",
		asPNG.String()[:asPNG.Len()-20]:      "damaged",
		"GIF89a\xff\xff\xff\xff\x00\x00\x00": "65535x65535 pixels",
	} {
		if _, err := Decode([]byte(file), NodeMemoryMax); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
