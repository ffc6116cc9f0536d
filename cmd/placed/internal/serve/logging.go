package serve

import (
	"context"
	"encoding"
	"fmt"
	"io"
	"log"
	"log/slog"
	"strings"
	"time"

	"google.golang.org/grpc/grpclog"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type logFlags struct {
	LogLevel  string `default:"info" enum:"debug,info,warn,error" help:"Log level: ${enum}."`
	LogFormat string `default:"text" enum:"text,json" help:"Log format: ${enum}. With json, all output goes to standard error, one object per line."`
}

// ApplyLogFormat turns all plain text of the process into records, with --log-format json.
// The streams then are no terminal, so secret links go to files.
func (f *logFlags) ApplyLogFormat(s *terminal.Streams) {
	if f.LogFormat != "json" {
		return
	}
	s.Out, s.Err = recordWriter{s.Err, slog.LevelInfo}, recordWriter{s.Err, slog.LevelWarn}
	// Most libraries get the node's logger. These two loggers are global, and would write to standard error themselves.
	log.SetFlags(0)
	log.SetOutput(s.Err)
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, s.Err))
}

// Logger returns the log that the flags describe.
func (f *logFlags) Logger(s *terminal.Streams) *slog.Logger {
	var level slog.Level
	if err := level.UnmarshalText([]byte(f.LogLevel)); err != nil {
		level = slog.LevelInfo // the parser lets only the names of levels through
	}
	if records, ok := s.Err.(recordWriter); ok {
		return slog.New(newJSONHandler(records.to, level))
	}
	return slog.New(slog.NewTextHandler(s.Err, &slog.HandlerOptions{Level: level}))
}

func newJSONHandler(to io.Writer, level slog.Level) slog.Handler {
	return slog.NewJSONHandler(to, &slog.HandlerOptions{Level: level, ReplaceAttr: asInTextLog})
}

// asInTextLog writes durations and other types as the text log does. JSON would have nanoseconds for a duration, and the fields of a struct
// whose String method leaves a secret out.
func asInTextLog(_ []string, a slog.Attr) slog.Attr {
	if kind := a.Value.Kind(); kind != slog.KindAny && kind != slog.KindDuration {
		return a
	}
	switch value := a.Value.Any().(type) {
	case nil, error, encoding.TextMarshaler, []string:
		return a
	default:
		return slog.String(a.Key, fmt.Sprintf("%+v", value))
	}
}

// recordWriter writes each line of plain text as a JSON record. --log-level does not apply, as it does not to plain text.
type recordWriter struct {
	to    io.Writer
	level slog.Level // of all lines but the final error
}

// Write implements io.Writer. A line must not be split between two calls.
func (w recordWriter) Write(text []byte) (int, error) {
	for line := range strings.Lines(string(text)) {
		level := w.level
		message, failed := strings.CutPrefix(strings.TrimPrefix(line, "WARNING: "), "placed: ")
		if failed {
			level = slog.LevelError
		}
		if message = strings.Join(strings.Fields(message), " "); message == "" {
			continue
		}
		if err := newJSONHandler(w.to, level).Handle(context.Background(), slog.NewRecord(time.Now(), level, message, 0)); err != nil {
			return 0, err
		}
	}
	return len(text), nil
}
