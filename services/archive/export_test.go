package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"image/png"
	"iter"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
	"github.com/placed-board/placed/test/kit/testfile"
)

// liveBoard returns a board as a server leaves it: placements of several kinds, whose times do not always ascend in
// their journals.
func liveBoard(t *testing.T) (*mem.Store, []board.Placement) {
	t.Helper()
	r := rand.New(rand.NewPCG(5, 6))
	sequences := map[board.ChunkID]uint64{}
	list := make([]board.Placement, 4000)
	names := []board.UserID{"ada", "bob", `a "quoted", name`, "Zoë", "it's"}
	for i := range list {
		at := board.Point{X: 95 + r.IntN(10), Y: 95 + r.IntN(10)}
		sequences[at.Chunk()]++
		list[i] = board.Placement{
			Chunk: at.Chunk(), Tile: uint16(at.Tile()), Colour: board.Colour(r.IntN(16)), User: names[r.IntN(len(names))],
			AtMs: 1_600_000_000_000 + int64(i)*10 + int64(r.IntN(5000)), Sequence: sequences[at.Chunk()], Kind: board.Kind(r.IntN(3)),
		}
	}
	st := mem.New()
	storetest.CommitPlacements(t, st, list)
	return st, list
}

// histories returns the placements of each tile, in order.
func histories(t *testing.T, st store.Store, user func(board.UserID) string) map[board.Point][]string {
	t.Helper()
	out := map[board.Point][]string{}
	for _, p := range collect(t, st, history.Span{}) {
		out[p.Point()] = append(out[p.Point()], fmt.Sprintf("%s %d", user(p.User), p.Colour))
	}
	return out
}

func export(t *testing.T, st history.Reader, c ExportConfig) (string, ExportReport) {
	t.Helper()
	var out bytes.Buffer
	report, err := Export(t.Context(), st, &out, c)
	if err != nil {
		t.Fatal(err)
	}
	return out.String(), report
}

// Importing an export gives the same board and tile histories, and exporting that gives the same rows.
func TestExportThenImport(t *testing.T) {
	st, list := liveBoard(t)
	key := []byte("sixteen bytes ok")
	for name, c := range map[string]ExportConfig{
		"names": {Format: FormatCSV, Names: true}, "pseudonyms": {Format: FormatCSV, PseudonymKey: key},
	} {
		t.Run(name, func(t *testing.T) {
			first, report := export(t, st, c)
			if report.Placements != int64(len(list)) || report.Raised == 0 {
				t.Fatalf("got report %+v", report)
			}
			imported := mem.New()
			mustImport(t, imported, testfile.Temp(t, "a.csv.gz", gzipped(first)))
			mustVerify(t, imported)
			names := newPseudonyms(key)
			user := func(u board.UserID) string {
				if c.Names {
					return string(u)
				}
				return names.of(u)
			}
			want, got := histories(t, st, user), histories(t, imported, func(u board.UserID) string { return string(u) })
			for at, w := range want {
				if !slices.Equal(got[at], w) {
					t.Fatalf("history of %v: %v, want %v", at, got[at], w)
				}
			}
			rect := board.Rect{Width: 200, Height: 200}
			a, errA := history.BoardAt(t.Context(), st, rect, 1<<60)
			b, errB := history.BoardAt(t.Context(), imported, rect, 1<<60)
			if errA != nil || errB != nil || !slices.Equal(a.Colours, b.Colours) {
				t.Fatalf("the imported board differs (%v, %v)", errA, errB)
			}
			again, report := export(t, imported, ExportConfig{Format: FormatCSV, Names: true})
			if report.Raised != 0 || !slices.Equal(sortedLines(again), sortedLines(first)) {
				t.Fatalf("a second export differs: %+v", report)
			}
		})
	}
}

func sortedLines(text string) []string { return slices.Sorted(strings.Lines(text)) }

