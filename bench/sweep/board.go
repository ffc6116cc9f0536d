package sweep

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store/backup"
)

const (
	// joinsAtOnce is how many players are added at the same time.
	joinsAtOnce = 8
	// tilesToFound is how many tiles a player must have placed to found a group.
	tilesToFound = 5
	// groupMembers is the number of named players in each group, with its founder.
	groupMembers = 5
	// pictureSide is the side of the templates and of the stamp, in tiles.
	pictureSide = 64
)

// cast has the named players whom the entries use. Each name is also the placeholder of that player's token.
var cast = []string{"ann", "bob", "cleo", "dan", "eve", "finn", "gus", "hana", "ivy"}

// size says how much a board holds.
type size struct {
	placements int64
	players    int // who have made those placements
	groups     int // each comes with its members, a template, two reports and two bans
}

// sizeAt returns the size of the usual board, multiplied by scale.
func sizeAt(scale float64) size {
	return size{
		placements: max(1000, int64(200_000*scale)),
		players:    max(fill.PlayersMin, int(5000*scale)),
		groups:     max(1, int(20*scale)),
	}
}

// prepareBoard paints the history, adds named players and groups, and sets the values that the entries begin with.
func (s *session) prepareBoard(ctx context.Context, size size) error {
	config, err := (&client.API{URL: s.node.URL}).Config(ctx)
	if err := errors.Join(err, s.stopNode(ctx)); err != nil {
		return err
	}
	history := fill.NewHistory(fill.Size{
		Side: s.Side, Colours: len(config.Settings.Palette), Players: size.players, Placements: size.placements,
		EndMs: time.Now().Add(-time.Minute).UnixMilli(),
	})
	cacheDir := backup.DataDir{Dir: s.node.DataDir}.Cache()
	if err := (fill.Location{DataDir: s.node.DataDir}).Paint(ctx, history, cacheDir, func(string) {}); err != nil {
		return err
	}
	s.setHistoryValues(history)
	if err := errors.Join(s.writeInputs(), s.startNode(ctx)); err != nil {
		return err
	}
	if err := measure.Parallel(size.groups, joinsAtOnce, func(i int) error { return s.addGroup(ctx, i) }); err != nil {
		return err
	}
	for i, name := range cast {
		if s.values[name], err = s.join(ctx, name, i); err != nil {
			return err
		}
	}
	return nil
}

// setHistoryValues sets the values that name players, times and tiles of the painted history.
func (s *session) setHistoryValues(history *fill.History) {
	at := func(percent int64) string { // past boards exist only for whole seconds
		return fmt.Sprint(history.AtMs(history.Placements*percent/100) / 1000 * 1000)
	}
	users := func(first, count int) string {
		var quoted []string
		for player := first; player < first+count; player++ {
			quoted = append(quoted, fmt.Sprintf("%q", fill.User(player)))
		}
		return "[" + strings.Join(quoted, ",") + "]"
	}
	tile, _ := history.Paint(0)
	s.values["x"], s.values["y"] = fmt.Sprint(tile.X), fmt.Sprint(tile.Y)
	s.values["all"] = fmt.Sprintf("0,0,%d,%d", s.Side, s.Side)
	s.values["early"], s.values["middle"], s.values["late"] = at(30), at(60), at(90)
	s.values["last_minute"] = fmt.Sprint(history.EndMs - time.Minute.Milliseconds())
	// The busiest players have the lowest numbers.
	s.values["user"], s.values["vandal"] = string(fill.User(0)), string(fill.User(1))
	s.values["spammer"], s.values["troll"] = string(fill.User(2)), string(fill.User(3))
	s.values["twelve_users"], s.values["fifty_users"] = users(10, 12), users(10, 50)
}

// writeInputs makes what the entries upload: a picture, a template, a list of guests and a list of blocked words.
func (s *session) writeInputs() error {
	picture := image.NewPaletted(image.Rect(0, 0, pictureSide, pictureSide), color.Palette{color.White, color.Black})
	picture.Pix = randomTiles(0)
	var encoded bytes.Buffer
	if err := png.Encode(&encoded, picture); err != nil {
		return err
	}
	s.values["stamp"] = base64.StdEncoding.EncodeToString(encoded.Bytes())
	s.values["new_template"] = templateJSON(0)

	var guests, words strings.Builder
	for i := range 250 {
		fmt.Fprintf(&guests, "Guest%dx\n", i)
	}
	for i := range 1000 {
		fmt.Fprintf(&words, "word%c%c%c\n", 'a'+i%26, 'a'+i/26%26, 'a'+i/26/26)
	}
	s.values["guests"], s.values["words"] = quote(guests.String()), quote(words.String())
	return errors.Join(
		os.WriteFile(filepath.Join(s.dir, "stamp.png"), encoded.Bytes(), 0o600),
		os.WriteFile(filepath.Join(s.dir, "words.txt"), []byte(words.String()), 0o600),
	)
}

func quote(text string) string {
	quoted, _ := json.Marshal(text) // a string always encodes
	return string(quoted)
}

// randomTiles returns the tiles of a picture in two colours. Equal seeds give equal pictures.
func randomTiles(seed int) []byte {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	tiles := make([]byte, pictureSide*pictureSide)
	for i := range tiles {
		tiles[i] = byte(random.IntN(2))
	}
	return tiles
}

