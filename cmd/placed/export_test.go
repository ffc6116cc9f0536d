package main

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"image"
	"image/gif"
	"image/png"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/test/kit/testjson"
)

// importSmallBoard imports a small history and returns the data directory and the rows by time.
func importSmallBoard(t *testing.T) (dir string, rows []string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "data")
	for i := range 300 {
		rows = append(rows, fmt.Sprintf("%d,user%d,%d,%d,%d", 1490991480000+i*1000, i%7, i%150, i%90, i%16))
	}
	mustRun(t, "import", "--data-dir", dir, "--quiet", writeHistory(t, rows...))
	return dir, rows
}

// TestExportOfAStoppedBoard: what was imported comes out again, whole and in parts.
func TestExportOfAStoppedBoard(t *testing.T) {
	dir, rows := importSmallBoard(t)
	export := func(args ...string) result {
		return runPlaced(t.Context(), append([]string{"export", "--data-dir", dir}, args...)...)
	}
	want := "ts,user,x_coordinate,y_coordinate,color\n" + strings.Join(rows, "\n") + "\n"
	if r := export("--names"); r.code != 0 || r.stdout != want {
		t.Errorf("to standard output: %+v", r)
	}
	if r := export(); r.code != 0 || strings.Contains(r.stdout, "user3") || strings.Count(r.stdout, "\n") != 301 {
		t.Errorf("under pseudonyms: %+v", r)
	}
	if r := export("--names", "--from", "2017-03-31T20:18:00Z", "--to", "1490991481000"); r.code != 0 || strings.Count(r.stdout, "\n") != 2 ||
		!strings.HasSuffix(r.stdout, rows[0]+"\n") {
		t.Errorf("a span of one second: %+v", r)
	}
	out := t.TempDir()
	key := writeText(t, filepath.Join(out, "key"), "a key of sixteen bytes and more")
	if a, b := export("--pseudonym-key-file", key), export("--pseudonym-key-file", key); a.code != 0 || a.stdout != b.stdout {
		t.Errorf("two exports with the same key differ: %+v, %+v", a, b)
	}
	compressed := filepath.Join(out, "a.csv.gz")
	if r := export("--names", "-o", compressed); r.code != 0 || !strings.Contains(r.stdout, "exported 300 placements") {
		t.Errorf("compressed: %+v", r)
	}
	again := filepath.Join(t.TempDir(), "again")
	mustRun(t, "import", "--data-dir", again, compressed)
	if r := runPlaced(t.Context(), "export", "--data-dir", again, "--names"); r.stdout != want {
		t.Errorf("exported again: %.300s", r.stdout)
	}
	checkPictures(t, out, export)
}

func checkPictures(t *testing.T, out string, export func(...string) result) {
	t.Helper()
	if r := export("-o", filepath.Join(out, "at.png"), "--at", "1490991480000", "--rect", "0,0,150,90"); r.code != 0 {
		t.Errorf("png: %+v", r)
	}
	file := strings.NewReader(readText(t, filepath.Join(out, "at.png")))
	if img, err := png.Decode(file); err != nil || img.Bounds().Dx() != 150 || img.Bounds().Dy() != 90 {
		t.Errorf("png: %v", err)
	}
	if r := export("-o", filepath.Join(out, "a.gif"), "--frames", "10", "--rect", "0,0,150,90"); r.code != 0 || !strings.Contains(r.stdout, "a.gif") {
		t.Errorf("gif: %+v", r)
	}
	film := strings.NewReader(readText(t, filepath.Join(out, "a.gif")))
	if g, err := gif.DecodeAll(film); err != nil || len(g.Image) != 10 || g.LoopCount != 0 {
		t.Errorf("gif: %v", err)
	}
	frames := filepath.Join(out, "frames")
	if r := export("-o", frames, "--format", "frames", "--every", "1m"); r.code != 0 || !strings.Contains(r.stdout, "ffmpeg") {
		t.Errorf("frames: %+v", r)
	}
	if list, _ := filepath.Glob(filepath.Join(frames, "frame-*.png")); len(list) != 6 || filepath.Base(list[5]) != "frame-000006.png" {
		t.Errorf("frames: %v", list)
	}
}

