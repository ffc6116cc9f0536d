package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/archive"
)

// Limits and sizes of a replay.
const (
	leftOutShareMax = 0.01 // fraction of the rows that may be skipped because no session is free
	// replayCooldownShare shortens the cooldown, so that jitter does not refuse users who waited exactly one cooldown.
	replayCooldownShare = 0.95
)

type replayCommand struct {
	Files     []string      `arg:"" name:"file" help:"Histories as CSV, plain or gzip, sorted or not." type:"existingfile"`
	Speed     float64       `help:"Speed-up factor." default:"60"`
	Skip      time.Duration `help:"Skip this much time at the start of the history."`
	For       time.Duration `help:"Replay this much of the history; 0 for all of it."`
	Cooldown  time.Duration `help:"Cooldown of the history. A node that bench starts uses 95% of it, divided by --speed." default:"5m"`
	Sessions  int           `help:"Sessions that place the tiles. Each is reused for many users." default:"2000"`
	Listeners int           `help:"Sessions that mirror the whole board." default:"20"`
	URL       string        `help:"URL of a running node. By default, bench starts its own." placeholder:"URL"`
	Admin     string        `help:"Admin URL of that node, to verify its journals at the end. The token is read from PLACED_ADMIN_TOKEN." placeholder:"URL"`
	Shared    bool          `help:"Other people use the board too, so do not count unexpected placements as errors."`
	binaryFlag
	DataDir string `help:"Data folder of the node that bench starts. The default is a temporary one." placeholder:"DIR"`
	resultsFlag
	reportFlag
}

func (c *replayCommand) validate() error {
	if !(c.Speed > 0) || c.Skip < 0 || c.For < 0 || c.Cooldown < 0 {
		return usageError(fmt.Errorf("speed %g must be above 0; skip %v, for %v and cooldown %v must not be negative", c.Speed, c.Skip, c.For, c.Cooldown))
	}
	if c.Sessions < 1 || c.Listeners < 1 {
		return usageError(fmt.Errorf("sessions %d and listeners %d must be at least 1", c.Sessions, c.Listeners))
	}
	return nil
}

// Run replays the files, and checks the board as a storm does.
func (c *replayCommand) Run(ctx context.Context, out *output) (err error) {
	if err := c.validate(); err != nil {
		return err
	}
	out.results, out.page = c.Results, c.Report
	srv, err := c.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	h, err := readHistory(c.Files, &srv.settings, span{skip: c.Skip, length: c.For})
	if err != nil {
		return fmt.Errorf("read the history: %w", err)
	}
	h.assign(c.Sessions, c.Speed, srv.cooldown())
	storm := stormFlags{
		loadFlags: loadFlags{Duration: h.duration()}, Rate: float64(h.sent) / h.duration().Seconds(), Users: h.used, Listeners: c.Listeners, Connections: 1,
	}
	if err := storm.validate(); err != nil {
		return err
	}
	begin := time.UnixMilli(h.firstMs).UTC().Format(time.DateTime)
	report := out.start(srv.describe(), fmt.Sprintf("%d placements of %d users from %s UTC on, %g times as fast: %v, through %d sessions",
		len(h.rows), h.users, begin, c.Speed, h.duration().Round(time.Second), h.used))
	run, err := storm.storm(ctx, srv, stormOptions{name: "replay", events: h})
	if err != nil {
		return err
	}
	h.report(report)
	run.report(report)
	report.Charts = run.curves.charts()
	report.AddChecks(run.checks...)
	report.AddChecks(measure.AtMost("fraction of rows without a free session", float64(h.noSession)/float64(len(h.rows)), leftOutShareMax, "%.4f"))
	report.AddChecks(srv.verify(ctx)...)
	return out.finish(report)
}

// open connects to --url, or starts a node whose size and palette fit the first file.
func (c *replayCommand) open(ctx context.Context) (*server, error) {
	var palette []board.PaletteEntry // nil with --url
	flags := targetFlags{URL: c.URL, Admin: c.Admin, Shared: c.Shared, Placed: c.Placed, DataDir: c.DataDir, storeFlags: storeFlags{Store: "pebble"}}
	if c.URL == "" {
		first, err := archive.OpenReader(c.Files[0], 1, nil)
		if err != nil {
			return nil, fmt.Errorf("read the history: %w", err)
		}
		layout := first.Shape().Layout()
		if err := first.Close(); err != nil {
			return nil, fmt.Errorf("read the history: %w", err)
		}
		flags.Width, flags.Height, palette = layout.Width, layout.Height, layout.Palette
		flags.Cooldown = time.Duration(float64(c.Cooldown) * replayCooldownShare / c.Speed).Truncate(time.Millisecond)
	}
	srv, err := flags.open(ctx)
	if err != nil || len(palette) <= len(srv.settings.Palette) {
		return srv, err
	}
	record, err := srv.admin.ChangeSettings(ctx, srv.settings.Version, client.SettingsPatch{Palette: palette}, "the history's colours")
	if err != nil {
		return nil, errors.Join(fmt.Errorf("give the node the history's colours: %w", err), srv.close())
	}
	srv.settings = record.Settings
	return srv, nil
}

// report adds a table of replayed and skipped rows.
func (h *history) report(report *measure.Report) {
	table := report.AddTable("history", []string{"rows", "count"})
	table.Add("replayed", h.sent)
	table.Add("replayed during the user's cooldown, as in the history", h.early)
	table.Add("left out: no session was free", h.noSession)
	table.Add("left out: more than one tile", h.areas)
	table.Add("left out: beyond the board or its colours", h.outside)
	table.Add("left out: cannot be read", h.bad)
	if h.badRow != nil {
		report.Notes = append(report.Notes, "the first row that cannot be read: "+h.badRow.Error())
	}
	report.Figures["replayedRows"] = float64(h.sent)
	report.Figures["earlyRows"] = float64(h.early)
}
