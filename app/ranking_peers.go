package app

import (
	"context"
	"encoding/json"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/services/history/ranking"
)

// The calls with which a node copies the saved rankings of another. Requests and offers travel as JSON, parts as bytes.
const (
	callRankingsOffer = "rankings-offer"
	callRankingsPart  = "rankings-part"
)

// serveRankingPeers lets the other nodes copy a ranker's file.
func serveRankingPeers(c *cluster.Cluster, ranker *ranking.Ranker) {
	c.Handle(callRankingsOffer, func(context.Context, []byte) ([]byte, error) { return json.Marshal(ranker.Offer()) })
	c.Handle(callRankingsPart, func(_ context.Context, request []byte) ([]byte, error) {
		var query ranking.PartQuery
		if err := json.Unmarshal(request, &query); err != nil {
			return nil, err
		}
		return ranker.Part(query)
	})
}

// rankingPeers is the ranking.Peers of a node in a cluster.
type rankingPeers struct {
	cluster *cluster.Cluster
	reader  *actors.Reader
}

func (p rankingPeers) JobsNode() string { return p.reader.JobsNode() }

func (p rankingPeers) Addresses() (addresses []string) {
	for _, member := range p.cluster.View().Members {
		if member.Address != p.cluster.Address() {
			addresses = append(addresses, member.Address)
		}
	}
	return addresses
}

func (p rankingPeers) Offer(ctx context.Context, address string) (offer ranking.Offer, err error) {
	reply, err := p.call(ctx, address, callRankingsOffer, nil)
	if err != nil {
		return offer, err
	}
	err = json.Unmarshal(reply, &offer)
	return offer, err
}

func (p rankingPeers) Part(ctx context.Context, address string, query ranking.PartQuery) ([]byte, error) {
	request, err := json.Marshal(query)
	if err != nil {
		return nil, err
	}
	return p.call(ctx, address, callRankingsPart, request)
}

func (p rankingPeers) call(ctx context.Context, address, name string, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, jobsNodeTimeout)
	defer cancel()
	if address == p.JobsNode() {
		return p.cluster.Call(ctx, address, name, request)
	}
	return p.cluster.CallOnce(ctx, address, name, request) // Call keeps only one connection, which the jobs node has
}
