package backup

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testfile"
)

// hourly returns the configuration of a schedule that keeps two backups of a board in a data directory.
func hourly(dataDir string, st store.Store) ScheduleConfig {
	return ScheduleConfig{
		Source: Source{Store: st, DataDir: DataDir{dataDir}}, Epoch: oldEpoch, Dir: filepath.Join(dataDir, "backups"),
		Every: time.Hour, Keep: 2, Log: discardLog,
	}
}

func mustSchedule(t *testing.T, config ScheduleConfig) *Schedule {
	t.Helper()
	config.Metrics = prometheus.NewRegistry()
	s, err := NewSchedule(config)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// runUntil runs a schedule until a condition holds.
func runUntil(t *testing.T, s *Schedule, what string, done func() bool) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			s.BackUpWhenDue(ctx)
		}
	})
	defer running.Wait()
	defer cancel()
	await(t, what, done)
}

// scheduledAgo returns the name of a backup that began some hours ago.
func scheduledAgo(epoch uint64, hours time.Duration) string {
	return fmt.Sprintf(nameFormat, fmt.Sprintf("%016x", epoch), time.Now().Add(-hours*time.Hour).UTC().Format(timeFormat))
}

func touch(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		testfile.Write(t, filepath.Join(dir, name), "")
	}
}

func fileNames(dir string) (names []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// The schedule deletes its oldest backups and half-written ones, and nothing else. A restart changes neither the age nor the next time.
func TestScheduleDeletesOnlyItsOwn(t *testing.T) {
	dataDir := t.TempDir()
	config := hourly(dataDir, newBoard(t, DataDir{dataDir}.Board()))
	if age := mustSchedule(t, config).ageSeconds(); !math.IsInf(age, 1) {
		t.Errorf("without a backup: got an age of %v", age)
	}
	const otherEpoch = oldEpoch + 1
	kept := []string{
		scheduledAgo(oldEpoch, 2), scheduledAgo(oldEpoch, -5), scheduledAgo(oldEpoch, 9) + ".gz", "placed-000000000000004d-20200101T000000Z.tar",
		scheduledAgo(otherEpoch, 0), scheduledAgo(otherEpoch, 99), scheduledAgo(otherEpoch, 1) + partialSuffix,
	}
	touch(t, config.Dir, kept...)
	touch(t, config.Dir, scheduledAgo(oldEpoch, 3), scheduledAgo(oldEpoch, 1)+partialSuffix, scheduledAgo(otherEpoch, 30)+partialSuffix)
	touch(t, config.Dir, scheduledAgo(oldEpoch, 4))
	s := mustSchedule(t, config)
	if left := fileNames(config.Dir); len(left) != len(kept)+2 {
		t.Errorf("a start must delete only half-written backups, but it left %q", left)
	}
	if hours := math.Round(s.ageSeconds() / 3600); hours != 2 {
		t.Errorf("after a restart: got an age of %v hours, want 2", hours)
	}
	runUntil(t, s, "a new backup", func() bool { return s.ageSeconds() < 3600 })
	all := fileNames(config.Dir)
	added := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(kept, name) })
	if len(added) != 1 || len(all) != len(kept)+1 {
		t.Fatalf("got files %q, want %q and one more", all, kept)
	}
	file, err := os.Open(filepath.Join(config.Dir, added[0]))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := Check(file); err != nil {
		t.Error(err)
	}
}

// One failure must not leave a board without a backup for another whole day.
func TestScheduleRetriesSoonAfterAFailure(t *testing.T) {
	for every, want := range map[time.Duration]time.Duration{24 * time.Hour: 5 * time.Minute, time.Minute: time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			config := hourly(t.TempDir(), nil)
			config.Every = every
			s := mustSchedule(t, config)
			if err := os.Remove(config.Dir); err != nil {
				t.Fatal(err)
			}
			testfile.Write(t, config.Dir, "a file in place of the folder")
			began := time.Now()
			for range 2 {
				if err := s.BackUpWhenDue(t.Context()); err == nil {
					t.Fatal("a backup succeeded without a folder")
				}
			}
			if got := time.Since(began); got != want {
				t.Errorf("with a backup every %v, the second attempt came after %v, want %v", every, got, want)
			}
		})
	}
}
