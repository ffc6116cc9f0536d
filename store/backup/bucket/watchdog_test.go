package bucket

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A share whose server is off must not keep the node from stopping, nor use up its threads.
func TestCallsThatHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, serverOn := newWatchdog("/share"), make(chan struct{})
		defer close(serverOn)
		started := 0
		hang := func(context.Context, func()) (int, error) {
			started++
			<-serverOn
			return 0, nil
		}
		for range 2 * folderCallsMax {
			_, err := watch(t.Context(), w, hang)
			wantError(t, err, "/share does not answer in time")
			synctest.Wait()
		}
		if started != folderCallsMax {
			t.Errorf("%d calls hang, want %d", started, folderCallsMax)
		}
		for _, w := range []*watchdog{w, newWatchdog("/share")} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := watch(ctx, w, hang)
			cancel()
			wantError(t, err, "/share does not answer in time")
			if !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("got %v, want the error of the context", err)
			}
		}
	})
}

func TestSlowCallIsNotStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := watch(t.Context(), newWatchdog("/share"), func(_ context.Context, progress func()) (int, error) {
			for range 10 {
				time.Sleep(folderStallTimeout / 2)
				progress()
			}
			return 0, nil
		})
		must(t, err)
	})
}

func TestReadThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		serverOn := make(chan struct{})
		defer close(serverOn)
		for limit, want := range map[time.Duration]string{time.Hour: "does not answer", 2 * time.Minute: "deadline"} {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			body, err := newWatchdog("/share").stream(ctx, func(w io.Writer) error {
				io.WriteString(w, "the first half")
				<-serverOn
				return nil
			})
			must(t, err)
			time.Sleep(2*time.Minute - time.Second) // a slow reader is no stall
			content, err := io.ReadAll(body)
			wantError(t, err, want)
			if string(content) != "the first half" {
				t.Errorf("read %q", content)
			}
		}
	})
}

func TestEveryFolderCallIsWatched(t *testing.T) {
	b := open(t, t.TempDir(), "").(*encrypted).Bucket.(*folder)
	b.calls.stall = time.Millisecond
	for range folderCallsMax {
		b.calls.slots <- struct{}{}
	}
	for _, err := range callAll(t, b) {
		wantError(t, err, "does not answer in time")
	}
}

// A Put that has failed must not take effect when the share returns, and overwrite something newer.
func TestAbandonedPutStoresNothing(t *testing.T) {
	b := open(t, t.TempDir(), "").(*encrypted).Bucket.(*folder)
	b.dirs.Lock() // as a call does that hangs
	b.calls.stall = 200 * time.Millisecond
	_, err := b.Put(t.Context(), "object", strings.NewReader("x"), 1)
	wantError(t, err, "does not answer in time")
	b.dirs.Unlock()
	for range folderCallsMax { // waits for the abandoned call
		b.calls.slots <- struct{}{}
	}
	wantList(t, open(t, b.root, ""), "")
}
