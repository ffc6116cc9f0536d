package replica

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/pebble"
)

// catalog is the content of a bucket at one moment.
type catalog struct {
	bucket     bucket.Bucket
	objects    map[string]object
	runs       map[string]*run
	manifests  map[string]*manifest // those that were read
	unreadable map[string]error
}

// run has the objects of one run, oldest first.
type run struct {
	id                 string
	bases, logs, files []object
	first, last        time.Time // of its copies; zero if it has none
	end                uint64    // the position of its last copy
	lineage            []pebble.Ancestor
}

func readCatalog(ctx context.Context, b bucket.Bucket) (*catalog, error) {
	listed, err := b.List(ctx, "")
	if err != nil {
		return nil, err
	}
	c := &catalog{b, map[string]object{}, map[string]*run{}, map[string]*manifest{}, map[string]error{}}
	for _, entry := range listed {
		o, ok := parseObject(entry)
		if !ok {
			continue
		}
		r := c.run(o.run)
		c.objects[o.name], c.runs[o.run] = o, r
		switch o.kind {
		case kindBase:
			r.bases = append(r.bases, o)
		case kindFile:
			r.files = append(r.files, o)
		default:
			r.logs = append(r.logs, o)
		}
		if o.kind == kindBase || o.kind == kindLog {
			r.first, r.last, r.end = cmp.Or(r.first, o.at), o.at, max(r.end, o.to)
		}
	}
	return c, nil
}

// run returns a run, which is empty if the bucket has nothing of it.
func (c *catalog) run(id string) *run { return cmp.Or(c.runs[id], &run{id: id}) }

// manifest reads a base. The error is an *unreadableError.
func (c *catalog) manifest(ctx context.Context, base object) (*manifest, error) {
	if m, err := c.manifests[base.name], c.unreadable[base.name]; m != nil || err != nil {
		return m, err
	}
	var content bytes.Buffer
	m := &manifest{}
	err := get(ctx, c.bucket, base, &content)
	if err == nil {
		if err = m.decode(content.Bytes()); err != nil {
			err = &unreadableError{base.name, err}
		}
	}
	if err != nil {
		c.unreadable[base.name] = err
		return nil, err
	}
	c.manifests[base.name] = m
	return m, nil
}

func (m *manifest) decode(content []byte) error {
	if err := json.Unmarshal(content, m); err != nil {
		return err
	}
	if m.Format > format {
		return store.NewerFormat("backup of format", m.Format, format)
	}
	names := slices.Collect(maps.Keys(m.Keys))
	for _, f := range m.Files {
		names = append(names, f.Name)
	}
	if slices.ContainsFunc(names, func(name string) bool { return !isPlainName(name) }) {
		return errors.New("it names a file outside the board's directory")
	}
	return nil
}

// boards returns the last run of each board, oldest first. These are the runs with copies that no other run continues.
func (c *catalog) boards(ctx context.Context) (boards []*run) {
	for _, r := range c.runs {
		if r.end > 0 {
			r.lineage = c.readLineage(ctx, r)
			boards = append(boards, r)
		}
	}
	boards = slices.DeleteFunc(boards, func(r *run) bool { return len(c.successors(r)) > 0 })
	slices.SortFunc(boards, func(a, b *run) int { return a.last.Compare(b.last) })
	return boards
}

// readLineage returns a run's ancestors. Without a readable base, it guesses that these are all earlier runs.
// A restore then reports the damage, and offers an earlier time.
func (c *catalog) readLineage(ctx context.Context, r *run) (guess []pebble.Ancestor) {
	for _, base := range slices.Backward(r.bases) {
		if m, err := c.manifest(ctx, base); err == nil {
			return m.Lineage
		}
	}
	for _, other := range c.runs {
		if other.end > 0 && other.last.Before(r.first) {
			guess = append(guess, pebble.Ancestor{Run: other.id, End: other.end})
		}
	}
	return guess
}

// successors returns the runs that continue all of r. Call boards first.
func (c *catalog) successors(r *run) (runs []*run) {
	for _, other := range c.runs {
		if slices.ContainsFunc(other.lineage, func(a pebble.Ancestor) bool { return a.Run == r.id && a.End >= r.end }) {
			runs = append(runs, other)
		}
	}
	return runs
}

// ancestors returns the runs of a lineage, except those that another server has continued since.
func (c *catalog) ancestors(lineage []pebble.Ancestor) (runs []*run) {
	for _, a := range lineage {
		if r := c.runs[a.Run]; r != nil && r.end <= a.End {
			runs = append(runs, r)
		}
	}
	return runs
}

// copies returns the last object of each copy of a board, oldest first. Some may be damaged.
// Those of the board's own run come last, even if the clock of an earlier server was ahead.
func (c *catalog) copies(board *run) []object {
	return append(copiesOf(c.ancestors(board.lineage)...), copiesOf(board)...)
}

// copiesOf returns the last object of each copy in the runs, sorted by time.
func copiesOf(runs ...*run) (copies []object) {
	for _, r := range runs {
		copies = append(copies, r.bases...)
		for _, log := range r.logs {
			// No copy ends with a log that ends before its base is complete.
			complete := slices.ContainsFunc(r.bases, func(base object) bool { return base.to <= log.to && base.from < log.to })
			within := slices.ContainsFunc(r.bases, func(base object) bool { return base.from <= log.to })
			if complete || log.kind == kindLog && !within {
				copies = append(copies, log)
			}
		}
	}
	slices.SortStableFunc(copies, func(a, b object) int { return a.at.Compare(b.at) })
	return copies
}

// plan has what a copy consists of.
type plan struct {
	*manifest
	logs []object
}

// plan finds the shortest way to a copy that avoids the unreadable objects. The error names what is in the way.
func (c *catalog) plan(ctx context.Context, last object) (plan, error) {
	if last.kind == kindBase {
		return c.planFrom(ctx, last, last)
	}
	var failure error
	for _, base := range slices.Backward(c.runs[last.run].bases) {
		if base.to <= last.to && base.from < last.to {
			p, err := c.planFrom(ctx, base, last)
			if err == nil {
				return p, nil
			}
			failure = cmp.Or(failure, err)
		}
	}
	return plan{}, cmp.Or(failure, fmt.Errorf("the .base file before %s is missing", last.name))
}

func (c *catalog) planFrom(ctx context.Context, base, last object) (p plan, err error) {
	if p.manifest, err = c.manifest(ctx, base); err != nil {
		return p, err
	}
	for _, f := range p.Files {
		if _, ok := c.objects[f.Object]; !ok && f.Size > 0 {
			return p, fmt.Errorf("%s is missing", f.Object)
		}
		if err := c.unreadable[f.Object]; err != nil {
			return p, err
		}
	}
	position := base.from
	for _, log := range c.runs[base.run].logs {
		if last == base || log.to <= position || log.to > last.to {
			continue
		}
		if log.from > position {
			return p, fmt.Errorf("the file before %s is missing: its name ends with %016x.log", log.name, log.from)
		}
		if err := c.unreadable[log.name]; err != nil {
			return p, err
		}
		p.logs, position = append(p.logs, log), log.to
	}
	return p, nil
}
