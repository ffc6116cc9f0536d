package main

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestBusyPortCreatesNoBoard: after a start has failed on a busy port, the next start still chooses the board's size.
func TestBusyPortCreatesNoBoard(t *testing.T) {
	t.Parallel()
	taken, takenForUDP := testport.Listen(t).Addr().String(), testport.Command.Free(t)
	udp, err := net.ListenPacket("udp", takenForUDP)
	if err != nil {
		t.Fatal(err)
	}
	defer udp.Close()
	dir, twice := filepath.Join(t.TempDir(), "data"), testport.Command.Free(t)
	start := slices.Concat(freePorts, []string{
		"--data-dir", dir, "--gossip-listen=127.0.0.1:0", "--remote-listen=127.0.0.1:0",
	})
	for _, busy := range [][]string{ // the last flag is to blame
		{"--listen", taken},
		{"--admin-listen", taken},
		{"--gossip-listen", taken},
		{"--gossip-listen", takenForUDP},
		{"--remote-listen", taken},
		{"--listen", twice, "--remote-listen", twice},
	} {
		flag, address := busy[len(busy)-2], busy[len(busy)-1]
		failsWith(t, runPlaced(t.Context(), slices.Concat(start, busy)...), address+" is in use", "with "+flag)
		if _, err := os.Stat(backup.DataDir{Dir: dir}.Board()); err == nil {
			t.Fatalf("%v has created a board", busy)
		}
	}
	if got := startServe(t, "--data-dir", dir, "--width=30").settings("get").Width; got != 30 {
		t.Errorf("got the width %d, want 30", got)
	}
}
