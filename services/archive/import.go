package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"os"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/migrate"
)

// ImportConfig says what is imported and with which settings.
type ImportConfig struct {
	Paths      []string
	Picture    *board.Stamp   // imported instead of Paths; Settings has its size and palette
	Rows       iter.Seq[Row]  // imported instead of Paths, and not checked; Settings has their size and palette
	Layout     *Layout        // nil: the default for the files' shape
	Part       bool           // Layout is a part of the files' board, so rows outside it are not bad
	Settings   board.Settings // of the board when it opens; width, height and palette come from the layout
	By         string         // the author in the settings' history
	NowMs      int64          // the time recorded for the board's creation and its settings
	TempDir    string         // for sorting; "" for the system's. It takes 24 bytes a placement
	BadRowsMax int64          // how many bad rows may be skipped. If it is negative, 1,000 may, or 1% of the good rows if that is more
	// Progress is called many times a second. It may be nil.
	Progress func(Progress)
	// BadRow is called for every skipped row. It may be nil.
	BadRow func(*RowError)
}

// Bad rows that an import tolerates if BadRowsMax is negative.
const (
	badRowsAllowed    = 1000 // always tolerated
	goodRowsPerBadRow = 100
)

// Validate reports all missing or invalid settings.
func (c *ImportConfig) Validate() error {
	var errs []error
	if len(c.Paths) == 0 && c.Picture == nil && c.Rows == nil {
		errs = append(errs, errors.New("no files are named"))
	}
	if len(c.Paths) >= history.ImportedArea>>positionLineBits {
		errs = append(errs, fmt.Errorf("%d files are too many", len(c.Paths)))
	}
	if c.NowMs <= 0 {
		errs = append(errs, errors.New("the time is missing"))
	}
	return errors.Join(append(errs, c.Settings.Validate())...)
}

// Phase is a part of an import or export.
type Phase string

// The phases of an import.
const (
	PhaseCompare Phase = "comparing" // looks into archives, and for duplicate files
	PhaseRead    Phase = "reading"
	PhaseWrite   Phase = "writing"
	PhaseUsers   Phase = "users"
)

// Progress is how much of a phase is done, in bytes, placements or users.
type Progress struct {
	Phase       Phase
	Done, Total int64
}

// ImportReport describes what an import did.
type ImportReport struct {
	Shape      Shape
	Rows       int64 // good rows in the files
	BadRows    int64
	Outside    int64 // rows outside the part that was imported
	Placements int64 // one for each tile of a good row
	Users      int64
	Blocks     int
	FirstMs    int64 // time of the first placement
	LastMs     int64
	Resumed    bool // an interrupted import of the same files was continued
	Epoch      uint64
	Copies     []Copy      // files that were left out
	ClocksBack []ClockBack // logs in which the clock goes back
}

// Errors of Import.
var (
	// ErrBoardExists means that the store holds a board that is not waiting for this import.
	ErrBoardExists = errors.New("the store holds a board already")
	// ErrOtherImport means that another import was interrupted and has to be finished first.
	ErrOtherImport = errors.New("an import of other files, or onto another board, was interrupted")
	// ErrBadRows means that too many rows cannot be used.
	ErrBadRows = errors.New("too many rows cannot be used")
	// ErrNoRows means that no row can be used.
	ErrNoRows = errors.New("no row can be used")
)

// Import builds a board from history files or a picture. The store must be empty, or hold an interrupted import of the same files,
// which then resumes. All files are read and sorted before the first write, so bad files leave the store unchanged. The
// board is then created in board.StateLoading with a new epoch, filled, and opened by the last commit.
//
// Placements are sorted by time; ties keep the order of the files. The rows of a Pxls log keep their order (see
// logClock). Memory is bounded by SortRowsMax, and by about 100 bytes a user.
func Import(ctx context.Context, st store.Store, c ImportConfig) (ImportReport, error) {
	if err := c.Validate(); err != nil {
		return ImportReport{}, fmt.Errorf("archive: import: %w", err)
	}
	im := &importer{store: st, config: &c, userNumbers: map[board.UserID]uint32{}}
	if err := im.run(ctx); err != nil {
		return im.report, fmt.Errorf("archive: import: %w", err)
	}
	return im.report, nil
}

type importer struct {
	store   store.Store
	config  *ImportConfig
	sources []source // the histories in config.Paths; skipCopies removes the duplicates
	report  ImportReport
	layout  Layout
	sorter  *sorter

	userNumbers map[board.UserID]uint32 // while reading
	users       []board.UserID          // by number
	firstBad    *RowError
}

