package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/worker"
)

// patchFlags hold the settings to change. They ignore the environment, where variables such as PLACED_WIDTH describe a new board.
// The tag "setting" names a plain setting in board.SettingFields. Such a flag needs no other code.
type patchFlags struct {
	Title        *string        `env:"-" help:"The event's name, for the page, link previews and printed cards; empty to remove it."`
	Width        *int           `env:"-" help:"Width in tiles."`
	Height       *int           `env:"-" help:"Height in tiles."`
	OpenArea     *string        `env:"-" placeholder:"X,Y,WIDTH,HEIGHT" help:"The part of the board that is shown and can be painted, or 'all'."`
	Cooldown     *time.Duration `env:"-" help:"Wait between a user's placements, such as 5m."`
	SavedTurns   *int           `env:"-" setting:"saved_turns" help:"How many unused turns a user can collect, 1 to 100."`
	RegionSize   *int           `env:"-" help:"Side length of a region in tiles, a multiple of 100."`
	Frozen       *bool          `env:"-" xor:"frozen,until" help:"Close the board: refuse placements. To only interrupt the event, use --paused."`
	Paused       *bool          `env:"-" xor:"frozen,until" help:"Refuse placements. Players see that the board is paused."`
	NoFrozen     bool           `env:"-" xor:"frozen,until" help:"Accept placements again."`
	Announcement *string        `env:"-" help:"Message shown to everybody; empty to remove it."`
	Protect      []string       `env:"-" sep:"none" placeholder:"X,Y,W,H" help:"Protected areas; replaces the list. May be repeated."`
	NoProtect    bool           `env:"-" help:"Remove all protected areas."`
	PaletteFile  string         `env:"-" type:"existingfile" help:"Colours as JSON, CSV, a palette of GIMP, JASC or Paint.NET, or a list such as #FF0000 red; replaces the palette, which may only grow."`

	attachmentFlags

	AnnouncementUntil parse.When `env:"-" placeholder:"TIME" help:"When the announcement ends."`

	Polling     *bool          `env:"-" setting:"polling" help:"Let pages poll the live feed instead of opening a websocket. Put a cache in front first; --polling=false ends it."`
	GroupsOff   *bool          `env:"-" setting:"groups_off" help:"Hide all groups from players; --groups-off=false shows them again."`
	PinnedGroup *board.GroupID `env:"-" placeholder:"ID" help:"The group whose templates everybody sees; empty for none."`

	Private *bool `env:"-" setting:"private" help:"Show the board only to people who are signed in; --private=false shows it to everybody again."`

	KeepNames    *bool          `env:"-" setting:"keep_names" xor:"names" help:"With --auth=open: a name belongs to whoever takes it first."`
	NoKeepNames  bool           `env:"-" xor:"names" help:"Anybody may use a name that has no owner yet."`
	InvitesOnly  *bool          `env:"-" setting:"invites_only" help:"New players need an invite; --invites-only=false ends it."`
	NewcomerWait *time.Duration `env:"-" setting:"newcomer_wait_ms" help:"How long new players wait before their first tile, such as 2m."`
	Captcha      *bool          `env:"-" setting:"captcha" help:"Make new players solve a captcha; --captcha=false ends it. The nodes need --captcha-site-key."`

	Curtain           *bool `env:"-" setting:"curtain" help:"Hide the board on projectors; --curtain=false shows it again."`
	ProjectorNamesOff *bool `env:"-" setting:"projector_names_off" help:"Keep the names of players and groups off projectors."`

	RankingsOff *bool `env:"-" setting:"rankings_off" help:"Turn rankings off; --rankings-off=false turns them on again."`

	ConnectionsPerAddress *int `env:"-" setting:"connections_per_address" help:"Maximum connections per address (IPv6: per /64); 0 uses each node's flag."`
	RequestsPerSecond     *int `env:"-" setting:"requests_per_second" help:"Maximum HTTP request rate per address; 0 uses each node's flag."`
	SignInsPerHour        *int `env:"-" setting:"sign_ins_per_hour" help:"Maximum new players an hour per address, and twice as many per network; 0 uses each node's flag."`
	PlayersPerAddress     *int `env:"-" setting:"players_per_address" help:"How many players' tiles one address may place; 0 means 10, or 50 with a room code, or 4 at a party."`
}

// errNothingToChange says that no setting was named.
var errNothingToChange = errors.New("nothing to change: name at least one setting")

