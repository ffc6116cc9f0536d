package main

import (
	"context"
	"errors"
	"fmt"
	"image/png"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/placed-board/placed/archive"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/store"
)

type exportCommand struct {
	Out    string `short:"o" default:"-" help:"File to write (.gz: packed), - for standard output; of frames the directory."`
	Format string `default:"auto" enum:"auto,csv,ndjson,png,gif,frames" help:"${enum}. csv has the shape of 2017; auto goes by the end of the file's name."`

	From  string   `placeholder:"TIME" help:"Placements from this time on: 22:00, '2026-12-24 20:00', 2h (ago) or Unix time. Of films: from the first."`
	To    string   `placeholder:"TIME" help:"Placements before this time. Of films: to the last."`
	At    string   `placeholder:"TIME" help:"Of a png: the board at this time, without it the newest."`
	Rect  string   `placeholder:"X,Y,WIDTH,HEIGHT" help:"Only these tiles."`
	Names bool     `help:"Write the names of users. Otherwise keyed hashes stand for them."`
	Key   string   `name:"pseudonym-key-file" type:"path" placeholder:"FILE" help:"Key of the hashes, at least 16 bytes: two exports with the same one name the same users alike. Otherwise it is random."`
	Films struct { // of gif and frames
		Frames int           `default:"100" help:"Pictures of the span."`
		Every  time.Duration `help:"Time between two pictures, instead of their number."`
		Fps    int           `default:"10" help:"Pictures a second of a gif."`
	} `embed:"" group:"Films (gif and frames):"`

	DataDir string `default:"./placed-data" type:"path" help:"Data directory of a stopped node; with --admin, where its admin token is."`
	Admin   string `placeholder:"URL" help:"Operators' listener of a placed that runs, as http://localhost:8081."`
	adminTrust
	Quiet bool `help:"No progress."`
}

// Run exports.
func (c *exportCommand) Run(ctx context.Context, s *streams) (err error) {
	format, err := c.format()
	if err != nil {
		return err
	}
	config, err := c.config()
	if err != nil {
		return err
	}
	if c.Key != "" {
		if err := secretfile.Check(c.Key, secretfile.Group); err != nil { // a warning: the export does no harm by itself
			fmt.Fprintf(s.err, "--pseudonym-key-file %s: %v\n", c.Key, err)
		}
	}
	bar := &progressBar{out: s.err, quiet: c.Quiet || c.Out == "-"}
	config.Progress = bar.show
	src, err := c.source(s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, src.close()) }()
	settings, err := src.settings(ctx, config.Span.ToMs)
	if err != nil {
		return explain(err)
	}
	if format != archive.FormatCSV && format != archive.FormatNDJSON { // a history may tell of tiles that the board had once
		if (config.Span.Rect == board.Rect{}) {
			config.Span.Rect = settings.Bounds()
		}
		if !config.Span.Rect.Meets(settings.Bounds()) {
			return usageError{fmt.Errorf("--rect %s lies outside of the board, which has %dx%d tiles", c.Rect, settings.Width, settings.Height)}
		}
	}
	config.Palette = settings.Palette
	switch format {
	case formatGIF, formatFrames:
		err = c.film(ctx, s, src, format, &config)
	default:
		config.Format = format
		err = c.stream(ctx, s, src, &config, &settings)
	}
	bar.clear()
	return explain(err)
}

// Formats of films, which this command makes itself.
const (
	formatGIF    archive.Format = "gif"
	formatFrames archive.Format = "frames"
)

func (c *exportCommand) format() (archive.Format, error) {
	if c.Format == string(formatFrames) && c.Out == "-" {
		return "", usageError{errors.New("frames need a directory: -o")}
	}
	if c.Format != "auto" {
		return archive.Format(c.Format), nil
	}
	name := strings.TrimSuffix(strings.ToLower(c.Out), ".gz") // cameras and Windows write BOARD.PNG
	for _, f := range []archive.Format{archive.FormatCSV, archive.FormatNDJSON, archive.FormatPNG, formatGIF} {
		if strings.HasSuffix(name, "."+string(f)) {
			return f, nil
		}
	}
	if c.Out == "-" {
		return archive.FormatCSV, nil
	}
	return "", usageError{fmt.Errorf("%s has no known ending: end it in .csv, .ndjson, .png or .gif, or add --format", c.Out)}
}

// config turns flags into what is exported.
func (c *exportCommand) config() (config archive.ExportConfig, err error) {
	config.Names, config.Format = c.Names, archive.FormatCSV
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
			return config, usageError{errors.New("--at stands alone: --from and --to make a span")}
		}
		config.Span.ToMs = atMs + 1
	}
	if c.Rect != "" {
		if config.Span.Rect, err = parseRect(c.Rect); err != nil {
			return config, usageError{err}
		}
	}
	if c.Key != "" {
		if config.PseudonymKey, err = os.ReadFile(c.Key); err != nil {
			return config, fmt.Errorf("pseudonym key: %w", err)
		}
		if c.Names {
			return config, usageError{errors.New("--names and --pseudonym-key-file: it is one or the other")}
		}
	}
	if c.Films.Frames < 2 || c.Films.Frames > archive.FramesMax || c.Films.Every < 0 || c.Films.Fps < 1 || c.Films.Fps > 50 {
		return config, usageError{fmt.Errorf("--frames is 2 to %d, --every a time above 0, --fps 1 to 50", archive.FramesMax)}
	}
	if err := config.Validate(); err != nil {
		return config, usageError{err}
	}
	return config, nil
}

