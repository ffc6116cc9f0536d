package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/placed-board/placed/board"
)

// atTerminal runs do with a terminal as standard input, on which a line has been typed.
func atTerminal(t *testing.T, typed string, do func()) {
	t.Helper()
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer keyboard.Close()
	number, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	if err == nil {
		err = unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	if _, err := io.WriteString(keyboard, typed+"\n"); err != nil {
		t.Fatal(err)
	}
	defer func(stdin *os.File) { os.Stdin = stdin }(os.Stdin)
	os.Stdin = terminal
	do()
}

// TestClearNeedsConfirmation: on a terminal, clear needs confirmation or --yes. In a script it needs neither.
func TestClearNeedsConfirmation(t *testing.T) {
	s := startServe(t, "--width", "50", "--height", "50", "--cooldown", "0s", "--store", "mem")
	paintTile := func() {
		t.Helper()
		s.paint("ann", 0, 2)
		eventually(t, "the tile on the board", func() bool { return strings.HasPrefix(s.ctl("clear", "0,0,9,9", "--dry-run").stdout, "1 tile would") })
	}
	paintTile()
	atTerminal(t, "no", func() {
		if r := s.ctl("clear", "0,0,9,9", "--wait"); r.code == 0 || !strings.Contains(r.stderr, "1 tile would") || !strings.Contains(r.stderr, "not confirmed") {
			t.Errorf("answering no: got %+v, want a question and a refusal", r)
		}
	})
	if got := s.colours(1); !slices.Equal(got, []board.Colour{2}) {
		t.Errorf("after answering no: got colours %v, want [2]", got)
	}
	wantCleared := func(what string, r result) {
		t.Helper()
		if got := s.colours(1); r.code != 0 || !slices.Equal(got, []board.Colour{0}) {
			t.Errorf("%s: got %+v and colours %v, want the tile cleared", what, r, got)
		}
	}
	atTerminal(t, "yes", func() { wantCleared("yes", s.ctl("clear", "0,0,9,9", "--wait")) })
	paintTile()
	atTerminal(t, "no", func() { wantCleared("--yes", s.ctl("clear", "0,0,9,9", "--wait", "--yes")) })
	paintTile()
	null, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	defer func(stdin *os.File) { os.Stdin = stdin }(os.Stdin)
	os.Stdin = null
	wantCleared("a script", s.ctl("clear", "0,0,9,9", "--wait"))
}