// templateJSON returns the request for a new template, in the first two colours of the default palette.
// The seed chooses its picture and its place.
func templateJSON(seed int) string {
	const format = `{"version":0,"title":"A picture","x":%d,"y":%d,
		"picture":{"width":%[3]d,"height":%[3]d,"palette":[16777215,15000804],"tiles":%q}}`
	const room = sideMin - pictureSide
	tiles := base64.StdEncoding.EncodeToString(randomTiles(seed))
	return fmt.Sprintf(format, seed*7%room, seed*13%room, pictureSide, tiles)
}

// addGroup adds a listed group with its members and a template. Two of the members report a tile, and two strangers
// are banned.
func (s *session) addGroup(ctx context.Context, number int) error {
	var tokens [groupMembers]string
	for i := range tokens {
		player := len(cast) + number*groupMembers + i
		token, err := s.join(ctx, fmt.Sprintf("player%dx", player), player)
		if err != nil {
			return err
		}
		tokens[i] = token
	}
	found := entry{call: "POST /api/v1/groups", as: tokens[0], body: fmt.Sprintf(`{"name":"Group %d x"}`, number)}
	group, err := s.fetchField(ctx, found, "id")
	if err != nil {
		return err
	}
	requests := []entry{
		{call: "PUT /api/v1/groups/" + group + "/templates/a", as: tokens[0], body: templateJSON(number)},
		{call: "PUT /api/v1/groups/" + group + "/listed", as: tokens[0], body: `{"listed":true}`},
	}
	for _, token := range tokens[1:] {
		requests = append(requests, entry{call: "PUT /api/v1/me/group", as: token, body: fmt.Sprintf(`{"group":%q}`, group)})
	}
	for i, token := range tokens[1:3] {
		x, y := firstTileOf(len(cast) + number*groupMembers)
		report := fmt.Sprintf(`{"x":%d,"y":%d,"reason":"text"}`, x+i, y)
		ban := fmt.Sprintf(`{"user":"gone%dx%d","unseen":true}`, number, i)
		requests = append(requests,
			entry{call: "POST /api/v1/reports", as: token, body: report, want: 202},
			entry{call: "POST /admin/v1/bans", body: ban})
	}
	for _, request := range requests {
		if _, err := s.fetch(ctx, request); err != nil {
			return err
		}
	}
	return nil
}

// firstTileOf returns where a named player's row of tiles begins.
func firstTileOf(player int) (x, y int) {
	return player * tilesToFound % sideMin, player * tilesToFound / sideMin % sideMin
}

// join signs a player in under a name, places enough tiles to found a group, and returns the player's token.
func (s *session) join(ctx context.Context, name string, player int) (string, error) {
	token, err := s.fetchField(ctx, entry{call: "POST /api/v1/anonymous"}, "token")
	if err != nil {
		return "", err
	}
	if token, err = s.fetchField(ctx, entry{call: "POST /api/login/" + name, as: token}, "token"); err != nil {
		return "", err
	}
	x, y := firstTileOf(player)
	for i := range tilesToFound {
		tile := fmt.Sprintf(`{"x":%d,"y":%d,"colour":3}`, x+i, y)
		if _, err := s.fetch(ctx, entry{call: "POST /api/v1/placements", as: token, body: tile}); err != nil {
			return "", err
		}
	}
	return token, nil
}

// fetch sends a request without timing it, and returns the body. It tries again if the node asks for that.
func (s *session) fetch(ctx context.Context, e entry) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, entryTimeout)
	defer cancel()
	for {
		a, err := s.call(ctx, e)
		switch {
		case err != nil:
			return nil, err
		case a.status == e.wantedStatus():
			return a.body, nil
		case a.retryAfter == 0 || load.Sleep(ctx, a.retryAfter) != nil:
			return nil, fmt.Errorf("%s: got %s", e.call, a)
		}
	}
}

// fetchField is like fetch, but returns one field of the answer.
func (s *session) fetchField(ctx context.Context, e entry, path string) (string, error) {
	body, err := s.fetch(ctx, e)
	if err != nil {
		return "", err
	}
	return field(body, path)
}

// setSecond sets the value "second" to a second that the live feed has. A node that has just started has none yet.
func (s *session) setSecond(ctx context.Context) error {
	for {
		s.values["second"] = fmt.Sprint(time.Now().Unix())
		_, err := s.fetch(ctx, entry{call: "GET /api/v1/live/{epoch}/{second}"})
		if err == nil || load.Sleep(ctx, pollEvery) != nil {
			return err
		}
	}
}

// setReport sets the value "report" to the ID of the report about the painted tile {x},{y}.
func (s *session) setReport(ctx context.Context) error {
	body, err := s.fetch(ctx, entry{call: "GET /admin/v1/reports"})
	if err != nil {
		return err
	}
	var reports []struct {
		ID   string
		X, Y json.Number
	}
	if err := json.Unmarshal(body, &reports); err != nil {
		return fmt.Errorf("read the reports: %w", err)
	}
	for _, report := range reports {
		if report.X.String() == s.values["x"] && report.Y.String() == s.values["y"] {
			s.values["report"] = report.ID
		}
	}
	return nil
}

// addTemplate returns a step in which Ann adds a template to her group.
func addTemplate(id string) step {
	return func(s *session, ctx context.Context) error {
		_, err := s.fetch(ctx, entry{call: "PUT /api/v1/groups/{group}/templates/" + id, as: "{ann}", body: "{new_template}"})
		return err
	}
}
