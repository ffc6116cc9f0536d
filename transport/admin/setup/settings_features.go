package setup

import (
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/transport/problem"
)

// useFeatures records in the registry which features of newer releases the next settings use. From then on, older
// releases cannot open the board. It refuses a feature that an older node of the cluster would ignore.
// Planned changes count too, because nothing can refuse them when they are due.
func (h *Settings) useFeatures(ctx context.Context, current, next *board.Settings) error {
	if next.SavesTurns() || slices.ContainsFunc(next.Plan, savesTurns) {
		if err := h.Registry.Level.UseFeature(ctx, feature.SavedTurns); err != nil {
			return err
		}
	}
	if next.Curtain || next.ProjectorNamesOff || slices.ContainsFunc(next.Plan, limitsProjector) {
		if err := h.Registry.Level.UseFeature(ctx, feature.ProjectorSwitches); err != nil {
			return err
		}
	}
	if next.Private || slices.ContainsFunc(next.Plan, makesPrivate) {
		if err := h.Registry.Level.UseFeature(ctx, feature.PrivateBoards); err != nil {
			return err
		}
	}
	if next.InvitesOnly || slices.ContainsFunc(next.Plan, needsInvites) {
		if err := h.Registry.Level.UseFeature(ctx, feature.GuestLists); err != nil {
			return err
		}
	}
	if len(next.AttachmentIDs(board.AttachmentBlockedWords)) > 0 {
		if err := h.Registry.Level.UseFeature(ctx, feature.BlockedWords); err != nil {
			return err
		}
	}
	turnsCaptchaOn := captchaUses(next) > captchaUses(current)
	if turnsCaptchaOn {
		if err := h.useCaptcha(ctx); err != nil {
			return err
		}
	}
	if next.OpenArea.Valid() || slices.ContainsFunc(next.Plan, setsOpenArea) {
		return h.Registry.Level.UseFeature(ctx, feature.OpenAreas)
	}
	return nil
}

// useCaptcha records the use of captchas. It refuses a captcha without keys, which would keep all newcomers out.
func (h *Settings) useCaptcha(ctx context.Context) error {
	if !h.Auth.Captcha.HasKeys() {
		return problem.New(problem.Refused,
			"the captcha needs keys: the operator starts placed with --captcha-site-key and --captcha-secret-file")
	}
	return h.Registry.Level.UseFeature(ctx, feature.Captchas)
}

func savesTurns(c board.PlannedChange) bool {
	return c.Patch.SavedTurns != nil && *c.Patch.SavedTurns > 1
}

func limitsProjector(c board.PlannedChange) bool {
	after := c.Patch.Apply(board.Settings{})
	return after.Curtain || after.ProjectorNamesOff
}

func makesPrivate(c board.PlannedChange) bool {
	return c.Patch.Private != nil && *c.Patch.Private
}

func needsInvites(c board.PlannedChange) bool {
	return c.Patch.InvitesOnly != nil && *c.Patch.InvitesOnly
}

func setsOpenArea(c board.PlannedChange) bool {
	return c.Patch.OpenArea != nil && c.Patch.OpenArea.Valid()
}

// captchaUses counts how often the settings and their planned changes turn the captcha on.
func captchaUses(s *board.Settings) int {
	uses := 0
	if s.Captcha {
		uses++
	}
	for _, change := range s.Plan {
		if change.Patch.Captcha != nil && *change.Patch.Captcha {
			uses++
		}
	}
	return uses
}
