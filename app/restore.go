package app

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/people/groups"
	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

const (
	// restoreTimeout is how long a restore waits for the newer moderation. After that it goes on, and the node does the rest.
	restoreTimeout = 10 * time.Minute
	// snapshotsTimeout is how long it then waits for snapshots. Without them, the node replays more of the journals.
	snapshotsTimeout = 10 * time.Second
)

// CarryOver implements backup.CarryRest. It copies the claims, and the staff's decisions about groups. Then it runs the new
// board without a server, until the removals and rollbacks have changed its tiles.
func CarryOver(ctx context.Context, from, to store.Store, c *backup.Carried, log *slog.Logger) error {
	if err := carryKeyHash(ctx, from, to); err != nil {
		return err
	}
	claims, err := people.CarryClaims(ctx, from, to, log)
	if err != nil {
		return err
	}
	c.People += claims
	c.OldestRelease = newlyNeededRelease(ctx, from, to)

	config := actors.DefaultConfig()
	config.Node = actors.Node{ID: 1, Address: "restore", Incarnation: rand.Uint64()}
	config.Store, config.Logger, config.Metrics = to, log, prometheus.NewRegistry()
	system, err := actors.Start(ctx, config)
	if err != nil {
		log.Warn("cannot start the new board, so it may lack newer moderation", "err", err)
		return nil // an error would keep the next restore from replacing this board
	}
	defer func() {
		ctx, cancel := context.WithTimeout(ctx, snapshotsTimeout)
		defer cancel()
		system.Stop(ctx)
	}()
	cfg := &Config{
		Store: to, Reader: system.Reader, Operator: system.Operator, Log: log,
		Owner: store.Owner{Address: config.Node.Address, Incarnation: config.Node.Incarnation},
	}
	return applyModeration(ctx, from, cfg, c)
}

// newlyNeededRelease returns the oldest release that can open the new board, if its level is above that of the replaced board.
// It returns "" otherwise, and if a level cannot be read, because damage may be the reason for the restore.
func newlyNeededRelease(ctx context.Context, from, to store.Store) string {
	before, beforeErr := people.StoredLevel(ctx, from)
	after, afterErr := people.StoredLevel(ctx, to)
	if beforeErr != nil || afterErr != nil || after <= before {
		return ""
	}
	return feature.OldestRelease(after)
}

// applyModeration runs the services that moderation needs on a restored board.
func applyModeration(ctx context.Context, from store.Store, cfg *Config, c *backup.Carried) (err error) {
	s := &Services{Workers: worker.NewGroup(cfg.Log, nil)}
	if s.People, err = people.Open(ctx, s.peopleConfig(cfg)); err != nil {
		return err
	}
	defer s.People.Close()
	s.Networks = networks.Open(ctx, networks.Config{Store: cfg.Store, Workers: s.Workers, Log: cfg.Log})
	defer s.Networks.Close()
	groupsConfig := s.groupsConfig(cfg)
	groupsConfig.Restoring = true
	s.Groups = groups.Open(groupsConfig)
	defer s.Groups.Close()

	if c.Groups, err = s.Groups.CarryDecisions(ctx, from); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, restoreTimeout)
	defer cancel()
	if err := s.newModeration(cfg).FinishRestore(limited); err != nil {
		cfg.Log.Warn("the newer moderation is not finished, so the node continues it: check placed ctl jobs", "err", err)
	}
	return s.People.CarryRemovalEnds(ctx, from)
}