func TestExportHidesNames(t *testing.T) {
	st, _ := liveBoard(t)
	one, _ := export(t, st, ExportConfig{Format: FormatCSV})
	two, _ := export(t, st, ExportConfig{Format: FormatCSV})
	if strings.Contains(one, ",ada,") || strings.Contains(one, "Zoë") { // base64 has neither a comma nor an ë
		t.Error("names are in a pseudonymous export")
	}
	if one == two {
		t.Error("two exports with random keys have the same pseudonyms")
	}
	users := map[string]bool{}
	for line := range strings.Lines(one) {
		if f := strings.Split(line, ","); f[0] != "ts" {
			users[f[1]] = true
			if len(strings.TrimPrefix(f[1], "'")) != 28 {
				t.Fatalf("user %q does not have the shape of 2017", f[1])
			}
		}
	}
	if len(users) != 5 {
		t.Errorf("%d users, want 5", len(users))
	}
}

func TestExportNDJSON(t *testing.T) {
	st, list := liveBoard(t)
	out, _ := export(t, st, ExportConfig{Format: FormatNDJSON, Names: true, Span: history.Span{Rect: board.Rect{X: 100, Y: 100, Width: 100, Height: 100}}})
	want := map[string]board.Placement{}
	for _, p := range list {
		want[fmt.Sprintf("%d/%d", p.Chunk, p.Sequence)] = p
	}
	n := 0
	for line := range strings.Lines(out) {
		var got struct {
			AtMs     int64 `json:"at_ms"`
			X, Y     int
			Colour   board.Colour
			User     board.UserID
			Kind     string
			Sequence uint64
		}
		if err := json.Unmarshal([]byte(line), &got); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		at := board.Point{X: got.X, Y: got.Y}
		p := want[fmt.Sprintf("%d/%d", at.Chunk(), got.Sequence)]
		if p.User != got.User || p.Colour != got.Colour || p.Point() != at || p.Kind.String() != got.Kind || got.AtMs < p.AtMs {
			t.Fatalf("%s is not %+v", line, p)
		}
		n++
	}
	if n < 500 || n > 3000 {
		t.Errorf("got %d placements in the rectangle, want 500 to 3000", n)
	}
}

func TestExportPNGAtATime(t *testing.T) {
	st, _ := liveBoard(t)
	rect := board.Rect{X: 90, Y: 90, Width: 20, Height: 20}
	for _, toMs := range []int64{0, 1_600_000_010_000} {
		out, _ := export(t, st, ExportConfig{Format: FormatPNG, Span: history.Span{Rect: rect, ToMs: toMs}, Palette: board.DefaultPalette()})
		img, err := png.Decode(strings.NewReader(out))
		if err != nil {
			t.Fatal(err)
		}
		at := int64(1 << 60)
		if toMs != 0 {
			at = toMs - 1
		}
		want, err := history.BoardAt(t.Context(), st, rect, at)
		if err != nil {
			t.Fatal(err)
		}
		checkPicture(t, img, want)
	}
}

func checkPicture(t *testing.T, img image.Image, want *history.Picture) {
	t.Helper()
	palette := Palette(board.DefaultPalette())
	for y := range want.Rect.Height {
		for x := range want.Rect.Width {
			c := want.At(board.Point{X: want.Rect.X + x, Y: want.Rect.Y + y})
			if got := color.RGBAModel.Convert(img.At(x, y)); got != palette[c] {
				t.Fatalf("pixel (%d,%d) is %v, want %v", x, y, got, palette[c])
			}
		}
	}
}

