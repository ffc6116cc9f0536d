// Package logo turns a host's picture into an event's logo and icon. Only the pixels survive, so no script or metadata reaches players.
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

// Clean returns a picture as a small, upright PNG. Of an animation it takes the first frame. Errors say what the host should do.
func Clean(file []byte) ([]byte, error) {
	picture, err := imagefile.Decode(file, imagefile.NodeMemoryMax)
	if err != nil {
		return nil, err
	}
	limit := image.Pt(widthMax, heightMax)
	size := picture.Size()
	if size.X > limit.X || size.Y > limit.Y {
		size = fit(size, limit)
	}
	// The smooth scaler is too slow for a photo, so shrink that by a whole factor first.
	factor := max(1, max(picture.Size().X/widthMax, picture.Size().Y/heightMax)/2)
	medium := picture.Shrink(image.Pt(max(1, picture.Size().X/factor), max(1, picture.Size().Y/factor)))
	small := image.NewRGBA(image.Rectangle{Max: size})
	scaleX, scaleY := float64(size.X)/float64(medium.Rect.Dx()), float64(size.Y)/float64(medium.Rect.Dy())
	// Scale would be faster, but needs a buffer of up to 16 MiB.
	draw.BiLinear.Transform(small, f64.Aff3{scaleX, 0, 0, 0, scaleY, 0}, medium, medium.Rect, draw.Src, nil)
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
	scaler.Scale(icon, image.Rectangle{Max: size}.Add(icon.Rect.Max.Sub(size).Div(2)), picture, picture.Bounds(), draw.Src, nil)
	return encode(icon)
}

// fit returns the largest size of the same shape within a limit.
func fit(size, limit image.Point) image.Point {
	if size.X*limit.Y > size.Y*limit.X {
		return image.Pt(limit.X, max(1, size.Y*limit.X/size.X))
	}
	return image.Pt(max(1, size.X*limit.Y/size.Y), limit.Y)
}

func encode(picture image.Image) ([]byte, error) {
	var out bytes.Buffer
	err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, picture)
	return out.Bytes(), err
}
