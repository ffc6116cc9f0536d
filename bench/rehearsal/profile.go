package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"time"

	"github.com/google/pprof/profile"

	"github.com/placed-board/placed/bench/measure"
)

// profileLength is the length of each processor profile of the node. A kill loses the one that is running.
const profileLength = 10 * time.Second

// costs says which functions of the node do which work. A sample belongs to the first row that matches a function of its stack.
// The patterns also fit release 0.4.0, so that two releases can be compared.
var costs = []struct {
	name      string
	functions *regexp.Regexp
}{
	{"the film", regexp.MustCompile(`placed/archive\.|transfer\.exporter`)},
	{"the slider", regexp.MustCompile(`pastboard\.|history/past\.|history\.\(\*(Past|timeline)\)|PastBoard|transport/past\.|[cC]ompressIfSmaller`)},
	{"rankings", regexp.MustCompile(`history/ranking[./]|history\.\(\*(Ranker|tally)\)|Rankings|OwnRanks`)},
	{"the moderator", regexp.MustCompile(`placed/moderation\.|transport/admin[./]|history/(jobplan\.\(\*Rollback\)|painters\.)|history\.(\(\*Rollback\)|Painters|CountChanged|AffectedBy|scopeOf)`)},
	{"the event stream", regexp.MustCompile(`transport/stream\.|history(/stream)?\.(\(\*Follower\)|Stream)|history/stream\.Reader`)},
	{"groups", regexp.MustCompile(`(transport|people)/groups\.`)},
	{"cards", regexp.MustCompile(`\.[gG]etTile$`)},
	{"newcomers' names and networks", regexp.MustCompile(`[pP]ostLogin|postAnonymous|people/networks\.`)},
	{"viewers", regexp.MustCompile(`feedActor|Subscriber\)\.(onTick|addToBacklog|writeBacklog)`)},
	{"placements", regexp.MustCompile(`placed/actors|transport/ws\.|postPlacement|serveWS|transport/placing\.|transport/auth\.`)},
	{"HTTP itself", regexp.MustCompile(`^net/http\.`)},
	{"the store's writes", regexp.MustCompile(`pebble|gocql`)},
	{"the garbage collector", regexp.MustCompile(`^runtime\.(gcBgMarkWorker|bgsweep|bgscavenge)`)},
	{"Go's scheduler, and the rest", regexp.MustCompile(``)},
}

// profileNode collects the node's processor profiles until the rehearsal's end. It skips those that fail, as during the restart.
func (r *run) profileNode(ctx context.Context) error {
	if err := measure.TimerWait(ctx, r.start); err != nil {
		return err
	}
	for {
		left := time.Until(r.start.Add(r.Duration)).Round(time.Second)
		if left < time.Second {
			return nil
		}
		next, err := r.fetchProfile(ctx, min(left, profileLength))
		if err == nil && r.profile != nil {
			next, err = profile.Merge([]*profile.Profile{r.profile, next})
		}
		if err == nil {
			r.profile = next
		} else if err := sleep(ctx, awaitPollEvery); err != nil {
			return err
		}
	}
}

func (r *run) fetchProfile(ctx context.Context, length time.Duration) (*profile.Profile, error) {
	ctx, cancel := context.WithTimeout(ctx, length+patience)
	defer cancel()
	url := fmt.Sprintf("%s/debug/pprof/profile?seconds=%.0f", r.admin.URL, length.Seconds())
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+r.admin.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return profile.Parse(response.Body)
}

// saveProfile writes the node's profile to Config.ProfileFile, if that is set.
func (r *run) saveProfile() error {
	if r.ProfileFile == "" {
		return nil
	}
	if r.profile == nil {
		return errors.New("the node has given no profile")
	}
	file, err := os.Create(r.ProfileFile)
	if err != nil {
		return err
	}
	return errors.Join(r.profile.Write(file), file.Close())
}

// addCosts divides the node's processor time as its profile does.
func (r *run) addCosts(report *measure.Report, cores float64) {
	if r.profile == nil {
		return
	}
	table := report.AddTable("the node's processor time", []string{"for", "cores", "%"})
	for row, share := range sharesOf(r.profile) {
		if share > 0 {
			table.Add(costs[row].name, fmt.Sprintf("%.3f", share*cores), fmt.Sprintf("%.0f", 100*share))
		}
	}
}

// sharesOf returns the share of a profile's samples for each row of costs.
func sharesOf(p *profile.Profile) []float64 {
	rowOf := map[*profile.Function]int{}
	for _, function := range p.Function {
		for !costs[rowOf[function]].functions.MatchString(function.Name) { // the last row matches all
			rowOf[function]++
		}
	}
	var total int64
	for _, sample := range p.Sample {
		total += sample.Value[0]
	}
	shares := make([]float64, len(costs))
	for _, sample := range p.Sample {
		row := len(costs) - 1
		for _, location := range sample.Location {
			for _, line := range location.Line {
				row = min(row, rowOf[line.Function])
			}
		}
		shares[row] += float64(sample.Value[0]) / float64(total)
	}
	return shares
}