// A node draws its films from past boards. They must have the frames that a replay of the journals gives.
func TestFilmOfPastBoards(t *testing.T) {
	st := mem.New()
	mustImport(t, st, testfile.Temp(t, "a.csv", randomHistory(3000, 9)))
	const firstMs, lastMs = 1490991480000, 1490991480000 + 21_000
	film := Film{Rect: board.Rect{X: 85, Y: 40, Width: 30, Height: 70}, TimesMs: append(every(t, firstMs, lastMs, 2500), lastMs+1500)}
	frames := func(dots iter.Seq2[Dot, error]) (all []board.Colour) {
		err := film.Frames(dots, func(_ int64, p *history.Picture, _ Changed) error {
			all = append(all, p.Colours...)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	boards := replay.New(st, history.NewRuleCache(st), nil, "", 0, slog.New(slog.DiscardHandler))
	got := frames(film.PastDots(t.Context(), boards))
	public := ExportConfig{Span: history.Span{Rect: film.Rect}, Public: true}
	if !slices.Equal(got, frames(Dots(t.Context(), st, public))) || slices.Max(got) == 0 {
		t.Error("the frames differ from those of the replay, or are empty")
	}
}

// Playing the GIF shows the right board at each time, and ends with the newest.
func TestFilm(t *testing.T) {
	st := mem.New()
	path := testfile.Temp(t, "a.csv", randomHistory(3000, 9)) // times ascend in its journals
	mustImport(t, st, path)
	rect := board.Rect{X: 85, Y: 50, Width: 30, Height: 60}
	film := Film{Rect: rect, TimesMs: every(t, 1490991480000-5000, 1490991480000+120_000, 2500)}
	var out bytes.Buffer
	dots := Dots(t.Context(), st, ExportConfig{Span: history.Span{Rect: rect}})
	if err := film.WriteGIF(&out, dots, board.DefaultPalette(), 10); err != nil {
		t.Fatal(err)
	}
	g, err := gif.DecodeAll(&out)
	if err != nil {
		t.Fatal(err)
	}
	canvas := image.NewRGBA(image.Rect(0, 0, rect.Width, rect.Height))
	tenths := 0
	for i, img := range g.Image {
		draw.Draw(canvas, img.Rect, img, img.Rect.Min, draw.Over)
		want, err := history.BoardAt(t.Context(), st, rect, film.TimesMs[tenths])
		if err != nil {
			t.Fatal(err)
		}
		checkPicture(t, canvas, want)
		tenths += g.Delay[i] / 10
	}
	if want := len(film.TimesMs); tenths != want || len(g.Image) >= want {
		t.Errorf("%d pictures for %d times, want %d", len(g.Image), tenths, want)
	}
	huge := Film{Rect: board.Rect{Width: 10_000, Height: 10_000}, TimesMs: every(t, 1490991480000, 1490991480000+120_000, 1000)}
	far := func(yield func(Dot, error) bool) {
		for i := range int64(100) {
			for _, at := range []board.Point{{}, {X: 9999, Y: 9999}} {
				if !yield(Dot{huge.TimesMs[i], at, board.Colour(1 + i%2)}, nil) {
					return
				}
			}
		}
	}
	if err := huge.WriteGIF(&out, far, board.DefaultPalette(), 10); !errors.Is(err, ErrFilmLarge) {
		t.Errorf("a gif of 100 megapixel pictures: %v", err)
	}
}

// A name may cost a read of the store, so an export must not ask for it in each row.
func TestExportAsksForEachNameOnce(t *testing.T) {
	st, placements := liveBoard(t)
	asked := map[board.UserID]int{}
	nameOf := func(_ context.Context, user board.UserID) (board.Name, error) {
		asked[user]++
		return board.Name("new " + user), nil
	}
	var out strings.Builder
	config := ExportConfig{Format: FormatCSV, Names: true, NameOf: nameOf}
	if _, err := Export(t.Context(), st, &out, config); err != nil {
		t.Fatal(err)
	}
	if rows := strings.Count(out.String(), "new "); asked["ada"] != 1 || rows != len(placements) {
		t.Errorf("asked for the names %v, and wrote %d of %d rows with them", asked, rows, len(placements))
	}
}

func TestExportRejectsInvalidConfigs(t *testing.T) {
	for name, c := range map[string]ExportConfig{
		"format": {Format: "xml"}, "span": {Format: FormatCSV, Span: history.Span{FromMs: 5, ToMs: 5}}, "key": {Format: FormatCSV, PseudonymKey: []byte("short")},
		"rect": {Format: FormatCSV, Span: history.Span{Rect: board.Rect{X: -1, Width: 1, Height: 1}}}, "png": {Format: FormatPNG},
	} {
		if _, err := Export(t.Context(), mem.New(), &bytes.Buffer{}, c); err == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}

// A picture of today's board comes from snapshots, so its export does not get slower as the history grows.
func TestExportPNGReadsSnapshots(t *testing.T) {
	w := storetest.NewWriter(t, mem.New())
	for i := range 500 {
		w.Add(board.Placement{User: "ada", Colour: 3, AtMs: int64(i)}, board.Point{X: i % 100})
	}
	w.WriteSnapshots()
	st := &storetest.CountingStore{Store: w.Store}
	export(t, st, ExportConfig{Format: FormatPNG, Span: history.Span{Rect: board.Rect{Width: 100, Height: 100}}, Palette: board.DefaultPalette()})
	if st.Reads != 1 {
		t.Errorf("the export read %d entries, want the one snapshot", st.Reads)
	}
}

func collect(t *testing.T, st history.Reader, s history.Span) []board.Placement {
	t.Helper()
	var out []board.Placement
	for p, err := range history.Placements(t.Context(), st, s) {
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, p)
	}
	return out
}

// TestShortFilmOfALargeBoard: a board that would get only a few frames is scaled down instead.
func TestShortFilmOfALargeBoard(t *testing.T) {
	for _, c := range []struct{ width, height, shrink int }{{3000, 2000, 1}, {3999, 3001, 4}, {10_000, 10_000, 10}} {
		film := shortFilm(t, mem.New(), board.Rect{Width: c.width, Height: c.height}, 1000, 9000)
		last := board.Point{X: (c.width - 1) / c.shrink, Y: (c.height - 1) / c.shrink}
		dots := func(yield func(Dot, error) bool) {
			_ = yield(Dot{2000, board.Point{X: last.X * c.shrink, Y: last.Y * c.shrink}, 5}, nil) && yield(Dot{3000, board.Point{X: 1}, 6}, nil)
		}
		var final *history.Picture
		err := film.Frames(dots, func(_ int64, p *history.Picture, _ Changed) error { final = p; return nil })
		if err != nil || final.Rect.Width != last.X+1 || final.Rect.Height != last.Y+1 || final.At(last) != 5 || final.At(board.Point{}) != 0 {
			t.Errorf("%dx%d: a film of %v ends with the colours %d and %d (%v)", c.width, c.height, final.Rect, final.At(board.Point{}), final.At(last), err)
		}
	}
}

// A film that began earlier would show the end of the event before.
func TestShortFilmBeginsAtTheFirstPlacement(t *testing.T) {
	for _, lastMs := range []int64{1000, 1098, 1099, 9000} {
		if film := shortFilm(t, mem.New(), board.Rect{Width: 9, Height: 9}, 1000, lastMs); film.TimesMs[0] != 1000 || slices.Max(film.TimesMs) != lastMs {
			t.Errorf("the film from 1000 to %d shows the times %v", lastMs, film.TimesMs)
		}
	}
}

// A logo that came an hour before the event must not take the film's time, whether a node or placed export makes it.
func TestFilmsSkipIdleTime(t *testing.T) {
	const logoMs, eventMs, placements = 1000, 3_600_000, 2000
	w, rect := storetest.NewWriter(t, mem.New()), board.Rect{Width: 9, Height: 9}
	for range 500 {
		w.Add(board.Placement{User: "host", Kind: board.KindStamp, AtMs: logoMs}, board.Point{})
	}
	for i := range int64(placements) {
		w.Add(board.Placement{User: "ann", AtMs: eventMs + i}, board.Point{X: 1})
	}
	const lastMs = eventMs + placements - 1
	pace, err := PaceOf(Dots(t.Context(), w.Store, ExportConfig{Span: history.Span{Rect: rect}}), logoMs, 100)
	if err != nil {
		t.Fatal(err)
	}
	for _, times := range [][]int64{pace.Frames(logoMs, lastMs, 100), shortFilm(t, w.Store, rect, logoMs, lastMs).TimesMs} {
		for i := 1; i < 100; i++ {
			if want := eventMs + int64(i)*placements/99; times[i] < want-10 || times[i] > want+10 {
				t.Fatalf("frame %d shows the time %d, want about %d", i, times[i], want)
			}
		}
	}
}

func every(t *testing.T, fromMs, toMs, stepMs int64) []int64 {
	t.Helper()
	times, err := TimesEvery(fromMs, toMs, stepMs)
	if err != nil {
		t.Fatal(err)
	}
	return times
}

func shortFilm(t *testing.T, st history.Store, r board.Rect, firstMs, lastMs int64) Film {
	t.Helper()
	boards := replay.New(st, history.NewRuleCache(st), nil, "", 0, slog.New(slog.DiscardHandler))
	film, err := ShortFilm(t.Context(), boards, r, firstMs, lastMs, 1)
	if err != nil {
		t.Fatal(err)
	}
	return film
}
