// Package memlimit knows how much memory a node may use, and divides it among the caches. Begin with Limit.
//
// When memory is short, work that can wait asks Limit.Short or Limit.Await first. Placements never ask.
package memlimit

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/internal/worker"
)

// Limit is the resident memory that a process may use, in bytes. 0 means that there is no limit.
type Limit int64

const (
	// Min is the smallest limit under which a node starts.
	Min Limit = 96 << 20
	// Go's own limit leaves room for the program's code, and for a tenth of the limit. The kernel counts socket buffers against that tenth.
	codeBytes = 32 << 20
	// Memory is short when data in use fills shortPercent of Go's limit. Beyond that, the collector runs so often that it slows placements.
	shortPercent = 80
	// A picture may take pictureBytesMin even while memory is short. That is enough for those that the desk sends.
	pictureBytesMin = 24 << 20
	// checkEvery is how often Await and the worker look at the memory. The figure changes only with each collection.
	checkEvery = time.Second
)

var sizePattern = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?([KMGT])I?B?$`)

// UnmarshalText reads a size such as "512MiB", "512m" or "1.5G". All units are powers of 1,024.
func (l *Limit) UnmarshalText(text []byte) error {
	if match := sizePattern.FindStringSubmatch(strings.ToUpper(textfile.Narrow(string(text)))); match != nil {
		number, _ := strconv.ParseFloat(match[1], 64)
		if bytes := math.Ldexp(number, 10*(1+strings.Index("KMGT", match[2]))); bytes >= 1 && bytes < noLimitBytes {
			*l = Limit(bytes)
			return nil
		}
	}
	return fmt.Errorf("%q is not a size: write it like 512MiB or 2GiB", text)
}

// String returns the limit in whole MiB, such as "512 MiB".
func (l Limit) String() string { return fmt.Sprintf("%d MiB", l>>20) }

// share returns a part of the limit, but at most bytesMax. Without a limit, it returns unlimited.
func (l Limit) share(divisor, bytesMax, unlimited int64) int64 {
	if l == 0 {
		return unlimited
	}
	return min(int64(l)/divisor, bytesMax)
}

// StoreCacheBytes returns the size of the embedded store's cache.
func (l Limit) StoreCacheBytes() int64 { return l.share(16, 256<<20, 64<<20) }

// MemTableBytes returns the size of a write buffer of the embedded store, which usually has two.
func (l Limit) MemTableBytes() int64 { return l.share(32, 64<<20, 64<<20) }

// BlockCacheBytes returns the size of the cache of the blocks' commits. Only a node on Cassandra has one. It gets the
// share of the limit that the embedded store's cache and write buffers would take.
func (l Limit) BlockCacheBytes() int64 { return l.share(8, 512<<20, 128<<20) }

// GarbageBytes returns how much garbage may pile up to make collections rarer.
func (l Limit) GarbageBytes() int64 { return l.share(4, 256<<20, 256<<20) }

// ResponseCacheBytes returns the size of each cache of past boards and pictures.
func (l Limit) ResponseCacheBytes() int64 { return l.share(32, 256<<20, 256<<20) }

// DownloadBytes returns the total size of the responses and messages that may wait for slow clients.
func (l Limit) DownloadBytes() int64 { return l.share(8, 2<<30, 512<<20) }

// CachedPlayers returns for how many players a node caches the name and the network. Each takes about 500 bytes.
func (l Limit) CachedPlayers() int { return int(l.share(8<<10, 1<<19, 1<<17)) }

// CachedUserRows returns for how many players a node caches the last placement and the ban. Each takes about 130 bytes.
func (l Limit) CachedUserRows() int { return int(l.share(2<<10, 1<<22, 1<<20)) }

// goBytes returns the part of the limit that the Go runtime may use.
func (l Limit) goBytes() int64 {
	bytes := int64(l) - int64(l)/10 - codeBytes
	info, ok := debug.ReadBuildInfo()
	if ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}) {
		bytes -= l.StoreCacheBytes() + 2*l.MemTableBytes() // the embedded store then allocates them outside Go's heap
	}
	return bytes
}

// GoLimit is the value of GOMEMLIMIT in bytes. Without that variable, it is math.MaxInt64.
var GoLimit = debug.SetMemoryLimit(-1) // only reads it, before Apply changes it

// FromGoLimit returns the limit of a process that leaves goBytes to the Go runtime, in whole MiB.
// It returns 0 if goBytes sets no limit.
func FromGoLimit(goBytes int64) Limit {
	const mibMax = 1 << 30
	mib := sort.Search(mibMax, func(mib int) bool { return (Limit(mib) << 20).goBytes() >= goBytes })
	if mib == mibMax {
		return 0
	}
	return Limit(mib) << 20
}

// Apply makes the garbage collector keep the process within the limit, until restore is called. A lower GOMEMLIMIT stays.
func (l Limit) Apply() (restore func()) {
	before := debug.SetMemoryLimit(-1) // only reads it
	if l != 0 {
		debug.SetMemoryLimit(min(before, l.goBytes()))
	}
	return func() { debug.SetMemoryLimit(before) }
}

// Short reports whether the data in use leaves too little room for work that can wait.
func (l Limit) Short() bool { return l != 0 && l.spareBytes() < 0 }

// spareBytes returns how much more data fits before memory is short, as of the last collection.
func (l Limit) spareBytes() int64 {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	metrics.Read(samples)
	inUse := int64(samples[0].Value.Uint64() + samples[1].Value.Uint64())
	return min(l.goBytes(), GoLimit)/100*shortPercent - inUse
}

// PictureBytes returns how much memory a picture may take now. Without a limit, it returns math.MaxInt64.
// It collects the garbage first, because a decoder allocates all of its memory at once.
func (l Limit) PictureBytes() int64 {
	if l == 0 {
		return math.MaxInt64
	}
	debug.FreeOSMemory()
	return max(l.spareBytes(), pictureBytesMin)
}

// Await waits until memory is not short. It fails if ctx ends first.
func (l Limit) Await(ctx context.Context) error {
	for l.Short() {
		if !worker.Sleep(ctx, checkEvery) {
			return l.shortage()
		}
	}
	return nil
}

func (l Limit) shortage() error {
	return fmt.Errorf("the node needs nearly all of its %v. Give it more memory, or turn the rankings off", l)
}

// Worker returns the worker that tells operators while memory is short.
func (l Limit) Worker() worker.Worker {
	return worker.Worker{
		Name: "memory", Every: checkEvery, Outage: "memory is short, so films, past boards and heat maps wait",
		AlwaysWarns: true,
		Round: func(context.Context) error {
			if l.Short() {
				return l.shortage()
			}
			return nil
		},
	}
}
