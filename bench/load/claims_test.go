package load

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// TestClaimsRetryOnlyBusy: a rate that counted refusals as names would be wrong, and so would a check that accepted any refusal.
func TestClaimsRetryOnlyBusy(t *testing.T) {
	refusals := make(chan string, 1) // the code of the next answer to a claim
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, claims := strings.CutPrefix(r.URL.Path, "/api/login/")
		if claims && len(refusals) > 0 {
			w.WriteHeader(http.StatusConflict)
			fmt.Fprintf(w, `{"code":%q}`, <-refusals)
			return
		}
		fmt.Fprintf(w, `{"user":%q,"token":"t"}`, name)
	}))
	defer node.Close()
	address := node.Listener.Addr().String()
	claims := Claims{Addresses: []string{address}, Connections: 1, Count: 3}

	refusals <- "busy"
	if got, err := claims.Run(t.Context()); err != nil || got.Names != 3 || got.Busy != 1 {
		t.Errorf("after busy: got %+v and error %v, want 3 names and 1 busy answer", got, err)
	}
	refusals <- "name_taken"
	if got, err := claims.Run(t.Context()); err == nil || got.Names != 0 {
		t.Errorf("after a refusal: got %+v and error %v, want no name and an error", got, err)
	}
	if CheckTaken(t.Context(), address, "ada") == nil {
		t.Error("a name that a stranger got counts as taken")
	}
	refusals <- "store"
	if CheckTaken(t.Context(), address, "ada") == nil {
		t.Error("a store that is down counts as a taken name")
	}
}

// At one claim an hour, a run that lasts a moment makes only its first claim.
func TestClaimsKeepTheirRate(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"user":%q,"token":"t"}`, strings.TrimPrefix(r.URL.Path, "/api/login/"))
	}))
	defer node.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	claims := Claims{
		Addresses: []string{node.Listener.Addr().String()}, Connections: 1, Count: 3, Rate: 1 / time.Hour.Seconds(),
		OnClaimed: func(int, string) { time.AfterFunc(100*time.Millisecond, cancel) },
	}
	if got, err := claims.Run(ctx); !errors.Is(err, context.Canceled) || got.Names != 1 {
		t.Errorf("got %d names and error %v, want 1 name and a cancelled run", got.Names, err)
	}
}
