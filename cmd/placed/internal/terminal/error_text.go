package terminal

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/fileerr"
	"github.com/placed-board/placed/internal/neterr"
)

// This file turns errors into messages for users: without the package names and requests that errors contain for developers.

var (
	// packagePrefixes matches package names at the start of an error or of a wrapped error.
	packagePrefixes   = regexp.MustCompile(`(^|: |; |\()(?:(?:actors|archive|backup|client|cluster|export|identity|import|invites|pebble|restore|store|transport|wire): )+`)
	refusedConnection = regexp.MustCompile(`dial tcp (\S+): (?:connect: connection refused|connectex: [\w ]+ refused it\.)`)
	requestPrefix     = regexp.MustCompile(`client: [A-Z]+ /\S*: `)
)

// ErrorText returns an error in one line for people: what happened, then what to do.
func ErrorText(err error) string {
	text := fileerr.Explain(err).Error()
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		if problem.Newest != nil {
			return fmt.Sprintf("nothing has changed: the settings are now at version %d. Check them (placed ctl settings get), then try again", problem.Newest.Version)
		}
		text = strings.Replace(requestPrefix.ReplaceAllString(text, ""), problem.Error(), problemText(problem), 1)
	}
	if request, ok := errors.AsType[*url.Error](err); ok {
		text = strings.Replace(text, request.Error(), requestText(request), 1)
	}
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		text = strings.Replace(text, file.Error(), fileText(file), 1)
	}
	text = strings.ReplaceAll(strings.TrimSpace(text), "\n", "; ")
	return refusedConnection.ReplaceAllString(packagePrefixes.ReplaceAllString(text, "$1"), "nobody listens at $1")
}

// problemText explains why a node refused a request.
func problemText(p *client.Problem) string {
	switch {
	case p.Code == "admin_token" && os.Getenv("PLACED_ADMIN_TOKEN") != "":
		return "the node rejects the admin token in PLACED_ADMIN_TOKEN: correct the variable, or unset it to use the token in --data-dir"
	case p.Code == "admin_token":
		return "the node rejects the admin token: set --data-dir to that node's data directory, or --admin to the address of the node that you mean"
	case p.Code == "not_found" && p.Detail == "":
		return "that address is not for operators: set --admin to the one that placed prints as \"operators\" when it starts"
	case strings.Contains(p.Detail, "HTTP request to an HTTPS server"):
		return "the node speaks TLS: write https:// instead of http://"
	case p.Code == "":
		return fmt.Sprintf("the answer is \"%d %s\", which does not come from placed. Check the address in --admin", p.Status, p.Title)
	}
	text := p.Text()
	if wait := p.RetryAfter(); wait > 0 {
		text = fmt.Sprintf("%s. Try again in %v", strings.TrimSuffix(text, "."), max(wait, time.Second).Round(time.Second))
	}
	return text
}

// requestText explains why a node could not be reached.
func requestText(e *url.Error) string {
	node := e.URL
	if u, err := url.Parse(e.URL); err == nil {
		node = u.Scheme + "://" + u.Host
	}
	name, _ := errors.AsType[*net.DNSError](e)
	certificate, _ := errors.AsType[*tls.CertificateVerificationError](e)
	// A node finishes a change even if nobody waits for the answer. Previews and downloads use POST too.
	const unknownOutcome = "If you asked for a change, it may still happen: check before you repeat the command"
	mayChange := e.Op == "Post" || e.Op == "Put" || e.Op == "Delete"
	timedOut := errors.Is(e, context.DeadlineExceeded) || e.Timeout()
	switch {
	case neterr.Refused(e):
		return fmt.Sprintf("nobody listens at %s. Is placed running? If it uses another address, set --admin", node)
	case timedOut && mayChange:
		return fmt.Sprintf("%s did not answer within --timeout. %s", node, unknownOutcome)
	case timedOut:
		return fmt.Sprintf("%s did not answer in time. To let placed ctl wait longer, raise --timeout", node)
	case errors.Is(e, context.Canceled) && mayChange:
		return "interrupted. " + unknownOutcome
	case errors.Is(e, context.Canceled):
		return "interrupted"
	case name != nil && name.IsNotFound:
		return fmt.Sprintf("there is no host called %q", name.Name)
	case errors.Is(e, http.ErrSchemeMismatch):
		return fmt.Sprintf("%s does not speak TLS: write http:// instead of https://, or start placed with --tls-cert and --tls-key", node)
	case certificate != nil:
		return fmt.Sprintf("the certificate of %s is not trusted (%v). If it is your node's, name it with --admin-ca FILE", node, certificate.Err)
	case mayChange:
		return fmt.Sprintf("the request to %s failed: %v. %s", node, e.Err, unknownOutcome)
	}
	return fmt.Sprintf("the request to %s failed: %v", node, e.Err)
}

// fileText explains why a file cannot be used.
func fileText(e *fs.PathError) string {
	folder := filepath.Dir(e.Path)
	_, err := os.Stat(folder)
	noFolder := errors.Is(e, fs.ErrNotExist) && errors.Is(err, fs.ErrNotExist)
	switch {
	case noFolder && strings.HasPrefix(filepath.Base(e.Path), "."): // our temporary file, whose name the user does not know
		return fmt.Sprintf("the folder %s does not exist", folder)
	case noFolder:
		return fmt.Sprintf("%s: there is no folder %s", e.Path, folder)
	case errors.Is(e, fs.ErrNotExist):
		return e.Path + " does not exist"
	}
	return fmt.Sprintf("%s: %v", e.Path, e.Err)
}
