package staff

import (
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/imagefile"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/problem"
)

// memoryPerFileByte is how many bytes of memory each byte of a file takes while it arrives as base64 in JSON.
const memoryPerFileByte = 8

// PictureGate keeps logos and stamps within the node's memory limit. It admits one picture at a time.
type PictureGate struct {
	Memory memlimit.Limit
	Log    *slog.Logger

	decoding sync.Mutex // held while a picture is in memory
}

// Admit waits until no other picture is in memory, and returns the memory that the caller's picture may take.
// The caller must call Release.
func (g *PictureGate) Admit() PictureBudget {
	g.decoding.Lock()
	return PictureBudget{gate: g, bytes: g.Memory.PictureBytes()}
}

// TryAdmit is Admit without waiting. It returns false if another picture is in memory.
func (g *PictureGate) TryAdmit() (PictureBudget, bool) {
	if !g.decoding.TryLock() {
		return PictureBudget{}, false
	}
	return PictureBudget{gate: g, bytes: g.Memory.PictureBytes()}, true
}

// Release admits the next picture. It first frees the memory of this one, or the heap would grow to hold both.
func (g *PictureGate) Release() {
	debug.FreeOSMemory()
	g.decoding.Unlock()
}

// refuse returns the problem that tells the host what to do with a picture. The log tells the operator how to allow it.
func (g *PictureGate) refuse(advice string) error {
	g.Log.Warn("refused a picture that does not fit into the memory limit. To allow it, give the node more memory",
		"limit", g.Memory.String(), "advice", advice)
	const why = ". The node has too little memory for more. The desk in the browser scales pictures down by itself"
	return problem.New(problem.TooLarge, advice+why)
}

// PictureBudget is the memory that an admitted picture may take.
type PictureBudget struct {
	gate  *PictureGate
	bytes int64
}

// FileBytesMax returns the size of the largest file that the node can receive.
func (b PictureBudget) FileBytesMax() int64 {
	return min(board.PictureBytesMax, b.bytes/memoryPerFileByte)
}

// Check refuses a picture that would exceed the budget when it is decoded. It reads only the file's header.
func (b PictureBudget) Check(file []byte) error {
	if err := imagefile.CheckBudget(file, b.bytes); err != nil {
		return b.gate.refuse(err.Error())
	}
	return nil
}

// ExplainTooLarge takes the error of reading a request's body. It adds advice if the body was too large for the budget.
func (b PictureBudget) ExplainTooLarge(err error) error {
	limitedByMemory := b.FileBytesMax() < board.PictureBytesMax
	if limitedByMemory && problem.Is(err, problem.TooLarge) {
		return b.gate.refuse(fmt.Sprintf("choose a file of at most %d MB", b.FileBytesMax()>>20))
	}
	return err
}
