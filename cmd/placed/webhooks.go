package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/transport/webhook"
)

// webhookFlags say whom the node tells about reports, openings, closings and its health.
type webhookFlags struct {
	WebhooksFile string `type:"path" placeholder:"FILE" help:"File with webhooks of Discord, Slack or any server, as URLs or JSON. PLACED_WEBHOOKS may hold them instead. Reloaded when it changes."`
}

func (f *webhookFlags) webhookSource() webhook.Source {
	return webhook.Source{File: f.WebhooksFile, Text: os.Getenv("PLACED_WEBHOOKS")}
}

// checkWebhooks refuses an invalid list, before anything is written.
func (f *webhookFlags) checkWebhooks() error {
	if _, err := f.webhookSource().Load(); err != nil {
		return terminal.Usagef("webhooks: %w", err)
	}
	return nil
}

// startWebhooks starts the notifier. The server must be listening.
func (n *node) startWebhooks(ctx context.Context) error {
	operator, names := n.system.Operator, n.services.People
	name := operator.Cluster(ctx).Node
	if n.member == nil { // a single node has no address in a cluster
		host, _ := os.Hostname()
		name = cmp.Or(host, name)
	}
	history, err := operator.SettingsHistory(ctx)
	if err != nil {
		return err
	}
	n.webhooks = webhook.New(n.webhookSource(), n.metrics)
	sender, err := n.webhooks.Worker(webhook.Deps{
		PageURL: cmp.Or(strings.TrimRight(n.config.PublicURL, "/"), n.pageAddress(n.server.Addr())), Node: name, Dir: n.DataDir,
		Settings: n.system.Reader.Settings, Reports: names.Reports, NamesOf: names.NamesOf, Cluster: operator.Cluster, Status: operator.Status,
		SettingsFrom: func(ctx context.Context, version uint64) ([]board.SettingsRecord, error) {
			return store.ReadSettings(ctx, n.store, version)
		},
		Claim: func(ctx context.Context, key, claimant string) (bool, error) {
			return claimMessage(ctx, n.store, key, claimant)
		},
		Backup: n.ownBackupStatus, RestoredMs: restore.LastMs(history), Transport: http.DefaultTransport, Log: n.log,
	})
	if err == nil {
		n.services.Workers.Start(sender)
	}
	return err
}

// claimMessage implements webhook.Deps.Claim with a row that holds the first claimant. Like all claims, the row survives a restore.
func claimMessage(ctx context.Context, st store.Store, key, claimant string) (bool, error) {
	key = store.HookPrefix + key
	row := store.ClaimKey{Partition: store.ClaimsOf(key), Key: key}
	first, err := row.Update(ctx, st, nil, store.Insert([]byte(claimant)))
	return err == nil && string(first) == claimant, err
}

// testWebhooksCommand needs no running node, so operators can try a list before they use it.
type testWebhooksCommand struct {
	webhookFlags `embed:""`
}

// Run sends a test message to each webhook, and fails if one did not take it.
func (c *testWebhooksCommand) Run(ctx context.Context, s *terminal.Streams) error {
	receivers, err := c.webhookSource().Load()
	if err != nil {
		return terminal.Usagef("webhooks: %w", err)
	}
	if len(receivers) == 0 {
		return terminal.Usagef("there are no webhooks: list them in --webhooks-file or PLACED_WEBHOOKS")
	}
	failed := 0
	for _, r := range receivers {
		result := "sent"
		if err := r.Test(ctx); err != nil {
			result = "failed: " + err.Error()
			failed++
		}
		fmt.Fprintf(s.Out, "%s: %s\n", r.Name, result)
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d webhooks did not take the test message", failed, len(receivers))
	}
	return nil
}
