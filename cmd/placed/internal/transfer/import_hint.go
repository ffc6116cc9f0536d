package transfer

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/services/archive"
)

// A CSV history includes neither the board's size nor its palette.
// importHint prints the import flags that recreate the board, and writes the palette to a separate file.

// extentWriter is a writer that records the board size that its CSV rows (in the 2017 format) need.
type extentWriter struct {
	w             io.Writer
	rest          []byte // an incomplete row from earlier writes
	width, height int
}

// Write implements io.Writer.
func (e *extentWriter) Write(b []byte) (int, error) {
	n, err := e.w.Write(b)
	for rows := b[:n]; len(rows) > 0; {
		end := bytes.IndexByte(rows, '\n')
		if end < 0 {
			e.rest = append(e.rest, rows...)
			break
		}
		row := rows[:end]
		if len(e.rest) > 0 {
			row = append(e.rest, row...)
			e.rest = row[:0]
		}
		e.row(row)
		rows = rows[end+1:]
	}
	return n, err
}

// row looks at the last three columns: x, y and the colour. Names may hold commas.
func (e *extentWriter) row(row []byte) {
	colour := bytes.LastIndexByte(row, ',')
	y := bytes.LastIndexByte(row[:max(colour, 0)], ',')
	x := bytes.LastIndexByte(row[:max(y, 0)], ',')
	if x < 0 {
		return
	}
	col, errX := strconv.Atoi(string(row[x+1 : y]))
	line, errY := strconv.Atoi(string(row[y+1 : colour]))
	if errX == nil && errY == nil { // else it is the header
		e.width, e.height = max(e.width, col+1), max(e.height, line+1)
	}
}

// importHint prints the import command that recreates the exported board, unless no flags are needed. A board that has shrunk gets the size
// that holds all its rows.
func (c *ExportCommand) importHint(s *terminal.Streams, settings *board.Settings, rows *extentWriter) {
	standard := archive.Shape2017.Layout()
	width, height := max(settings.Width, rows.width), max(settings.Height, rows.height)
	customPalette := !slices.Equal(settings.Palette, standard.Palette)
	if rows.width == 0 || width == standard.Width && height == standard.Height && !customPalette {
		return
	}
	file, palette := c.Out, ""
	if file == "-" {
		file = "FILE"
	}
	if customPalette {
		palette = " --palette PALETTE"
		if c.Out != "-" {
			path := csvSuffix.ReplaceAllString(c.Out, "") + ".palette.json"
			if err := writePalette(path, settings.Palette); err != nil {
				fmt.Fprintf(s.Err, "the board's %d colours are not written: %v\n", len(settings.Palette), err)
			} else {
				palette = " --palette " + terminal.ShellQuote(path)
			}
		}
	}
	fmt.Fprintf(s.Err, "to recreate this board: placed import --width %d --height %d%s %s\n", width, height, palette, terminal.ShellQuote(file))
	if customPalette && c.Out == "-" {
		fmt.Fprintf(s.Err, "to get a PALETTE file with its %d colours, export to a file with -o\n", len(settings.Palette))
	}
}

// csvSuffix matches the extension of a history file.
var csvSuffix = regexp.MustCompile(`(?i)(\.csv)?(\.gz)?$`)

// writePalette writes the palette as JSON. The user did not choose the path, so it never overwrites different content.
func writePalette(path string, palette []board.PaletteEntry) error {
	text, err := json.MarshalIndent(palette, "", "\t")
	if err != nil {
		return err
	}
	text = append(text, '\n')
	switch old, err := os.ReadFile(path); {
	case err == nil && bytes.Equal(old, text):
		return nil
	case err == nil:
		return fmt.Errorf("%s exists, with other content", path)
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return writeFile(path, func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	})
}
