package admin

import (
	"fmt"
	"runtime/debug"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/imagefile"
	"github.com/placed-board/placed/transport/problem"
)

// This file keeps logos and stamps within the node's memory limit. A node reads one picture at a time.

// arrivalCopies is how many times its own size a file takes while it arrives as base64 in JSON.
const arrivalCopies = 8

// pictureBudget is the memory, in bytes, that one picture may take.
type pictureBudget int64

// fileBytesMax returns the size of the largest file that the node can receive.
func (b pictureBudget) fileBytesMax() int64 {
	return min(board.PictureBytesMax, int64(b)/arrivalCopies)
}

// pictureBudget returns the budget of the picture that holds a.decoding.
func (a *API) pictureBudget() pictureBudget { return pictureBudget(a.deps.Memory.PictureBytes()) }

// endDecoding frees the memory of a picture before it admits the next one. Otherwise the heap would grow to hold both.
func (a *API) endDecoding() {
	debug.FreeOSMemory()
	a.decoding.Unlock()
}

// explainFileSize adds advice to the error of reading a body, if the budget is why the body was too large.
func (a *API) explainFileSize(err error, budget pictureBudget) error {
	if !problem.Is(err, problem.TooLarge) || budget.fileBytesMax() == board.PictureBytesMax {
		return err
	}
	return a.refusePicture(fmt.Errorf("choose a file of at most %d MB", budget.fileBytesMax()>>20))
}

// checkPicture refuses a picture that exceeds the budget, from its header.
func (a *API) checkPicture(file []byte, budget pictureBudget) error {
	if err := imagefile.CheckBudget(file, int64(budget)); err != nil {
		return a.refusePicture(err)
	}
	return nil
}

// refusePicture tells the host what to do with a picture, and the operator how to allow it.
func (a *API) refusePicture(advice error) error {
	a.log.Warn("refused a picture that does not fit into the memory limit. To allow it, give the node more memory",
		"limit", a.deps.Memory.String(), "advice", advice.Error())
	const format = "%v. The node has too little memory for more. The desk in the browser scales pictures down by itself"
	return problem.New(problem.TooLarge, fmt.Sprintf(format, advice))
}
