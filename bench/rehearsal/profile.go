package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/pprof/profile"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

// profileLength is the length of each processor profile of the node. A kill loses the one that is running.
const profileLength = 10 * time.Second

// cost is a kind of work. Its patterns are regular expressions for the names of the functions that do it.
type cost struct {
	name string
	// own has one pattern for each package, type or function of this source tree. A test checks that each exists.
	own []string
	// libraries has the patterns for code outside this source tree.
	libraries []string
}

// functions returns an expression that matches all functions of a cost.
func (c cost) functions() *regexp.Regexp {
	patterns := slices.Concat(c.own, c.libraries)
	return regexp.MustCompile(strings.Join(patterns, "|"))
}

// costs says which functions of the node do which work.
// A sample belongs to the first row that matches a function of its stack.
var costs = []cost{
	{
		name: "the film",
		own:  []string{`services/archive\.`, `transfer\.exporter`},
	},
	{
		name: "the slider",
		own:  []string{`pastcache\.`, `history/replay\.`, `transport/pastboard\.`, `CompressIfSmaller`},
	},
	{
		name: "rankings",
		own:  []string{`history/ranking[./]`, `Rankings`, `OwnRanks`},
	},
	{
		name: "the moderator",
		own: []string{
			`services/moderation\.`, `transport/admin[./]`, `history/jobplan\.\(\*Rollback\)`, `history/painters\.`,
			`history\.AffectedBy`, `history\.CountChanged`,
		},
	},
	{
		name: "the event stream",
		own:  []string{`transport/eventstream\.`, `history/sequencer\.\(\*Follower\)`, `history/sequencer\.Reader`},
	},
	{
		name: "groups",
		own:  []string{`transport/groups\.`, `people/groups\.`},
	},
	{
		name: "cards",
		own:  []string{`\.GetTile$`},
	},
	{
		name: "newcomers' names and networks",
		own:  []string{`PostLogin`, `postAnonymous`, `people/networks\.`},
	},
	{
		name: "viewers",
		own: []string{
			`feedActor`, `Subscriber\)\.onTick`, `Subscriber\)\.addToBacklog`, `Subscriber\)\.writeBacklog`,
		},
	},
	{
		name: "placements",
		own:  []string{`placed/actors`, `transport/ws\.`, `transport/placing\.`, `transport/auth\.`},
	},
	{
		name:      "messages between nodes",
		own:       []string{`placed/cluster\.`},
		libraries: []string{`grpc`, `memberlist`, `protoactor-go/remote`},
	},
	{
		name:      "HTTP itself",
		libraries: []string{`^net/http\.`},
	},
	{
		name:      "the store's writes",
		libraries: []string{`pebble`, `gocql`},
	},
	{
		name:      "the garbage collector",
		libraries: []string{`^runtime\.(gcBgMarkWorker|bgsweep|bgscavenge)`},
	},
	{
		name:      "Go's scheduler, and the rest",
		libraries: []string{``},
	},
}

// profileNode collects a node's processor profiles until the rehearsal's end.
// It skips those that fail, as while the node is dead.
func (r *run) profileNode(ctx context.Context, node *target.Node) error {
	admin, err := node.Admin()
	if err != nil {
		return err
	}
	if err := measure.TimerWait(ctx, r.start); err != nil {
		return err
	}
	for {
		left := time.Until(r.start.Add(r.Duration)).Round(time.Second)
		if left < time.Second {
			return nil
		}
		next, err := fetchProfile(ctx, admin, min(left, profileLength))
		if err == nil {
			err = r.addProfile(next)
		}
		if err != nil && load.Sleep(ctx, awaitPollEvery) != nil {
			return ctx.Err()
		}
	}
}

// addProfile merges a profile into that of all nodes.
func (r *run) addProfile(next *profile.Profile) (err error) {
	r.profileMu.Lock()
	defer r.profileMu.Unlock()
	if r.profile != nil {
		if next, err = profile.Merge([]*profile.Profile{r.profile, next}); err != nil {
			return err
		}
	}
	r.profile = next
	return nil
}

func fetchProfile(ctx context.Context, admin *client.Admin, length time.Duration) (*profile.Profile, error) {
	ctx, cancel := context.WithTimeout(ctx, length+patience)
	defer cancel()
	url := fmt.Sprintf("%s/debug/pprof/profile?seconds=%.0f", admin.URL, length.Seconds())
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+admin.Token)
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
	var functions []*regexp.Regexp
	for _, c := range costs {
		functions = append(functions, c.functions())
	}
	rowOf := map[*profile.Function]int{}
	for _, function := range p.Function {
		for !functions[rowOf[function]].MatchString(function.Name) { // the last row matches all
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
