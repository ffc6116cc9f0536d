package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/backup/bucket"
)

// simHang is how long a request hangs before it times out.
const simHang = time.Minute

var errSimFault = errors.New("503 SlowDown")

type simObject struct {
	data   []byte
	tag    string
	writer *simServer
}

// simFault makes some requests fail until a time.
type simFault struct {
	calls       string // the kinds that fail, such as "get list"
	percent     int
	hangs       bool
	losesAnswer bool // the request has its effect all the same
	until       time.Time
}

// simBucket is the world's bucket, as one process sees it. Without a process, it answers at once and never fails.
type simBucket struct {
	world   *simWorld
	process *simProcess
}

func (b simBucket) String() string { return "bucket" }

// call carries out a request under the world's mutex. Its fate depends on the time, not on the order of goroutines.
func (b simBucket) call(ctx context.Context, kind, name string, effect func()) error {
	w, p := b.world, b.process
	if p == nil {
		defer w.lock()()
		effect()
		return nil
	}
	if err := p.awaitThaw(ctx); err != nil {
		return err
	}
	unlock := w.lock()
	p.count(kind, name)
	fault := w.fault
	unlock()
	random := rand.NewPCG(w.seed, uint64(time.Now().UnixNano())).Uint64()
	fails := time.Now().Before(fault.until) && strings.Contains(fault.calls, kind) && int(random%100) < fault.percent
	delay := time.Duration(random >> 8 % uint64(w.latency))
	if fails && fault.hangs {
		delay = min(simHang, time.Until(fault.until))
	}
	if !worker.Sleep(ctx, delay) {
		return ctx.Err()
	}
	if !fails || fault.losesAnswer {
		unlock = w.lock()
		effect()
		unlock()
	}
	if err := p.awaitThaw(ctx); err != nil || !fails {
		return err
	}
	return errSimFault
}

func (b simBucket) Put(ctx context.Context, name string, r io.Reader, _ int64) (tag string, _ error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return "", err
	}
	w := b.world
	err = b.call(ctx, "put", name, func() {
		writer := b.process.server
		if old, ok := w.objects[name]; ok && old.writer != writer {
			w.violate("others", "%v overwrites %s of %v", writer, name, old.writer)
		}
		if writer != nil && writer.disk.wentBack && strings.HasSuffix(name, kindBase) {
			w.touch(time.Now()) // the operator wants this board to replace a newer one
		}
		w.tags++
		tag = fmt.Sprint(w.tags)
		w.objects[name] = simObject{data, tag, writer}
		b.process.stored(name)
	})
	if strings.HasSuffix(name, kindLog) {
		b.process.triedLog(err)
	}
	return tag, err
}

func (b simBucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	var data []byte
	err := b.call(ctx, "get", name, func() { data = b.world.objects[name].data })
	if err == nil && data == nil {
		err = fs.ErrNotExist
	}
	return io.NopCloser(bytes.NewReader(data)), err
}

func (b simBucket) List(ctx context.Context, _ string) (list []bucket.Object, _ error) {
	var paging time.Duration
	err := b.call(ctx, "list", "", func() {
		paging = b.world.paging
		for _, name := range slices.Sorted(maps.Keys(b.world.objects)) {
			o := b.world.objects[name]
			list = append(list, bucket.Object{Name: name, Size: int64(len(o.data)), Tag: o.tag})
		}
	})
	if err == nil && b.process != nil && !worker.Sleep(ctx, paging) {
		err = ctx.Err()
	}
	return list, err
}

func (b simBucket) Delete(ctx context.Context, name string) error {
	w := b.world
	return b.call(ctx, "delete", name, func() {
		if o, ok := w.objects[name]; ok && b.process != nil && o.writer != b.process.server {
			deleter := b.process.server
			parsed, _ := parseObject(bucketObject(name))
			isLeftover := parsed.kind != kindBase && time.Since(parsed.at) > keepDays*day-time.Hour
			if o.writer.disk.family != deleter.disk.family && !isLeftover && parsed.kind != kindIdle {
				w.violate("others", "%v deletes %s of the unrelated %v", deleter, name, o.writer)
			}
			w.deletedOfOthers = true
		}
		delete(w.objects, name)
	})
}
