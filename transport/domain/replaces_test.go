//go:build integration

package domain

import (
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
)

// orderWatcher records the field "replaces" of each order on its way to the authority.
type orderWatcher struct {
	next     http.RoundTripper
	refusal  int // if not 0, the status with which it refuses that field in place of the authority
	replaces []string
}

func (o *orderWatcher) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path != "/order-plz" {
		return o.next.RoundTrip(r)
	}
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	var signed struct{ Payload string }
	var order struct{ Replaces string }
	json.Unmarshal(body, &signed)
	payload, _ := base64.RawURLEncoding.DecodeString(signed.Payload)
	json.Unmarshal(payload, &order)
	o.replaces = append(o.replaces, order.Replaces)
	if order.Replaces == "" || o.refusal == 0 {
		return o.next.RoundTrip(r)
	}
	kind := map[int]string{http.StatusConflict: "alreadyReplaced", http.StatusForbidden: "unauthorized"}[o.refusal]
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(o.refusal)
	fmt.Fprintf(w, `{"type":"urn:ietf:params:acme:error:%s"}`, kind)
	return w.Result(), nil
}

// TestRenewalSaysWhatItReplaces: a renewal names its predecessor, and gets a certificate even if the authority objects.
// Debian's Pebble 2.4 lacks ARI and ignores the field, so the test refuses in its place.
// A newer Pebble refuses by itself.
func TestRenewalSaysWhatItReplaces(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	m := mustOpen(t, s.cfg)
	s.manager.Store(m)
	order := func(what string, offersARI bool, refusal int, want ...string) *tls.Certificate {
		t.Helper()
		ca, err := contactAuthority(t.Context(), s.cfg)
		if err != nil {
			t.Fatal(err)
		}
		watcher := &orderWatcher{next: ca.transport}
		if ca.directory.RenewalInfo == "" {
			watcher.refusal = refusal
		}
		ca.transport, ca.directory.RenewalInfo = watcher, ""
		if offersARI {
			ca.directory.RenewalInfo = "offered"
		}
		certificate, err := m.order(t.Context(), ca)
		if got := slices.Compact(watcher.replaces); err != nil || !slices.Equal(got, want) {
			t.Fatalf("%s: got %v after orders that replace %q, want %q", what, err, got, want)
		}
		return certificate
	}

	first := order("the first order", true, 0, "")
	m.certificate.Store(first)
	order("without ARI", false, 0, "")
	second := order("a renewal", true, 0, certificateID(first.Leaf))
	order("replaced already", true, http.StatusConflict, certificateID(first.Leaf), "")
	m.certificate.Store(second)
	m.key, _ = newKey()
	order("another account", true, http.StatusForbidden, certificateID(second.Leaf), "")
}
