//go:build integration && campaign

package browser

import (
	"strconv"
	"strings"
	"testing"
)

// TestBadNetworkCampaign is TestBadNetwork with 42 further seeds. Each batch has its own server and time limit.
func TestBadNetworkCampaign(t *testing.T) {
	const firstSeed, batches, batchSize = 9, 6, 7
	for batch := range batches {
		var seeds []string
		for i := range batchSize {
			seeds = append(seeds, strconv.Itoa(firstSeed+batch*batchSize+i))
		}
		list := strings.Join(seeds, ",")
		t.Run(list, func(t *testing.T) { playBadNetwork(t, list, list) })
	}
}
