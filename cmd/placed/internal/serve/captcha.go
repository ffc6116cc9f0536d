package serve

import (
	"fmt"
	"os"
	"strings"

	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/transport/auth/captcha"
)

const captchaSecretVariable = "PLACED_CAPTCHA_SECRET"

// captchaFlags give a node the keys for the captcha. A live setting turns it on.
type captchaFlags struct {
	CaptchaSiteKey    string `placeholder:"KEY" help:"The site key of a Cloudflare Turnstile widget. With it and the secret key, hosts can turn on a captcha for newcomers."`
	CaptchaSecretFile string `type:"path" help:"The widget's secret key, which PLACED_CAPTCHA_SECRET may hold instead."`
	CaptchaOrigin     string `default:"https://challenges.cloudflare.com" help:"Where browsers and nodes reach Turnstile. Change it only to try a stand-in."`
}

// captchaConfig reads the keys. The file wins over the variable.
func (f *captchaFlags) captchaConfig() (captcha.Config, error) {
	config := captcha.Config{SiteKey: f.CaptchaSiteKey, Secret: os.Getenv(captchaSecretVariable), Origin: f.CaptchaOrigin}
	if f.CaptchaSecretFile == "" {
		return config, nil
	}
	secret, err := textfile.ReadSecret(f.CaptchaSecretFile)
	if err == nil {
		err = secretfile.Check(f.CaptchaSecretFile, secretfile.Group)
	}
	if err != nil {
		return config, fmt.Errorf("--captcha-secret-file %s: %w", f.CaptchaSecretFile, err)
	}
	config.Secret = strings.TrimSpace(string(secret))
	return config, nil
}