// patch builds a patch from the flags. The end of an announcement may be relative to start.
func (c *patchFlags) patch(start time.Time) (board.SettingsPatch, error) {
	p := board.SettingsPatch{
		Title: c.Title, Width: c.Width, Height: c.Height, RegionSize: c.RegionSize, Announcement: c.Announcement,
		Frozen: cmp.Or(c.Frozen, c.Paused), Paused: c.Paused, PinnedGroup: c.PinnedGroup,
	}
	if err := c.patchPlainSettings(&p); err != nil {
		return p, err
	}
	if c.Paused != nil && !*c.Paused {
		return p, errors.New("--paused=false is ambiguous: use --no-frozen to open the board, or --frozen to close it")
	}
	if c.NoFrozen {
		p.Frozen = new(false)
	}
	if c.AnnouncementUntil.IsSet() {
		ms := c.AnnouncementUntil.AfterMs(start)
		p.AnnouncementUntilMs = &ms
	}
	if c.Cooldown != nil {
		ms, err := parse.WholeMs("cooldown", *c.Cooldown)
		if err != nil {
			return p, err
		}
		p.CooldownMs = &ms
	}
	if c.NoKeepNames {
		p.KeepNames = new(false)
	}
	if len(c.Protect) > 0 || c.NoProtect {
		areas, err := parse.Rects(c.Protect)
		if err != nil {
			return p, err
		}
		p.Protected = &areas
	}
	if c.OpenArea != nil {
		area, err := parseOpenArea(*c.OpenArea)
		if err != nil {
			return p, err
		}
		p.OpenArea = &area
	}
	if c.PaletteFile != "" {
		var err error
		if p.Palette, err = parse.PaletteFile(c.PaletteFile); err != nil {
			return p, err
		}
	}
	return p, nil
}

// parseOpenArea reads what formatOpenArea writes.
func parseOpenArea(text string) (board.Rect, error) {
	if text == "all" || text == "" {
		return board.Rect{}, nil
	}
	return parse.Rect(text)
}

// patchPlainSettings copies the given flags that have the tag "setting".
func (c *patchFlags) patchPlainSettings(p *board.SettingsPatch) error {
	for flag, value := range reflect.ValueOf(c).Elem().Fields() {
		field, plain := board.SettingNamed(flag.Tag.Get("setting"))
		if !plain || value.IsNil() {
			continue
		}
		var number int64
		switch v := value.Elem().Interface().(type) {
		case bool:
			if v {
				number = 1
			}
		case int:
			number = int64(v)
		case time.Duration:
			var err error
			if number, err = parse.WholeMs(strings.ReplaceAll(strings.TrimSuffix(field.Name, "_ms"), "_", "-"), v); err != nil {
				return err
			}
		}
		field.Patch(p, number)
	}
	return nil
}

// confirmShrink asks for confirmation if the patch, applied at atMs, shrinks the board to less than half its area.
// That is often a missing digit.
func confirmShrink(ctx context.Context, root *Command, s *terminal.Streams, patch *board.SettingsPatch, atMs int64) error {
	if patch.Width == nil && patch.Height == nil {
		return nil
	}
	current, err := send(ctx, root, getSettings)
	if err != nil {
		return err
	}
	before := current.Settings
	for i := range current.Plan {
		if c := &current.Plan[i]; c.AtMs <= atMs { // the plan is sorted by time
			before = c.Patch.Apply(before)
		}
	}
	next := patch.Apply(before)
	if next.Width < 1 || next.Height < 1 || 2*next.Width*next.Height >= before.Width*before.Height {
		return nil
	}
	return terminal.Confirm(ctx, s, fmt.Sprintf("The board shrinks from %dx%d to %dx%d for everybody. The tiles outside are hidden until it grows again.",
		before.Width, before.Height, next.Width, next.Height))
}

// A change without a base version is retried when it conflicts with another operator's.
// conflictTries bounds the attempts, and conflictPause the random pause between them.
const (
	conflictTries = 50
	conflictPause = 50 * time.Millisecond
)

// changeSettings applies a change to its base version, or to the newest. If edit is not nil, it adapts the change to the newest settings.
// An empty change creates no version.
func changeSettings(ctx context.Context, a *client.Admin, change client.SettingsChange, edit func(*board.Settings, *client.SettingsChange) error) (board.SettingsRecord, error) {
	for try := 1; ; try++ {
		newest, err := a.Settings(ctx)
		if err != nil {
			return newest, err
		}
		next := change
		if next.Base == 0 {
			next.Base = newest.Version
		}
		if edit != nil {
			if err := edit(&newest.Settings, &next); err != nil {
				return newest, err
			}
		}
		if next.Patch == nil && len(next.PlanAdd)+len(next.PlanRemove) == 0 {
			return newest, nil
		}
		record, err := a.Change(ctx, next)
		if !errors.Is(err, board.ErrConflict) || change.Base != 0 || try >= conflictTries {
			return record, err
		}
		if !worker.Sleep(ctx, rand.N(conflictPause)) {
			return record, ctx.Err()
		}
	}
}
