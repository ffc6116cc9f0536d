package app

import (
	"context"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// shareDelaysEvery is how often a node sends the delays that its shards have measured to the jobs node.
	shareDelaysEvery = 2 * time.Second
	// delaysKeptFor is how long the jobs node keeps them.
	delaysKeptFor = 3 * shareDelaysEvery
)

// RegionDelays tells operators how long placements wait for each region. Every shard sends placements to every region, so the
// jobs node sums the measurements of all nodes.
type RegionDelays struct {
	address string // of this node
	own     func() shard.BlockDelays
	share   call[delaysReport, shard.BlockDelays]
	reports *nodeReports[delaysReport]
}

// delaysReport holds the recent delays of one node.
type delaysReport struct {
	Address  string            `json:"address"`
	Delays   shard.BlockDelays `json:"delays"`
	WantsSum bool              `json:"wants_sum"`
}

func newRegionDelays(cfg *Config) *RegionDelays {
	d := &RegionDelays{own: cfg.Reader.BlockDelays, reports: newNodeReports[delaysReport](delaysKeptFor)}
	if cfg.Cluster != nil {
		d.address = cfg.Cluster.Address()
	}
	d.share = onJobsNode(cfg, "region-delays", d.collect)
	return d
}

// collect runs on the jobs node. It keeps a report, and returns the sum of all nodes if that is wanted.
func (d *RegionDelays) collect(_ context.Context, report delaysReport) (shard.BlockDelays, error) {
	recent := d.reports.add(report.Address, report)
	if !report.WantsSum {
		return nil, nil
	}
	sum := d.own()
	for _, r := range recent {
		if r.Address != d.address {
			sum.Add(r.Delays)
		}
	}
	return sum, nil
}

// worker returns the work of reporting to the jobs node.
func (d *RegionDelays) worker(runsJobs func() bool) worker.Worker {
	return worker.Worker{Name: "region-delays", Every: shareDelaysEvery, Round: func(ctx context.Context) error {
		if !runsJobs() {
			_, _ = d.share(ctx, delaysReport{Address: d.address, Delays: d.own()}) // the status reports a jobs node that is down or older
		}
		return nil
	}}
}

// AddTo fills in the waiting times and refusals of the board's regions. It leaves them out if the jobs node does not answer.
func (d *RegionDelays) AddTo(ctx context.Context, regions []board.RegionReport) {
	byBlock, err := d.share(ctx, delaysReport{Address: d.address, Delays: d.own(), WantsSum: true})
	if err != nil {
		return
	}
	for i, region := range regions {
		var delays shard.Delays
		for block := range region.Rect.Blocks() {
			delays = delays.Plus(byBlock[block])
		}
		regions[i].RefusedPerSecond = float64(delays.Refused) / actors.RateSeconds
		if delays.Confirmed > 0 {
			regions[i].WaitMs = float64(delays.WaitedMs) / float64(delays.Confirmed)
		}
	}
}
