package limit

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

const testBodyBytes = 2 * smallBodyBytes

// downloadFixture has room for four bodies of testBodyBytes. Bodies and clients are numbered.
type downloadFixture struct {
	clients *Clients
	bodies  map[int][]byte
	aborted []int // the body of each aborted download
}

func newDownloadFixture() *downloadFixture {
	return &downloadFixture{clients: clientsOf(Config{DownloadBytesMax: 4 * testBodyBytes}), bodies: map[int][]byte{}}
}

func (f *downloadFixture) start(client, body int) *Download {
	if f.bodies[body] == nil {
		f.bodies[body] = make([]byte, testBodyBytes)
	}
	conn := &Conn{clients: f.clients, Addr: netip.AddrFrom4([4]byte{10, 0, byte(client >> 8), byte(client)})}
	return conn.StartDownload(f.bodies[body], func() { f.aborted = append(f.aborted, body) })
}

func TestWhichDownloadsAreAborted(t *testing.T) {
	type download struct{ client, body int }
	var crowd, school []download
	for i := range 5000 {
		crowd = append(crowd, download{i, i % 4})
		school = append(school, download{1, 1})
	}
	for name, c := range map[string]struct {
		downloads []download
		aborted   []int
	}{
		"a crowd shares the bodies that fit": {crowd, nil},
		"the oldest body goes":               {[]download{{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}}, []int{1}},
		"a new request renews a body":        {[]download{{1, 1}, {2, 2}, {3, 3}, {4, 4}, {6, 1}, {5, 5}}, []int{2}},
		"a hoarder loses its own":            {[]download{{1, 1}, {9, 2}, {9, 3}, {9, 4}, {9, 5}, {2, 6}}, []int{2, 3}},
		"a visitor protects a hoarded body":  {[]download{{9, 1}, {1, 1}, {9, 2}, {9, 3}, {9, 4}, {9, 5}}, []int{2}},
		"a school with one body is modest":   {append(school, []download{{9, 2}, {9, 3}, {9, 4}, {9, 5}}...), []int{2}},
	} {
		f := newDownloadFixture()
		for _, d := range c.downloads {
			f.start(d.client, d.body)
		}
		if !slices.Equal(f.aborted, c.aborted) {
			t.Errorf("%s: aborted the downloads of %v, want %v", name, f.aborted, c.aborted)
		}
	}
}

// A board may be larger than the whole allowance, and must still be available.
func TestOversizedDownloadOutlastsSmallResponses(t *testing.T) {
	f := newDownloadFixture()
	f.bodies[1], f.bodies[2] = make([]byte, 10*testBodyBytes), make([]byte, smallBodyBytes)
	f.start(1, 1)
	f.start(2, 1)
	f.start(3, 2).End()
	if len(f.aborted) > 0 {
		t.Errorf("aborted the downloads of %v, want none", f.aborted)
	}
}

// If a download were forgotten, slow clients could exceed the limit. If one leaked, later visitors would be cut off.
func TestDownloadsAddUp(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := newDownloadFixture()
		all := &f.clients.downloads
		var open []*Download
		t.Repeat(map[string]func(*rapid.T){
			"start": func(t *rapid.T) {
				client, body := rapid.IntRange(0, 3).Draw(t, "client"), rapid.IntRange(0, 9).Draw(t, "body")
				open = append(open, f.start(client, body))
			},
			"end": func(t *rapid.T) {
				if len(open) > 0 {
					open[rapid.IntRange(0, len(open)-1).Draw(t, "download")].End()
				}
			},
			"": func(t *rapid.T) {
				held := map[*heldBody]bool{nil: true}
				for _, d := range open {
					held[d.body] = true
				}
				if bodies := len(held) - 1; bodies > 4 || all.bytes != bodies*testBodyBytes {
					t.Fatalf("%d bodies are held, and count as %d bytes", bodies, all.bytes)
				}
			},
		})
		for _, d := range open {
			d.End()
		}
		if all.bytes != 0 || len(all.bodies) != 0 || len(all.bodiesOf) != 0 {
			t.Fatalf("%d bytes, bodies %v and clients %v are left", all.bytes, all.bodies, all.bodiesOf)
		}
	})
}

func TestReuseTime(t *testing.T) {
	f := newDownloadFixture()
	for body, want := range []time.Duration{0, 0, downloadTime / 4} {
		f.start(1, body)
		if got := f.clients.ReuseTime(testBodyBytes); got != want {
			t.Errorf("with %d of 4 bodies: got %v, want %v", body+1, got, want)
		}
	}
}
