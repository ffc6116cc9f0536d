package archive

import (
	"bufio"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"image/png"
	"io"
	"iter"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/services/history"
)

// Format is an export format.
type Format string

// The formats that Export writes.
const (
	FormatCSV    Format = "csv"    // Shape2017
	FormatNDJSON Format = "ndjson" // one JSON object a placement
	FormatPNG    Format = "png"    // the board at the end of the span
)

// exportBuffer is the size of the write buffer, in bytes.
const exportBuffer = 64 << 10

// cachedUsersMax is how many users an export remembers, at about 100 bytes each. At this number it forgets them all.
const cachedUsersMax = 100_000

// PseudonymKeyBytesMin is the minimum size of ExportConfig.PseudonymKey.
const PseudonymKeyBytesMin = 16

// ExportConfig says what is exported.
type ExportConfig struct {
	Format Format
	Span   history.Span
	Public bool // leave out what the public may not see (history.Visibility)
	// Corrections says which events are hidden, for Public. If it is nil, none is.
	Corrections history.Corrections
	Names       bool // export real names instead of pseudonyms
	// NameOf returns a user's current name, for Names. If it is nil, the export has the users' IDs.
	NameOf func(context.Context, board.UserID) (board.Name, error)
	// PseudonymKey keys the pseudonyms: exports with the same key give a user the same one. If it is empty, a random key is
	// used and discarded.
	PseudonymKey []byte
	Palette      []board.PaletteEntry // for FormatPNG
	Scale        int                  // for FormatPNG: the side of a tile in pixels; 0 means 1
	Progress     func(Progress)       // called with the placements written so far, without a total; may be nil
}

// Validate reports all invalid settings.
func (c *ExportConfig) Validate() error {
	var errs []error
	switch c.Format {
	case FormatCSV, FormatNDJSON:
	case FormatPNG:
		if !c.Span.Rect.Valid() || len(c.Palette) == 0 {
			errs = append(errs, errors.New("a png needs a rectangle and a palette"))
		}
	default:
		errs = append(errs, fmt.Errorf("format %q is not csv, ndjson or png", c.Format))
	}
	if (c.Span.Rect != board.Rect{}) && !c.Span.Rect.Valid() {
		errs = append(errs, fmt.Errorf("the rectangle does not lie within 0..%d", board.SideMax-1))
	}
	if c.Span.ToMs != 0 && c.Span.ToMs <= c.Span.FromMs {
		errs = append(errs, errors.New("the end is before the start"))
	}
	if n := len(c.PseudonymKey); n > 0 && n < PseudonymKeyBytesMin {
		errs = append(errs, fmt.Errorf("a pseudonym key of %d bytes is shorter than %d", n, PseudonymKeyBytesMin))
	}
	return errors.Join(errs...)
}

// ExportReport describes what an export wrote.
type ExportReport struct {
	Placements int64
	// Raised counts timestamps that were raised to that of the tile's previous placement, so that sorting by time keeps each tile's order.
	// A journal can be out of order, because shards' clocks differ and placements can wait in an outbox.
	Raised int64
}

// Export writes a part of the history, or an image of the board at the end of the span. It reads the journals as they
// are at the call, so it may run beside a server.
func Export(ctx context.Context, j history.Reader, w io.Writer, c ExportConfig) (ExportReport, error) {
	if err := c.Validate(); err != nil {
		return ExportReport{}, fmt.Errorf("archive: export: %w", err)
	}
	out := bufio.NewWriterSize(w, exportBuffer)
	if c.Format == FormatPNG {
		return ExportReport{}, exportPNG(ctx, j, out, &c)
	}
	e := exporter{
		config: &c, out: out, names: newPseudonyms(c.PseudonymKey),
		last: map[board.ChunkID]*[board.ChunkTiles]int64{}, users: map[board.UserID]string{},
	}
	if c.Format == FormatCSV {
		_, _ = out.WriteString(Header2017 + "\n") // Flush reports any error
	}
	for p, err := range c.placements(ctx, j) {
		if err != nil {
			return e.report, err
		}
		if e.report.Placements%progressRows == 0 {
			if err := ctx.Err(); err != nil {
				return e.report, fmt.Errorf("archive: export: %w", err)
			}
			if c.Progress != nil {
				c.Progress(Progress{Phase: PhaseExport, Done: e.report.Placements})
			}
		}
		if err := e.write(ctx, &p); err != nil {
			return e.report, fmt.Errorf("archive: export: %w", err)
		}
	}
	if err := out.Flush(); err != nil {
		return e.report, fmt.Errorf("archive: export: %w", err)
	}
	return e.report, nil
}

func (c *ExportConfig) placements(ctx context.Context, j history.Reader) iter.Seq2[board.Placement, error] {
	if c.Public {
		return history.PublicPlacements(ctx, j, c.Span, c.Corrections)
	}
	return history.Placements(ctx, j, c.Span)
}

// PhaseExport is the one phase of an export.
const PhaseExport Phase = "exporting"

