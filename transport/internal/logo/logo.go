// Package logo turns a host's picture into an event's logo and icon.
// Only the pixels survive, so no script or metadata reaches players.
//
// Begin with Clean.
package logo

import (
	"bytes"
	"image"
	"image/png"

	"golang.org/x/image/draw"
	"golang.org/x/image/math/f64"

	"github.com/placed-board/placed/internal/imagefile"
)

// Sizes in pixels.
const (
	// A larger picture is scaled down, because every player loads it.
	widthMax  = 512
	heightMax = 256
	// IconSide is the width and height of an icon.
	IconSide = 192
)

// Clean returns a picture as a small, upright PNG. Of an animation, it takes the first frame.
// Errors say what the host should do.
func Clean(file []byte) ([]byte, error) {
	picture, err := imagefile.Decode(file, imagefile.NodeMemoryMax)
	if err != nil {
		return nil, err
	}
	original := picture.Size()
	size := original
	if size.X > widthMax || size.Y > heightMax {
		size = fit(size, image.Pt(widthMax, heightMax))
	}

	// The smooth scaler is too slow for a photo. So shrink that by a whole factor first, to at least twice the limit.
	timesTooLarge := max(original.X/widthMax, original.Y/heightMax)
	factor := max(1, timesTooLarge/2)
	medium := picture.Shrink(image.Pt(max(1, original.X/factor), max(1, original.Y/factor)))

	scaleX := float64(size.X) / float64(medium.Rect.Dx())
	scaleY := float64(size.Y) / float64(medium.Rect.Dy())
	scaling := f64.Aff3{scaleX, 0, 0, 0, scaleY, 0}
	small := image.NewRGBA(image.Rectangle{Max: size})
	// BiLinear.Scale would be faster, but needs a buffer of up to 16 MiB.
	draw.BiLinear.Transform(small, scaling, medium, medium.Rect, draw.Src, nil)
	return encode(small)
}

// Icon returns a logo in the middle of a transparent square, because browsers stretch icons of other shapes.
func Icon(logo []byte) ([]byte, error) {
	picture, err := png.Decode(bytes.NewReader(logo))
	if err != nil {
		return nil, err
	}
	icon := image.NewRGBA(image.Rect(0, 0, IconSide, IconSide))
	size := fit(picture.Bounds().Size(), icon.Rect.Max)
	scaler := draw.Interpolator(draw.BiLinear)
	if size.X >= 2*picture.Bounds().Dx() {
		scaler = draw.NearestNeighbor // keeps pixel art sharp
	}
	margin := icon.Rect.Max.Sub(size).Div(2)
	centred := image.Rectangle{Min: margin, Max: margin.Add(size)}
	scaler.Scale(icon, centred, picture, picture.Bounds(), draw.Src, nil)
	return encode(icon)
}

// fit returns the largest size of the same shape within a limit.
func fit(size, limit image.Point) image.Point {
	widerThanLimit := size.X*limit.Y > size.Y*limit.X // compares the shapes
	if widerThanLimit {
		return image.Pt(limit.X, max(1, size.Y*limit.X/size.X))
	}
	return image.Pt(max(1, size.X*limit.Y/size.Y), limit.Y)
}

func encode(picture image.Image) ([]byte, error) {
	var out bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestCompression}
	err := encoder.Encode(&out, picture)
	return out.Bytes(), err
}
