package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// ExportCommand is placed export.
type ExportCommand struct {
	Out    string `short:"o" default:"-" help:"Output file (.gz compresses it), or - for standard output. For the format frames, a directory."`
	Format string `default:"auto" enum:"auto,csv,ndjson,png,gif,mp4,webm,frames" help:"${enum}. csv uses the 2017 columns; mp4 and webm need ffmpeg; auto follows the file extension."`

	From   string   `placeholder:"TIME" help:"Start time: 22:00, '2026-12-24 20:00', 2h (ago) or Unix time (default: the first placement)."`
	To     string   `placeholder:"TIME" help:"Export placements before this time (default: up to the last one)."`
	At     string   `placeholder:"TIME" help:"For png: show the board at this time (default: now)."`
	Rect   string   `placeholder:"X,Y,WIDTH,HEIGHT" help:"Export only this area."`
	Scale  int      `placeholder:"N" help:"Enlarge a picture or a film: the side of a tile in pixels (default: 1; mp4 and webm get a size that phones play)."`
	Public *bool    `help:"Leave out hidden events, tiles that never opened, and what was rolled back. Pictures and films do so unless you add --public=false."`
	Names  bool     `help:"Write user names instead of keyed hashes."`
	Key    string   `name:"pseudonym-key-file" type:"path" placeholder:"FILE" help:"Key for hashing user names, at least 16 bytes. The same key gives the same pseudonyms (default: a random key)."`
	Films  struct { // for the formats gif, mp4, webm and frames
		Frames int           `default:"100" help:"Number of frames. Each adds about as many placements."`
		Every  time.Duration `help:"Board time between frames; overrides --frames."`
		Fps    int           `default:"10" help:"Frames per second in playback."`
	} `embed:"" group:"Films (gif, mp4, webm and frames):"`

	DataDir string `default:"./placed-data" type:"path" help:"Data directory of a stopped node; with --admin, where its admin token is."`
	Admin   string `placeholder:"URL" help:"URL of a running node's listener for operators, such as http://localhost:8081."`
	ctl.AdminTrust
	Quiet bool `help:"Do not show progress."`
}

// Run writes the export.
func (c *ExportCommand) Run(ctx context.Context, s *terminal.Streams) (err error) {
	format, err := c.format()
	if err != nil {
		return err
	}
	if err := checkFFmpeg(format); err != nil {
		return err
	}
	config, err := c.config(format)
	if err != nil {
		return err
	}
	if c.Key != "" {
		if err := secretfile.Check(c.Key, secretfile.Group); err != nil { // a warning: the export does no harm by itself
			fmt.Fprintf(s.Err, "--pseudonym-key-file %s: %v\n", c.Key, err)
		}
	}
	bar := &progressBar{out: s.Err, quiet: c.Quiet || c.Out == "-"}
	config.Format, config.Progress = format, bar.show
	src, err := c.source(s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, src.close()) }()
	records, err := src.settings(ctx)
	if err != nil {
		return terminal.UsageIfInvalid(err)
	}
	settings := settingsFor(records, format, config.Span.ToMs)
	if !isHistory(format) { // a history may include tiles outside the current bounds
		if (config.Span.Rect == board.Rect{}) {
			config.Span.Rect = settings.Shown()
		}
		if !config.Span.Rect.Overlaps(settings.Bounds()) {
			return terminal.Usagef("--rect %s lies outside of the board, which has %dx%d tiles", c.Rect, settings.Width, settings.Height)
		}
		if err := checkScale(config.Span.Rect, c.Scale); err != nil {
			return terminal.UsageError(err)
		}
	}
	config.Palette = settings.Palette
	config.Public = onlyPublic(c.Public, &config, &settings)
	switch format {
	case formatGIF, formatMP4, formatWebM, formatFrames:
		err = c.film(ctx, s, src, format, &config)
	default:
		err = c.stream(ctx, s, src, &config, &settings)
	}
	bar.clear()
	return terminal.UsageIfInvalid(err)
}

// Formats of films. archive.Export handles the other formats.
const (
	formatGIF    archive.Format = "gif"
	formatMP4    archive.Format = "mp4"
	formatWebM   archive.Format = "webm"
	formatFrames archive.Format = "frames"
)

