package backup

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/diskspace"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/store"
)

const (
	// retryEvery is the wait after a failed backup, unless the interval is shorter.
	retryEvery = 5 * time.Minute
	// reserveBytes is the space that a scheduled backup leaves free; it fails rather than use it. The embedded store refuses placements at half of it.
	reserveBytes = 512 << 20
	// spaceCheckBytes is how much a scheduled backup writes between two checks of the free space.
	spaceCheckBytes = 1 << 20
	// abandonedAfter is the age at which a half-written backup of another board is removed. A younger one may still be in progress.
	abandonedAfter = 24 * time.Hour
)

// A scheduled backup is named after the board's epoch and the time at which it began. It has partialSuffix until it is complete.
const (
	nameFormat    = "placed-scheduled-%s-%s.tar"
	timeFormat    = "20060102T150405Z"
	partialSuffix = ".partial"
)

var scheduledName = regexp.MustCompile(`^placed-scheduled-([0-9a-f]{16})-(\d{8}T\d{6}Z)\.tar(\.partial)?$`)

// ScheduleConfig says when and where a Schedule writes backups.
type ScheduleConfig struct {
	Source  Source
	Epoch   uint64        // of the board
	Dir     string        // made if it is missing
	Every   time.Duration // at least a second
	Keep    int           // at least 1
	Log     *slog.Logger
	Metrics prometheus.Registerer
}

// Schedule backs a board up at an interval, and deletes its oldest backups. The directory is its only state, so a restart changes nothing.
//
// It deletes only scheduled backups with the board's current epoch. So a node that starts on an empty or a restored board never
// rotates out the backups of the board before.
type Schedule struct {
	config ScheduleConfig

	due time.Time // of the next attempt; only BackUpWhenDue uses it

	mu     sync.Mutex // guards newest
	newest time.Time  // when the newest complete backup began; zero if there is none
}

// NewSchedule finds the newest backup, and registers the metrics. It fails if the directory cannot be made or read.
// A full disk is no such failure, because the node must still start. The first backup then reports it.
func NewSchedule(config ScheduleConfig) (*Schedule, error) {
	s := &Schedule{config: config}
	err := s.tidy(math.MaxInt) // a start with a wrong Keep must not delete anything yet
	diskFull := errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
	if err != nil && !diskFull {
		return nil, fmt.Errorf("directory for backups: %w", err)
	}
	s.due = s.newest.Add(config.Every)
	config.Metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "placed_backup_age_seconds", Help: "Time since the newest complete scheduled backup began; +Inf if there is none.",
		}, s.ageSeconds),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "placed_backup_interval_seconds", Help: "The interval of scheduled backups.",
		}, config.Every.Seconds),
	)
	return s, nil
}

func (s *Schedule) ageSeconds() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.newest.IsZero() {
		return math.Inf(1)
	}
	return time.Since(s.newest).Seconds()
}

// BackUpWhenDue waits until the next backup is due, and writes it. Call it in a loop.
// The first one is due an interval after the newest one in the directory.
func (s *Schedule) BackUpWhenDue(ctx context.Context) error {
	select {
	case <-time.After(time.Until(s.due)):
	case <-ctx.Done():
		return ctx.Err()
	}
	began := time.Now()
	s.due = began.Add(s.config.Every)
	path, err := s.backUp(ctx, began)
	if err != nil {
		s.due = time.Now().Add(min(retryEvery, s.config.Every))
		return err
	}
	s.config.Log.Info("wrote a scheduled backup", "file", path, "ms", time.Since(began).Milliseconds())
	return nil
}

// backUp writes one backup. It deletes old ones only when the new one is complete and on the disk.
func (s *Schedule) backUp(ctx context.Context, began time.Time) (path string, err error) {
	dir := s.config.Dir
	path = filepath.Join(dir, fmt.Sprintf(nameFormat, s.epoch(), began.UTC().Format(timeFormat)))
	if err := errors.Join(safefile.MkdirAll(dir, 0o700), s.checkReserve()); err != nil {
		return path, err
	}
	file, err := safefile.Create(safefile.Options{Temp: path + partialSuffix})
	if err != nil {
		return path, err
	}
	defer file.Discard()
	out := bufio.NewWriterSize(checkedWriter{file, func() error { return cmp.Or(ctx.Err(), s.checkReserve()) }}, spaceCheckBytes)
	if err := s.config.Source.Write(ctx, out); err != nil {
		return path, err
	}
	if err := out.Flush(); err != nil {
		return path, err
	}
	if err := file.Commit(path); err != nil {
		return path, err
	}
	if err := s.tidy(s.config.Keep); err != nil {
		s.config.Log.Warn("cannot delete old scheduled backups", "error", err)
	}
	return path, nil
}

func (s *Schedule) epoch() string { return fmt.Sprintf("%016x", s.config.Epoch) }

// checkReserve returns store.ErrFull if the backups' disk has less than reserveBytes free.
func (s *Schedule) checkReserve() error {
	if free, err := diskspace.Free(s.config.Dir); err == nil && free < reserveBytes {
		return fmt.Errorf("%w: the disk of %s has %d MiB free, and a backup leaves %d MiB for the board. Free some space, or choose another --backup-dir",
			store.ErrFull, s.config.Dir, free>>20, reserveBytes>>20)
	}
	return nil
}

// checkedWriter calls check before each write.
type checkedWriter struct {
	to    io.Writer
	check func() error
}

// Write implements io.Writer.
func (w checkedWriter) Write(p []byte) (int, error) {
	if err := w.check(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}

// tidy removes half-written backups and those beyond the number to keep, and notes the newest one. No backup of this schedule may be running.
func (s *Schedule) tidy(keep int) error {
	if err := safefile.MkdirAll(s.config.Dir, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(s.config.Dir) // sorted by name, and so by time
	if err != nil {
		return err
	}
	kept := 0
	for _, entry := range slices.Backward(entries) {
		match := scheduledName.FindStringSubmatch(entry.Name())
		if match == nil || !entry.Type().IsRegular() {
			continue
		}
		began, timeErr := time.Parse(timeFormat, match[2])
		ours, partial := match[1] == s.epoch(), match[3] != ""
		switch {
		case partial && (ours || time.Since(began) > abandonedAfter):
		case partial || !ours || timeErr != nil || time.Since(began) < 0: // a file from the future must not displace real backups
			continue
		case kept < keep:
			if kept++; kept == 1 {
				s.mu.Lock()
				s.newest = began
				s.mu.Unlock()
			}
			continue
		}
		if err := os.Remove(filepath.Join(s.config.Dir, entry.Name())); err != nil {
			s.config.Log.Warn("cannot delete an old scheduled backup: the next backup tries again", "error", err)
		}
	}
	return nil
}
