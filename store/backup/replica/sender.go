package replica

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/pebble"
)

const (
	// bufferBytes bounds the changes that wait for a round, and again the logs that wait for the bucket.
	// If either is full, the sender drops them and begins a new run.
	bufferBytes = 64 << 20
	// A new base is due when the logs since the last one exceed logBytesMin and 1/logShare of its size.
	// That keeps the replay short compared with the download.
	logBytesMin = 4 << 20
	logShare    = 16
	// checkpointPause is the wait after a failed base, as a multiple of the time that its checkpoint took.
	checkpointPause = 10
	uploadsMax      = 4 // requests at once
)

// Config says what a Sender copies, and where.
type Config struct {
	Store  *pebble.Store
	Bucket bucket.Bucket
	Epoch  uint64            // of the board
	Every  time.Duration     // the interval of rounds
	Keys   map[string][]byte // secrets that a restore returns, by file name
	Log    *slog.Logger
	Now    func() time.Time
}

// Status says how current the copy is.
type Status struct {
	Newest time.Time     // of the newest copy that this sender has completed; zero if there is none
	Behind time.Duration // at least the age of the oldest change that no copy has; 0 if there is none
	Err    error         // of the last attempt
	Sent   int64         // bytes
}

// Sender keeps the copy of one store current. Only Status is safe for concurrent use.
type Sender struct {
	config  Config
	encoder *zstd.Encoder

	stream   *stream           // nil before a run begins
	lineage  []pebble.Ancestor // without the current run
	refusal  error             // why this server must not send
	cleanDue time.Time         // zero if there is nothing left to delete
	baseWait time.Time         // no base is tried before this time
	readAt   time.Time         // when the stored tables were last read back
	damaged  map[string]bool   // the objects that could not be read back, and that no base may use again
	stopping bool

	mu        sync.Mutex // guards what follows
	status    Status
	feed      *pebble.Feed // the stream's, if the bucket has everything that was taken from it
	currentAt time.Time    // when the copy last had every change
	stamped   time.Time    // the time of the newest object
}

// stream is the state of the current run.
type stream struct {
	run         string
	feed        *pebble.Feed
	unsent      []unsentLog
	unsentBytes int
	baseAt      time.Time // of the newest base; zero if there is none
	baseBytes   int64
	logBytes    int64 // since that base began
}

type unsentLog struct {
	name string
	data []byte
}

// NewSender returns a sender. It sends no request.
func NewSender(config Config) (*Sender, error) {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	return &Sender{config: config, encoder: encoder, damaged: map[string]bool{}, currentAt: config.Now()}, err
}

// Status says how current the copy is.
func (s *Sender) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.status
	if s.feed == nil || s.feed.Pending() {
		status.Behind = s.config.Now().Sub(s.currentAt)
	}
	return status
}

// update changes the fields that Status reads.
func (s *Sender) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

// stamp returns the time for a new object. It increases even if the clock does not, so that names sort in their order.
func (s *Sender) stamp() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stamped = time.UnixMilli(max(s.config.Now().UnixMilli(), s.stamped.UnixMilli()+1))
	return s.stamped
}

// Round sends what is new, and deletes old copies when that is due. If it returns nil, the bucket has every commit that
// was acknowledged before the call. A base or a clean-up may take long, so the round sends changes at the interval meanwhile.
func (s *Sender) Round(ctx context.Context) error {
	err := s.send(ctx)
	if errors.Is(err, pebble.ErrOverflow) {
		s.stream = nil
		err = s.send(ctx)
	}
	// A full bucket refuses new objects, so the clean-up must not depend on them.
	if s.stream != nil && s.refusal == nil && !s.stopping && !s.cleanDue.IsZero() && !s.config.Now().Before(s.cleanDue) {
		var cleanErr error
		if err == nil {
			cleanErr = s.whileSending(ctx, s.cleanUp)
		} else {
			cleanErr = s.cleanUp(ctx)
		}
		if errors.Is(cleanErr, errBaseLost) {
			s.stream.baseAt = time.Time{}
			s.update(func() { s.feed = nil })
		}
		err = cmp.Or(err, cleanErr)
	}
	s.update(func() { s.status.Err = err })
	return err
}

// LastRound is Round for a node that stops. It sends only what the newest changes need.
func (s *Sender) LastRound(ctx context.Context) error {
	s.stopping = true
	return s.Round(ctx)
}

func (s *Sender) send(ctx context.Context) error {
	if s.stream == nil || s.refusal != nil || s.Status().Err != nil {
		// During an outage, another server may have taken over.
		if err := s.checkBucket(ctx); err != nil {
			return cmp.Or(s.takeChanges(ctx), err)
		}
	}
	if err := s.sendChanges(ctx); err != nil || !s.needsBase() {
		return err
	}
	if s.config.Now().Before(s.baseWait) {
		return s.Status().Err
	}
	return s.sendBaseAndChanges(ctx)
}

// takeChanges moves the feed's changes into a log, which waits until it is sent.
func (s *Sender) takeChanges(ctx context.Context) error {
	st := s.stream
	if st == nil {
		return nil
	}
	if st.unsentBytes > bufferBytes {
		return pebble.ErrOverflow
	}
	at := s.stamp()
	if st.feed.Pending() {
		s.update(func() { s.feed = nil })
	}
	changes, err := st.feed.Take(ctx)
	if err != nil || changes.Data == nil {
		return err
	}
	kind := kindLog
	if st.baseAt.IsZero() {
		kind = kindEarly
	}
	name := nameObject(st.run, at, fmt.Sprintf(rangeFormat, changes.From, changes.To), kind)
	data := bytes.Clone(s.encoder.EncodeAll(changes.Data, nil)) // without spare capacity
	st.unsent = append(st.unsent, unsentLog{name, data})
	st.logBytes, st.unsentBytes = st.logBytes+int64(len(data)), st.unsentBytes+len(data)
	s.update(func() { s.feed = nil })
	return nil
}

