package transfer

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// ImportCommand is placed import.
type ImportCommand struct {
	Files   []string `arg:"" optional:"" type:"path" help:"A PNG, JPEG, GIF or WebP picture. Or CSV files in the 2017, 2022 or 2023 format or logs of Pxls, optionally compressed, or folders of them."`
	DataDir string   `default:"./placed-data" type:"path" help:"Data directory; it must not hold a board yet."`

	Origin  string `placeholder:"X,Y" help:"Coordinate in the files that becomes tile (0,0): --origin=-1500,-1000 for 2023, else 0,0."`
	Width   int    `help:"Width in tiles, 1 to 10000 (2017: 1000, 2022: 2000, 2023: 3000). A picture is scaled to it."`
	Height  int    `help:"Height in tiles, 1 to 10000 (2017: 1000, 2022 and 2023: 2000)."`
	Palette string `type:"path" aliases:"palette-file" placeholder:"FILE" help:"Palette file, as for settings set --palette-file (default: the 16 colours of 2017, or the 32 of 2022). For a log of Pxls, the site's /info, which also gives the size."`

	Cooldown   time.Duration `default:"5m" help:"Cooldown of the new board, 0 to 24h."`
	RegionSize int           `default:"100" help:"Region size of the new board in tiles, a multiple of 100."`
	Frozen     bool          `help:"Freeze the new board, so people can only view it."`

	BadRowsMax  int64  `default:"-1" placeholder:"N" help:"Maximum number of invalid rows to skip (default: 1,000, or one in a hundred)."`
	BadRowsFile string `type:"path" placeholder:"FILE" help:"Write all invalid rows to this file, with their locations. The first 20 are also printed."`
	TempDir     string `type:"path" help:"Directory for sorting; needs 24 bytes per placement."`
	By          string `help:"Name to record in the audit log (default: your user name)."`
	Quiet       bool   `help:"Do not show progress."`
	Discard     bool   `help:"Remove what an interrupted import has left, instead of importing."`

	storeFlags `embed:""`
}

// badRowsShown is how many invalid rows are printed.
const badRowsShown = 20

// Run imports, or removes what an interrupted import has left.
func (c *ImportCommand) Run(ctx context.Context, s *terminal.Streams) (err error) {
	if c.Discard {
		if len(c.Files) > 0 {
			return terminal.Usagef("--discard imports nothing: name no files")
		}
		return c.discard(ctx, s)
	}
	config, offPalette, err := c.config(s)
	if err != nil {
		return err
	}
	bar := &progressBar{out: s.Err, quiet: c.Quiet}
	config.Progress = bar.show
	config.BadRow = badRows(bar, s.Err, io.Discard)
	if c.BadRowsFile != "" {
		file, fileErr := os.Create(c.BadRowsFile)
		if fileErr != nil {
			return fmt.Errorf("file for bad rows: %w", fileErr)
		}
		list := bufio.NewWriter(file) // keeps its first error for Flush
		defer func() {
			if fileErr := errors.Join(list.Flush(), safefile.Sync(file), file.Close()); fileErr != nil {
				err = errors.Join(err, fmt.Errorf("the file for bad rows is incomplete: %w", fileErr))
			}
		}()
		config.BadRow = badRows(bar, s.Err, list)
	}
	st, serveFlags, err := c.openStore(ctx, s)
	if err != nil {
		return err
	}
	start := time.Now()
	report, err := archive.Import(ctx, st, config)
	if err == nil {
		_ = replay.WriteCheckpoints(ctx, st, c.cacheDir()) // the board is complete; a node writes any checkpoints that are missing
	}
	bar.clear()
	if err = errors.Join(err, st.Close()); err != nil {
		return c.explain(ctx, err)
	}
	if report.Shape == archive.ShapePxls && c.Palette == "" {
		fmt.Fprintln(s.Err, "A log of Pxls has only the numbers of its colours, so this board has the default palette. "+
			"For the right colours and size, save the site's /info as a file, and import again with --palette FILE.")
	}
	if report.Resumed {
		fmt.Fprintln(s.Out, "resumed an interrupted import of the same files")
	}
	if p := config.Picture; p != nil {
		fmt.Fprintf(s.Out, "imported a picture of %dx%d tiles; %s not in the palette got the nearest colour\n",
			p.Rect.Width, p.Rect.Height, terminal.FormatCount(offPalette, "pixel"))
	} else {
		printHistoryReport(s, &report, time.Since(start))
	}
	fmt.Fprintf(s.Out, "to serve the board (epoch %016x): placed %s\n", report.Epoch, serveFlags)
	return nil
}

