package transfer

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/services/archive"
)

// How often progress is printed on a terminal and in a log, and the bar's width in characters.
const (
	barEvery  = 200 * time.Millisecond
	lineEvery = 10 * time.Second
	barWidth  = 30
)

// progressBar shows a command's progress. It redraws one line on a terminal, and prints periodic lines elsewhere.
type progressBar struct {
	out   io.Writer
	quiet bool
	phase archive.Phase
	start time.Time // when the phase began
	last  time.Time // when progress was last shown
	drawn bool      // the line on the terminal is not empty
}

// show prints the progress if an update is due. Otherwise it is cheap.
func (b *progressBar) show(p archive.Progress) {
	now := time.Now()
	if b.quiet {
		return
	}
	if p.Phase != b.phase {
		b.clear()
		b.phase, b.start, b.last = p.Phase, now, now
		return
	}
	every := lineEvery
	if terminal.IsTerminal(b.out) {
		every = barEvery
	}
	if now.Sub(b.last) < every {
		return
	}
	b.last = now
	fraction := 0.0
	if p.Total > 0 {
		fraction = min(float64(p.Done)/float64(p.Total), 1)
	}
	left := ""
	if fraction > 0.01 {
		left = ", " + time.Duration(float64(now.Sub(b.start))*(1-fraction)/fraction).Round(time.Second).String() + " left"
	}
	if !terminal.IsTerminal(b.out) {
		fmt.Fprintf(b.out, "%s: %3.0f%%%s\n", p.Phase, fraction*100, left)
		return
	}
	full := int(fraction * barWidth)
	fmt.Fprintf(terminal.Raw(b.out), "\r%-8s [%s%s] %3.0f%%%-12s", p.Phase, strings.Repeat("#", full), strings.Repeat(".", barWidth-full), fraction*100, left)
	b.drawn = true
}

// showCopy is show for a backup.Progress.
func (b *progressBar) showCopy(phase string, done, total int64) {
	b.show(archive.Progress{Phase: archive.Phase(phase), Done: done, Total: total})
}

// clear empties the line for other output.
func (b *progressBar) clear() {
	if b.drawn {
		fmt.Fprintf(terminal.Raw(b.out), "\r%*s\r", barWidth+40, "")
		b.drawn = false
	}
}
