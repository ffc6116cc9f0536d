package domain

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/placed-board/placed/internal/retryafter"
)

// Bounds of the requests for ACME Renewal Information (ARI, RFC 9773).
const (
	adviceEvery    = 6 * time.Hour  // after a failure, and without Retry-After
	adviceEveryMin = time.Minute    // a shorter Retry-After is raised to this
	adviceEveryMax = 24 * time.Hour // a longer one is lowered to this
)

// advice is what the authority has said about the renewal of one certificate.
type advice struct {
	leaf    *x509.Certificate
	askAt   time.Time // zero for at once
	renewAt time.Time // zero without an answer
}

// renewalTime leaves a third of a certificate's life for retries.
func renewalTime(leaf *x509.Certificate) time.Time {
	return leaf.NotAfter.Add(-leaf.NotAfter.Sub(leaf.NotBefore) / 3)
}

// untilRenewal returns the time until renewalTime, or until an earlier moment that the authority asks for.
// An authority does that when it revokes a certificate.
func (m *Manager) untilRenewal(ctx context.Context) time.Duration {
	c := m.Certificate()
	if c == nil {
		return 0
	}
	if m.advice.leaf != c.Leaf {
		first := m.advice.leaf == nil
		m.advice = advice{leaf: c.Leaf}
		if !first { // otherwise an authority that calls every certificate due would cause a loop of orders
			m.advice.askAt = time.Now().Add(adviceEvery)
		}
	}
	if now := time.Now(); now.After(m.advice.askAt) && now.Before(c.Leaf.NotAfter) {
		m.advice.askAt = now.Add(adviceEvery)
		if err := m.advice.refresh(ctx, m.cfg); err != nil {
			m.log.Debug("the authority gives no advice on when to renew", "err", err)
		}
	}
	if m.advice.renewAt.IsZero() {
		return time.Until(renewalTime(c.Leaf))
	}
	return min(time.Until(renewalTime(c.Leaf)), time.Until(m.advice.renewAt))
}

// refresh chooses a random moment in the window that the authority suggests. After an error, the earlier advice stays.
func (a *advice) refresh(ctx context.Context, cfg Config) error {
	ca, err := contactAuthority(ctx, cfg)
	if err != nil || ca.directory.RenewalInfo == "" {
		return err
	}
	var info struct {
		SuggestedWindow struct{ Start, End time.Time }
	}
	header, err := ca.getJSON(ctx, ca.directory.RenewalInfo+"/"+certificateID(a.leaf), &info)
	if err != nil {
		return err
	}
	window := info.SuggestedWindow
	if window.Start.IsZero() || !window.End.After(window.Start) {
		return errors.New("the suggested window is invalid")
	}
	a.renewAt, a.askAt = window.Start.Add(rand.N(window.End.Sub(window.Start))), time.Now().Add(adviceInterval(header))
	return nil
}

// adviceInterval returns the time until the next request.
func adviceInterval(header http.Header) time.Duration {
	wait, ok := retryafter.Wait(header)
	if !ok {
		return adviceEvery
	}
	return min(max(wait, adviceEveryMin), adviceEveryMax)
}

// certificateID names a certificate by its issuer's key and its serial number.
func certificateID(leaf *x509.Certificate) string {
	serial := leaf.SerialNumber.FillBytes(make([]byte, leaf.SerialNumber.BitLen()/8+1)) // DER keeps room for a sign bit
	encode := base64.RawURLEncoding.EncodeToString
	return encode(leaf.AuthorityKeyId) + "." + encode(serial)
}
