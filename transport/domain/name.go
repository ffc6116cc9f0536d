package domain

import (
	"errors"
	"net/netip"
	"strings"

	"golang.org/x/net/idna"
)

// hostNames maps a name as browsers do, and checks its letters and lengths.
var hostNames = idna.New(idna.MapForLookup(), idna.BidiRule(), idna.VerifyDNSLength(true))

// ParseName returns a DNS name in lower-case ASCII. Its errors say why a name cannot work.
// It accepts what people copy from a browser, such as "https://Bücher.example/".
func ParseName(text string) (string, error) {
	name := strings.ToLower(strings.TrimSpace(text))
	name = strings.TrimPrefix(strings.TrimPrefix(name, "https://"), "http://")
	name = strings.TrimRight(name, "/")
	if _, err := netip.ParseAddr(strings.Trim(name, "[].")); err == nil {
		return "", errors.New("this is an IP address. Give a name that points to it, such as board.example.org")
	}
	switch {
	case strings.Contains(name, "*"):
		return "", errors.New("a wildcard is not the address of a page. Give one name, such as board.example.org")
	case strings.Contains(name, "/"):
		return "", errors.New("give only the name, such as board.example.org. For a path, add --base-path")
	case strings.Contains(name, ":"):
		return "", errors.New("give the name without a port. For another port than 443, add --listen and --public-url")
	}
	name, err := hostNames.ToASCII(strings.TrimSuffix(name, "."))
	switch {
	case err != nil || strings.HasSuffix(name, "."):
		return "", errors.New("this is not a valid name. " +
			"Give one name of letters, digits, hyphens and dots, such as board.example.org")
	case name == "localhost" || strings.HasSuffix(name, ".localhost"):
		return "", errors.New("no authority can reach localhost. To try placed on this machine, leave out --domain")
	case !strings.Contains(name, "."):
		return "", errors.New("give the whole name, such as board.example.org")
	}
	return name, nil
}
