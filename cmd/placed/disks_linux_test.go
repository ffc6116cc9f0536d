//go:build integration

package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/test/kit/smalldisk"
	"github.com/placed-board/placed/test/kit/testport"
)

const smallDiskBytes = 1 << 20

func mountSmallDisk(t *testing.T) string {
	t.Helper()
	dir, ok := smalldisk.Mount(t, smallDiskBytes)
	if !ok {
		t.Skip("no permission to mount a small disk: run the test as root")
	}
	return dir
}

// fillSmallDisk leaves room for neither bytes nor new files and folders.
func fillSmallDisk(t *testing.T, dir string) {
	t.Helper()
	if err := syscall.Mount("tmpfs", dir, "", syscall.MS_REMOUNT, "nr_inodes=64"); err != nil {
		t.Fatal(err)
	}
	err := os.WriteFile(filepath.Join(dir, "filler"), make([]byte, smallDiskBytes), 0o600)
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("got %v, want a full disk", err)
	}
	for {
		if _, err := os.MkdirTemp(dir, "filler"); err != nil {
			return
		}
	}
}

// A node whose board is stored elsewhere must start again on a full disk, and take placements.
func TestStartOnAFullDisk(t *testing.T) {
	t.Setenv(serve.JoinSecretVariable, otherSecret)
	restart := func(t *testing.T, flags []string, added ...string) {
		disk := mountSmallDisk(t)
		flags = append(flags, "--data-dir", filepath.Join(disk, "data"))
		startServe(t, flags...).stop()
		fillSmallDisk(t, disk)
		s := startServe(t, append(flags, added...)...)
		place(t, s.login("Ann"), client.PostRequest{X: 1, Y: 1, Colour: 3})
		eventually(t, "Ann's tile", func() bool { return strings.Contains(s.publicBody("/api/v1/tiles/1/1"), "Ann") })
	}
	remote := testport.Command.Free(t)
	member := []string{"--width=20", "--height=20", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote}
	t.Run("edge", func(t *testing.T) {
		startServe(t, member...)
		restart(t, []string{"--edge-of", remote})
	})
	t.Run("cassandra", func(t *testing.T) {
		restart(t, slices.Concat(member, newKeyspace(t), []string{"--create-schema"}), "--backup-every=1h")
	})
}

// Without its share, the backup goes to the mount point on the board's disk. That succeeds, but protects nothing.
func TestUnmountedBackupShareShowsInTheMetrics(t *testing.T) {
	share, mountPoint := mountSmallDisk(t), t.TempDir()
	mount := func() {
		if err := syscall.Mount(share, mountPoint, "", syscall.MS_BIND, ""); err != nil {
			t.Fatal(err)
		}
	}
	unmount := func() { _ = syscall.Unmount(mountPoint, syscall.MNT_DETACH) }
	mount()
	t.Cleanup(unmount)
	s := startServe(t, "--width=20", "--height=20", "--public-metrics", "--backup-to", mountPoint, "--backup-to-every=1s")
	awaitMetrics := func(behind, warnings string) {
		t.Helper()
		want := regexp.MustCompile(`(?s)backup_behind_seconds ` + behind + `\n.*backup_warnings ` + warnings + `\n`)
		eventually(t, want.String(), func() bool { return want.MatchString(s.metrics()) })
	}
	awaitMetrics("0", "0")
	s.paint("Ann", 0, 5) // once the backup has this tile, a whole round has seen the share
	awaitMetrics("0", "0")
	unmount()
	awaitMetrics(`[2-9][\d.]*`, "1")
	mount()
	awaitMetrics("0", "0")
}

// The jobs node's disk has space for its caches, but not for a copy. The closing must reach the backup all the same.
func TestAnotherNodeCopiesIfTheJobsNodeCannot(t *testing.T) {
	folder, disks := t.TempDir(), map[*testNode]string{}
	resize := func(disk, size string) {
		if err := syscall.Mount("tmpfs", disk, "", syscall.MS_REMOUNT, "size="+size); err != nil {
			t.Fatal(err)
		}
	}
	newDisk := func() string {
		disk := mountSmallDisk(t)
		resize(disk, "1g")
		return disk
	}
	disk := newDisk()
	full := serveFirstNode(t, newKeyspace(t), "--width=20", "--height=20", "--backup-to", folder, "--data-dir", disk)
	full.awaitCopyWithoutWarnings()
	disks[full], disk = disk, newDisk()
	healthy := full.serveNextNode("--data-dir", disk)
	disks[healthy] = disk
	var cluster board.ClusterReport
	eventually(t, "two serving nodes", func() bool {
		full.ctlJSON(&cluster, "cluster", "status")
		return len(cluster.Members) == 2 && cluster.Members[0].Serving && cluster.Members[1].Serving
	})
	if cluster.JobsNode != cluster.Node {
		full, healthy = healthy, full
	}

	resize(disks[full], "100m")
	healthy.paint("ann", 1, 5)
	healthy.mustCtl("settings", "set", "--yes", "--frozen")
	eventually(t, "a copy of the closing", func() bool {
		r := runPlaced(t.Context(), "test-backup", folder)
		return r.code == 0 && !strings.Contains(r.stdout, "the board has not closed in this copy")
	})
	wantContains(t, healthy.mustCtl("cluster", "status").stdout, "fault (disk): the node "+cluster.JobsNode)

	resize(disks[full], "1g")
	eventually(t, "the end of the fault", func() bool {
		status := healthy.mustCtl("cluster", "status").stdout
		return !strings.Contains(status, "fault") && strings.Contains(status, "jobs node: "+cluster.JobsNode)
	})
}