func (im *importer) run(ctx context.Context) (err error) {
	existing, err := store.ReadSettings(ctx, im.store, 1)
	if err != nil {
		return err
	}
	if n := len(existing); n > 0 && existing[n-1].State != board.StateLoading {
		return ErrBoardExists
	}
	if im.sorter, err = newSorter(im.config.TempDir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, im.sorter.close()) }()
	switch {
	case im.config.Rows != nil:
		err = im.readRows()
	case im.config.Picture == nil:
		err = im.read(ctx)
	case len(existing) > 0:
		err = im.readPicture(existing[0].AtMs) // resuming must give the same placements
	default:
		err = im.readPicture(im.config.NowMs)
	}
	if err != nil {
		return err
	}
	im.userNumbers = nil
	records, err := im.sorter.finish()
	if err != nil {
		return err
	}
	im.report.Placements, im.report.Users = im.sorter.count, int64(len(im.users))
	loading, err := im.begin(ctx, existing)
	if err != nil {
		return err
	}
	l := newLoader(ctx, im)
	if err := l.load(records); err != nil {
		return err
	}
	return im.open(ctx, loading)
}

// checkFiles looks at the beginning of every file, so that a wrong one ends the import at once.
func (im *importer) checkFiles() error {
	for i, s := range im.sources {
		r, err := s.open(i+1, im.config.Layout)
		if err != nil {
			return err
		}
		shape := r.Shape()
		if err := r.Close(); err != nil {
			return err
		}
		if im.report.Shape != "" && shape != im.report.Shape {
			return fmt.Errorf("%s has the format of %s, but %s has that of %s: import them separately",
				s.name, shape, im.sources[0].name, im.report.Shape)
		}
		im.report.Shape = shape
	}
	im.layout = im.report.Shape.Layout()
	if im.config.Layout != nil {
		im.layout = *im.config.Layout
	}
	s := im.settings(board.StateLoaded)
	return s.Validate()
}

// settings returns the board's settings in a state.
func (im *importer) settings(state board.State) board.Settings {
	s := im.config.Settings
	s.Width, s.Height, s.Palette, s.State = im.layout.Width, im.layout.Height, im.layout.Palette, state
	return s
}

// read reads every file into the sorter.
func (im *importer) read(ctx context.Context) (err error) {
	im.sources, err = sourcesOf(im.config.Paths, func(done, total int64) error {
		im.progress(PhaseCompare, done, total)
		return ctx.Err()
	})
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	if err := im.checkFiles(); err != nil {
		return err
	}
	if err := im.skipCopies(ctx); err != nil {
		return err
	}
	var total, before int64
	for _, s := range im.sources {
		info, err := os.Stat(s.path)
		if err != nil {
			return err
		}
		total += info.Size()
	}
	for i, s := range im.sources {
		r, err := s.open(i+1, &im.layout)
		if err != nil {
			return err
		}
		err = im.readFile(ctx, r, func() { im.progress(PhaseRead, before+r.ReadBytes(), total) })
		before += r.ReadBytes()
		if back := r.clock.back; back.Rows > 0 {
			im.report.ClocksBack = append(im.report.ClocksBack, back)
		}
		if err = errors.Join(err, r.Close()); err != nil {
			return err
		}
	}
	im.progress(PhaseRead, total, total)
	if im.report.Rows == 0 {
		if im.report.Outside > 0 {
			return fmt.Errorf("%w: %d rows are %w; check its origin and size", ErrNoRows, im.report.Outside, errOutside)
		}
		if im.firstBad != nil {
			return fmt.Errorf("%w: all %d rows are bad; the first: %w", ErrNoRows, im.report.BadRows, im.firstBad)
		}
		return fmt.Errorf("%w: the files have only header lines", ErrNoRows)
	}
	return im.checkBadRows(im.report.Rows)
}

// readRows puts the rows of the config into the sorter.
func (im *importer) readRows() error {
	s := &im.config.Settings
	im.layout = Layout{Width: s.Width, Height: s.Height, Palette: s.Palette}
	for row := range im.config.Rows {
		row.Position = uint64(im.report.Rows)
		if err := im.addRow(&row); err != nil {
			return err
		}
	}
	return nil
}

// progressRows is the number of rows or placements between two progress reports.
const progressRows = 1 << 14

func (im *importer) readFile(ctx context.Context, r *Reader, progress func()) error {
	var row Row
	for n := 0; ; n++ {
		if n%progressRows == 0 {
			progress()
			if err := ctx.Err(); err != nil {
				return err
			}
		}
		switch err := r.Next(&row); {
		case err == nil:
			if err := im.addRow(&row); err != nil {
				return err
			}
		case errors.Is(err, io.EOF):
			return nil
		case im.config.Part && errors.Is(err, errOutside):
			im.report.Outside++
		default:
			bad, ok := errors.AsType[*RowError](err)
			if !ok {
				return err
			}
			if err := im.badRow(bad); err != nil {
				return err
			}
		}
	}
}

