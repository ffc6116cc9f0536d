package transfer

import (
	"context"
	"errors"
	"io"
	"iter"
	"log/slog"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/store"
)

var errNoBoard = errors.New("the store holds no board")

// exportSource is a board to export: a local store or a running node.
type exportSource interface {
	// settings returns all versions of the settings in order, and at least one.
	settings(ctx context.Context) ([]board.SettingsRecord, error)
	export(ctx context.Context, c archive.ExportConfig, w io.Writer) (archive.ExportReport, error)
	times(ctx context.Context) (firstMs, lastMs int64, err error)
	dots(ctx context.Context, r board.Rect, toMs int64, public bool) iter.Seq2[archive.Dot, error]
	close() error
}

// localSource exports from a store that no other process uses.
type localSource struct {
	store  store.Store
	people *people.Service // has the names and the hidden events; nil until an export needs them
}

func (l *localSource) settings(ctx context.Context) ([]board.SettingsRecord, error) {
	records, err := store.ReadSettings(ctx, l.store, 1)
	if err != nil {
		return nil, err
	}
	if len(records) == 0 {
		return nil, errNoBoard
	}
	if records[len(records)-1].State == board.StateLoading {
		return nil, errors.New("an import of this board is unfinished: finish it before you export")
	}
	return records, nil
}

func (l *localSource) export(ctx context.Context, c archive.ExportConfig, w io.Writer) (archive.ExportReport, error) {
	if err := l.addPeople(ctx, &c); err != nil {
		return archive.ExportReport{}, err
	}
	return archive.Export(ctx, l.store, w, c)
}

// addPeople gives an export the names and the hidden events, if it needs either.
func (l *localSource) addPeople(ctx context.Context, c *archive.ExportConfig) error {
	if !c.Names && !c.Public {
		return nil
	}
	if l.people == nil {
		opened, err := people.Open(ctx, people.Config{Store: l.store, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			return err
		}
		l.people = opened
	}
	c.NameOf, c.Corrections = l.people.Directory.NameOf, l.people.Corrections
	return nil
}

func (l *localSource) times(ctx context.Context) (firstMs, lastMs int64, err error) {
	firstMs, lastMs, ok, err := history.Times(ctx, l.store)
	if err == nil && !ok {
		err = errors.New("nobody has placed a tile yet")
	}
	return firstMs, lastMs, err
}

func (l *localSource) dots(ctx context.Context, r board.Rect, toMs int64, public bool) iter.Seq2[archive.Dot, error] {
	c := archive.ExportConfig{Span: history.Span{Rect: r, ToMs: toMs}, Public: public}
	if err := l.addPeople(ctx, &c); err != nil {
		return func(yield func(archive.Dot, error) bool) { yield(archive.Dot{}, err) }
	}
	return archive.Dots(ctx, l.store, c)
}

func (l *localSource) close() error {
	if l.people != nil {
		l.people.Close()
	}
	return l.store.Close()
}

// remoteSource exports through a node's admin listener.
type remoteSource struct{ admin *client.Admin }

func (r *remoteSource) settings(ctx context.Context) ([]board.SettingsRecord, error) {
	records, err := r.admin.SettingsHistory(ctx)
	if err == nil && len(records) == 0 {
		return nil, errNoBoard
	}
	return records, err
}

func (r *remoteSource) export(ctx context.Context, c archive.ExportConfig, w io.Writer) (archive.ExportReport, error) {
	query := client.ExportQuery{
		Format: string(c.Format), FromMs: c.Span.FromMs, ToMs: c.Span.ToMs, Scale: c.Scale,
		Names: c.Names, Key: c.PseudonymKey, Public: c.Public, Whole: !c.Public,
	}
	if (c.Span.Rect != board.Rect{}) {
		query.Rect = &c.Span.Rect
	}
	n, err := r.admin.Export(ctx, query, w)
	return archive.ExportReport{Placements: n}, err
}

// times scans the whole history for the times of the first and last placements.
func (r *remoteSource) times(ctx context.Context) (firstMs, lastMs int64, err error) {
	for dot, err := range r.dots(ctx, board.Everywhere(), 0, false) {
		if err != nil {
			return 0, 0, err
		}
		if firstMs == 0 || dot.AtMs < firstMs {
			firstMs = dot.AtMs
		}
		lastMs = max(lastMs, dot.AtMs)
	}
	if firstMs == 0 {
		return 0, 0, errors.New("nobody has placed a tile yet")
	}
	return firstMs, lastMs, nil
}

// dots streams the node's placements, which arrive as CSV in the 2017 format.
func (r *remoteSource) dots(ctx context.Context, rect board.Rect, toMs int64, public bool) iter.Seq2[archive.Dot, error] {
	return func(yield func(archive.Dot, error) bool) {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		in, out := io.Pipe()
		go func() {
			_, err := r.admin.Export(ctx, client.ExportQuery{Format: "csv", ToMs: toMs, Rect: &rect, Names: true, Public: public}, out)
			out.CloseWithError(err)
		}()
		defer in.Close()
		// This layout accepts every colour and tile.
		layout := archive.Layout{Width: board.SideMax, Height: board.SideMax, Palette: make([]board.PaletteEntry, board.PaletteMax)}
		rows, err := archive.NewReader(r.admin.URL, in, 1, &layout)
		if err != nil {
			yield(archive.Dot{}, err)
			return
		}
		for dot, err := range archive.RowDots(rows) {
			if !yield(dot, err) {
				return
			}
		}
	}
}

func (r *remoteSource) close() error { return nil }
