package archive

import (
	"bytes"
	"errors"
	"io"
	"testing"
)

// BenchmarkReader measures reading one row of a file in the 2017 shape.
//
//	go test -run '^$' -bench Reader -count 5 ./services/archive
func BenchmarkReader(b *testing.B) {
	const rows = 100_000
	content := []byte(randomHistory(rows, 1))
	var row Row
	for b.Loop() {
		r, err := NewReader("history", bytes.NewReader(content), 1, nil)
		for err == nil {
			err = r.Next(&row)
		}
		if !errors.Is(err, io.EOF) {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/rows, "ns/row")
}
