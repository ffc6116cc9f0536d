package webhook

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/internal/contract"
)

// TestReleasedWebhooks: operators' lists of webhooks still load, and receivers still find their fields.
func TestReleasedWebhooks(t *testing.T) {
	lines := slices.Concat(contract.JSONFields[Config]("a webhook"), contract.JSONFields[message]("a message"))
	for _, kind := range allKinds {
		lines = append(lines, "a webhook: .events[], such as "+kind)
	}
	for _, service := range []string{serviceDiscord, serviceSlack, serviceJSON} {
		lines = append(lines, "a webhook: .service, such as "+service)
	}
	contract.Check(t, "../../internal/contract/testdata/webhooks.txt", lines)
}
