package webhook

import (
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/contract"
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
	for _, m := range everyMessage() {
		lines = append(lines, "a message: .type, such as "+m.Type)
	}
	contract.Check(t, "../../test/contract/testdata/webhooks.txt", lines)
}

// everyMessage returns a message of each type.
func everyMessage() []*message {
	var s site
	messages := []*message{
		s.test(), s.reported(1, nil, time.Time{}),
		s.notReady("", nil), s.ready(""), s.backupFailing("", ""), s.backupRecovered(""),
	}
	var open, closed, paused board.SettingsRecord
	closed.Frozen = true
	paused.Frozen, paused.Paused = true, true
	for _, shut := range []*board.SettingsRecord{&closed, &paused} {
		stop, _ := changeBetween(&open, shut)
		start, _ := changeBetween(shut, &open)
		messages = append(messages, s.changed(stop), s.changed(start))
	}
	return messages
}
