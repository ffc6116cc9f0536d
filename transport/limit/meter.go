package limit

import (
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/placed-board/placed/transport/problem"
)

// Bounds of a Meter.
const (
	// WorkPerWindow is the budget of an address: how much work it may cause at once, and in each workWindow.
	// Once it is used up, costly requests get 429.
	WorkPerWindow = 15 * time.Second
	// workWindow is how long an empty budget takes to refill. It is also the longest wait of a refused address.
	workWindow = time.Minute
	// workScalesAbove is the default limit of requests a second. A higher limit raises the budget in proportion.
	workScalesAbove = 1000
	// chargeEvery is how often running work is charged at most. The processor clock is too coarse for shorter times.
	chargeEvery = 20 * time.Millisecond
	// payersMax is how many budgets a Meter remembers. One more evicts the least recently used, which is then full.
	payersMax = 65_536
)

// Meter gives each address a budget of processor time for its costly requests. It is safe for concurrent use.
//
// Go cannot tell how much processor time one request takes. So the Meter divides the time of the whole process
// equally among the addresses that have work running. It never charges an address more than the time that has passed.
// So overlapping requests cost nothing extra, and on a quiet node neither does waiting for a slow store.
// On a busy node, the addresses that wait also pay for the node's other work (ADR 0054).
type Meter struct {
	clients       *Clients
	processorTime func() time.Duration
	isStaff       func(*http.Request) bool

	mu       sync.Mutex // guards the fields below, and those of each workBudget
	budgets  *simplelru.LRU[netip.Prefix, *workBudget]
	working  int           // addresses that have work running
	lastRead time.Duration // of processorTime
	share    time.Duration // the processor time of an address that has had work running all the time
}

// workBudget is what one address has used. The zero value is a full budget.
type workBudget struct {
	fullAt       time.Time // when the budget will be full again
	running      int       // pieces of work
	chargedAt    time.Time // the running work is charged up to this time
	chargedShare time.Duration
}

// NewMeter returns a Meter in which all budgets are full. processorTime reads the clock of the whole process.
// isStaff reports whether a request comes from a host or a moderator.
func NewMeter(clients *Clients, processorTime func() time.Duration, isStaff func(*http.Request) bool) *Meter {
	budgets, _ := simplelru.NewLRU[netip.Prefix, *workBudget](payersMax, nil) // only a size below 1 fails
	return &Meter{clients: clients, processorTime: processorTime, isStaff: isStaff, budgets: budgets}
}

// Payer is the address that pays for some work. Payers can be compared. The zero Payer has no limit.
type Payer struct {
	meter *Meter
	site  netip.Prefix
}

// PayerOf returns who pays for a request. The staff and unlimited addresses get the zero Payer.
func (m *Meter) PayerOf(r *http.Request) Payer {
	client := m.clients.Of(r)
	if client.Unlimited || m.isStaff(r) {
		return Payer{}
	}
	return Payer{meter: m, site: m.clients.siteOf(client)}
}

// Admit returns the problem "rate" if the budget is used up. Call it before Begin.
func (p Payer) Admit() error {
	wait := p.untilFull() - workWindow
	if wait <= 0 {
		return nil
	}
	p.meter.clients.RecordRefusal(Work, int(p.meter.budget().Seconds()), p.site)
	refusal := problem.Rate(wait)
	refusal.Detail = "your address has asked for too much that is slow to compute. Try again in " + roundUp(wait).String()
	return refusal
}

// Pause returns how long work that can wait should do so, to leave half of the budget to the address's other requests.
func (p Payer) Pause() time.Duration { return max(p.untilFull()-workWindow/2, 0) }

// untilFull returns how long the budget needs to refill. That is above workWindow if the address is in debt.
func (p Payer) untilFull() time.Duration {
	m := p.meter
	if m == nil {
		return 0
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	budget, ok := m.budgets.Get(p.site)
	if !ok {
		return 0
	}
	if budget.running > 0 && time.Since(budget.chargedAt) >= chargeEvery {
		m.charge(budget)
	}
	return max(time.Until(budget.fullAt), 0)
}

// Begin charges the address until end is called. Further calls of end do nothing.
func (p Payer) Begin() (end func()) {
	m := p.meter
	if m == nil {
		return func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	budget, ok := m.budgets.Get(p.site)
	if !ok {
		budget = &workBudget{}
		m.budgets.Add(p.site, budget)
	}
	if budget.running == 0 {
		budget.chargedAt = time.Now()
		budget.chargedShare = m.readShare()
		m.working++
	}
	budget.running++
	return sync.OnceFunc(func() { m.end(budget) })
}

func (m *Meter) end(budget *workBudget) {
	m.mu.Lock()
	defer m.mu.Unlock()
	budget.running--
	if budget.running == 0 {
		m.charge(budget)
		m.working--
	}
}

// charge takes what the running work has used since its last charge from a budget. The caller holds mu.
func (m *Meter) charge(budget *workBudget) {
	now := time.Now()
	share := m.readShare()
	used := min(share-budget.chargedShare, now.Sub(budget.chargedAt))
	refillTime := time.Duration(float64(used) / float64(m.budget()) * float64(workWindow))

	untilFull := max(budget.fullAt.Sub(budget.chargedAt), 0) + refillTime
	budget.fullAt = budget.chargedAt.Add(untilFull)
	if latest := now.Add(2 * workWindow); budget.fullAt.After(latest) {
		budget.fullAt = latest
	}
	budget.chargedAt = now
	budget.chargedShare = share
}

// readShare brings m.share up to date, and returns it. The caller holds mu, and calls it before it changes m.working.
func (m *Meter) readShare() time.Duration {
	used := m.processorTime()
	if m.working > 0 {
		m.share += (used - m.lastRead) / time.Duration(m.working)
	}
	m.lastRead = used
	return m.share
}

// budget returns how much work a full budget allows under the current settings.
func (m *Meter) budget() time.Duration {
	perSecond := max(m.clients.requestsPerSecond(), workScalesAbove)
	return WorkPerWindow / workScalesAbove * time.Duration(perSecond)
}
