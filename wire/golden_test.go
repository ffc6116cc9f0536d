package wire

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
)

var update = flag.Bool("update", false, "rewrite the golden files")

type goldenEntry struct {
	Name      string          `json:"name"`
	Direction string          `json:"direction"` // client, node, http, live
	Type      string          `json:"type"`
	Hex       string          `json:"hex"`
	Value     json.RawMessage `json:"value"`
}

func encodeAny(m any) []byte {
	switch m := m.(type) {
	case ClientMessage:
		return AppendClient(nil, m)
	case ServerMessage:
		return AppendServer(nil, m)
	case *Second:
		return AppendSecond(nil, m)
	}
	return AppendBoard(nil, m.(*BoardBody))
}

func decodeAny(direction string, b []byte) (any, error) {
	switch direction {
	case fromClient:
		return DecodeClient(b)
	case fromNode:
		return DecodeServer(b)
	case liveFeed:
		return DecodeSecond(b)
	}
	return DecodeBoard(b)
}

// plainJSON marshals without the escaping of <, > and &.
func plainJSON(t *testing.T, v any) []byte {
	t.Helper()
	var buf bytes.Buffer
	e := json.NewEncoder(&buf)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		t.Fatal(err)
	}
	return bytes.TrimSpace(buf.Bytes())
}

// golden compares the list with the file of testdata, one entry a line, and returns the file's entries. -update rewrites the file first.
func golden[T any](t *testing.T, file string, list []T) []T {
	t.Helper()
	var lines [][]byte
	for _, entry := range list {
		lines = append(lines, plainJSON(t, entry))
	}
	content := fmt.Appendf(nil, "[\n%s\n]\n", bytes.Join(lines, []byte(",\n")))
	path := filepath.Join("testdata", file)
	if *update {
		if err := os.WriteFile(path, content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	b := testfile.Read(t, path)
	if !bytes.Equal(b, content) {
		t.Errorf("%s differs from the code's output: a change of the protocol needs a new version (-update rewrites the file)", path)
	}
	var read []T
	testjson.Decode(t, b, &read)
	return read
}

func TestGoldenMessages(t *testing.T) { checkGolden(t, "golden.json", goldenCases()) }

// checkGolden compares the encoded cases with a file, and checks that the file decodes to the cases.
func checkGolden(t *testing.T, file string, cases []goldenCase) {
	var list []goldenEntry
	for _, c := range cases {
		kind, value := goldenValue(c.message)
		list = append(list, goldenEntry{c.name, c.direction, kind, hex.EncodeToString(encodeAny(c.message)), plainJSON(t, value)})
	}
	read := golden(t, file, list)
	if len(read) != len(cases) {
		t.Fatalf("%d entries in the file, %d messages here", len(read), len(cases))
	}
	names := map[string]bool{}
	for i, e := range read {
		if names[e.Name] {
			t.Errorf("the name %q is used twice", e.Name)
		}
		names[e.Name] = true
		b, err := hex.DecodeString(e.Hex)
		if err != nil {
			t.Fatal(err)
		}
		got, err := decodeAny(e.Direction, b)
		if err != nil {
			t.Errorf("%s: %v", e.Name, err)
			continue
		}
		if !reflect.DeepEqual(got, cases[i].message) {
			t.Errorf("%s: decoded %#v, want %#v", e.Name, got, cases[i].message)
		}
		kind, value := goldenValue(got)
		if kind != e.Type || !bytes.Equal(plainJSON(t, value), plainJSON(t, e.Value)) {
			t.Errorf("%s: decoded to %s %s, want %s %s", e.Name, kind, plainJSON(t, value), e.Type, e.Value)
		}
	}
}

// TestGoldenCoversEverything keeps the golden list complete: every type of message, kind, width and verdict.
func TestGoldenCoversEverything(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range goldenCases() {
		kind, _ := goldenValue(c.message)
		seen[kind] = true
		switch m := c.message.(type) {
		case *Frame:
			seen["repair frame"] = seen["repair frame"] || m.Repair
			for _, s := range m.Sections {
				seen[fmt.Sprintf("%s%d", sectionValue(&s, false)["kind"], s.Width)] = true
			}
		case *Placed:
			seen[m.Verdict.String()] = true
		}
	}
	want := "subscribe place repair getHashes hello base frame heartbeat me placed settingsChanged chunkHashes notice move board " +
		"accepted charged unknown refused run4 run8 patch4 patch8 image4 image8"
	for _, w := range append(strings.Fields(want), "repair frame") {
		if !seen[w] {
			t.Errorf("no golden message of %q", w)
		}
	}
}

type rejectEntry struct {
	Name      string `json:"name"`
	Direction string `json:"direction"`
	Hex       string `json:"hex"`
	Why       string `json:"why"`
}

func TestGoldenRejects(t *testing.T) { checkRejects(t, "rejects.json", rejectCases()) }

func checkRejects(t *testing.T, file string, cases []rejectCase) {
	var list []rejectEntry
	for _, c := range cases {
		_, err := decodeAny(c.direction, c.bytes)
		if !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: %v, want ErrMalformed", c.name, err)
			continue
		}
		why := strings.TrimPrefix(err.Error(), ErrMalformed.Error()+": ")
		if why != c.why {
			t.Errorf("%s: rejected for %q, want %q", c.name, why, c.why)
		}
		list = append(list, rejectEntry{c.name, c.direction, hex.EncodeToString(c.bytes), why})
	}
	golden(t, file, list)
}
