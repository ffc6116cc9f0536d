package captcha

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/idna"
)

// OtherSiteError is the ErrRejected of a real captcha that was solved on another site. Sites can share a widget.
type OtherSiteError struct{ Hostname string }

// Error implements error.
func (e *OtherSiteError) Error() string {
	return fmt.Sprintf("a captcha was solved at %.100q, which is not this board", e.Hostname)
}

// Unwrap returns ErrRejected.
func (e *OtherSiteError) Unwrap() error { return ErrRejected }

// checkHostname returns an *OtherSiteError unless one of the sites has this name. An answer without a name passes.
func checkHostname(hostname string, sites []string) error {
	solvedAt := canonicalName(hostname)
	matches := func(site string) bool { return canonicalName(hostnameOf(site)) == solvedAt }
	if solvedAt == "" || slices.ContainsFunc(sites, matches) {
		return nil
	}
	return &OtherSiteError{Hostname: hostname}
}

// hostnameOf returns the name in a URL, or in a host with or without a port. It returns "" if there is none.
func hostnameOf(site string) string {
	if !strings.Contains(site, "://") {
		site = "//" + site
	}
	u, err := url.Parse(site)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// canonicalName spells a host name in lower-case ASCII, without a final dot or the brackets of an IPv6 address.
func canonicalName(name string) string {
	name = strings.TrimSuffix(strings.Trim(name, "[]"), ".")
	ascii, err := idna.Lookup.ToASCII(name)
	if err != nil { // an IPv6 address, or a name with an underscore
		return strings.ToLower(name)
	}
	return ascii
}
