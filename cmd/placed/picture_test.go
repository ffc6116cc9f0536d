package main

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// writePicture draws rows of letters as a PNG file: red, blue, white, and a navy that the palette lacks. Other pixels are transparent.
func writePicture(t *testing.T, rows ...string) string {
	t.Helper()
	colours := map[rune]color.NRGBA{'r': {0xe5, 0, 0, 0xff}, 'b': {0, 0, 0xea, 0xff}, 'w': {0xff, 0xff, 0xff, 0xff}, 'n': {0x18, 0x18, 0xc8, 0xff}}
	picture := image.NewNRGBA(image.Rect(0, 0, len(rows[0]), len(rows)))
	for y, row := range rows {
		for x, letter := range row {
			picture.SetNRGBA(x, y, colours[letter])
		}
	}
	var file bytes.Buffer
	if err := png.Encode(&file, picture); err != nil {
		t.Fatal(err)
	}
	return tempFile(t, "picture.png", file.String())
}

// wantRow compares the colours, kinds and users of the tiles to the right of a point.
func wantRow(t *testing.T, url string, x, y int, want ...string) {
	t.Helper()
	var got []string
	for i := range want {
		tile, err := (&client.API{URL: url}).Tile(t.Context(), x+i, y)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, strings.TrimSpace(fmt.Sprint(tile.Colour, " ", tile.Kind, " ", tile.User)))
	}
	wantList(t, "tiles", got, want...)
}

func TestImportAPicture(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	row := strings.Repeat("r", 99) + "rn.w"
	path := writePicture(t, row, row)
	wantExit(t, runPlaced(t.Context(), "import", path, "--width", "20000"), 2, "use --width")
	wantExit(t, runPlaced(t.Context(), "import", path, path), 2, "one picture")
	failsWith(t, runPlaced(t.Context(), "import", tempFile(t, "logo.svg", "<svg/>")), "not a PNG")
	r := runPlaced(t.Context(), "import", path, "--quiet", "--palette-file", tempFile(t, "colours.txt", "#ffffff\n#0000ea\n#e50000\n"))
	wantContains(t, r.stdout+r.stderr, "103x2 tiles; 2 pixels not in the palette")
	s := startServe(t)
	wantRow(t, s.board, 99, 1, "2 import picture", "1 import picture", "0", "0")
	s.verify()
}

// An operator previews a stamp, is told what to do if it does not fit, and stamps it on a closed board.
func TestCtlStamp(t *testing.T) {
	s := startServe(t, "--width", "200", "--height", "100")
	s.mustCtl("settings", "set", "--frozen")
	logo, preview := writePicture(t, "rrnn..", "rrnn.."), filepath.Join(t.TempDir(), "preview.png")
	failsWith(t, s.ctl("stamp", logo, "--at", "0,0", "--width", "300", "--yes"), "the board has only 200x100", "at most 200")
	failsWith(t, s.ctl("stamp", logo, "--at", "198,5", "--yes"), "sticks out", "(194,5)")
	failsWith(t, s.ctl("stamp", writePicture(t, "."), "--at", "0,0", "--yes"), "transparent")
	wantExit(t, s.ctl("stamp", logo, "--at", "0,0", "--png", logo), 2, "overwrite")

	stamp := []string{"stamp", logo, "--at", "99,49", "--width", "3", "--protect"}
	wantContains(t, s.mustCtl(append(stamp, "--png", preview)...).stdout, "2 tiles would change", "the colour of 1 tile", "3x1 area at (99,49)", "--yes")
	wantRow(t, s.board, 99, 49, "0")
	var job board.Job
	for range 2 { // the second time, the area is protected already
		s.ctlJSON(&job, append(stamp, "--yes", "--wait")...)
	}
	wantRow(t, s.board, 99, 49, "5 stamp moderator", "13 stamp moderator", "0")
	if got := s.settings("get").Protected; len(got) != 1 || got[0] != job.Rect {
		t.Errorf("the protected areas are %v, want %v", got, job.Rect)
	}
	wantContains(t, s.mustCtl("rollback", "--undo", job.ID, "--png", preview).stdout, "stays protected")
	s.verify()
}

// A stamp returns when a troll is rolled back, and only hosts may undo it. One of the two nodes does not own the jobs.
func TestStampOnTheDesk(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	n := nodes[0]
	hedy, mo := n.staff("Hedy", board.RoleHost), n.staff("Mo", board.RoleModerator)
	picture := base64.StdEncoding.EncodeToString([]byte(readText(t, writePicture(t, "r"))))
	var job board.Job
	for x, node := range nodes {
		eventually(t, "the role to arrive", func() bool { return hedy.at(node).desk("GET", "/", "").status == 200 })
		job = decodeReply[board.Job](hedy.at(node).desk("POST", "/stamp", fmt.Sprintf(`{"picture":%q,"x":%d,"dry_run":false}`, picture, x)).want(202))
		hedy.awaitJobs()
	}
	n.player("troll").paint(0, 0, 3)
	mo.desk("POST", "/rollback", `{"user":"troll","since_ms":1,"dry_run":false}`).want(202)
	mo.awaitJobs()
	wantRow(t, n.url, 0, 0, "5 stamp moderator", "5 stamp moderator")

	undo := fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job.ID)
	mo.desk("POST", "/rollback", undo).want(403, "ask a host")
	job = decodeReply[board.Job](hedy.desk("POST", "/rollback", undo).want(202))
	mo.desk("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job.ID)).want(403, "ask a host")
	hedy.awaitJobs()
	wantRow(t, n.url, 0, 0, "5 stamp moderator", "0 rollback moderator")
}