// isHistory reports whether a format lists placements. The other formats are pictures and films.
func isHistory(format archive.Format) bool {
	return format == archive.FormatCSV || format == archive.FormatNDJSON
}

// onlyPublic reports whether an export must leave out what the public may not see. choice is nil if the user made none.
// A history then stays whole, so that it can be imported again. Pictures and films are made to be shown.
func onlyPublic(choice *bool, c *archive.ExportConfig, settings *board.Settings) bool {
	if choice != nil {
		return *choice
	}
	// Everybody sees the open area as it is now, so its picture needs no replay of the history.
	open := settings.Shown()
	isLive := c.Format == archive.FormatPNG && c.Span.ToMs == 0 && open.Union(c.Span.Rect) == open
	return !isHistory(c.Format) && !isLive
}

func (c *ExportCommand) format() (archive.Format, error) {
	if c.Format == string(formatFrames) && c.Out == "-" {
		return "", terminal.Usagef("--format frames needs a directory: add -o DIRECTORY")
	}
	if c.Format != "auto" {
		return archive.Format(c.Format), nil
	}
	name := strings.TrimSuffix(strings.ToLower(c.Out), ".gz") // cameras and Windows write BOARD.PNG
	known := []archive.Format{
		archive.FormatCSV, archive.FormatNDJSON, archive.FormatPNG, formatGIF, formatMP4, formatWebM,
	}
	for _, f := range known {
		if strings.HasSuffix(name, "."+string(f)) {
			return f, nil
		}
	}
	if c.Out == "-" {
		return archive.FormatCSV, nil
	}
	const extensions = ".csv, .ndjson, .png, .gif, .mp4 or .webm"
	return "", terminal.Usagef("%s has an unknown extension: use %s, or add --format", c.Out, extensions)
}

// config builds the export configuration from the flags.
func (c *ExportCommand) config(format archive.Format) (config archive.ExportConfig, err error) {
	config.Names, config.Scale, config.Format = c.Names, c.Scale, archive.FormatCSV
	if c.Scale < 0 || c.Scale > 0 && isHistory(format) {
		return config, terminal.Usagef("--scale enlarges only pictures and films, and must be 1 or more")
	}
	if config.Span.ToMs, err = timeFlag("--to", c.To, 0); err != nil {
		return config, err
	}
	if config.Span.FromMs, err = timeFlag("--from", c.From, config.Span.ToMs); err != nil {
		return config, err
	}
	if c.At != "" {
		atMs, err := timeFlag("--at", c.At, 0)
		if err != nil {
			return config, err
		}
		if c.From != "" || c.To != "" {
			return config, terminal.Usagef("--at cannot be combined with --from or --to")
		}
		config.Span.ToMs = atMs + 1
	}
	if c.Rect != "" {
		if config.Span.Rect, err = parse.Rect(c.Rect); err != nil {
			return config, terminal.UsageError(err)
		}
	}
	if c.Key != "" {
		if config.PseudonymKey, err = os.ReadFile(c.Key); err != nil {
			return config, fmt.Errorf("pseudonym key: %w", err)
		}
		if c.Names {
			return config, terminal.Usagef("give --names or --pseudonym-key-file, not both")
		}
	}
	if c.Films.Frames < 2 || c.Films.Frames > archive.FramesMax || c.Films.Every < 0 || c.Films.Fps < 1 || c.Films.Fps > 50 {
		return config, terminal.Usagef("--frames must be 2 to %d, --every must be positive, and --fps must be 1 to 50", archive.FramesMax)
	}
	if err := config.Validate(); err != nil {
		return config, terminal.UsageError(err)
	}
	return config, nil
}

// timeFlag parses a flag into Unix milliseconds, or 0 if it is empty.
// A time of day means its last occurrence before endMs, or before now if endMs is 0.
func timeFlag(flag, text string, endMs int64) (int64, error) {
	if text == "" || text == "0" {
		return 0, nil
	}
	end := time.Now()
	w, err := parse.Time(text, end)
	if err != nil {
		return 0, terminal.Usagef("%s: %w", flag, err)
	}
	if !w.IsDuration() && endMs != 0 {
		end = time.UnixMilli(endMs)
	}
	return w.Before(end).UnixMilli(), nil
}

