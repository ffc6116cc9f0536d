package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/measure"
)

// Limits of import and export for the 2017 history. The time limits scale with the number of rows; the memory limit does not.
const (
	importRows        = 16_500_000
	importUsers       = 1_166_924
	importMax         = 90 * time.Second
	exportMax         = 60 * time.Second
	importResidentMax = 1 << 30
	importRateMin     = 200_000 // rows a second
)

// firstStartMax limits the time from the start of the process to the first 200 of /readyz.
const firstStartMax = time.Second

// historyFlags describe a generated history.
type historyFlags struct {
	binaryFlag
	Rows int64  `help:"Placements of the history." default:"16500000"`
	Seed uint64 `help:"Seed of the history." default:"1"`
	Dir  string `help:"Directory for the history, the board and the export, which take 200 bytes per placement. The default is a temporary one." placeholder:"DIR"`
}

// importedBoard is a board with a generated history, in a temporary directory.
type importedBoard struct {
	dir, data, binary string
	usage             measure.Usage // of the import
}

// withBoard completes a generator, imports its history, and calls use. It deletes everything afterwards.
func (f *historyFlags) withBoard(ctx context.Context, out *output, generator generateCommand, use func(importedBoard) error) (err error) {
	if f.Rows < 1 {
		return usageError(fmt.Errorf("rows %d must be at least 1", f.Rows))
	}
	var b importedBoard
	if b.dir, err = os.MkdirTemp(f.Dir, "bench-import-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(b.dir)) }()
	if b.binary, err = target.Binary(ctx, f.Placed, b.dir); err != nil {
		return err
	}
	generator.Out, b.data = filepath.Join(b.dir, "history.csv"), filepath.Join(b.dir, "data")
	generator.Rows, generator.Users, generator.Seed = f.Rows, max(f.Rows*importUsers/importRows, 1), f.Seed
	if err := generator.Run(out); err != nil {
		return err
	}
	b.usage, err = measure.RunToEnd(exec.CommandContext(ctx, b.binary, "import", "--quiet", "--data-dir", b.data, "--temp-dir", b.dir, generator.Out))
	if err != nil {
		return err
	}
	return use(b)
}

// serve starts a node on the board.
func (b *importedBoard) serve(ctx context.Context) (*server, error) {
	return (&targetFlags{Placed: b.binary, DataDir: b.data, Width: boardSide, Height: boardSide}).open(ctx)
}

type importCommand struct {
	historyFlags
	resultsFlag
	Sorted bool `help:"Sort the history by time."`
}

// Run generates a history, imports and exports it, and starts a node on the imported board.
func (c *importCommand) Run(ctx context.Context, out *output) error {
	out.results = c.Results
	return c.withBoard(ctx, out, generateCommand{Sorted: c.Sorted}, func(b importedBoard) error {
		order := "in random order"
		if c.Sorted {
			order = "sorted by time"
		}
		report := out.start(fmt.Sprintf("%d rows in the 2017 format, %s, seed %d; the embedded store in %s", c.Rows, order, c.Seed, b.dir))
		exported, err := measure.RunToEnd(exec.CommandContext(ctx, b.binary, "export", "--quiet", "--data-dir", b.data, "-o", filepath.Join(b.dir, "export.csv")))
		if err != nil {
			return err
		}
		c.reportUsage(report, b.usage, exported)
		if err := c.start(ctx, report, b); err != nil {
			return err
		}
		return out.finish(report)
	})
}

// reportUsage adds the figures and their limits.
func (c *importCommand) reportUsage(report *measure.Report, imported, exported measure.Usage) {
	table := report.AddTable(fmt.Sprintf("%d rows", c.Rows), []string{"what", "s", "CPU s", "rows/s", "MiB resident"})
	for _, r := range []struct {
		name string
		used measure.Usage
	}{{"import", imported}, {"export", exported}} {
		table.Add(r.name, fmt.Sprintf("%.1f", r.used.Wall.Seconds()), fmt.Sprintf("%.1f", r.used.CPU.Seconds()),
			fmt.Sprintf("%.0f", c.rate(r.used)), r.used.ResidentMax>>20)
		report.Figures[r.name+"Ns"], report.Figures[r.name+"CPUNs"] = float64(r.used.Wall), float64(r.used.CPU)
		report.Figures[r.name+"ResidentBytes"] = float64(r.used.ResidentMax)
	}
	scale := max(float64(c.Rows)/importRows, 0.01) // keeps the limits of tiny runs reachable
	report.AddChecks(
		measure.Within("import", imported.Wall, time.Duration(float64(importMax)*scale)),
		measure.AtLeast("rows imported per second", c.rate(imported), min(importRateMin, float64(c.Rows)), "%.0f"),
		measure.AtMost("bytes resident during the import", float64(imported.ResidentMax), importResidentMax, "%.0f"),
		measure.Within("export", exported.Wall, time.Duration(float64(exportMax)*scale)))
}

func (c *importCommand) rate(u measure.Usage) float64 { return float64(c.Rows) / u.Wall.Seconds() }

// start serves the imported board, and checks its startup time and journals.
func (c *importCommand) start(ctx context.Context, report *measure.Report, b importedBoard) (err error) {
	srv, err := b.serve(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	report.AddChecks(measure.Within("first start after the import", srv.node.ReadyAfter, firstStartMax))
	report.AddChecks(srv.verify(ctx)...)
	return nil
}
