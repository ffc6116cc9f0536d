package serve

import (
	"context"
	"fmt"
	"os"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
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

// TestWebhooksCommand needs no running node, so operators can try a list before they use it.
type TestWebhooksCommand struct {
	webhookFlags `embed:""`
}

// Run sends a test message to each webhook, and fails if one did not take it.
func (c *TestWebhooksCommand) Run(ctx context.Context, s *terminal.Streams) error {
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