// stream exports CSV, NDJSON or PNG.
func (c *ExportCommand) stream(ctx context.Context, s *terminal.Streams, src exportSource, config *archive.ExportConfig, settings *board.Settings) error {
	start := time.Now()
	var report archive.ExportReport
	var rows extentWriter
	err := c.write(s, func(w io.Writer) (err error) {
		if config.Format == archive.FormatCSV {
			rows.w = w
			w = &rows
		}
		report, err = src.export(ctx, *config, w)
		return err
	})
	if err != nil {
		return err
	}
	c.importHint(s, settings, &rows)
	if c.Out == "-" {
		return nil
	}
	took := time.Since(start)
	if config.Format == archive.FormatPNG {
		_, err := fmt.Fprintf(s.Out, "the board is in %s\n", c.Out)
		return err
	}
	fmt.Fprintf(s.Out, "exported %s to %s in %v\n", terminal.FormatCount(report.Placements, "placement"), c.Out, took.Round(100*time.Millisecond))
	if report.Raised > 0 {
		fmt.Fprintf(s.Out, "%d timestamps were moved up to that of the tile's previous placement, so that sorting by time keeps each tile's order\n", report.Raised)
	}
	return nil
}

// write calls fill with the writer of --out.
func (c *ExportCommand) write(s *terminal.Streams, fill func(io.Writer) error) error {
	if c.Out == "-" {
		return writeStdout(s, fill)
	}
	return writeFile(c.Out, fill)
}

// writeStdout calls fill with standard output. If a shell has redirected the output to a file, it syncs that file.
func writeStdout(s *terminal.Streams, fill func(io.Writer) error) error {
	if err := fill(s.Data()); err != nil {
		return err
	}
	if file, ok := terminal.Raw(s.Out).(*os.File); ok {
		return safefile.Sync(file)
	}
	return nil
}

// writeFile replaces a file atomically, by a file that survives a power cut.
// It writes directly to a device, pipe or symbolic link, because a rename would replace those.
func writeFile(path string, fill func(io.Writer) error) error {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
		if err != nil {
			return fmt.Errorf("export: %w", err)
		}
		return errors.Join(writeContent(file, path, fill), safefile.Sync(file), file.Close())
	}
	temp := filepath.Join(filepath.Dir(path), "."+filepath.Base(path)+".*")
	file, err := safefile.Create(safefile.Options{Temp: temp})
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer file.Discard()
	if err := errors.Join(writeContent(file, path, fill), file.Chmod(0o644)); err != nil {
		return err
	}
	return file.Commit(path)
}

// writeContent calls fill, and compresses its output if path ends in .gz.
func writeContent(w io.Writer, path string, fill func(io.Writer) error) error {
	if !strings.HasSuffix(strings.ToLower(path), ".gz") {
		return fill(w)
	}
	compressed, _ := gzip.NewWriterLevel(w, gzip.BestSpeed) // fails only for an invalid level
	return errors.Join(fill(compressed), compressed.Close())
}

// source opens the board to export: a running node or a data directory.
func (c *ExportCommand) source(s *terminal.Streams) (exportSource, error) {
	if c.Admin != "" {
		admin, err := ctl.NewAdmin(c.Admin, c.DataDir, "", c.AdminTrust)
		if err != nil {
			return nil, err
		}
		return &remoteSource{admin}, nil
	}
	dir := backup.DataDir{Dir: c.DataDir}.Board()
	if _, err := os.Stat(dir); err != nil {
		return nil, fmt.Errorf("no board to export: %w", err)
	}
	st, err := datadir.OpenQuietly(c.DataDir, s.Err)
	if errors.Is(err, store.ErrLocked) {
		return nil, fmt.Errorf("a running placed is using the data in %s. To export from it, add --admin http://localhost:8081", c.DataDir)
	}
	if err != nil {
		return nil, err
	}
	if err := datadir.CheckCurrent(c.DataDir, "--admin "+ctl.DefaultAdminURL, s.Err); err != nil {
		return nil, errors.Join(err, st.Close())
	}
	return &localSource{store: st}, nil
}
