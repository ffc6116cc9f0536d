package limit

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
)

// Behind a proxy, every connection comes from the proxy's address.
// The node trusts X-Forwarded-For only from Config.TrustedProxies. From others, it ignores and counts the header.
//
// Loopback lies in between. A proxy on this machine would otherwise free all its clients from the limits, so the last
// entry of its header counts for them. But nobody has vouched for that proxy: its header grants nothing.

// forwardedHopsMax is how many proxies in a row are followed. A longer chain counts as malformed.
const forwardedHopsMax = 16

// Headers in which a proxy reports its client.
const (
	forwardedFor   = "X-Forwarded-For"
	forwardedProto = "X-Forwarded-Proto"
)

// Labels of placed_forwarded_requests_total.
const (
	forwardedUsed      = "used"      // a trusted or local proxy named the client
	forwardedClaimed   = "claimed"   // the same, but the client had sent addresses too
	forwardedMalformed = "malformed" // a trusted or local proxy sent an invalid header
	forwardedNone      = "none"      // a trusted proxy sent no header
	forwardedUntrusted = "untrusted" // the header came from somebody else and is ignored
)

// Resolve returns the request with its true address, if a trusted or local proxy reports one. Of then returns it.
func (l *Clients) Resolve(r *http.Request) *http.Request {
	values := r.Header[forwardedFor]
	peer := l.Of(r)
	trusted := contains(l.cfg.TrustedProxies, peer.Addr)
	isLocalProxy := peer.Addr.IsLoopback() && len(values) > 0
	if !trusted && !isLocalProxy {
		if len(values) > 0 {
			l.forwarded[forwardedUntrusted].Inc()
		}
		l.detectProxy(r, peer)
		return r
	}
	client := &Conn{Conn: peer.Conn, clients: l, proxy: peer, trusted: trusted}
	if trusted {
		client.Addr, client.forwarded = clientOf(peer.Addr, values, l.cfg.TrustedProxies)
		client.Unlimited = l.exempt(client.Addr)
		client.HTTPS = strings.EqualFold(r.Header.Get(forwardedProto), "https")
	} else {
		client.Addr, client.forwarded = clientOf(peer.Addr, values, nil)
	}
	l.forwarded[client.forwarded].Inc()
	l.detectProxy(r, client)
	return r.WithContext(context.WithValue(r.Context(), connKey{}, client))
}

// HidingProxy says whether the client's address seems to be that of a proxy, which hides the visitor's own.
// It returns the name of a well-known CDN, board.UnknownProxy, or "" for none.
func (l *Clients) HidingProxy(r *http.Request) string {
	client := l.Of(r)
	if client.proxy != nil && !client.trusted { // see Conn.TrustedNetwork
		return board.UnknownProxy
	}
	if cdn := cdnOf(client.Addr); cdn != "" {
		return cdn
	}
	localProxy := client.Unlimited && client.Addr.IsLoopback() && l.proxyHidesClients.Load()
	namesNoClient := client.forwarded == forwardedNone || client.forwarded == forwardedMalformed
	if localProxy || namesNoClient || ignoresHeader(r, client) {
		return board.UnknownProxy
	}
	return ""
}

// ignoresHeader reports whether the client has sent an X-Forwarded-For itself, to this node or to a trusted proxy.
func ignoresHeader(r *http.Request, client *Conn) bool {
	return client.forwarded == forwardedClaimed || client.proxy == nil && r.Header[forwardedFor] != nil
}

// detectProxy warns about a proxy that hides its clients' addresses.
// They all share its limits, or have none if it is unlimited.
func (l *Clients) detectProxy(r *http.Request, client *Conn) {
	switch cdn := cdnOf(client.Addr); {
	case cdn != "":
		l.lastCDN.Store(&cdnVisit{cdn, time.Now()})
		l.cdnOnce.Do(func() { l.log.Warn(cdnAdvice(cdn)) })
	case client.proxy != nil && !client.trusted:
		l.localProxyMs.Store(time.Now().UnixMilli())
	case client.Unlimited:
		if l.proxyHidesClients.Load() {
			return // already warned
		}
		untrustedProxy := client.proxy == nil && hasProxyHeader(r)
		localProxy := client.Addr.IsLoopback() && namesOtherHost(r, client)
		if untrustedProxy || localProxy {
			l.warnNoLimits(client.Addr)
		}
	case ignoresHeader(r, client):
		l.untrustedHeaderMs.Store(time.Now().UnixMilli())
		if l.suspectsProxy() {
			l.forwardOnce.Do(func() { l.log.Warn(untrustedProxyAdvice) })
		}
	case !client.Addr.IsPrivate(): // health checks come from private addresses
		l.directMs.Store(time.Now().UnixMilli())
	}
}

// untrustedProxyAdvice is the warning about an ignored X-Forwarded-For.
// Anybody can send that header, so the text names no address.
const untrustedProxyAdvice = "requests seem to come through an untrusted proxy or CDN, but a troll can fake that. " +
	"If you use one, strangers share its limits and count as one network, so check the names before a removal. " +
	"Then start placed with --trusted-proxies and cloudflare, fastly or your own proxy's address"

