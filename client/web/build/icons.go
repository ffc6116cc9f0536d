package main

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"os"
	"path/filepath"
)

// iconSides are the sides of the icons that the manifest names, in pixels.
var iconSides = []int{192, 512}

// writeIcons draws the four tiles of icon.svg as PNG files. They stay inside the safe zone, which launchers never crop.
func writeIcons(dir string) error {
	for _, side := range iconSides {
		var encoded bytes.Buffer
		if err := png.Encode(&encoded, icon(side)); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("icon-%d.png", side)), encoded.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}

func icon(side int) image.Image {
	palette := color.Palette{
		color.RGBA{0xf4, 0xf6, 0xfa, 0xff},
		color.RGBA{0xe5, 0, 0, 0xff},
		color.RGBA{0xe5, 0xd9, 0, 0xff},
		color.RGBA{0, 0x83, 0xc7, 0xff},
		color.RGBA{0x02, 0xbe, 0x01, 0xff},
	}
	img := image.NewPaletted(image.Rect(0, 0, side, side), palette)
	edge, tile, gap := side*22/100, side*26/100, side*4/100
	for i := range 4 {
		x, y := edge+(i%2)*(tile+gap), edge+(i/2)*(tile+gap)
		draw.Draw(img, image.Rect(x, y, x+tile, y+tile), image.NewUniform(palette[i+1]), image.Point{}, draw.Src)
	}
	return img
}
