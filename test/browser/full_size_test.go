//go:build integration && figures

package browser

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/test/kit/testwait"
)

// The board is a grid of plots. Player n paints plot n, and founds "Crew n" with that plot as its template.
// The copycat founds "Copycats" instead, whose templates copy over 2,000 plots around the copycat's own.
const (
	fullWidth, fullHeight = 3000, 2000
	plotWidth, plotHeight = 30, 20
	plotsPerRow           = fullWidth / plotWidth
	plotCount             = plotsPerRow * fullHeight / plotHeight
	copycat               = plotCount - 3
	playerPrefix          = "painter"
)

// TestFullSize checks the directory with 10,000 groups and the atlas of 3000x2000 tiles on a phone, and prints figures.
// It needs -timeout 30m. With TEST_PAGE_SHOTS=1 and -artifacts, it keeps screenshots.
func TestFullSize(t *testing.T) {
	art, s := newMosaic(), newServer(t, 0)
	s.importHistory(t, art.history(), fmt.Sprint("--width=", fullWidth), fmt.Sprint("--height=", fullHeight), "--cooldown=0s")
	s.mustStart(t)
	admin := &client.Admin{URL: s.admin, Token: s.adminToken(t), By: "e2e"}
	foundGroups(t, s, admin, art)
	runScript(t, s, "full-size-directory.mjs", t.ArtifactDir())

	folder := downloadAtlas(t, s, admin)
	lastWork := art.template(plot(plotCount - 1)).Picture
	var colours []string
	for _, colour := range lastWork.Tiles {
		colours = append(colours, fmt.Sprint(lastWork.Palette[colour]))
	}
	runScript(t, s, "full-size-atlas.mjs", t.ArtifactDir(),
		"PLACED_FOLDER="+folder, "PLACED_PLAYER_PREFIX="+playerPrefix, "PLACED_LAST_WORK="+strings.Join(colours, ","))
}

func plot(n int) board.Rect {
	return board.Rect{X: n % plotsPerRow * plotWidth, Y: n / plotsPerRow * plotHeight, Width: plotWidth, Height: plotHeight}
}

// mosaic has the colours of the finished board.
type mosaic [fullHeight][fullWidth]byte

// newMosaic fills each plot with noise in four colours, none of them blank. So its pictures compress badly.
func newMosaic() *mosaic {
	m, random := new(mosaic), rand.New(rand.NewPCG(1, 1))
	for n := range plotCount {
		area, colours := plot(n), random.Perm(15)
		for i := range plotWidth * plotHeight {
			m[area.Y+i/plotWidth][area.X+i%plotWidth] = byte(1 + colours[random.IntN(4)])
		}
	}
	return m
}

// history returns a CSV history that paints one plot after the other.
func (m *mosaic) history() []byte {
	csv := []byte("ts,user,x_coordinate,y_coordinate,color\n")
	startMs := time.Now().Add(-24 * time.Hour).UnixMilli()
	for n := range plotCount {
		for i := range plotWidth * plotHeight {
			x, y := plot(n).X+i%plotWidth, plot(n).Y+i/plotWidth
			csv = fmt.Appendf(csv, "%d,%s%d,%d,%d,%d\n", startMs+int64(n*1000+i), playerPrefix, n, x, y, m[y][x])
		}
	}
	return csv
}

// template returns an exact copy of an area.
func (m *mosaic) template(area board.Rect) board.TemplateEdit {
	picture := &board.Picture{Width: area.Width, Height: area.Height}
	for _, entry := range board.DefaultPalette() {
		picture.Palette = append(picture.Palette, entry.RGB)
	}
	for y := range area.Height {
		picture.Tiles = append(picture.Tiles, m[area.Y+y][area.X:area.X+area.Width]...)
	}
	return board.TemplateEdit{X: area.X, Y: area.Y, Picture: picture}
}

// copiedAreas returns the most that a group can claim: 20 templates of the largest size. They cover the last plot.
func copiedAreas() (areas []board.Rect) {
	const side, perRow = 256, 5
	for i := range 20 {
		x, y := fullWidth-side*(1+i%perRow), fullHeight-side*(1+i/perRow)
		areas = append(areas, board.Rect{X: x, Y: y, Width: side, Height: side})
	}
	return areas
}

