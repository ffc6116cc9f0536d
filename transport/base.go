package transport

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/placed-board/placed/transport/problem"
)

// stripBasePath removes the base path from a request. It returns false if it has answered the request. Health checks also work without the base
// path.
func (s *Server) stripBasePath(w http.ResponseWriter, r *http.Request) (*http.Request, bool) {
	base := s.cfg.BasePath
	if base == "" || r.URL.Path == livezPath || r.URL.Path == readyzPath {
		return r, true
	}
	if r.URL.Path == base && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		w.Header().Set("Location", strings.TrimSuffix(base+"/?"+r.URL.RawQuery, "?")) // the page's relative URLs need the trailing slash
		w.WriteHeader(http.StatusPermanentRedirect)
		return nil, false
	}
	path, ok := strings.CutPrefix(r.URL.Path, base)
	raw, okRaw := strings.CutPrefix(r.URL.RawPath, base)
	if !ok || !strings.HasPrefix(path, "/") || r.URL.RawPath != "" && !okRaw {
		s.problems.Write(w, problem.New(problem.NotFound, "everything here is below "+base+"/"))
		return nil, false
	}
	inner := new(http.Request)
	*inner = *r
	inner.URL = new(url.URL)
	*inner.URL = *r.URL
	inner.URL.Path, inner.URL.RawPath = path, raw
	return inner, true
}

// checkBasePath returns an error for a base path that is not of the form "/a/b".
func checkBasePath(base string) error {
	if base == "" {
		return nil
	}
	u, err := url.Parse(base)
	if err != nil || u.Path != base || !strings.HasPrefix(base, "/") || strings.HasSuffix(base, "/") || strings.Contains(base, "//") ||
		strings.ContainsAny(base, " ;,") {
		return fmt.Errorf("transport: base path %q is not of the form /board, with a leading slash and no trailing one", base)
	}
	return nil
}

// pagePolicy returns the page's Content-Security-Policy. Only embedOrigins may show the page in a frame.
func pagePolicy(embedOrigins []string) string {
	if len(embedOrigins) == 0 {
		return contentSecurityPolicy
	}
	return strings.Replace(contentSecurityPolicy, "frame-ancestors 'none'", "frame-ancestors "+strings.Join(embedOrigins, " "), 1)
}

// publicURL returns where people find the page: as configured, else on this machine.
func (s *Server) publicURL() string {
	if s.cfg.PublicURL != "" {
		return strings.TrimRight(s.cfg.PublicURL, "/")
	}
	u := url.URL{Scheme: "http", Host: "localhost", Path: s.cfg.BasePath}
	if s.certificate != nil {
		u.Scheme = "https"
	}
	if addr := s.Addr(); addr != nil {
		u.Host += addr.String()[strings.LastIndexByte(addr.String(), ':'):]
	}
	return u.String()
}
