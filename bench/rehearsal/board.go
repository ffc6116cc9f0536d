package rehearsal

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// claimsAtOnce is how many players choose their name at the same time, before the rehearsal.
const claimsAtOnce = 64

// paintedBoard is what a rehearsal has to know of its board. Config.BoardDir keeps it as a file, beside a copy of the store.
type paintedBoard struct {
	Size   fill.Size
	Tokens []string // of the players who have a name
}

// paintedFile is the name of that file. It is written last, so a folder that has it is complete.
const paintedFile = "painted.json"

// openBoard starts the node on a painted board. closeBoard stops it and removes its folder.
func (r *run) openBoard(ctx context.Context) (closeBoard func() error, err error) {
	dir, err := r.makeDataDir()
	if err != nil {
		return nil, err
	}
	closeBoard = func() error {
		if r.players != nil {
			r.players.placements.closeIdle()
		}
		if r.balancer != nil {
			r.balancer.Close()
		}
		if r.node == nil {
			return os.RemoveAll(dir)
		}
		return errors.Join(r.node.Close(), os.RemoveAll(dir))
	}
	r.Node.DataDir, r.Node.Cooldown, r.Node.Width, r.Node.Height = dir, Cooldown, r.Side, r.Side
	r.Node.MemoryMiB = r.MemoryMax >> 20
	r.Node.Flags = append(r.Node.Flags, "--trusted-proxies=127.0.0.1") // so that each player has an address of their own
	// A low session limit leaves file descriptors for the store, which matters under a small ulimit -n.
	r.Node.Flags = append(r.Node.Flags, fmt.Sprint("--sessions-max=", r.Viewers+mirrors+placingMax))
	if err := r.startPainted(ctx); err != nil {
		return nil, errors.Join(err, closeBoard())
	}
	return closeBoard, nil
}

// makeDataDir makes a temporary folder. It lies in BoardDir if that is set, because hard links need both on one disk.
func (r *run) makeDataDir() (string, error) {
	if r.BoardDir != "" {
		if err := os.MkdirAll(r.BoardDir, 0o700); err != nil {
			return "", err
		}
	}
	return os.MkdirTemp(r.BoardDir, "rehearsal-")
}

// startPainted starts the node on the kept board if there is one, and otherwise on a newly painted one.
func (r *run) startPainted(ctx context.Context) error {
	painted, err := r.restoreBoard()
	if err != nil {
		return err
	}
	if painted != nil { // this is quick, unless the kept board lacks the files of its past
		cacheDir := backup.DataDir{Dir: r.Node.DataDir}.Cache()
		err := r.location().Use(ctx, func(st store.Loader) error { return replay.WriteCheckpoints(ctx, st, cacheDir) })
		if err != nil {
			return err
		}
	}
	if r.node, err = target.Start(ctx, r.Node); err != nil {
		return err
	}
	r.players = newPlayers(r.node.URL)
	if r.config, err = r.players.visitor(0).Config(ctx); err != nil {
		return err
	}
	if painted == nil {
		if painted, err = r.paintBoard(ctx); err != nil {
			return err
		}
	}
	r.history, r.players.namedTokens = fill.NewHistory(painted.Size), painted.Tokens
	r.admin, err = r.node.Admin()
	return err
}

// paintBoard lets players choose names, and then writes their history while the node is stopped.
func (r *run) paintBoard(ctx context.Context) (*paintedBoard, error) {
	r.Logf("painting the board: %d names", r.Names)
	painted := &paintedBoard{Tokens: make([]string, r.Names)}
	err := measure.Parallel(r.Names, claimsAtOnce, func(player int) (err error) {
		stopped := pollUntil(ctx, patience, func() bool { // a Cassandra that has just started may time out
			painted.Tokens[player], err = r.players.claimName(ctx, player, r.players.token(player))
			return err == nil
		})
		return errors.Join(stopped, err)
	})
	if err := errors.Join(err, r.node.StopAll()); err != nil {
		return nil, err
	}
	painted.Size = fill.Size{
		Side: r.Side, Colours: len(r.config.Settings.Palette), Players: r.Players, Placements: r.Placements,
		EndMs: time.Now().Add(-Cooldown).UnixMilli(), // everybody has a turn
	}
	cacheDir := backup.DataDir{Dir: r.Node.DataDir}.Cache()
	err = r.location().Paint(ctx, fill.NewHistory(painted.Size), cacheDir, func(step string) { r.Logf("painting the board: %s", step) })
	if err == nil && r.BoardDir != "" {
		err = r.keepBoard(ctx, painted)
	}
	if err != nil {
		return nil, err
	}
	return painted, r.node.StartAll(ctx)
}

