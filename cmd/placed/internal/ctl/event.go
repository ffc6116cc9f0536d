package ctl

import (
	"context"
	"fmt"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type eventCommand struct {
	Next eventNext `cmd:"" help:"End the event, close the board and clear it. Names, roles, bans and the history stay."`
	List eventList `cmd:"" help:"List the finished events and the paths of their pages."`

	Rename eventRename `cmd:"" help:"Correct the title of a finished event."`
	Hide   eventHide   `cmd:"" help:"Hide a finished event from everybody but the staff."`
	Show   eventShow   `cmd:"" help:"Make a hidden event public again."`
}

type eventNext struct {
	Yes  bool   `env:"-" help:"Skip the confirmation."`
	Why  string `env:"-" help:"Note to store with the job."`
	Wait bool   `env:"-" help:"Wait until the board is clear."`
}

// Run ends the current event.
func (c *eventNext) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	finished, err := send(ctx, root, listEvents)
	if err != nil {
		return err
	}
	number := len(finished) + 1
	if !c.Yes {
		what := fmt.Sprintf("Event %d will end, and the board will be closed and cleared. This cannot be undone. "+
			"Its atlas will be at /archive/%d/. "+
			"Planned changes are cancelled, except pauses, defences, and those that only an operator may make. "+
			"If a pause is planned, plan its end again.",
			number, number)
		if err := terminal.Confirm(ctx, s, what); err != nil {
			return err
		}
	}
	warnIfJobsWait(ctx, root, s)
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.Job, error) {
		job, err := a.NextEvent(ctx, number, c.Why)
		if err == nil && c.Wait {
			job, err = waitForJob(ctx, a, job)
		}
		return job, err
	}, printStartedJob)
}

type eventList struct{}

// Run lists the finished events.
func (eventList) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return call(ctx, root, s, listEvents, func(w *tabwriter.Writer, events []board.FinishedEvent) {
		if len(events) == 0 {
			fmt.Fprintln(w, "No event has finished yet.")
			return
		}
		printEvents(w, events...)
	})
}

func printEvents(w *tabwriter.Writer, events ...board.FinishedEvent) {
	fmt.Fprintln(w, "EVENT\tENDED\tPAGE\tSIZE\tTITLE")
	for _, e := range events {
		page := "/" + e.Path
		if e.Hidden {
			page = "hidden"
		}
		fmt.Fprintf(w, "%d\t%s\t%s\t%dx%d\t%s\n", e.Number, terminal.FormatTime(e.EndMs), page, e.Width, e.Height, e.Title)
	}
}

func listEvents(ctx context.Context, a *client.Admin) ([]board.FinishedEvent, error) {
	return a.FinishedEvents(ctx)
}

// eventChange is what the commands that correct a finished event have in common.
type eventChange struct {
	Event int    `arg:"" help:"The event's number. placed ctl event list shows it."`
	Why   string `env:"-" help:"A note for moderators."`
}

func (c *eventChange) apply(ctx context.Context, root *Command, s *terminal.Streams, change board.EventCorrection) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.FinishedEvent, error) {
		return a.CorrectEvent(ctx, c.Event, change, c.Why)
	}, func(w *tabwriter.Writer, e board.FinishedEvent) { printEvents(w, e) })
}

type eventRename struct {
	eventChange
	Title string `arg:"" help:"The new title."`
}

// Run corrects the title.
func (c *eventRename) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.apply(ctx, root, s, board.EventCorrection{Title: &c.Title})
}

type eventHide struct{ eventChange }

// Run hides the event.
func (c *eventHide) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.apply(ctx, root, s, board.EventCorrection{Hidden: new(true)})
}

type eventShow struct{ eventChange }

// Run makes the event public again.
func (c *eventShow) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.apply(ctx, root, s, board.EventCorrection{Hidden: new(false)})
}

// printEventEffects says which finished events a preview changes, and which it leaves out.
func printEventEffects(w *tabwriter.Writer, effects []board.EventEffect) {
	for _, e := range effects {
		switch {
		case e.LeftOut:
			fmt.Fprintf(w, "The finished event %d is left out. To change it, give an --until within that event.\n", e.Number)
		case e.Placements == 0:
			fmt.Fprintf(w, "The page of the finished event %d would change.\n", e.Number)
		default:
			fmt.Fprintf(w, "The page of the finished event %d would change by %s.\n", e.Number, terminal.FormatCount(e.Placements, "placement"))
		}
	}
}

// printShortenedPeriod says that a rollback or a removal begins later than was asked, if it does.
func printShortenedPeriod(w *tabwriter.Writer, askedMs, sinceMs int64) {
	if askedMs != 0 && sinceMs > askedMs {
		fmt.Fprintf(w, "Events that finished before %s are left out. To change one, give an --until within it.\n", terminal.FormatTime(sinceMs))
	}
}
