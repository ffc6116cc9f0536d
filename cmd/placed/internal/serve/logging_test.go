package serve

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"
)

type credentials struct{ User, Password string }

func (c credentials) String() string { return c.User }

func TestJSONLogIsReadable(t *testing.T) {
	var out strings.Builder
	slog.New(newJSONHandler(&out, slog.LevelInfo)).Info("hello", "took", 1500*time.Millisecond, "error", fmt.Errorf("open: %w", errors.New("no")),
		"err", nil, "count", 3, "hosts", []string{"a", "b"}, "as", credentials{"ann", "secret"})
	const want = `"level":"INFO","msg":"hello","took":"1.5s","error":"open: no","err":null,"count":3,"hosts":["a","b"],"as":"ann"}` + "\n"
	if !strings.HasSuffix(out.String(), want) {
		t.Errorf("got %swant it to end in %s", out.String(), want)
	}
}
