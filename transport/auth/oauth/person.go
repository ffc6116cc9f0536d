package oauth

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"golang.org/x/oauth2"
)

// fromIDToken returns the person in the ID token of an OpenID Connect provider.
func (p *Provider) fromIDToken(ctx context.Context, token *oauth2.Token, nonce string) (Person, error) {
	raw, _ := token.Extra("id_token").(string)
	id, issuer, err := p.discovered.Load().verify(ctx, p.cfg.ClientID, raw)
	if err != nil {
		return Person{}, fmt.Errorf("%w: %w", ErrIDToken, err)
	}
	if id.Nonce != nonce {
		return Person{}, fmt.Errorf("%w: its nonce belongs to another sign-in", ErrIDToken)
	}
	var claims map[string]any
	if err := id.Claims(&claims); err != nil {
		return Person{}, fmt.Errorf("%w: %w", ErrIDToken, err)
	}
	person, err := p.person(id.Subject, claims)
	if err == nil && issuer != p.cfg.Issuer { // the provider serves many tenants, and each has its own subjects
		person.Account = issuer + " " + id.Subject
	}
	return person, err
}

// fromUserURL asks a plain OAuth 2.0 provider whom a token belongs to, and checks the requirements for Discord.
func (p *Provider) fromUserURL(ctx context.Context, token *oauth2.Token) (Person, error) {
	var fields map[string]any
	if _, err := p.get(ctx, token, p.cfg.UserURL, &fields, http.StatusOK); err != nil {
		return Person{}, fmt.Errorf("fetch the user: %w", err)
	}
	text, _ := fields[p.cfg.IDField].(string)
	number, _ := fields[p.cfg.IDField].(json.Number)
	id := cmp.Or(text, number.String())
	if err := p.checkAge(id); err != nil {
		return Person{}, err
	}
	if err := p.checkMembership(ctx, token); err != nil {
		return Person{}, err
	}
	return p.person(id, fields)
}

// get decodes the JSON at an address of the provider's API.
// It fails unless the response has one of the expected statuses.
func (p *Provider) get(
	ctx context.Context, token *oauth2.Token, address string, into any, expected ...int,
) (status int, _ error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0, err
	}
	token.SetAuthHeader(request)
	response, err := p.client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if !slices.Contains(expected, response.StatusCode) {
		return 0, fmt.Errorf("status %d", response.StatusCode)
	}
	decoder := json.NewDecoder(response.Body)
	decoder.UseNumber() // as floats, large IDs of two people could be equal
	return response.StatusCode, decoder.Decode(into)
}

// contactDetail matches mail addresses and phone numbers.
// Many providers use them as user names, but a name on the board is public.
var contactDetail = regexp.MustCompile(`\S@\S|^\+\d`)

// person returns the person with this ID at the provider.
// The account names the provider by its address, not by its ID in the file.
// Otherwise user 1 of a new provider could inherit the name of user 1 of the old one.
// For the same reason, a stand-in can never sign in as a person of the real provider.
func (p *Provider) person(subject string, fields map[string]any) (Person, error) {
	if subject == "" || len(subject) > subjectBytesMax {
		return Person{}, errors.New("the answer has no usable user ID")
	}
	realm := cmp.Or(p.cfg.Issuer, p.cfg.Provider)
	if p.cfg.UserURL != presets[p.cfg.Provider].UserURL {
		realm = p.cfg.UserURL + "#" + p.cfg.IDField
	}
	person := Person{Account: realm + " " + subject}
	for _, field := range p.cfg.NameFields {
		name, _ := fields[field].(string)
		if name != "" && !contactDetail.MatchString(name) {
			person.Name = name
			break
		}
	}
	return person, nil
}
