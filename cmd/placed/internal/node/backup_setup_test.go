package node

import (
	"errors"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/store/backup/replica"
)

// The cluster has this node and the jobs node. Each step lasts some seconds, and must give its warning throughout.
func TestSetupWarnings(t *testing.T) {
	type step struct {
		seconds    int
		own, other *app.BackupSetup // other is nil while it is silent
		want       string
	}
	none, gone, archives := &app.BackupSetup{}, &app.BackupSetup{}, &app.BackupSetup{Archives: true}
	copyOf := func(ms int64) *app.BackupSetup { return &app.BackupSetup{Copies: true, NewestMs: ms} }
	const missing = noClusterBackupWarning
	for name, steps := range map[string][]step{
		"no backup":           {{5, none, none, ""}, {9, none, none, missing}, {9, none, nil, missing}},
		"declined":            {{999, none, none, ""}, {9, none, copyOf(1), lacksFlagWarning}},
		"archives here":       {{999, archives, none, ""}},
		"archives there":      {{999, none, archives, ""}, {599, none, gone, ""}, {9, none, gone, missing}},
		"still starting":      {{999, none, nil, ""}},
		"flag missing here":   {{9, none, copyOf(0), lacksFlagWarning}},
		"shared":              {{60, copyOf(0), copyOf(1), ""}, {60, copyOf(1), copyOf(2), ""}},
		"ahead of the others": {{999, copyOf(2), copyOf(1), ""}},
		"emptied":             {{60, copyOf(0), copyOf(1), ""}, {999, copyOf(0), copyOf(0), ""}},
		"not shared": {
			{66, copyOf(0), copyOf(1), ""}, {9, copyOf(0), copyOf(2), notSharedWarning}, {9, copyOf(2), copyOf(2), ""},
		},
		"silent jobs node": {{999, copyOf(1), nil, ""}},
	} {
		judge, now := setupJudge{declined: name == "declined", checkEvery: time.Minute}, time.Unix(1e9, 0)
		for i, s := range steps {
			f := setupFacts{own: *s.own, inCluster: true}
			if s.other == nil {
				f.silent = []string{"b"}
			} else if s.other != gone {
				f.others = map[string]app.BackupSetup{"b": *s.other}
			}
			for second := range s.seconds {
				now = now.Add(time.Second)
				f.now, f.checkedAt = now, now
				if got := judge.warning(f); got != s.want {
					t.Fatalf("%s, step %d, second %d: got %q, want %q", name, i, second, got, s.want)
				}
			}
		}
	}
}

func TestWhenAClusterBackupIsFailing(t *testing.T) {
	n := &Node{config: Config{Store: storeCassandra, Continuous: ContinuousBackup{Every: time.Hour}}}
	copied, down := time.Now(), errors.New("down")
	for _, c := range []struct {
		status replica.Status
		want   bool
	}{
		{replica.Status{Newest: copied, Behind: 90 * time.Minute}, false},
		{replica.Status{Newest: copied, Behind: 122 * time.Minute}, true},
		{replica.Status{Behind: 30 * time.Minute}, false},
		{replica.Status{Behind: 122 * time.Minute}, true},
		{replica.Status{Behind: time.Second, Err: down}, false},
		{replica.Status{Behind: 2 * time.Minute, Err: down}, true},
	} {
		if got := n.describeBackup(c.status).Failing; got != c.want {
			t.Errorf("%+v: got %t, want %t", c.status, got, c.want)
		}
	}
}
