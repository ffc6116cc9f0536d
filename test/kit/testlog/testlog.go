// Package testlog collects what a logger or a process writes, so that tests can check it.
package testlog

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
)

// Buffer is an io.Writer that may be read while other goroutines write to it. The zero value is ready to use.
type Buffer struct {
	mu   sync.Mutex // guards text
	text strings.Builder
}

// Write appends p. It never fails.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// String returns everything written so far.
func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// Count returns how often text has been written.
func (b *Buffer) Count(text string) int { return strings.Count(b.String(), text) }

// Logger returns a logger that writes text lines to the buffer.
func (b *Buffer) Logger() *slog.Logger { return slog.New(slog.NewTextHandler(b, nil)) }

// Tail returns the last n bytes of text. If it leaves something out, a first line says how much.
func Tail(text string, n int) string {
	omitted := len(text) - n
	if omitted <= 0 {
		return text
	}
	return fmt.Sprintf("... (%d bytes)\n%s", omitted, text[omitted:])
}
