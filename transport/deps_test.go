package transport

import (
	"strings"
	"testing"
)

// Without this check, a node would start, and fail only when the first newcomer solves a captcha.
func TestNewRefusesMissingCaptchas(t *testing.T) {
	_, err := tryHarness(t, testConfig(), func(d *Deps) { d.Captchas = nil })
	if err == nil || !strings.Contains(err.Error(), "a dependency is missing") {
		t.Fatalf("New without Captchas returned %v, want an error about a missing dependency", err)
	}
}
