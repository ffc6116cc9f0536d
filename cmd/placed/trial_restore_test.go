package main

import (
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/model"
)

// The copy has a removal, but not yet its ban and its rollback.
// A trial restore finishes the removal, and sends nothing.
func TestRehearsalFinishesARemoval(t *testing.T) {
	captcha := startModelCaptcha(t)
	inVirtualTime(t, func(t *testing.T) {
		ctx, m := t.Context(), newModelNode(t, captcha)
		m.backupTo = t.TempDir()
		must := func(_ any, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		url, admin, err := m.Start()
		must(nil, err)
		request := client.RemovalRequest{SinceMs: time.Now().UnixMilli(), BanUntilMs: board.BannedForever}
		for x, name := range []string{"first", "second"} {
			troll := &client.API{URL: url, HTTPClient: admin.HTTPClient}
			must(troll.Login(ctx, name))
			must(troll.PostPlacement(ctx, name, client.PostRequest{X: x, Colour: 5}))
			time.Sleep(5 * time.Second)
			if name == "second" {
				m.CrashAfter(1)
			}
			request.Users = []board.UserID{board.UserID(name)}
			_, _ = admin.Remove(ctx, request) // the crash may take the answer
			time.Sleep(5 * time.Second)
		}
		if !m.Crashed() {
			t.Fatal("the removal has finished before the crash")
		}
		must(nil, m.Restore(model.Restore{}))
		_, admin, err = m.Start()
		must(nil, err)
		time.Sleep(time.Minute)
		jobs, err := admin.Jobs(ctx)
		must(nil, err)
		status, err := admin.Status(ctx)
		must(nil, err)
		if len(jobs) != 2 || !jobs[0].Done || !jobs[1].Done || !status.Backup.Waiting {
			t.Errorf("got the jobs %+v and the backup %+v, want two finished jobs and nothing sent", jobs, status.Backup)
		}
	})
}
