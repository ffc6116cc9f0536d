package setup

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// checkCaptcha refuses a captcha without keys, which would keep all newcomers out.
func (h *Settings) checkCaptcha(current, next *board.Settings) error {
	if captchaUses(next) > captchaUses(current) && !h.Auth.Captcha.HasKeys() {
		return problem.New(problem.Refused,
			"the captcha needs keys: the operator starts placed with --captcha-site-key and --captcha-secret-file")
	}
	return nil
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
