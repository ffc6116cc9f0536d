package memlimit

import (
	"context"
	"math"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/fstest"
)

// A node that misses its limit is killed by the kernel in the middle of an event.
func TestFromCgroup(t *testing.T) {
	const v2, v1 = "sys/fs/cgroup/", "sys/fs/cgroup/memory/"
	for name, c := range map[string]struct {
		groups string
		files  map[string]string
		want   Limit
	}{
		"no cgroups":  {},
		"no limit":    {"0::/a\n", map[string]string{v2 + "a/memory.max": "max\n"}, 0},
		"a container": {"0::/\n", map[string]string{v2 + "memory.max": "500\n", v2 + "memory.high": "max\n"}, 500},
		"a parent":    {"0::/a/b\n", map[string]string{v2 + "a/b/memory.max": "500\n", v2 + "a/memory.max": "300\n"}, 300},
		"throttled":   {"0::/a\n", map[string]string{v2 + "a/memory.max": "500\n", v2 + "a/memory.high": "400\n"}, 400},
		"version 1": {"5:cpu:/b\n4:memory:/a\n0::/\n", map[string]string{
			v1 + "a/memory.limit_in_bytes": "500\n", v1 + "b/memory.limit_in_bytes": "300\n",
		}, 500},
		"version 1 with a hidden parent": {"4:memory:/ecs/task/7f\n", map[string]string{
			v1 + "memory.limit_in_bytes": "9223372036854771712\n",
			v1 + "memory.stat":           "cache 7\nhierarchical_memory_limit 300\nhierarchical_memsw_limit 200\n",
		}, 300},
		"version 1 with parents that have no limit": {"4:memory:/\n", map[string]string{
			v1 + "memory.stat": "cache 7\nhierarchical_memory_limit 9223372036854771712\n",
		}, 0},
		"a grandparent":             {"0::/a/b/c\n", map[string]string{v2 + "a/b/c/memory.max": "max\n", v2 + "a/memory.max": "300\n"}, 300},
		"version 1 in a container":  {"4:cpu,memory:/docker/7f\n", map[string]string{v1 + "memory.limit_in_bytes": "500\n"}, 500},
		"version 1 without a limit": {"4:memory:/\n", map[string]string{v1 + "memory.limit_in_bytes": "9223372036854771712\n"}, 0},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.groups)}}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := FromCgroup(root); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

// GOMEMLIMIT must not be lowered a second time: operators have already left room beside it.
func TestFromGoLimit(t *testing.T) {
	for _, want := range []Limit{Min, 512 << 20, 64 << 30} {
		if got := FromGoLimit(want.goBytes()); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
	if got := FromGoLimit(math.MaxInt64); got != 0 {
		t.Errorf("without GOMEMLIMIT: got %v", got)
	}
}

func TestSizes(t *testing.T) {
	for text, want := range map[string]Limit{
		"512MiB": 512 << 20, "512m": 512 << 20, "1.5 GB": 3 << 29, "2Gi": 2 << 30, "512": 0, "0M": 0, "-1G": 0, "99999999T": 0,
	} {
		var got Limit
		if err := got.UnmarshalText([]byte(text)); got != want || (err == nil) != (want != 0) {
			t.Errorf("%q: got %d and %v, want %d", text, got, err, want)
		}
	}
}

func TestMemoryIsShortWhileDataFillsIt(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	data := make([]byte, Min/2)
	runtime.GC()
	if Min.Await(ended) == nil || Min.Worker().Round(ended) == nil || Limit(0).Short() {
		t.Error("memory must be short under the limit, and only there")
	}
	if got := Min.PictureBytes(); got != pictureBytesMin {
		t.Errorf("while memory is short, a picture gets %d bytes", got)
	}
	runtime.KeepAlive(data)
	if got := Min.PictureBytes(); got <= pictureBytesMin || got > int64(Min)/2 {
		t.Errorf("while memory is free, a picture gets %d bytes", got)
	}
	runtime.GC()
	if Min.Await(ended) != nil || Min.Worker().Round(ended) != nil {
		t.Error("memory is still short")
	}
	defer Min.Apply()()
	if got := Limit(debug.SetMemoryLimit(-1)); got >= Min || got < Min/4 {
		t.Errorf("Go's limit is %v", got)
	}
}
