package ctl

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type statusCommand struct{}

// Run shows the status.
func (statusCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.Status, error) { return a.Status(ctx) },
		func(w *tabwriter.Writer, st board.Status) {
			ready := "ready"
			if !st.Readiness.Ready {
				ready = "not ready: " + strings.Join(st.Readiness.Reasons, "; ")
			}
			settingsState := "active"
			switch {
			case !st.InForce:
				settingsState = "not yet active in every shard"
			case st.FrozenFully:
				settingsState = "frozen"
			}
			fmt.Fprintf(w, "state\t%s\nversion\t%s\n", ready, st.Version)
			if st.Commit != "" {
				fmt.Fprintf(w, "commit\t%s\n", st.Commit)
			}
			fmt.Fprintf(w, "store\t%s\n", st.Store)
			if st.Replicas > 0 {
				fmt.Fprintf(w, "replicas\t%d\n", st.Replicas)
			}
			fmt.Fprintf(w, "epoch\t%s\nsessions\t%d\npeople\t%d\nwatchers\t%d\nsettings\tversion %d, %s\n",
				st.Epoch, st.Sessions, st.Online, st.Watchers, st.SettingsVersion, settingsState)
			fmt.Fprintf(w, "pending placements\t%d\nregions\t%d\nblocks\t%d\nuser actors\t%d\n", st.OpenCharges, st.Regions, st.Blocks, st.Users)
			if st.Access.Players != "" {
				fmt.Fprintf(w, "access\t%v\n", st.Access)
			}
			if st.Backup != nil {
				printBackup(w, st.Backup)
			}
			if st.Upgrade.Reason != "" {
				fmt.Fprintf(w, "upgrade\t%s\n", st.Upgrade.Reason)
			}
			for _, warning := range st.Warnings {
				fmt.Fprintf(w, "warning\t%s\n", warning)
			}
		})
}

func printBackup(w io.Writer, b *board.BackupStatus) {
	fmt.Fprintf(w, "backup\t%s\n", describeBackup(b))
	if lacks := listUncopied(b); len(lacks) > 0 {
		fmt.Fprintf(w, "not copied yet\t%s\n", strings.Join(lacks, ", "))
	}
	if b.Copied {
		fmt.Fprintf(w, "last checked\t%v ago, as board %s\n", wholeSeconds(b.CheckAgeMs), b.Board)
	}
}

// listUncopied names the changes that a cluster's newest copy is known to lack.
func listUncopied(b *board.BackupStatus) (lacks []string) {
	if b.LacksPlacements > 0 {
		lacks = append(lacks, terminal.FormatCount(b.LacksPlacements, "placement"))
	}
	if b.LacksClosing {
		lacks = append(lacks, "the closing")
	}
	if b.LacksDecisions {
		lacks = append(lacks, "new settings or protections")
	}
	return lacks
}

// describeBackup says what losing the server would cost now.
func describeBackup(b *board.BackupStatus) string {
	newest := fmt.Sprintf("the newest copy is %v old", wholeSeconds(b.AgeMs))
	switch {
	case !b.Copied:
		return "no copy is known to be complete"
	case b.CheckOverdue || b.BehindMs == 0 && b.Error != "":
		return newest + ", but the node cannot confirm that it is complete"
	case b.BehindMs > 0:
		return fmt.Sprintf("%s, and lacks the changes of the last %v", newest, wholeSeconds(b.BehindMs))
	case b.Waiting:
		return newest + ", and has every change. This board is unchanged since its restore, so the node sends nothing yet"
	}
	return newest + ", and has every change"
}

func wholeSeconds(ms int64) time.Duration { return time.Duration((ms+999)/1000) * time.Second }

type verifyCommand struct{}

// Run verifies the board and prints its progress. It fails if an invariant is broken.
func (verifyCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	admin, err := root.admin()
	if err != nil {
		return err
	}
	last := time.Now()
	report, err := admin.Verify(ctx, func(done, total int) {
		if time.Since(last) > time.Second {
			last = time.Now()
			fmt.Fprintf(s.Err, "verified %d of %d blocks\n", done, total)
		}
	})
	if err != nil {
		return err
	}
	if err := root.print(s, report, func(w *tabwriter.Writer) { PrintVerifyReport(w, report) }); err != nil {
		return err
	}
	if report.Count > 0 {
		return fmt.Errorf("the stored board has %d inconsistencies: keep a backup and the log, and report this as a bug", report.Count)
	}
	return nil
}

// PrintVerifyReport writes a report as rows of a table.
func PrintVerifyReport(w *tabwriter.Writer, r board.VerifyReport) {
	fmt.Fprintf(w, "blocks\t%d\ncommits\t%d\nplacements\t%d\nusers\t%d\nviolations\t%d\n", r.Blocks, r.Commits, r.Placements, r.Users, r.Count)
	for _, v := range r.Violations {
		fmt.Fprintf(w, "%s\t%s\n", v.Invariant, v.What)
	}
	for _, what := range r.Skipped {
		fmt.Fprintf(w, "skipped\t%s\n", what)
	}
}