func exportPNG(ctx context.Context, j history.Reader, out *bufio.Writer, c *ExportConfig) error {
	picture, err := pictureOf(ctx, j, c)
	if err != nil {
		return err
	}
	encoder := png.Encoder{CompressionLevel: png.BestSpeed}
	if err := errors.Join(encoder.Encode(out, Enlarge(Image(picture, c.Palette), c.Scale)), out.Flush()); err != nil {
		return fmt.Errorf("archive: export: %w", err)
	}
	return nil
}

func pictureOf(ctx context.Context, j history.Reader, c *ExportConfig) (*history.Picture, error) {
	switch {
	case !c.Public && c.Span.ToMs == 0:
		return history.BoardNow(ctx, j, c.Span.Rect)
	case !c.Public:
		return history.BoardAt(ctx, j, c.Span.Rect, c.Span.ToMs-1)
	}
	picture := history.NewPicture(c.Span.Rect)
	for dot, err := range Dots(ctx, j, *c) {
		if err != nil {
			return nil, err
		}
		picture.Set(dot.At, dot.Colour)
	}
	return picture, nil
}

type exporter struct {
	config *ExportConfig
	out    *bufio.Writer
	last   map[board.ChunkID]*[board.ChunkTiles]int64 // the time of each tile's previous placement
	names  *pseudonyms
	users  map[board.UserID]string // the results of userField
	line   []byte
	report ExportReport
}

func (e *exporter) write(ctx context.Context, p *board.Placement) error {
	chunk := e.last[p.Chunk]
	if chunk == nil {
		chunk = new([board.ChunkTiles]int64)
		e.last[p.Chunk] = chunk
	}
	if p.AtMs < chunk[p.Tile] {
		p.AtMs = chunk[p.Tile]
		e.report.Raised++
	}
	chunk[p.Tile] = p.AtMs
	e.report.Placements++
	user, cached := e.users[p.User]
	if !cached {
		var err error
		user, err = e.userField(ctx, p.User)
		if err != nil {
			return err
		}
		if len(e.users) == cachedUsersMax {
			clear(e.users)
		}
		e.users[p.User] = user
	}
	if e.config.Format == FormatNDJSON {
		e.line = appendJSON(e.line[:0], p, user)
	} else {
		e.line = appendCSV(e.line[:0], p, user)
	}
	_, err := e.out.Write(e.line)
	return err
}

// userField returns a user's name or pseudonym, escaped and quoted for the export's format.
func (e *exporter) userField(ctx context.Context, user board.UserID) (string, error) {
	text := string(user)
	if !e.config.Names {
		text = e.names.of(user)
	} else if e.config.NameOf != nil {
		name, err := e.config.NameOf(ctx, user)
		if err != nil {
			return "", err
		}
		text = string(name.Short())
	}
	if e.config.Format == FormatNDJSON {
		quoted, err := json.Marshal(text)
		return string(quoted), err
	}
	text = textfile.EscapeCell(text) // also a pseudonym, which may begin with +
	if strings.ContainsAny(text, `,"`) {
		text = `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text, nil
}

func appendCSV(b []byte, p *board.Placement, user string) []byte {
	at := p.Point()
	b = append(strconv.AppendInt(b, p.AtMs, 10), ',')
	b = append(append(b, user...), ',')
	b = append(strconv.AppendInt(b, int64(at.X), 10), ',')
	b = append(strconv.AppendInt(b, int64(at.Y), 10), ',')
	return append(strconv.AppendInt(b, int64(p.Colour), 10), '\n')
}

func appendJSON(b []byte, p *board.Placement, user string) []byte {
	at := p.Point()
	b = strconv.AppendInt(append(b, `{"at_ms":`...), p.AtMs, 10)
	b = strconv.AppendInt(append(b, `,"x":`...), int64(at.X), 10)
	b = strconv.AppendInt(append(b, `,"y":`...), int64(at.Y), 10)
	b = strconv.AppendInt(append(b, `,"colour":`...), int64(p.Colour), 10)
	b = append(append(b, `,"user":`...), user...)
	b = append(append(b, `,"kind":"`...), p.Kind.String()...)
	b = strconv.AppendUint(append(b, `","sequence":`...), p.Sequence, 10)
	return append(b, '}', '\n')
}

// pseudonyms replaces user names with a keyed hash, as 28 characters of base64.
type pseudonyms struct {
	hash hash.Hash
	buf  []byte // reused for the name and its hash
}

func newPseudonyms(key []byte) *pseudonyms {
	if len(key) == 0 {
		key = make([]byte, sha256.Size)
		_, _ = rand.Read(key) // never fails
	}
	return &pseudonyms{hash: hmac.New(sha256.New, key)}
}

func (n *pseudonyms) of(user board.UserID) string {
	n.hash.Reset()
	n.buf = append(n.buf[:0], user...)
	n.hash.Write(n.buf)
	n.buf = n.hash.Sum(n.buf[:0])
	return base64.StdEncoding.EncodeToString(n.buf[:pseudonymBytes])
}
