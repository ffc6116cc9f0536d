package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/placed-board/placed/archive"
)

// How often progress is printed on a terminal and in a log, and the bar's width in characters.
const (
	barEvery  = 200 * time.Millisecond
	lineEvery = 10 * time.Second
	barWidth  = 30
)

// progressBar shows a command's progress. It redraws one line on a terminal, and prints periodic lines elsewhere.
type progressBar struct {
	out    io.Writer
	quiet  bool
	phase  archive.Phase
	begun  time.Time // when the phase began
	last   time.Time // when progress was last shown
	showed bool      // the line on the terminal is not empty
}

// show prints the progress if an update is due. Otherwise it is cheap.
func (b *progressBar) show(p archive.Progress) {
	now := time.Now()
	if b.quiet {
		return
	}
	if p.Phase != b.phase {
		b.clear()
		b.phase, b.begun, b.last = p.Phase, now, now
		return
	}
	every := lineEvery
	if terminal(b.out) {
		every = barEvery
	}
	if now.Sub(b.last) < every {
		return
	}
	b.last = now
	portion := 0.0
	if p.Total > 0 {
		portion = min(float64(p.Done)/float64(p.Total), 1)
	}
	left := ""
	if portion > 0.01 {
		left = ", " + time.Duration(float64(now.Sub(b.begun))*(1-portion)/portion).Round(time.Second).String() + " left"
	}
	if !terminal(b.out) {
		fmt.Fprintf(b.out, "%s: %3.0f%%%s\n", p.Phase, portion*100, left)
		return
	}
	full := int(portion * barWidth)
	fmt.Fprintf(bare(b.out), "\r%-8s [%s%s] %3.0f%%%-12s", p.Phase, strings.Repeat("#", full), strings.Repeat(".", barWidth-full), portion*100, left)
	b.showed = true
}

// clear empties the line for other output.
func (b *progressBar) clear() {
	if b.showed {
		fmt.Fprintf(bare(b.out), "\r%*s\r", barWidth+40, "")
		b.showed = false
	}
}

// terminal reports whether w is a terminal.
func terminal(w io.Writer) bool {
	file, ok := bare(w).(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