func (r *run) location() fill.Location {
	if r.onCassandra() {
		return fill.Location{Hosts: r.Node.CassandraHosts, Keyspace: r.Node.Keyspace}
	}
	return fill.Location{DataDir: r.Node.DataDir}
}

// keepBoard copies the painted board to BoardDir, with the rankings and the index of bans. So later runs need not compute those.
func (r *run) keepBoard(ctx context.Context, painted *paintedBoard) error {
	description, err := json.Marshal(painted)
	if err != nil {
		return err
	}
	if err := r.countRankings(ctx); err != nil {
		return fmt.Errorf("count the rankings: %w", err)
	}
	if err := copyStore(r.Node.DataDir, r.BoardDir); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.BoardDir, paintedFile), description, 0o600)
}

// countRankings runs the node until it has counted the rankings and saved them.
func (r *run) countRankings(ctx context.Context) error {
	const countTimeMax, saveTimeMax = time.Hour, time.Minute
	r.Logf("painting the board: the rankings")
	if err := r.node.StartAll(ctx); err != nil {
		return err
	}
	if err := pollUntil(ctx, countTimeMax, func() bool { return r.hasRankings(ctx) }); err != nil {
		return err
	}
	cacheDir := backup.DataDir{Dir: r.Node.DataDir}.Cache()
	if err := pollUntil(ctx, saveTimeMax, func() bool { return hasRankingsFile(cacheDir) }); err != nil {
		return err
	}
	return r.node.StopAll()
}

// pollUntil waits until done returns true, or limit has passed. It fails only if ctx ends.
func pollUntil(ctx context.Context, limit time.Duration, done func() bool) error {
	deadline := time.Now().Add(limit)
	for !done() && time.Now().Before(deadline) {
		if err := load.Sleep(ctx, awaitPollEvery); err != nil {
			return err
		}
	}
	return nil
}

// rankingsFile is the name of the saved rankings in a node's cache folder.
const rankingsFile = "rankings"

func hasRankingsFile(cacheDir string) bool {
	_, err := os.Stat(filepath.Join(cacheDir, rankingsFile))
	return err == nil
}

// restoreBoard copies the board of BoardDir to the node's folder. It returns nil if no board is kept there.
func (r *run) restoreBoard() (*paintedBoard, error) {
	if r.BoardDir == "" {
		return nil, nil
	}
	description, err := os.ReadFile(filepath.Join(r.BoardDir, paintedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	painted := new(paintedBoard)
	if err := errors.Join(err, json.Unmarshal(description, painted)); err != nil {
		return nil, fmt.Errorf("read the board in %s: %w", r.BoardDir, err)
	}
	if s := painted.Size; s.Side != r.Side || s.Players != r.Players || s.Placements != r.Placements || len(painted.Tokens) != r.Names {
		return nil, fmt.Errorf("the board in %s has a side of %d, %d players, %d names and %d placements: give these numbers, or another folder",
			r.BoardDir, s.Side, s.Players, len(painted.Tokens), s.Placements)
	}
	r.Logf("using the board in %s, whose history ended at %s", r.BoardDir, time.UnixMilli(painted.Size.EndMs).Format(time.DateTime))
	return painted, copyStore(r.BoardDir, r.Node.DataDir)
}

// copyStore copies the embedded store from one data folder to another. Its tables never change, so they become hard links.
func copyStore(fromDir, toDir string) error {
	from, to := backup.DataDir{Dir: fromDir}.Board(), backup.DataDir{Dir: toDir}.Board()
	files, err := os.ReadDir(from)
	if err := errors.Join(err, os.Mkdir(to, 0o700)); err != nil {
		return fmt.Errorf("copy the board: %w", err)
	}
	for _, file := range files {
		duplicate := copyFile
		if filepath.Ext(file.Name()) == ".sst" {
			duplicate = os.Link
		}
		if err := duplicate(filepath.Join(from, file.Name()), filepath.Join(to, file.Name())); err != nil {
			return fmt.Errorf("copy the board: %w", err)
		}
	}
	return linkCache(backup.DataDir{Dir: fromDir}.Cache(), backup.DataDir{Dir: toDir}.Cache())
}

// linkCache shares the files of the past and the rankings between two cache folders. A node replaces these files, and never changes one.
func linkCache(from, to string) error {
	files, err := fs.Glob(os.DirFS(from), "past/*/*/*")
	if hasRankingsFile(from) {
		files = append(files, rankingsFile)
	}
	for i := 0; i < len(files) && err == nil; i++ {
		link := filepath.Join(to, files[i])
		err = errors.Join(os.MkdirAll(filepath.Dir(link), 0o700), os.Link(filepath.Join(from, files[i]), link))
	}
	return err
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o600)
}