// TestExportOfARunningBoard: the operators' listener streams the same bytes, and a film can be made of it.
func TestExportOfARunningBoard(t *testing.T) {
	dir, rows := importSmallBoard(t)
	t.Setenv("PLACED_DATA_DIR", dir)
	s := startServe(t)
	failsWith(t, runPlaced(t.Context(), "export"), "--admin http://")
	export := func(args ...string) result {
		return runPlaced(t.Context(), append([]string{"export", "--admin", s.admin}, args...)...)
	}
	if r := export("--names"); r.code != 0 || !strings.HasSuffix(r.stdout, strings.Join(rows, "\n")+"\n") {
		t.Errorf("names: %+v", r)
	}
	if r := export("--format", "ndjson", "--rect", "0,0,1,1"); r.code != 0 || !strings.HasPrefix(r.stdout, `{"at_ms":1490991480000,"x":0,"y":0,"colour":0,"user":"`) {
		t.Errorf("ndjson: %+v", r)
	}
	out := t.TempDir()
	if r := export("-o", filepath.Join(out, "now.png")); r.code != 0 {
		t.Errorf("png: %+v", r)
	}
	if r := export("-o", filepath.Join(out, "whole.gif"), "--frames", "5"); r.code != 0 {
		t.Errorf("gif without --from and --to: %+v", r)
	}
	if r := export("-o", filepath.Join(out, "recent.csv"), "--from=-1h"); r.code != 0 || !strings.Contains(r.stdout, "exported 0 placements") {
		t.Errorf("the last hour of an old board: %+v", r)
	}
	if r := export("-o", filepath.Join(out, "a.gif"), "--from", "1490991480000", "--to", "1490991500000", "--rect", "0,0,100,100"); r.code != 0 {
		t.Errorf("gif: %+v", r)
	}
	if r := export("-o", filepath.Join(out, "a.csv"), "--rect", "9999,0,2,1"); r.code == 0 {
		t.Errorf("an impossible rectangle: %+v", r)
	}
	t.Setenv("PLACED_ADMIN", s.admin)
	photo := filepath.Join(out, "BOARD.PNG")
	if r := runPlaced(t.Context(), "export", "-o", photo); r.code != 0 {
		t.Errorf("export with PLACED_ADMIN: %+v", r)
	}
	if b, err := os.ReadFile(photo); err != nil || !bytes.HasPrefix(b, []byte("\x89PNG")) {
		t.Errorf("%s is not a PNG: %v", photo, err)
	}
	left, err := os.ReadDir(out)
	if err != nil || len(left) != 5 {
		t.Errorf("got files %v, %v; want only the 5 exports", left, err)
	}
}

// TestExportOfThePast: a picture of the past has the size and palette of that time, whichever process draws it.
func TestExportOfThePast(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	t.Setenv("PLACED_DATA_DIR", dir)
	s := startServe(t, "--width", "200", "--height", "200")
	palette := filepath.Join(t.TempDir(), "palette")
	entries := board.DefaultPalette()
	entries[0].RGB = 0x123456
	text := testjson.Encode(t, entries)
	writeText(t, palette, string(text))
	changed := s.settings("set", "--width", "100", "--height", "90", "--palette-file", palette, "--yes")
	before := strconv.FormatInt(changed.AtMs-1, 10)
	check := func(how string, picture io.Reader, width, height int, background uint32) {
		t.Helper()
		img, err := png.Decode(picture)
		if err != nil {
			t.Fatalf("%s: %v", how, err)
		}
		r, g, b, _ := img.At(0, 0).RGBA()
		if size, rgb := img.Bounds().Size(), r>>8<<16|g>>8<<8|b>>8; size != image.Pt(width, height) || rgb != background {
			t.Errorf("%s: %v on #%06x, want %dx%d on #%06x", how, size, rgb, width, height, background)
		}
	}
	export := func(how string, args ...string) {
		t.Helper()
		args = append([]string{"export", "--format", "png"}, args...)
		then, now := runPlaced(t.Context(), append(args, "--at", before)...), runPlaced(t.Context(), args...)
		check(how+", then", strings.NewReader(then.stdout), 200, 200, 0xffffff)
		check(how+", now", strings.NewReader(now.stdout), 100, 90, 0x123456)
		args = append(args, "--rect", "150,0,10,10")
		if r := runPlaced(t.Context(), append(args, "--at", before)...); r.code != 0 {
			t.Errorf("%s, an area that was on the board then: %s", how, r.stderr)
		}
		wantExit(t, runPlaced(t.Context(), args...), 2, "100x90")
	}
	export("from a node", "--admin", s.admin)
	admin, err := ctl.NewAdmin(s.admin, dir, "", ctl.AdminTrust{})
	if err != nil {
		t.Fatal(err)
	}
	var picture bytes.Buffer
	if _, err := admin.Export(t.Context(), client.ExportQuery{Format: "png", ToMs: changed.AtMs}, &picture); err != nil {
		t.Fatal(err)
	}
	check("over HTTP", &picture, 200, 200, 0xffffff)
	s.stop()
	export("from a store", "--data-dir", dir)
}