// suspectsProxy reports whether all recent visitors have sent an ignored X-Forwarded-For.
// So a forged header raises no warning while other people reach the node directly.
func (l *Clients) suspectsProxy() bool {
	sinceMs := time.Now().Add(-warningTTL).UnixMilli()
	return l.untrustedHeaderMs.Load() > sinceMs && l.directMs.Load() <= sinceMs
}

// localProxyAdvice is the warning about a proxy on loopback whose header counts only for the limits.
const localProxyAdvice = "moderators see everybody who comes through the proxy on this machine in one network. " +
	"To tell the networks apart, start placed with --trusted-proxies and the proxy's address"

// noLimitsAdvice is the warning about a proxy that hides its clients' addresses.
const noLimitsAdvice = "no limits apply to people who come through a proxy on this machine, " +
	"because it hides their addresses: let it send X-Forwarded-For"

// warnNoLimits logs noLimitsAdvice once.
func (l *Clients) warnNoLimits(addr netip.Addr) {
	if !l.proxyHidesClients.Swap(true) {
		l.log.Warn(noLimitsAdvice, "address", addr)
	}
}

// proxyHeaders are set by proxies and by no browser.
var proxyHeaders = []string{forwardedFor, forwardedProto, "X-Forwarded-Host", "X-Real-Ip", "Forwarded", "Via"}

func hasProxyHeader(r *http.Request) bool {
	return slices.ContainsFunc(proxyHeaders, func(name string) bool { return r.Header[name] != nil })
}

// namesOtherHost reports whether a local request names another host or port than the listener's.
// That reveals a local proxy.
func namesOtherHost(r *http.Request, client *Conn) bool {
	if r.Host == "" {
		return false // HAProxy's health checks name no host, but every browser does
	}
	host, port, err := net.SplitHostPort(r.Host)
	if err != nil {
		host, port = strings.Trim(r.Host, "[]"), ""
	}
	addr, err := netip.ParseAddr(host)
	isLoopback := err == nil && addr.IsLoopback()
	if !isLoopback && !strings.EqualFold(host, "localhost") {
		return true
	}
	if client.proxy != nil || client.Conn == nil {
		return false // a trusted proxy has its own port, and its client may really be local
	}
	own, ok := client.Conn.LocalAddr().(*net.TCPAddr)
	return ok && port != "" && port != strconv.Itoa(own.Port)
}

// LocalPagesMax is how many pages may be open on this machine before the node suspects a local proxy.
const LocalPagesMax = 8

// WarnOfHiddenProxy warns if more pages are connected from this machine than one person would open.
// That reveals a proxy which also rewrites the Host header. After the warning, count is no longer called.
func (l *Clients) WarnOfHiddenProxy(from netip.Addr, count func() int) {
	if !l.proxyHidesClients.Load() && count() > LocalPagesMax {
		l.warnNoLimits(from)
	}
}

// clientOf reads X-Forwarded-For from the right, because each proxy appends the address of its client.
// The first address that is not a trusted proxy is the client. Everything further left may be forged.
// If an entry is not an address, the proxy that passed it on counts as the client.
func clientOf(proxy netip.Addr, values []string, trusted []netip.Prefix) (client netip.Addr, result string) {
	if len(values) == 0 {
		return proxy, forwardedNone
	}
	client, rest := proxy, strings.Join(values, ",")
	for range forwardedHopsMax {
		comma := strings.LastIndexByte(rest, ',')
		addr, ok := parseHop(rest[comma+1:])
		switch {
		case !ok:
			return client, forwardedMalformed
		case comma < 0:
			return addr, forwardedUsed
		case !contains(trusted, addr):
			return addr, forwardedClaimed
		}
		client, rest = addr, rest[:comma]
	}
	return client, forwardedMalformed
}

// parseHop parses one entry: an address, with or without a port.
func parseHop(entry string) (netip.Addr, bool) {
	entry = strings.TrimSpace(entry)
	if addr, err := netip.ParseAddr(entry); err == nil {
		return addr.Unmap().WithZone(""), true
	}
	if ap, err := netip.ParseAddrPort(entry); err == nil {
		return ap.Addr().Unmap().WithZone(""), true
	}
	if host := strings.TrimSuffix(strings.TrimPrefix(entry, "["), "]"); len(host) == len(entry)-2 {
		if addr, err := netip.ParseAddr(host); err == nil {
			return addr.WithZone(""), true
		}
	}
	return netip.Addr{}, false
}

// contains reports whether one of the prefixes holds the address; IPv4 in IPv6 counts as IPv4.
func contains(prefixes []netip.Prefix, addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	for _, p := range prefixes {
		if p.Contains(addr) {
			return true
		}
	}
	return false
}

// Admit counts a websocket behind a proxy as a connection of its client's address.
// It returns false if that address has too many.
// The count lasts until the proxy's connection closes, which it also does after a failed upgrade.
func (l *Clients) Admit(from *Conn) bool {
	cmp.Or(from.proxy, from).releaseWatcher() // a proxy may upgrade a connection over which it has polled
	if from.proxy == nil || from.Unlimited {
		return true
	}
	now := time.Now()
	entry, used := l.connect(from.Addr, now)
	if used != withinLimit {
		l.addresses.release(entry, now)
		return false
	}
	from.proxy.release() // count a connection only once, even after repeated upgrade requests
	from.proxy.entry.Store(entry)
	if from.proxy.closed.Load() {
		from.proxy.release()
	}
	return true
}
