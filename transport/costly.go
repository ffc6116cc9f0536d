package transport

import (
	"net/http"

	"github.com/placed-board/placed/transport/route"
)

// metered returns the handler of a route.Route that is Costly. It charges the work to the client's address,
// and refuses an address that has used up its budget.
func (s *Server) metered(handle route.Handler) route.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		payer := s.meter.PayerOf(r)
		if err := payer.Admit(); err != nil {
			s.refuse(w, r, err)
			return nil
		}
		end := payer.Begin()
		defer end()
		return handle(&meteredWriter{ResponseWriter: w, endWork: end}, r)
	}
}

// meteredWriter ends the charge when the body begins, because waiting for a slow client is no work.
type meteredWriter struct {
	http.ResponseWriter
	endWork func()
}

// Write implements io.Writer.
func (w *meteredWriter) Write(p []byte) (int, error) {
	w.endWork()
	return w.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (w *meteredWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
