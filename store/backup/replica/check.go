package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/store/backup/bucket"
)

// This file checks that the bucket has the newest copy.
// A check is one listing, which shows missing and changed objects.

const (
	// checkValid is how long the status relies on a check.
	checkValid = 5 * time.Minute
	// checkEvery leaves a check some seconds to finish.
	// With idleEvery, it gives an idle board at most 300 requests a day.
	checkEvery = 293 * time.Second
	// checkIntervals is how many intervals lie between the checks of a changing board, if that is sooner.
	checkIntervals = 30
	// idleEvery is how often an idle board writes down that its old copy is still current.
	idleEvery = 8 * time.Hour
)

// knowledge is what a sender has learned about the bucket.
type knowledge struct {
	manifests map[string]*manifest
	damaged   map[string]error
	whole     map[string]proof

	listedAt   time.Time // when the last listing began
	completeAt time.Time // when the last listing began that had every object of the newest copy
	newestAt   time.Time // of that copy
	unproven   []object  // of that copy: the objects that have to be read back before the check counts
	old        []object  // of that copy: the tables that are due for their daily reading
	uncleaned  *catalog  // the newest listing, until a clean-up has used it
}

// proof says that an object was whole when it had this tag.
type proof struct {
	tag string
	at  time.Time // when it was sent or read; zero if that was before the start
}

func newKnowledge() knowledge {
	return knowledge{manifests: map[string]*manifest{}, damaged: map[string]error{}, whole: map[string]proof{}}
}

func (k *knowledge) isWhole(o object) bool {
	known, ok := k.whole[o.name]
	return ok && o.hasTag(known.tag)
}

// learnTags takes the tags of whole files from a base. So a start need not read them back before it relies on them.
func (k *knowledge) learnTags(m *manifest) {
	for _, f := range m.Files {
		if _, known := k.whole[f.Object]; !known && f.Tag != "" {
			k.whole[f.Object] = proof{tag: f.Tag}
		}
	}
}

// list reads the catalog. The catalog shares the sender's manifests and known damage.
// A listing may take many requests, so urgent logs are sent meanwhile. The catalog may lack those.
func (s *Sender) list(ctx context.Context) (*catalog, error) {
	k := &s.known
	k.listedAt = s.config.Now()
	if s.stream != nil {
		s.stream.listedLog = s.stream.lastLog
	}
	proven := slices.Collect(maps.Keys(k.whole))
	var c *catalog
	err := s.whileUrgent(ctx, func(ctx context.Context) (err error) {
		c, err = readCatalog(ctx, s.config.Bucket, Patience{})
		return err
	})
	if err != nil {
		return nil, err
	}
	keepListed(k.manifests, c)
	keepListed(k.damaged, c)
	for _, name := range proven {
		if _, isListed := c.objects[name]; !isListed {
			delete(k.whole, name)
		}
	}
	c.manifests, c.damaged = k.manifests, k.damaged
	return c, nil
}

func keepListed[V any](byName map[string]V, c *catalog) {
	maps.DeleteFunc(byName, func(name string, _ V) bool {
		_, isListed := c.objects[name]
		return !isListed
	})
}

// hastenCheck moves the next check forward, after an attempt to send changes.
func (s *Sender) hastenCheck(sendErr error) {
	soon := s.known.listedAt.Add(checkIntervals * s.config.Every)
	if errors.Is(sendErr, bucket.ErrOtherDisk) {
		s.check.due = time.Time{}
	} else if s.check.err == nil && soon.Before(s.check.due) {
		s.check.due = soon
	}
}

// checkCopy compares the bucket with what the run has sent. It ends the run if a restore would not get its newest copy.
func (s *Sender) checkCopy(ctx context.Context) {
	s.check.due = s.config.Now().Add(checkEvery)
	c, err := s.list(ctx)
	if err == nil {
		s.known.uncleaned = c
	}
	if err == nil && !s.stream.baseAt.IsZero() {
		err = s.compare(ctx, c)
	}
	if isDamage(err) {
		s.repair(err)
		err = nil
	}
	s.finish(ctx, &s.check, err)
}

func (s *Sender) compare(ctx context.Context, c *catalog) error {
	k := &s.known
	p, err := s.stream.planNewestCopy(ctx, c)
	if err != nil {
		return err
	}
	k.completeAt, k.unproven, k.old = k.listedAt, nil, nil
	k.newestAt = c.run(s.stream.run).newestCopy().at
	for _, o := range c.objectsOf(p) {
		switch {
		case !k.isWhole(o):
			k.unproven = append(k.unproven, o)
		case p.base.at.Sub(k.whole[o.name].at) > day: // a disk can decay, and a table may serve bases for months
			k.old = append(k.old, o)
		}
	}
	boards, err := c.boards(ctx)
	if err != nil {
		return err
	}
	own := slices.IndexFunc(boards, func(b *line) bool { return b.head.id == s.stream.run })
	if own < 0 { // the other server would take this one for lost, and delete its copies in time
		s.config.Log.Warn("another server has continued this board in the backup, so this one begins a copy of its own")
		s.endRun()
		return nil
	}
	s.noteBoards(boards[own], boards)
	if len(k.unproven) == 0 {
		s.status.Checked = k.completeAt
	}
	return nil
}