func TestExportRefuses(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "none")
	short := tempFile(t, "key", "short")
	for args, c := range map[string]struct {
		code int
		want string
	}{
		"":                                      {1, "no board to export"},
		"-o a.xyz":                              {2, "--format"},
		"--format frames":                       {2, "directory"},
		"--format xml":                          {2, "--format"},
		"--from tomorrow":                       {2, "--from"},
		"--from 1491000000 --to 1491000000":     {2, "the end is before the start"},
		"--at 1491000000 --to 1491000009":       {2, "--at cannot be combined"},
		"--rect 1,2,3":                          {2, "1,2,3"},
		"--scale 2":                             {2, "only pictures and films"},
		"--scale=-1 -o a.png":                   {2, "1 or more"},
		"--frames 1":                            {2, "--frames"},
		"--pseudonym-key-file " + short:         {2, "shorter than 16"},
		"--names --pseudonym-key-file " + short: {2, "not both"},
		"--admin nowhere":                       {2, "--admin"},
		"--admin http://127.0.0.1:1":            {1, "no admin token"},
	} {
		t.Run(args, func(t *testing.T) {
			r := runPlaced(t.Context(), append([]string{"export", "--data-dir", dir}, strings.Fields(args)...)...)
			wantExit(t, r, c.code, c.want)
			if _, err := os.Stat(dir); err == nil {
				t.Error("the data directory was made")
			}
		})
	}
}

// TestExportSaysHowToImport: the printed import command recreates the history of a shrunken board with a custom palette.
func TestExportSaysHowToImport(t *testing.T) {
	out := t.TempDir()
	dir := filepath.Join(out, "data")
	t.Setenv("PLACED_DATA_DIR", dir)
	s := startServe(t, "--width", "300", "--height", "200", "--cooldown", "0s")
	entries := board.DefaultPalette()
	for i := range 16 {
		entries = append(entries, board.PaletteEntry{Name: fmt.Sprint("more ", i), RGB: uint32(i)})
	}
	text := testjson.Encode(t, entries)
	palette := writeText(t, filepath.Join(out, "palette"), string(text))
	s.mustCtl("settings", "set", "--palette-file", palette)
	eventually(t, "the colours to be active", func() bool { return strings.Contains(s.ctl("-o", "json", "status").stdout, `"in_force": true`) })
	api := s.login(`a, "b"`)
	for _, p := range []client.PostRequest{{X: 249, Y: 1, Colour: 31}, {X: 3, Y: 149, Colour: 17}, {X: 4, Y: 4, Colour: 1}} {
		place(t, api, p)
	}
	s.mustCtl("settings", "set", "--width", "100", "--height", "120", "--yes")
	roundTrip := func(name string, args ...string) {
		t.Helper()
		file := filepath.Join(out, name+".csv.gz")
		exported := runPlaced(t.Context(), append([]string{"export", "--names", "-o", file}, args...)...)
		_, command, found := strings.Cut(strings.TrimSpace(exported.stderr), "placed ")
		want := fmt.Sprintf("import --width 250 --height 150 --palette %s %s", filepath.Join(out, name+".palette.json"), file)
		if exported.code != 0 || !found || command != want {
			t.Fatalf("%+v\nwant %s", exported, want)
		}
		made := filepath.Join(out, name)
		if r := runPlaced(t.Context(), append(strings.Fields(command), "--data-dir", made, "--quiet")...); r.code != 0 ||
			!strings.Contains(r.stdout, "imported 3 placements") {
			t.Fatalf("got %+v, want 3 placements imported", r)
		}
		before, after := runPlaced(t.Context(), append([]string{"export", "--names"}, args...)...), runPlaced(t.Context(), "export", "--names", "--data-dir", made)
		if before.stdout != after.stdout || strings.Count(after.stdout, "\n") != 4 ||
			!strings.Contains(after.stderr, "--width 250 --height 150 --palette PALETTE FILE\n") {
			t.Errorf("the export %+v differs after an import: %+v", before, after)
		}
	}
	roundTrip("running", "--admin", s.admin)
	s.stop()
	roundTrip("stopped")

	own := writeText(t, filepath.Join(out, "own.palette.json"), "[]")
	r := runPlaced(t.Context(), "export", "-o", filepath.Join(out, "own.csv"))
	if kept, err := os.ReadFile(own); r.code != 0 || err != nil || string(kept) != "[]" ||
		!strings.Contains(r.stderr, "are not written: "+own+" exists") || !strings.Contains(r.stderr, "--palette PALETTE") {
		t.Errorf("got %+v and the palette file %q, %v; want a warning and the file unchanged", r, kept, err)
	}
}