// openStore opens the store to import into. It also returns the flags with which placed serves that store.
func (c *ImportCommand) openStore(ctx context.Context, s *terminal.Streams) (_ store.Store, serveFlags string, _ error) {
	if !c.inCassandra() {
		st, err := datadir.OpenQuietly(c.DataDir, s.Err)
		return st, "--data-dir " + terminal.ShellQuote(c.DataDir), err
	}
	st, err := c.openCassandra(ctx, s.Err)
	if err != nil {
		return nil, "", err
	}
	if _, err := st.Meta(ctx); errors.Is(err, store.ErrRestoring) {
		return nil, "", errors.Join(err, st.Close())
	}
	return st, c.serveFlags(), nil
}

// cacheDir returns the cache folder of the node that will serve the board, or "" if that is not known.
func (c *ImportCommand) cacheDir() string {
	if c.inCassandra() {
		return ""
	}
	return backup.DataDir{Dir: c.DataDir}.Cache()
}

func printHistoryReport(s *terminal.Streams, report *archive.ImportReport, took time.Duration) {
	for _, duplicate := range report.Copies {
		fmt.Fprintf(s.Out, "left out %s: %s has the same placements\n", duplicate.Path, duplicate.Of)
	}
	for _, back := range report.ClocksBack {
		fmt.Fprintf(s.Out, "the clock goes back at %s:%d; %s got a later time, to keep the log's order\n",
			back.Path, back.Line, terminal.FormatCount(back.Rows, "row"))
	}
	if report.Outside > 0 {
		fmt.Fprintf(s.Out, "skipped %s outside this part of the board\n", terminal.FormatCount(report.Outside, "row"))
	}
	fmt.Fprintf(s.Out, "imported %s of %s from %s, %s to %s, in %v (%.0f rows/s); %s left out\n",
		terminal.FormatCount(report.Placements, "placement"), terminal.FormatCount(report.Users, "user"), terminal.FormatCount(report.Rows, "row"),
		terminal.FormatTime(report.FirstMs), terminal.FormatTime(report.LastMs), took.Round(100*time.Millisecond), float64(report.Rows)/took.Seconds(),
		terminal.FormatCount(report.BadRows, "row"))
}

// explain adds recovery advice to an error.
func (c *ImportCommand) explain(ctx context.Context, err error) error {
	discard := "placed import --discard --data-dir " + terminal.ShellQuote(c.DataDir)
	if c.inCassandra() {
		discard = cassandraflags.DropCommands(c.CassandraKeyspace)
	}
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("%w: interrupted: run the same command to resume, or remove the partial import: %s", err, discard)
	case errors.Is(err, archive.ErrOtherImport):
		return fmt.Errorf("%w: finish that import with the same files and flags, or remove it: %s", err, discard)
	case errors.Is(err, archive.ErrBoardExists) && c.inCassandra():
		return c.boardExistsError()
	case errors.Is(err, archive.ErrBoardExists):
		return fmt.Errorf("%w: give an empty --data-dir (%s has a board)", err, c.DataDir)
	case errors.Is(err, archive.ErrBadRows):
		return fmt.Errorf("%w: nothing was imported. Check --origin, --width, --height and --palette, or raise --bad-rows-max", err)
	}
	return err
}

// config builds the import configuration from the flags. Invalid values are usage errors. For a picture, offPalette counts the pixels that are not in the palette.
func (c *ImportCommand) config(s *terminal.Streams) (config archive.ImportConfig, offPalette int, err error) {
	config = archive.ImportConfig{
		NowMs: time.Now().UnixMilli(), TempDir: c.TempDir, BadRowsMax: c.BadRowsMax,
		By: ctl.Operator(c.By), Settings: board.DefaultSettings(),
	}
	if config.Settings.CooldownMs, err = parse.WholeMs("cooldown", c.Cooldown); err != nil {
		return config, 0, err
	}
	config.Settings.RegionSize, config.Settings.Frozen = c.RegionSize, c.Frozen
	config.Settings.KeepNames = true
	if slices.ContainsFunc(c.Files, pictureName.MatchString) {
		offPalette, err = c.picture(&config)
	} else if config.Paths, err = historyFiles(c.Files, s.Err); err == nil {
		err = c.layout(&config)
	}
	if err != nil {
		return config, 0, err
	}
	if err := config.Validate(); err != nil {
		return config, 0, terminal.UsageError(err)
	}
	return config, offPalette, nil
}

