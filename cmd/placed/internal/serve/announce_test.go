package serve

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/test/kit/testfile"
)

func TestServeWarnsOfForgottenFlags(t *testing.T) {
	for flags, want := range map[string]string{
		"":                                  "",
		"--store cassandra --create-schema": "",
		"--gossip-listen 127.0.0.1:7946":    "",
		"--gossip-listen 192.0.2.1:7946 --remote-listen 192.0.2.1:77": "",
		"--edge-of 192.0.2.1:7947 --advertise 192.0.2.2":              "",
		"--remote-listen 192.0.2.1:7947":                              "add --gossip-listen",
		"--gossip-listen 192.0.2.1:7946":                              "Set --remote-listen",
	} {
		var command Command
		if _, err := kong.Must(&command).Parse(strings.Fields(flags)); err != nil { // only parses: nothing is started
			t.Fatal(err)
		}
		if got := strings.Join(command.forgottenFlags(), "\n"); want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
	}
}

// A listener on one address cannot be reached as localhost.
func TestServePrintsAnAddressThatWorks(t *testing.T) {
	for address, want := range map[string]string{"127.0.0.1": "localhost", "::1": "localhost", "::": "localhost", "127.0.0.2": "127.0.0.2", "192.0.2.1": "192.0.2.1"} {
		if got := boardHosts(netip.MustParseAddr(address))[0]; got != want {
			t.Errorf("listening on %s: got %s first, want %s", address, got, want)
		}
	}
}

// TestServeWarnsOfFlagsForANewBoard: a board that exists keeps its size, and serve warns about that.
func TestServeWarnsOfFlagsForANewBoard(t *testing.T) {
	current := board.DefaultSettings()
	current.Width, current.CooldownMs = 300, 90_000
	for _, c := range []struct {
		command Command
		want    string
	}{
		{Command{Width: 300, Height: 1000, Cooldown: 90 * time.Second, RegionSize: 100}, ""},
		{Command{Width: 1000, Height: 1000, Cooldown: 5 * time.Minute, RegionSize: 100}, ""},
		{Command{Width: 500, Height: 400, Cooldown: time.Second, RegionSize: 200}, "--width, --height, --cooldown, --region-size changed nothing"},
	} {
		var out strings.Builder
		c.command.warnIgnoredFlags(&terminal.Streams{Err: &out}, current)
		if got := out.String(); c.want == "" && got != "" || !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, want %q", c.command, got, c.want)
		}
	}
}

// An existing board keeps its palette, and serve warns if --palette-file has other colours.
func TestServeWarnsOfAnotherPalette(t *testing.T) {
	current := board.DefaultSettings()
	var err error
	current.Palette, err = parse.PaletteFile(testfile.Temp(t, "two.hex", "ffffff\n000000\n"))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{"ffffff\n000000\n": false, "ffffff\nff0000\n": true} {
		var out strings.Builder
		command := Command{Width: 1000, Height: 1000, RegionSize: 100, PaletteFile: testfile.Temp(t, "palette.hex", text)}
		command.warnIgnoredFlags(&terminal.Streams{Err: &out}, current)
		if got := strings.Contains(out.String(), "--palette-file"); got != want {
			t.Errorf("%q on an existing board: got the warning %q", text, &out)
		}
	}
}