// sendChanges sends all logs in order. A retry sends the same name and bytes, so an unknown outcome does no harm.
func (s *Sender) sendChanges(ctx context.Context) error {
	st, began := s.stream, s.config.Now()
	if err := s.takeChanges(ctx); err != nil {
		return err
	}
	sent := len(st.unsent) > 0
	for len(st.unsent) > 0 {
		log := st.unsent[0]
		if err := s.put(ctx, log.name, bytes.NewReader(log.data), int64(len(log.data))); err != nil {
			return err
		}
		st.unsent[0], st.unsent, st.unsentBytes = unsentLog{}, st.unsent[1:], st.unsentBytes-len(log.data)
	}
	if !st.baseAt.IsZero() {
		s.update(func() {
			s.feed, s.currentAt = st.feed, began
			if sent {
				s.status.Newest = began
			}
		})
	}
	return nil
}

func (s *Sender) put(ctx context.Context, name string, content io.Reader, size int64) error {
	err := put(ctx, s.config.Bucket, name, content, size)
	if err == nil {
		s.update(func() { s.status.Sent += size + sumBytes })
	}
	return err
}

func (s *Sender) needsBase() bool {
	st := s.stream
	due := st.logBytes > max(logBytesMin, st.baseBytes/logShare) || st.logBytes > 0 && s.config.Now().Sub(st.baseAt) >= day
	return st.baseAt.IsZero() || due && !s.stopping
}

// whileSending runs slow work on another goroutine, and sends changes at the interval until it returns.
// The work must not change the stream.
func (s *Sender) whileSending(ctx context.Context, work func(context.Context) error) error {
	done := make(chan error, 1)
	go func() { done <- work(ctx) }()
	for ticks := time.Tick(s.config.Every); ; {
		select {
		case err := <-done:
			return err
		case <-ticks:
			err := s.sendChanges(ctx)
			s.update(func() { s.status.Err = err })
		}
	}
}

// sendBaseAndChanges sends a base, and keeps sending changes meanwhile.
func (s *Sender) sendBaseAndChanges(ctx context.Context) error {
	st, covered := s.stream, s.stream.logBytes
	var at time.Time
	var size int64
	err := s.whileSending(ctx, func(ctx context.Context) (err error) {
		at, size, err = s.sendBase(ctx, st)
		return err
	})
	if err != nil {
		return err
	}
	st.baseAt, st.baseBytes, st.logBytes = at, size, st.logBytes-covered
	s.cleanDue = s.config.Now()
	s.update(func() {
		if at.After(s.status.Newest) {
			s.status.Newest = at
		}
	})
	return s.sendChanges(ctx)
}

// sendBase sends the files of a checkpoint that the bucket lacks, and then their manifest. It returns their time and size.
func (s *Sender) sendBase(ctx context.Context, st *stream) (at time.Time, size int64, err error) {
	c, err := readCatalog(ctx, s.config.Bucket)
	if err != nil {
		return at, 0, err
	}
	began := s.config.Now()
	checkpoint, err := st.feed.Checkpoint(ctx, func() { at = s.stamp() })
	if err != nil {
		return at, 0, err
	}
	pause := checkpointPause * s.config.Now().Sub(began)
	defer func() {
		if err = errors.Join(err, checkpoint.Release()); err != nil && ctx.Err() == nil {
			s.baseWait = s.config.Now().Add(pause)
		}
	}()
	m := manifest{Format: format, Lineage: s.lineage, Keys: s.config.Keys}
	stored := s.storedFiles(c, st.run)
	uploads, uploading := errgroup.WithContext(ctx)
	uploads.SetLimit(uploadsMax)
	for _, f := range checkpoint.Files {
		// A table never changes, and a hard link keeps its time. So this identifies it without reading it.
		label := fmt.Sprintf("%s-%d-%x", f.Name, f.Size, f.Written.UnixNano())
		name := stored[label]
		if name == "" && f.Size > 0 {
			name = nameObject(st.run, at, label, kindFile)
			uploads.Go(func() error { return s.sendFile(uploading, name, f) })
		}
		m.Files, size = append(m.Files, file{f.Name, f.Size, name}), size+f.Size
	}
	if err := uploads.Wait(); err != nil {
		return at, 0, err
	}
	content, err := json.Marshal(m)
	if err != nil {
		return at, 0, err
	}
	name := nameObject(st.run, at, fmt.Sprintf(rangeFormat, checkpoint.From, checkpoint.To), kindBase)
	return at, size, s.put(ctx, name, bytes.NewReader(content), int64(len(content)))
}

// storedFiles returns the names of the objects that a new base of a run may use again, by their label.
func (s *Sender) storedFiles(c *catalog, run string) map[string]string {
	stored := map[string]string{}
	for _, r := range append(c.ancestors(s.lineage), c.run(run)) {
		for _, o := range r.files {
			if epochOf(r.id) == epochOf(run) && !s.damaged[o.name] {
				stored[o.label] = o.name
			}
		}
	}
	return stored
}

func (s *Sender) sendFile(ctx context.Context, name string, f store.BackupFile) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	in, err := f.Open()
	if err != nil {
		return err
	}
	defer in.Close()
	return s.put(ctx, name, in, f.Size)
}