// The last frame of a film is the finished picture, however the frames divide the time.
func TestFilmEndsWithTheLastPlacement(t *testing.T) {
	dir, _ := importSmallBoard(t)
	const to = "1490991580000" // the time of a placement, which --to excludes
	for _, c := range []struct{ span, film []string }{
		{nil, []string{"--frames", "8"}},
		{nil, []string{"--every", "2m"}},
		{[]string{"--to", to}, []string{"--frames", "5"}},
		{[]string{"--to", to}, []string{"--every", "1m"}},
	} {
		out := t.TempDir()
		export := slices.Concat([]string{"export", "--data-dir", dir, "--rect", "0,0,150,90"}, c.span)
		mustRun(t, slices.Concat(export, []string{"-o", filepath.Join(out, "end.png")})...)
		mustRun(t, slices.Concat(export, []string{"-o", out, "--format", "frames"}, c.film)...)
		frames, _ := filepath.Glob(filepath.Join(out, "frame-*.png"))
		if readText(t, frames[len(frames)-1]) != readText(t, filepath.Join(out, "end.png")) {
			t.Errorf("%v %v: the last frame differs from the board at the end", c.span, c.film)
		}
	}
}

// A small artwork can be posted only if it is enlarged, with sharp tiles.
func TestExportEnlarges(t *testing.T) {
	dir, out := filepath.Join(t.TempDir(), "data"), t.TempDir()
	t.Setenv("PLACED_DATA_DIR", dir)
	t.Setenv("PATH", "") // only videos need ffmpeg
	mustRun(t, "import", "--quiet", writeHistory(t, "1490979533000,ann,1,0,5"))
	check := func(source ...string) {
		export := slices.Concat([]string{"export", "--frames", "2"}, source)
		for _, format := range []string{"png", "gif", "frames"} {
			path := filepath.Join(out, format)
			flags := []string{"--rect", "0,0,2,1", "--scale", "2", "--format", format, "-o", path}
			mustRun(t, slices.Concat(export, flags)...)
			if format == "frames" {
				path = filepath.Join(path, "frame-000002.png")
			}
			img, _, err := image.Decode(strings.NewReader(readText(t, path)))
			if err != nil {
				t.Fatal(err)
			}
			if got, want := img.(*image.Paletted).Pix, []uint8{0, 0, 5, 5, 0, 0, 5, 5}; !slices.Equal(got, want) {
				t.Errorf("%v, %s: pixels %v, want %v", source, format, got, want)
			}
		}
		strip := slices.Concat(export, []string{"--rect", "0,0,512,1", "--format", "gif", "--scale"})
		mustRun(t, slices.Concat(strip, []string{"8"})...)
		wantExit(t, runPlaced(t.Context(), slices.Concat(strip, []string{"9"})...), 2, "at most 4096 pixels")
	}
	check()
	check("--admin", startServe(t).admin)
}

func TestVideoWithoutFFmpeg(t *testing.T) {
	t.Setenv("PATH", "")
	for _, name := range []string{"a.mp4", "a.WEBM"} {
		r := runPlaced(t.Context(), "export", "-o", filepath.Join(t.TempDir(), name))
		wantExit(t, r, 1, "needs the program ffmpeg", "Install it")
	}
}

