package transport

import (
	"crypto/tls"
	"log/slog"
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Standby answers on both addresses of a node that has no board yet, until stop is called. /livez succeeds, so that no supervisor kills
// the node. Every other request gets status 503 and the reason. After stop, the addresses are free for a Server.
func Standby(cfg Config, log *slog.Logger, reason string) (stop func(), err error) {
	s := &Server{cfg: cfg, log: log, problems: problem.NewWriter(log, &counters.Set{Registry: prometheus.NewRegistry()})}
	var pair tls.Certificate
	if cfg.CertFile != "" {
		if pair, err = textfile.ReadKeyPair(cfg.CertFile, cfg.KeyFile); err != nil {
			return nil, err
		}
	}
	if err := s.Listen(); err != nil {
		return nil, err
	}
	public, operators := s.publicLn, s.adminLn
	if cfg.CertFile != "" {
		config := &tls.Config{Certificates: []tls.Certificate{pair}}
		public, operators = tls.NewListener(public, config), &sniffListener{Listener: operators, config: config}
	}
	server := s.newHTTPServer(s.standbyHandler(reason))
	server.SetKeepAlivesEnabled(false)
	go server.Serve(public)
	if s.adminLn != nil {
		go server.Serve(operators)
	}
	return func() {
		server.Close()
		public.Close() // in case Serve has not started yet
		if s.adminLn != nil {
			operators.Close()
		}
		if s.secondLn != nil {
			s.secondLn.Close()
		}
	}, nil
}

// standbyHandler needs no token, because it reveals no more than /readyz.
func (s *Server) standbyHandler(reason string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if rest, ok := strings.CutPrefix(r.URL.Path, s.cfg.BasePath+"/"); ok {
			r.URL.Path = "/" + rest
		}
		preflight := s.setCORS(w.Header(), r)
		switch path := r.URL.Path; {
		case preflight:
			w.WriteHeader(http.StatusNoContent)
		case path == livezPath:
			s.getLivez(w, r)
		case path == readyzPath:
			httpjson.Write(w, http.StatusServiceUnavailable, board.Readiness{Reasons: []string{reason}})
		default:
			loading := problem.Refusal(board.CodeLoading, 0)
			loading.Detail = reason
			s.problems.Write(w, r, loading)
		}
	}
}