// planNewestCopy returns what the run's newest copy consists of, or a *damageError.
func (st *stream) planNewestCopy(ctx context.Context, c *catalog) (plan, error) {
	bases := c.run(st.run).bases
	if len(bases) == 0 || bases[len(bases)-1].at.Before(st.baseAt) {
		return plan{}, missing("the newest .base file in " + st.run)
	}
	base := bases[len(bases)-1]
	if st.listedLog.to <= base.from {
		return c.planFrom(ctx, base, base)
	}
	last, isListed := c.objects[st.listedLog.name]
	if !isListed {
		return plan{}, missing(st.listedLog.name)
	}
	return c.planFrom(ctx, base, last)
}

// noteBoards puts the board's ID and the other boards into the status.
func (s *Sender) noteBoards(own *line, boards []*line) {
	var others []Board
	for _, b := range boards {
		if b == own {
			continue
		}
		others = append(others, Board{ID: b.id, Newest: b.head.last})
		if !slices.ContainsFunc(s.status.Others, func(known Board) bool { return known.ID == b.id }) {
			s.config.Log.Warn("the backup also has another board, so a restore will ask which one you want",
				"location", s.config.Bucket.String(), "own", own.id, "other", b.id, "newest", b.head.last)
		}
	}
	s.status.Board, s.status.Others = own.id, others
}

// repair ends the run. The next run's base sends the files that are missing or damaged again.
func (s *Sender) repair(damage error) {
	s.newRun.err = fmt.Errorf("%s: the newest copy cannot be restored, so the node sends another: %w",
		s.config.Bucket, damage)
	s.config.Log.Warn("the backup has lost a file, and the node repairs it", "error", s.newRun.err)
	s.forgetCheck()
	s.endRun()
}

// readBackIfDue downloads the objects that the last check could not vouch for, and compares their checksums.
func (s *Sender) readBackIfDue(ctx context.Context) {
	k := &s.known
	objects := k.old
	if s.stream == nil || !s.readBack.isDue(s.config.Now()) {
		return
	}
	if len(k.unproven) > 0 { // these alone, so that the status does not wait for the daily reading
		objects = k.unproven
	}
	if len(objects) == 0 {
		s.readBack.finish(nil, s.config.Now())
		return
	}
	read := 0
	err := s.whileCurrent(ctx, func(ctx context.Context) error {
		for _, o := range objects {
			if err := get(ctx, s.config.Bucket, o, io.Discard); err != nil {
				return err
			}
			read++
		}
		return nil
	})
	now := s.config.Now()
	for _, o := range objects[:read] {
		k.whole[o.name] = proof{o.tag, now}
	}
	isRead := func(o object) bool { return k.whole[o.name] == proof{o.tag, now} }
	k.unproven = slices.DeleteFunc(slices.Clone(k.unproven), isRead)
	k.old = slices.DeleteFunc(slices.Clone(k.old), isRead)
	switch {
	case isDamage(err):
		k.damaged[objects[read].name] = err
		s.repair(err)
		return
	case err == nil && s.check.err == nil && len(k.unproven) == 0:
		s.status.Checked = k.completeAt
	case err != nil && !errors.Is(err, errRunEnded):
		err = fmt.Errorf("read the copy back: %w", err)
	}
	s.finish(ctx, &s.readBack, err)
}

// markIdleIfDue writes down that the newest copy is still current, so that a test can tell an idle board from a dead
// one.
func (s *Sender) markIdleIfDue(ctx context.Context) {
	st, now := s.stream, s.config.Now()
	isIdle := st != nil && now.Sub(st.baseAt) >= idleEvery && now.Sub(st.lastLog.at) >= idleEvery
	if !isIdle {
		s.idle.finish(nil, now)
	}
	if !isIdle || !s.idle.isDue(now) || s.Status().Behind > 0 {
		return
	}
	content := now.UTC().Format(timeFormat)
	_, err := s.put(ctx, nameIdle(st.run, s.known.newestAt), strings.NewReader(content), int64(len(content)))
	s.idle.due = now.Add(idleEvery)
	s.finish(ctx, &s.idle, err)
}

func nameIdle(run string, newest time.Time) string {
	return nameObject(run, newest, "current", kindIdle)
}
