package main

import (
	"net/http"
	"testing"

	"github.com/placed-board/placed/test/kit/testcaptcha"
)

// modelCaptcha is the captcha's provider in the model test.
type modelCaptcha struct {
	provider *testcaptcha.Server
	flags    []string // with which nodes use it
}

// startModelCaptcha must run outside of virtual time, which stands still while a goroutine waits for a socket.
// For the same reason, the provider keeps no connection open.
func startModelCaptcha(t *testing.T) modelCaptcha {
	provider := testcaptcha.Start(t)
	provider.Before.Store(new(func(w http.ResponseWriter) bool {
		w.Header().Set("Connection", "close")
		return true
	}))
	return modelCaptcha{provider, []string{
		"--captcha-origin", provider.URL,
		"--captcha-site-key", testcaptcha.SiteKey,
		"--captcha-secret-file", tempFile(t, "captcha-secret", testcaptcha.Secret),
	}}
}

func (m *modelNode) SolveCaptcha() string { return m.captcha.provider.Token() }
