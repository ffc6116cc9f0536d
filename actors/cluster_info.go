package actors

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/board"
)

// getRates asks the feed actor for counts and rates of all blocks.
type getRates struct{ reply func(blockStats) }

type blockStats struct {
	counts []feed.BlockCount
	rates  map[board.BlockID]float64 // placements per second
}

// Regions returns the regions of the board, row by row, with their owners and rates as this node sees them. It returns nil if the feed does
// not answer.
func (s *System) Regions(ctx context.Context) []board.RegionReport {
	answers := make(chan blockStats, 1)
	s.env.Send(s.router.feed, getRates{func(stats blockStats) { offer(answers, stats) }})
	var stats blockStats
	select {
	case stats = <-answers:
	case <-ctx.Done():
		return nil
	case <-time.After(feedTimeout):
		return nil
	}
	settings := s.router.rules.Load().Settings()
	size, bounds := settings.RegionSize, settings.Bounds()
	var reports []board.RegionReport
	index := map[board.RegionID]int{}
	for y := 0; y < bounds.Height; y += size {
		for x := 0; x < bounds.Width; x += size {
			id := board.Point{X: x, Y: y}.Block().Region(size)
			index[id] = len(reports)
			reports = append(reports, board.RegionReport{
				Col: id.Col, Row: id.Row, Rect: board.Rect{X: x, Y: y, Width: size, Height: size}, Owner: s.router.ownership.RegionOwner(id),
			})
		}
	}
	for _, c := range stats.counts {
		if i, ok := index[c.Block.Region(size)]; ok {
			reports[i].Placements += c.Placements
			reports[i].PerSecond += stats.rates[c.Block]
		}
	}
	return reports
}

// Cluster returns the nodes of the board as this one sees them.
func (s *System) Cluster(context.Context) board.ClusterReport {
	report := board.ClusterReport{Node: s.node.Address}
	peers := []Peer{{Address: s.node.Address, Incarnation: s.node.Incarnation, Serving: !s.draining.Load()}}
	if s.config.Network != nil {
		peers = s.config.Network.Peers()
	}
	reports := map[string]board.NodeReport{s.node.Address: {
		Heard: true, Ready: s.Readiness().Ready, Sessions: s.people.connections(), Online: s.people.count(), Regions: len(s.router.allRegions()),
		Blocks: int(max(0, s.blocks.Load())), Users: int(max(0, s.users.Load())), SettingsVersion: s.router.rules.Load().Version(),
	}}
	s.eachPeerStatus(func(address string, peer *peerStatus) {
		reports[address] = board.NodeReport{
			Heard: true, Ready: peer.Ready, SkewMs: peer.skewMs(s.config.Clock.Read()),
			Sessions: peer.Sessions, Online: peer.Online, Regions: peer.Regions, Blocks: peer.BlocksLoaded,
			Users: peer.Users, SettingsVersion: peer.SettingsVersion,
		}
	})
	for _, p := range peers {
		node := reports[p.Address]
		node.Address, node.Incarnation, node.Serving, node.Edge = p.Address, fmt.Sprintf("%016x", p.Incarnation), p.Serving, p.Edge
		for shard := range s.router.shards {
			if s.router.ownership.ShardOwner(shard) == p.Address {
				node.Shards++
			}
		}
		report.Members = append(report.Members, node)
	}
	slices.SortFunc(report.Members, func(a, b board.NodeReport) int { return cmp.Compare(a.Address, b.Address) })
	return report
}