func (im *importer) badRow(bad *RowError) error {
	im.report.BadRows++
	if im.firstBad == nil {
		im.firstBad = bad
	}
	if im.config.BadRow != nil {
		im.config.BadRow(bad)
	}
	if im.config.BadRowsMax >= 0 {
		return im.checkBadRows(0)
	}
	return nil
}

// checkBadRows returns an error if there are too many bad rows for the number of good ones.
func (im *importer) checkBadRows(rows int64) error {
	limit := im.config.BadRowsMax
	if limit < 0 {
		limit = max(badRowsAllowed, rows/goodRowsPerBadRow)
	}
	if im.report.BadRows > limit {
		return fmt.Errorf("%w: %d, at most %d may be left out; the first: %w", ErrBadRows, im.report.BadRows, limit, im.firstBad)
	}
	return nil
}

func (im *importer) addRow(row *Row) error {
	number, ok := im.userNumbers[row.User]
	if !ok {
		if len(im.users) >= UsersMax {
			return fmt.Errorf("more than %d users", UsersMax)
		}
		number = uint32(len(im.users))
		name := board.UserID(strings.Clone(string(row.User))) // copy: row.User would keep its whole line alive
		im.users = append(im.users, name)
		im.userNumbers[name] = number
	}
	if im.report.Rows == 0 {
		im.report.FirstMs, im.report.LastMs = row.AtMs, row.AtMs
	}
	im.report.Rows++
	im.report.FirstMs, im.report.LastMs = min(im.report.FirstMs, row.AtMs), max(im.report.LastMs, row.AtMs)
	if im.sorter.count > PlacementsMax {
		return fmt.Errorf("more than %d placements", PlacementsMax)
	}
	nonce := row.Position
	if row.Unranked || row.Area.Circle || row.Area.Rect.Width*row.Area.Rect.Height > 1 {
		nonce |= history.ImportedArea
	}
	for at := range row.Area.Tiles() {
		if err := im.sorter.add(newRecord(row.AtMs, nonce, at, row.Colour, number)); err != nil {
			return err
		}
	}
	return nil
}

// PlacementsMax limits an import. A row with an area counts once for each tile.
const PlacementsMax = 1_000_000_000

func (im *importer) progress(phase Phase, done, total int64) {
	if im.config.Progress != nil {
		im.config.Progress(Progress{Phase: phase, Done: done, Total: total})
	}
}

// begin creates the board in state loading, or checks that the existing one belongs to this import.
func (im *importer) begin(ctx context.Context, existing []board.SettingsRecord) (board.SettingsRecord, error) {
	source := fmt.Sprintf("%d files of %s", len(im.sources), im.report.Shape)
	switch {
	case im.config.Rows != nil:
		source = "a generated history"
	case im.config.Picture != nil:
		source = history.PictureSource
	}
	record := board.SettingsRecord{
		Settings: im.settings(board.StateLoading), By: im.config.By, AtMs: im.config.NowMs,
		Why: fmt.Sprintf("import %016x: %d placements of %s", im.sorter.digest.Sum64(), im.report.Placements, source),
	}
	record.Version = 1
	meta, err := im.store.Meta(ctx)
	if errors.Is(err, store.ErrNotFound) {
		meta = store.Meta{Format: store.FormatVersion, Epoch: rand.Uint64(), Shards: board.UserShards, CreatedAtMs: im.config.NowMs}
		err = im.store.Create(ctx, meta)
	}
	if err != nil {
		return record, err
	}
	im.report.Epoch = meta.Epoch
	if len(existing) == 0 {
		return record, im.commitSettings(ctx, record)
	}
	found := existing[len(existing)-1]
	if found.Why != record.Why || found.Width != record.Width || found.Height != record.Height || !slices.Equal(found.Palette, record.Palette) {
		return record, fmt.Errorf("%w: %q is unfinished, this is %q", ErrOtherImport, found.Why, record.Why)
	}
	im.report.Resumed = true
	return found, nil
}

// open stores the board's format, and commits the settings that open the board. This is the last commit of an import.
func (im *importer) open(ctx context.Context, loading board.SettingsRecord) error {
	if err := migrate.To(ctx, im.store, migrate.Newest()); err != nil {
		return err
	}
	next := loading
	next.Settings = im.settings(board.StateLoaded)
	next.Version = loading.Version + 1
	next.AtMs = max(im.config.NowMs, loading.AtMs)
	return im.commitSettings(ctx, next)
}

func (im *importer) commitSettings(ctx context.Context, r board.SettingsRecord) error {
	value, err := store.EncodeSettings(r)
	if err != nil {
		return err
	}
	return commit(ctx, im.store, &store.Commit{Partition: store.Settings(), Head: importHead(r.Version, r.Version), Rows: []store.Row{{Value: value}}})
}
