package domain

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"github.com/placed-board/placed/internal/worker"
)

// orderTimeout bounds all requests of an order. When it is reached, the order has failed.
const orderTimeout = 3 * time.Minute

// order gets a certificate with a new key.
func (m *Manager) order(ctx context.Context, ca *authority) (*tls.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	if terms := ca.directory.Meta.TermsOfService; terms != "" {
		m.log.Info("ordering a certificate under the authority's terms", "terms", terms)
	}
	// If the authority knows the key, it answers with the existing account.
	account, err := ca.client.NewAccount(ctx, acme.Account{PrivateKey: m.key, TermsOfServiceAgreed: true})
	if err != nil {
		return nil, err
	}
	order, err := m.newOrder(ctx, ca, account)
	if err != nil {
		return nil, err
	}
	for _, url := range order.Authorizations {
		if err := m.authorize(ctx, ca.client, account, url); err != nil {
			return nil, err
		}
	}
	return m.finalize(ctx, ca.client, account, order)
}

// newOrder places an order. If the authority offers ARI, a renewal names the certificate that it replaces (RFC 9773,
// section 5). Let's Encrypt exempts such orders from its quotas.
func (m *Manager) newOrder(ctx context.Context, ca *authority, account acme.Account) (acme.Order, error) {
	plain := acme.Order{Identifiers: []acme.Identifier{{Type: "dns", Value: m.cfg.Name}}}
	current := m.Certificate()
	if current == nil || ca.directory.RenewalInfo == "" {
		return ca.client.NewOrder(ctx, account, plain)
	}
	renewal := plain
	renewal.Replaces = certificateID(current.Leaf)
	order, err := ca.client.NewOrder(ctx, account, renewal)
	if err == nil || isRateLimit(err) {
		return order, err
	}
	// The certificate may be replaced already, be unknown, or belong to another account. Only the first case has a
	// standard error type, so any failure counts.
	m.log.Info("the authority refuses to replace the certificate, so the node orders a new one", "err", err)
	return ca.client.NewOrder(ctx, account, plain)
}

// authorize proves that this node serves the name, unless the authority remembers an earlier proof.
func (m *Manager) authorize(ctx context.Context, client *acme.Client, account acme.Account, url string) error {
	authorization, err := client.GetAuthorization(ctx, account, url)
	if err != nil || authorization.Status == acme.StatusValid {
		return err
	}
	i := slices.IndexFunc(authorization.Challenges, func(c acme.Challenge) bool {
		return c.Type == acme.ChallengeTypeHTTP01
	})
	if i < 0 {
		return errors.New("the authority does not offer the challenge http-01. Name another one with --acme-directory")
	}
	challenge := authorization.Challenges[i]
	m.answers.Store(challenge.Token, challenge.KeyAuthorization)
	defer m.answers.Delete(challenge.Token)
	if _, err := client.InitiateChallenge(ctx, account, challenge); err != nil {
		return err
	}
	_, err = client.PollAuthorization(ctx, account, authorization)
	return err
}

// finalize has the authority sign a new key.
func (m *Manager) finalize(
	ctx context.Context, client *acme.Client, account acme.Account, order acme.Order,
) (*tls.Certificate, error) {
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	template := &x509.CertificateRequest{DNSNames: []string{m.cfg.Name}}
	request, err := x509.CreateCertificateRequest(rand.Reader, template, key)
	if err != nil {
		return nil, err
	}
	// An authority may need a moment to see that the proofs are complete.
	for order.Status == acme.StatusPending {
		order, err = client.GetOrder(ctx, account, order)
		if err != nil {
			return nil, err
		}
		if order.Status == acme.StatusPending && !worker.Sleep(ctx, pauseMin) {
			return nil, ctx.Err()
		}
	}
	done, err := client.FinalizeOrder(ctx, account, order, request)
	if err != nil {
		// The certificate may exist anyway, if only the answer was lost.
		done, _ = client.GetOrder(ctx, account, order)
		if done.Status != acme.StatusValid {
			return nil, err
		}
	}
	chains, err := client.GetCertificateChain(ctx, account, done.Certificate)
	if err != nil {
		return nil, err
	}
	return withKey(chains[0].ChainPEM, key) // the first chain is the authority's default
}

// withKey parses a chain of certificates, and checks that it is for the key.
func withKey(chainPEM []byte, key *ecdsa.PrivateKey) (*tls.Certificate, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	certificate, err := tls.X509KeyPair(chainPEM, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	if err != nil {
		return nil, fmt.Errorf("the authority has sent an unusable certificate: %w", err)
	}
	return &certificate, nil
}

func newKey() (*ecdsa.PrivateKey, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }

// explainUnreachable says why the authority's directory cannot be read, and what to do.
func explainUnreachable(directory string, err error) error {
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return fmt.Errorf("this machine does not trust the authority at %s. "+
			"Install the package ca-certificates, or name a private authority's root with --acme-ca", directory)
	}
	return fmt.Errorf("the authority does not answer (%w). placed keeps trying. "+
		"If this lasts, check this machine's network and --acme-directory", err)
}

// explainOrder says why an order has failed, and what to do.
func explainOrder(err error) string {
	problem, ok := problemOf(err)
	if !ok {
		return "the last order failed: " + err.Error()
	}
	format := "the authority refused the last order (%s)"
	switch problem.Type {
	case acme.ProblemTypeConnection:
		format = "the authority could not connect to port 80 (%s). " +
			"Allow that port in every firewall and router, and check the name's A and AAAA records"
	case acme.ProblemTypeDNS:
		format = "the authority could not look up the name (%s). Check its records at your domain's provider"
	case acme.ProblemTypeUnauthorized, acme.ProblemTypeIncorrectResponse:
		format = "the authority did not accept the proof (%s). " +
			"Check that the name's A and AAAA records point only to this machine"
	case acme.ProblemTypeRateLimited:
		format = "the authority's quota is used up (%s). Wait, or choose another name"
	}
	return fmt.Sprintf(format, problem.Detail)
}