// layout sets config.Layout if a flag overrides part of it. The format of the first file supplies the rest.
func (c *ImportCommand) layout(config *archive.ImportConfig) error {
	first, err := archive.OpenReader(config.Paths[0], 1, nil) // a wrong file ends the command before a directory is made
	if err != nil {
		return err
	}
	layout := first.Shape().Layout()
	if err := first.Close(); err != nil {
		return err
	}
	if c.Origin == "" && c.Width == 0 && c.Height == 0 && c.Palette == "" {
		return nil
	}
	if c.Origin != "" {
		x, y, ok := strings.Cut(c.Origin, ",")
		var errX, errY error
		layout.Origin.X, errX = strconv.Atoi(strings.TrimSpace(x))
		layout.Origin.Y, errY = strconv.Atoi(strings.TrimSpace(y))
		distance := max(layout.Origin.X, layout.Origin.Y, -layout.Origin.X, -layout.Origin.Y)
		if !ok || errX != nil || errY != nil || distance > 10*board.SideMax {
			return terminal.Usagef("--origin %q is not a point: write it like --origin=-1500,-1000", c.Origin)
		}
	}
	var info parse.PxlsInfo
	switch {
	case c.Palette == "":
	case first.Shape() == archive.ShapePxls:
		info, err = parse.PxlsInfoFile(c.Palette)
		layout.Palette = info.Palette
	default:
		layout.Palette, err = parse.PaletteFile(c.Palette)
	}
	if err != nil {
		return err
	}
	layout.Width = cmp.Or(c.Width, info.Width, layout.Width)
	layout.Height = cmp.Or(c.Height, info.Height, layout.Height)
	s := config.Settings
	s.Width, s.Height, s.Palette = layout.Width, layout.Height, layout.Palette
	if err := s.Validate(); err != nil {
		return terminal.Usagef("impossible board: %w", err)
	}
	config.Layout, config.Part = &layout, c.Origin != ""
	return nil
}

// historyNames says which names archive.IsHistoryName accepts.
const historyNames = "*.csv, *.tsv or pixels*.log (also with .gz, .zst, .bz2, .xz, .tar or .zip)"

// historyFiles expands each folder in names to its history files, sorted by name. It reports skipped files to out.
func historyFiles(names []string, out io.Writer) ([]string, error) {
	if len(names) == 0 {
		return nil, terminal.Usagef("which files? Write: placed import FILE")
	}
	var paths []string
	for _, name := range names {
		entries, err := os.ReadDir(name)
		if err != nil { // not a folder; opening it reports any error
			paths = append(paths, name)
			continue
		}
		before := len(paths)
		var others []string
		for _, e := range entries {
			switch n := e.Name(); {
			case strings.HasPrefix(n, "."): // hidden, such as the ._ files of macOS
			case archive.IsHistoryName(n) && !e.IsDir():
				paths = append(paths, filepath.Join(name, n))
			default:
				others = append(others, n)
			}
		}
		if len(paths) == before {
			return nil, terminal.Usagef("no %s in %s: it has %s",
				historyNames, name, cmp.Or(terminal.FormatList(others), "no files"))
		}
		if len(others) > 0 {
			fmt.Fprintf(out, "not imported from %s: %s. Histories are named %s\n",
				name, terminal.FormatList(others), historyNames)
		}
	}
	return paths, nil
}

// badRows returns a callback that prints the first invalid rows and writes all of them to file.
func badRows(bar *progressBar, out, file io.Writer) func(*archive.RowError) {
	n := 0
	return func(e *archive.RowError) {
		n++
		fmt.Fprintln(file, e)
		switch {
		case n <= badRowsShown:
			bar.clear()
			fmt.Fprintln(out, "left out:", e)
		case n == badRowsShown+1:
			bar.clear()
			fmt.Fprintln(out, "more rows are left out; use --bad-rows-file to list them all")
		}
	}
}

// discard removes the store of an unfinished import.
func (c *ImportCommand) discard(ctx context.Context, s *terminal.Streams) error {
	if c.inCassandra() {
		return terminal.Usagef("placed deletes nothing in Cassandra. "+
			"If the keyspace holds only an unfinished import, remove it: %s",
			cassandraflags.DropCommands(c.CassandraKeyspace))
	}
	dir := backup.DataDir{Dir: c.DataDir}.Board()
	if _, err := os.Stat(dir); err != nil {
		return fmt.Errorf("nothing to discard: %w", err)
	}
	st, err := datadir.OpenQuietly(c.DataDir, s.Err)
	if err != nil {
		return err
	}
	settings, err := store.ReadSettings(ctx, st, 1)
	if err = errors.Join(err, st.Close()); err != nil {
		return err
	}
	if n := len(settings); n > 0 && settings[n-1].State != board.StateLoading {
		return fmt.Errorf("%s holds a complete board, so nothing is removed", dir)
	}
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("remove the unfinished board: %w", err)
	}
	fmt.Fprintf(s.Out, "removed the unfinished board in %s\n", dir)
	return nil
}
