package measure

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Counts has counters by name. Its methods accept nil, and change neither operand.
type Counts map[string]int

// Plus returns the sums, without those that are 0.
func (c Counts) Plus(other Counts) Counts { return c.combine(other, 1) }

// Minus returns the differences, without those that are 0.
func (c Counts) Minus(other Counts) Counts { return c.combine(other, -1) }

func (c Counts) combine(other Counts, sign int) Counts {
	result := Counts{}
	maps.Copy(result, c)
	for name, n := range other {
		result[name] += sign * n
	}
	maps.DeleteFunc(result, func(_ string, n int) bool { return n == 0 })
	return result
}

// Total returns the sum of all counters.
func (c Counts) Total() (total int) {
	for _, n := range c {
		total += n
	}
	return total
}

// Names returns the sorted names.
func (c Counts) Names() []string { return slices.Sorted(maps.Keys(c)) }

// String lists the counters in one line.
func (c Counts) String() string {
	var parts []string
	for _, name := range c.Names() {
		parts = append(parts, fmt.Sprintf("%s (%d)", name, c[name]))
	}
	return strings.Join(parts, ", ")
}