// timeFlag returns a time in Unix milliseconds, 0 for none. Of a time of day it is the last one before endMs, or before now if that is 0.
func timeFlag(flag, text string, endMs int64) (int64, error) {
	if text == "" || text == "0" {
		return 0, nil
	}
	end := time.Now()
	w, err := parseWhen(text, end)
	if err != nil {
		return 0, usageError{fmt.Errorf("%s: %w", flag, err)}
	}
	if w.duration == 0 && endMs != 0 {
		end = time.UnixMilli(endMs)
	}
	return w.before(end).UnixMilli(), nil
}

// stream exports one stream of bytes.
func (c *exportCommand) stream(ctx context.Context, s *streams, src exportSource, config *archive.ExportConfig, settings *board.Settings) error {
	begun := time.Now()
	var report archive.ExportReport
	var rows extent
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
	took := time.Since(begun)
	if config.Format == archive.FormatPNG {
		_, err := fmt.Fprintf(s.out, "the board is in %s\n", c.Out)
		return err
	}
	fmt.Fprintf(s.out, "exported %d placements to %s in %v\n", report.Placements, c.Out, took.Round(100*time.Millisecond))
	if report.Raised > 0 {
		fmt.Fprintf(s.out, "%d timestamps were moved up to that of the tile's previous placement, so that sorting by time keeps each tile's order\n", report.Raised)
	}
	return nil
}

// write writes the output.
func (c *exportCommand) write(s *streams, fill func(io.Writer) error) error {
	if c.Out == "-" {
		return fill(s.data())
	}
	return writeFile(c.Out, fill)
}

// writeFile writes a file, packed when its name says so, which appears under that name when it is complete.
func writeFile(path string, fill func(io.Writer) error) (err error) {
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.Remove(file.Name()))
		}
	}()
	if strings.HasSuffix(strings.ToLower(path), ".gz") {
		packed, _ := gzip.NewWriterLevel(file, gzip.BestSpeed) // a level that exists
		err = errors.Join(fill(packed), packed.Close())
	} else {
		err = fill(file)
	}
	if err = errors.Join(err, file.Chmod(0o644), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// film writes a gif, or the pictures of a span as numbered files.
func (c *exportCommand) film(ctx context.Context, s *streams, src exportSource, format archive.Format, config *archive.ExportConfig) error {
	film := archive.Film{Rect: config.Span.Rect, FromMs: config.Span.FromMs, ToMs: config.Span.ToMs, StepMs: c.Films.Every.Milliseconds()}
	if film.FromMs == 0 || film.ToMs == 0 {
		firstMs, lastMs, err := src.times(ctx)
		if err != nil {
			return err
		}
		if film.FromMs == 0 {
			film.FromMs = firstMs
		}
		if film.ToMs == 0 {
			film.ToMs = lastMs
		}
	}
	if film.StepMs == 0 {
		film.StepMs = max((film.ToMs-film.FromMs)/int64(c.Films.Frames-1), 1)
	}
	if err := film.Validate(); err != nil {
		return usageError{err}
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop() // what is left of the dots is not wanted
	dots := src.dots(ctx, film.Rect, film.ToMs+1)
	if format == formatGIF {
		err := c.write(s, func(w io.Writer) error { return film.WriteGIF(w, dots, config.Palette, 100/c.Films.Fps) })
		if err == nil && c.Out != "-" {
			fmt.Fprintf(s.out, "the film is in %s\n", c.Out)
		}
		return err
	}
	if err := os.MkdirAll(c.Out, 0o755); err != nil {
		return fmt.Errorf("export: %w", err)
	}
	n := 0
	err := film.Frames(dots, func(_ int64, p *archive.Picture, _ archive.Changed) error {
		n++
		return writePicture(filepath.Join(c.Out, fmt.Sprintf("frame-%06d.png", n)), p, config.Palette)
	})
	if err == nil {
		fmt.Fprintf(s.out, "%d pictures in %s; a film: %s\n", n, c.Out, filmCommand(c.Out, n, c.Films.Fps))
	}
	return err
}

// filmCommand returns the command that makes a film of the pictures in a folder. Most players want an even width and height, so
// it adds a black line to a board of odd size. It counts the pictures, because the folder may hold more of an earlier export.
func filmCommand(folder string, count, fps int) string {
	pictures := filepath.Join(strings.ReplaceAll(folder, "%", "%%"), "frame-%06d.png")
	if !filepath.IsAbs(pictures) && strings.Contains(pictures, ":") {
		pictures = "./" + pictures // else ffmpeg reads what is before the colon as a protocol
	}
	return fmt.Sprintf("ffmpeg -framerate %d -i %s -frames:v %d -vf 'pad=ceil(iw/2)*2:ceil(ih/2)*2' -pix_fmt yuv420p film.mp4", fps, shellWord(pictures), count)
}

func writePicture(path string, p *archive.Picture, palette []board.PaletteEntry) error {
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	encoder := png.Encoder{CompressionLevel: png.BestSpeed}
	return errors.Join(encoder.Encode(file, p.Image(palette)), file.Close())
}

// source opens what is exported.
func (c *exportCommand) source(s *streams) (exportSource, error) {
	if c.Admin != "" {
		admin, err := adminOf(c.Admin, c.DataDir, "", c.adminTrust)
		if err != nil {
			return nil, err
		}
		return &remoteSource{admin}, nil
	}
	dir := storeDir(c.DataDir)
	if _, err := os.Stat(dir); err != nil {
		return nil, fmt.Errorf("no board to export: %w", err)
	}
	st, err := openEmbedded(c.DataDir, s)
	if errors.Is(err, store.ErrLocked) {
		return nil, fmt.Errorf("a placed runs with the data in %s. To export from it, name it: --admin http://localhost:8081", c.DataDir)
	}
	if err != nil {
		return nil, err
	}
	return &localSource{st}, nil
}
