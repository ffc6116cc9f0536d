package transport

import (
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/sniff"
	"github.com/placed-board/placed/transport/problem"
)

// Standby answers on both addresses of a node that has no board yet, until stop is called.
// /livez succeeds, so that no supervisor kills the node. Every other request gets status 503 and the reason.
// After stop, the addresses are free for a Server.
// The function listen is like Deps.Listen, but must not be nil.
func Standby(
	cfg Config, listen func(address string) (net.Listener, error), log *slog.Logger, reason string,
) (stop func(), err error) {
	var tlsConfig *tls.Config
	if cfg.CertFile != "" {
		pair, err := textfile.ReadKeyPair(cfg.CertFile, cfg.KeyFile)
		if err != nil {
			return nil, err
		}
		tlsConfig = &tls.Config{Certificates: []tls.Certificate{pair}}
	}
	bound := &listeners{cfg: &cfg, log: log, listen: listen}
	if err := bound.open(); err != nil {
		return nil, err
	}
	server := newHTTPServer(&cfg, log, standbyHandler(&cfg, log, reason))
	server.SetKeepAlivesEnabled(false)

	open := bound.current()
	if tlsConfig != nil {
		open.public = tls.NewListener(open.public, tlsConfig)
	}
	go server.Serve(open.public)
	if open.admin != nil {
		if tlsConfig != nil {
			open.admin = sniff.NewListener(open.admin, tlsConfig)
		}
		go server.Serve(open.admin)
	}
	stop = func() {
		server.Close()
		bound.close() // in case Serve has not started yet
	}
	return stop, nil
}

// standbyHandler serves both listeners. It asks for no token, because it reveals no more than /readyz.
func standbyHandler(cfg *Config, log *slog.Logger, reason string) http.HandlerFunc {
	unusedMetrics := &counters.Set{Registry: prometheus.NewRegistry()}
	problems := problem.NewWriter(log, unusedMetrics)
	return func(w http.ResponseWriter, r *http.Request) {
		if rest, ok := strings.CutPrefix(r.URL.Path, cfg.BasePath+"/"); ok {
			r.URL.Path = "/" + rest
		}
		preflight := setCORS(w.Header(), r, cfg.AllowedOrigins)
		switch {
		case preflight:
			w.WriteHeader(http.StatusNoContent)
		case r.URL.Path == livezPath:
			getLivez(w, r)
		case r.URL.Path == readyzPath:
			httpjson.Write(w, http.StatusServiceUnavailable, board.Readiness{Reasons: []string{reason}})
		default:
			loading := problem.Refusal(board.CodeLoading, 0)
			loading.Detail = reason
			problems.Write(w, r, loading)
		}
	}
}