func changeSettings(t *testing.T, admin *client.Admin, patch client.SettingsPatch) {
	settings, err := admin.Settings(t.Context())
	if err == nil {
		_, err = admin.ChangeSettings(t.Context(), settings.Version, patch, "test")
	}
	if err != nil {
		t.Fatal(err)
	}
}

func foundGroups(t *testing.T, s *server, admin *client.Admin, art *mosaic) {
	// Otherwise nobody can sign in as an imported player.
	changeSettings(t, admin, client.SettingsPatch{KeepNames: new(false)})
	founders, ctx := errgroup.WithContext(t.Context())
	founders.SetLimit(16)
	for n := range plotCount {
		founders.Go(func() error { return foundGroup(ctx, &client.API{URL: s.url}, n, art) })
	}
	if err := founders.Wait(); err != nil {
		t.Fatalf("found the groups: %v", err)
	}
}

func foundGroup(ctx context.Context, api *client.API, n int, art *mosaic) error {
	const tilesToFound = 5 // imported tiles do not count
	name, areas := fmt.Sprintf("Crew %04d", n), []board.Rect{plot(n)}
	if n == copycat {
		name, areas = "Copycats", copiedAreas()
	}
	if _, err := api.Login(ctx, fmt.Sprint(playerPrefix, n)); err != nil {
		return err
	}
	own := plot(n)
	for i := range tilesToFound {
		tile := client.PostRequest{X: own.X + i, Y: own.Y, Colour: int(art[own.Y][own.X+i])}
		if _, err := api.PostPlacement(ctx, fmt.Sprint("tile-", i), tile); err != nil {
			return err
		}
	}
	group, err := api.FoundGroup(ctx, name)
	if err != nil {
		return err
	}
	for i, area := range areas {
		if _, err := api.PutTemplate(ctx, group.ID, fmt.Sprint("art", i), art.template(area)); err != nil {
			return err
		}
	}
	_, err = api.SetGroupListed(ctx, group.ID, true)
	return err
}

// watch lets people look at the board and the rankings, as pages do at a closing.
// It returns a function that stops them, and returns their slowest answer.
func watch(t *testing.T, s *server) (stop func() time.Duration) {
	const watchers = 200
	ctx, cancel := context.WithCancel(t.Context())
	slowest := make([]time.Duration, watchers)
	var people errgroup.Group
	for i := range watchers {
		session, err := client.Dial(t.Context(), s.url, client.Options{Name: fmt.Sprint(playerPrefix, i)})
		if err != nil {
			t.Fatal(err)
		}
		people.Go(func() error {
			defer session.Close()
			api := &client.API{URL: s.url}
			for ctx.Err() == nil {
				time.Sleep(rand.N(5 * time.Second))
				began := time.Now()
				if _, err := api.Rankings(t.Context()); err != nil {
					return err
				}
				slowest[i] = max(slowest[i], time.Since(began))
			}
			return session.Live(t.Context())
		})
	}
	return func() time.Duration {
		cancel()
		if err := people.Wait(); err != nil {
			t.Errorf("a watcher: %v", err)
		}
		return slices.Max(slowest)
	}
}

// downloadAtlas closes the board while people watch, waits for its ZIP file, and returns the unpacked folder.
func downloadAtlas(t *testing.T, s *server, admin *client.Admin) string {
	stopWatching := watch(t, s)
	changeSettings(t, admin, client.SettingsPatch{Frozen: new(true)})
	began := time.Now()
	var zipped []byte
	testwait.Within(15*time.Minute)(t, "the atlas", func() bool {
		res, body := testrequest.Do(t, http.DefaultClient, http.MethodGet, s.url+"/archive/1/event.zip", "")
		zipped = body
		return res.StatusCode == http.StatusOK
	})
	t.Logf("FIGURE | building the atlas | %.0f s, %.1f MB |", time.Since(began).Seconds(), float64(len(zipped))/1e6)
	t.Logf("FIGURE | the watchers' slowest answer meanwhile | %.1f s |", stopWatching().Seconds())
	if peak, err := measure.ProcessPeakRSS(s.process.PID()); err == nil {
		t.Logf("FIGURE | the node's peak memory | %d MiB |", peak>>20)
	}
	folder := t.TempDir()
	files, err := zip.NewReader(bytes.NewReader(zipped), int64(len(zipped)))
	if err == nil {
		err = os.CopyFS(folder, files)
	}
	if err != nil {
		t.Fatal(err)
	}
	return folder
}
