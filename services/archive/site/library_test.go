package site

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testfile"
)

// A reset promises to end the pages of earlier events, so their files must go too. Other files are not ours to delete.
func TestFilesOfAReplacedBoardAreDeleted(t *testing.T) {
	dir := t.TempDir()
	kept := map[string]bool{"event-1-0000000000000007-0.zip": true, "event-1-0000000000000006-2.zip": false, "event-1.zip": true}
	for name := range kept {
		testfile.Write(t, filepath.Join(dir, name), "")
	}
	NewLibrary(Config{Dir: dir, Epoch: 7, Store: mem.New()})
	for name, want := range kept {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != want {
			t.Errorf("%s: %v, want kept: %v", name, err, want)
		}
	}
}

// The list of events starts a replay of each. When this fails, a page that is nearly ready waits minutes for the others.
func TestAPageDoesNotWaitForAnotherEventsReplay(t *testing.T) {
	l := NewLibrary(Config{Dir: t.TempDir(), Store: mem.New(), Corrections: corrections{}, Groups: &fakeGroups{}})
	defer l.Close()
	pictures := job{step: picturesStep, path: l.path(1, "pictures"), write: func(_ context.Context, out *folder) error {
		out.addJSON(manifestName, nil)
		return nil
	}}
	<-l.start(pictures).done
	l.start(job{step: picturesStep, path: l.path(2, "pictures"), write: func(ctx context.Context, _ *folder) error {
		<-ctx.Done()
		return ctx.Err()
	}})
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	page, err := l.openPage(ctx, edition{Event: history.Event{Number: 1, EndJob: "7"}}, pictures.path)
	if err != nil {
		t.Fatal(err)
	}
	page.Close()
}
