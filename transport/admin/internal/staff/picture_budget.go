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

// This file keeps logos and stamps within the node's memory limit. A node reads one picture at a time.

// arrivalCopies is how many times its own size a file takes while it arrives as base64 in JSON.
const arrivalCopies = 8

// pictureBudget is the memory, in bytes, that one picture may take.
type pictureBudget int64

// FileBytesMax returns the size of the largest file that the node can receive.
func (b pictureBudget) FileBytesMax() int64 {
	return min(board.PictureBytesMax, int64(b)/arrivalCopies)
}

// Pictures admits one picture at a time.
type Pictures struct {
	Log    *slog.Logger
	Memory memlimit.Limit

	Decoding sync.Mutex // held while a picture is read, to bound the memory; a stamp is refused, and a logo waits
}

// Budget returns the budget of the picture that holds Decoding.
func (a *Pictures) Budget() pictureBudget { return pictureBudget(a.Memory.PictureBytes()) }

// EndDecoding frees the memory of a picture before it admits the next one. Otherwise the heap would grow to hold both.
func (a *Pictures) EndDecoding() {
	debug.FreeOSMemory()
	a.Decoding.Unlock()
}

// ExplainFileSize adds advice to the error of reading a body, if the budget is why the body was too large.
func (a *Pictures) ExplainFileSize(err error, budget pictureBudget) error {
	if !problem.Is(err, problem.TooLarge) || budget.FileBytesMax() == board.PictureBytesMax {
		return err
	}
	return a.refusePicture(fmt.Errorf("choose a file of at most %d MB", budget.FileBytesMax()>>20))
}

// CheckPicture refuses a picture that exceeds the budget, from its header.
func (a *Pictures) CheckPicture(file []byte, budget pictureBudget) error {
	if err := imagefile.CheckBudget(file, int64(budget)); err != nil {
		return a.refusePicture(err)
	}
	return nil
}

// refusePicture tells the host what to do with a picture, and the operator how to allow it.
func (a *Pictures) refusePicture(advice error) error {
	a.Log.Warn("refused a picture that does not fit into the memory limit. To allow it, give the node more memory",
		"limit", a.Memory.String(), "advice", advice.Error())
	const format = "%v. The node has too little memory for more. The desk in the browser scales pictures down by itself"
	return problem.New(problem.TooLarge, fmt.Sprintf(format, advice))
}
