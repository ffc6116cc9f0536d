package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/services/history/verify"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// TestBackupCommand is placed test-backup.
type TestBackupCommand struct {
	sourceFlags `embed:""`

	MaxAge  time.Duration `env:"-" placeholder:"DURATION" help:"Fail if the backup was last current longer ago than this, such as 12h."`
	TempDir string        `type:"path" placeholder:"DIR" help:"Directory with space for a temporary copy of the board (default: the system's)."`
	Output  string        `short:"o" default:"text" enum:"text,json" help:"Output format: ${enum}."`
}

// backupReport is the outcome of placed test-backup.
type backupReport struct {
	OK         bool               `json:"ok"`
	Epoch      string             `json:"epoch"` // hexadecimal
	AtMs       int64              `json:"at_ms"`
	Bytes      int64              `json:"bytes"`
	SessionKey string             `json:"session_key"` // see checkSessionKey
	Verify     board.VerifyReport `json:"verify"`

	Board       string `json:"board,omitempty"`   // its ID in a continuous backup
	CurrentAtMs int64  `json:"current_at_ms"`     // AtMs, or the later time at which an idle board has confirmed the copy
	TooOld      bool   `json:"too_old,omitempty"` // for --max-age
	Closed      bool   `json:"closed"`            // the backup's board is closed, and no opening is planned
}

// lacks says what a restore would lose. The command does not read the live board, so it cannot count the changes.
func (r *backupReport) lacks() string {
	text := "any change after " + terminal.FormatTime(r.CurrentAtMs)
	if !r.Closed {
		text += ", and the end of the event: the board has not closed in this copy"
	}
	return text
}

// Run restores a backup into a temporary folder, and checks its board. It changes neither the backup nor the live board.
func (c *TestBackupCommand) Run(ctx context.Context, s *terminal.Streams) (err error) {
	if c.MaxAge < 0 {
		return terminal.Usagef("--max-age %v: use a positive duration, such as 12h", c.MaxAge)
	}
	if err := c.cleanFile(); err != nil {
		return err
	}
	from, err := c.open(ctx, s)
	if err != nil {
		return err
	}
	defer from.close()
	temp, err := os.MkdirTemp(c.TempDir, "placed-test-backup-")
	if err != nil {
		return err
	}
	defer terminal.RemoveTempDir(s, temp)
	report, err := c.test(ctx, s, from, backup.DataDir{Dir: temp})
	if errors.Is(err, store.ErrFull) {
		return fmt.Errorf("%w. Choose another disk with --temp-dir", err)
	}
	if err != nil {
		return err
	}
	err = ctl.Print(s, c.Output, report, func(w *tabwriter.Writer) {
		fmt.Fprintf(w, "board\t%s\nas of\t%s\n", cmp.Or(report.Board, report.Epoch), terminal.FormatTime(report.AtMs))
		if report.CurrentAtMs > report.AtMs {
			fmt.Fprintf(w, "unchanged until\t%s\n", terminal.FormatTime(report.CurrentAtMs))
		}
		fmt.Fprintf(w, "lacks\t%s\n", report.lacks())
		fmt.Fprintf(w, "size\t%s\nsession key\t%s\n", terminal.FormatBytes(report.Bytes), report.SessionKey)
		ctl.PrintVerifyReport(w, report.Verify)
	})
	switch {
	case err != nil:
		return err
	case report.Verify.Count > 0:
		return fmt.Errorf("the backup's board has %d inconsistencies: keep it, and report this as a bug", report.Verify.Count)
	case report.TooOld:
		return fmt.Errorf("the backup can be restored, but it was last current at %s, which is over %v ago. "+
			"Run placed ctl status on the board for the cause", terminal.FormatTime(report.CurrentAtMs), c.MaxAge)
	case !report.OK:
		return errors.New("the session key of the backup, or of PLACED_SESSION_KEY, is not the board's: " +
			"a restore would lock players out. Run placed ctl status on the board for the remedy")
	case report.SessionKey == "absent":
		fmt.Fprintln(s.Err, "This backup has no session key, so keep that too. To test it, set PLACED_SESSION_KEY.")
	}
	return nil
}

// test restores a backup into an empty data directory, and verifies it there.
func (c *TestBackupCommand) test(ctx context.Context, s *terminal.Streams, from *source, dir backup.DataDir) (r backupReport, err error) {
	log, began := datadir.QuietLog(s.Err), time.Now()
	result, err := restore.IntoDataDir(ctx, restore.Request{Dir: dir, From: from.unpack, Exact: true, By: "test", Log: log})
	if err != nil {
		return r, err
	}
	m := result.Manifest
	st, err := datadir.OpenQuietly(dir.Dir, s.Err)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	r = backupReport{Epoch: m.Epoch, AtMs: m.AtMs, Bytes: m.Bytes(), Board: from.copied.Board}
	r.CurrentAtMs = max(m.AtMs, from.copied.CurrentAt.UnixMilli())
	r.TooOld = c.MaxAge > 0 && began.Sub(time.UnixMilli(r.CurrentAtMs)) > c.MaxAge
	if _, err := datadir.WriteKeys(dir.Dir, from.keys, true, ""); err != nil {
		return r, err
	}
	if r.SessionKey, err = checkSessionKey(ctx, st, sessionKeyOf(dir.Dir)); err != nil {
		return r, err
	}
	settings, settingsErr := store.ReadSettings(ctx, st, 1) // verify.Board reports the error
	r.Closed = len(settings) > 0 && settings[len(settings)-1].StaysClosed()
	defer from.bar.clear()
	r.Verify, err = verify.Board(ctx, st, verify.Options{
		Settings: func(context.Context) ([]board.SettingsRecord, error) { return settings, settingsErr },
		Progress: func(done, total int) { from.bar.showCopy("verify", int64(done), int64(total)) },
	})
	r.OK = r.Verify.Count == 0 && r.SessionKey != "wrong" && !r.TooOld
	return r, err
}

// checkSessionKey returns "right", "wrong", "absent", or "unchecked" for a board that is too old to know its key.
func checkSessionKey(ctx context.Context, st store.Store, key []byte) (string, error) {
	hash, err := app.ReadKeyHash(ctx, st)
	switch {
	case key == nil:
		return "absent", err
	case hash == nil:
		return "unchecked", err
	case hash.Rejects(key):
		return "wrong", err
	}
	return "right", err
}
