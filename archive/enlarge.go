package archive

import "image"

// enlarge draws each pixel as a square of scale by scale pixels. For a scale below 2, it returns img itself.
func enlarge(img *image.Paletted, scale int) *image.Paletted {
	if scale < 2 {
		return img
	}
	r := image.Rectangle{Min: img.Rect.Min.Mul(scale), Max: img.Rect.Max.Mul(scale)}
	out := image.NewPaletted(r, img.Palette)
	for y := range r.Dy() {
		from, to := img.Pix[y/scale*img.Stride:], out.Pix[y*out.Stride:]
		for x := range r.Dx() {
			to[x] = from[x/scale]
		}
	}
	return out
}