// An export must not replace what is not a regular file, such as /dev/stdout.
func TestExportWritesThroughLinks(t *testing.T) {
	dir, rows := importSmallBoard(t)
	target := tempFile(t, "target", "old")
	link := filepath.Join(t.TempDir(), "link.csv")
	if err := os.Symlink(target, link); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "export", "--data-dir", dir, "--names", "-o", link)
	if got := readText(t, target); !strings.Contains(got, rows[0]) {
		t.Errorf("the link's target holds %.50q, want the export", got)
	}
}

// What a host publishes must not contain a troll's drawing, whichever format and process they choose.
func TestPublicExports(t *testing.T) {
	const troll, honest = 9, 5
	dir := filepath.Join(t.TempDir(), "data")
	t.Setenv("PLACED_DATA_DIR", dir)
	history := tempFile(t, "history.csv", "ts,user,x_coordinate,y_coordinate,color\n1491000001000,ann,0,0,5\n1491000002000,troll,0,0,9\n1491000003000,bob,1,0,5\n")
	run := func(args ...string) *strings.Reader {
		r := runPlaced(t.Context(), args...)
		if r.code != 0 {
			t.Fatalf("%v: %s", args, r.stderr)
		}
		return strings.NewReader(r.stdout)
	}
	run("import", "--quiet", history)
	s := startServe(t)
	run("ctl", "--admin", s.admin, "rollback", "--user", "troll", "--since", "2017-01-01", "--yes", "--wait")
	colours := func(args ...string) (inPicture, inFilm, inTable []uint8) {
		export := func(more ...string) *strings.Reader {
			return run(slices.Concat([]string{"export", "--rect", "0,0,2,1"}, args, more)...)
		}
		picture, pictureErr := png.Decode(export("--format", "png", "--at", "1491000002500"))
		film, filmErr := gif.DecodeAll(export("--format", "gif", "--to", "1491000004000"))
		rows, tableErr := csv.NewReader(export("--format", "csv")).ReadAll()
		if err := errors.Join(pictureErr, filmErr, tableErr); err != nil {
			t.Fatal(err)
		}
		for _, frame := range film.Image {
			inFilm = append(inFilm, frame.Pix...)
		}
		for _, row := range rows[1:] {
			inTable = append(inTable, row[4][0]-'0')
		}
		return picture.(*image.Paletted).Pix, inFilm, inTable
	}
	check := func(args ...string) {
		for _, public := range []bool{false, true} {
			picture, film, table := colours(append(args, "--public="+strconv.FormatBool(public))...)
			for _, found := range [][]uint8{picture, film, table} {
				if slices.Contains(found, troll) == public || public && !slices.Contains(found, honest) {
					t.Fatalf("%v, public %v: the picture has the colours %v, the film %v, the table %v", args, public, picture, film, table)
				}
			}
		}
	}
	check("--admin", s.admin)
	s.stop()
	check("--data-dir", dir)
}

// A host may prepare the next event as soon as the board has closed. The film must still be that of the closed event.
// A picture shows the board as it is now, on which programs rely.
func TestTheFilmOfAClosedEventKeepsItsSize(t *testing.T) {
	const token = "the-admin-token-of-the-desk-tests"
	t.Setenv("PLACED_ADMIN_TOKEN", token)
	s := startServe(t, "--width", "20", "--height", "10")
	n := &deskNode{t: t, url: s.board, operator: visitor{t: t, url: s.admin, token: token}}
	hal := n.staff("Hal", board.RoleHost)
	n.player("ann").paint(15, 5, 5)
	wantSize := func(format string, want image.Point) {
		t.Helper()
		for source, file := range map[string]string{
			"the route":   string(hal.desk("GET", "/export?format="+format, "").want(200).body),
			"the command": runPlaced(t.Context(), "export", "--admin", s.admin, "--format", format).stdout,
		} {
			got, _, err := image.DecodeConfig(strings.NewReader(file))
			if err != nil || image.Pt(got.Width, got.Height) != want {
				t.Errorf("%s: a %s of %dx%d, %v; want %v", source, format, got.Width, got.Height, err, want)
			}
		}
	}
	hal.change(`"patch":{"frozen":true,"width":3,"height":30}`).want(200)
	wantSize("gif", image.Pt(20, 10))
	wantSize("png", image.Pt(3, 30))
	hal.change(`"patch":{"frozen":true,"paused":true}`).want(200) // a pause is no closing
	wantSize("gif", image.Pt(3, 30))
}
