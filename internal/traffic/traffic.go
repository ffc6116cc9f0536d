// Package traffic has the figures behind the graphs of the operators' page: how many placements are answered, and
// how quickly. The actors count them, app.Traffic sums them over all nodes, and package mappage serves them.
package traffic

// Counts describes the answers that clients got to their placements, in some period.
type Counts struct {
	Accepted float64 `json:"accepted"`
	Refused  float64 `json:"refused"`
	Timed    float64 `json:"timed"`     // the placements that got their first answer, of any kind
	WaitedMs float64 `json:"waited_ms"` // the sum of their waiting times
}

// Plus returns the sum of two counts.
func (c Counts) Plus(other Counts) Counts {
	return Counts{
		Accepted: c.Accepted + other.Accepted, Refused: c.Refused + other.Refused,
		Timed: c.Timed + other.Timed, WaitedMs: c.WaitedMs + other.WaitedMs,
	}
}

// PerSecond returns the average second of a period with these counts.
func (c Counts) PerSecond(seconds float64) Counts {
	return Counts{
		Accepted: c.Accepted / seconds, Refused: c.Refused / seconds,
		Timed: c.Timed / seconds, WaitedMs: c.WaitedMs / seconds,
	}
}

// Sample is one second of the whole cluster. It has an age instead of a time, so clocks need not agree.
type Sample struct {
	AgeMs int64 `json:"age_ms"`
	Counts
}
