//go:build exercise

package main

import (
	"math/rand"
	"slices"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	sums    = "usage returns the sum over a range"
	minutes = 1_000_000
)

func reading(meter string, minute, wh int) M { return M{"meter": meter, "minute": minute, "wh": wh} }

func (c client) usage(check string, want, from, to int, code, why string) {
	c.expect(check, c.query("usage", "m1", from, to), want, code, "usage(m1, %d, %d) is wrong. %s", from, to, why)
}

// addReading appends a reading of 12 Wh for minute 5, and checks a range that contains it. If the reading has changed
// no PState, the trace follows the reading instead of the query.
func (c client) addReading(want, from, to int, code, why string) {
	writes := len(c.t.Writes(""))
	sent := c.t.Span(func() { c.send("*readings", reading("m1", 5, 12)) })
	if len(c.t.Writes("")) == writes {
		c = c.during(sent)
	}
	c.usage(sums, want, from, to, code, why)
}

func Grade(t *grade.T) {
	c := launch(t, Meters)
	c.usage(sums, 0, 0, 10, "nil-for-zero", "The meter has no readings yet, so the result must be 0.")
	c.addReading(12, 3, 8, "reading-missing", "The meter has used 12 Wh in minute 5.")
	c.send("*readings", reading("m2", 5, 100))
	c.usage(sums, 12, 3, 8, "reading-missing", "The meter has used 12 Wh in minute 5, and another meter has used 100 Wh.")
	c.usage(sums, 12, 5, 8, "start-excluded", "The meter has used 12 Wh in minute 5. A range includes its first minute.")
	c.usage(sums, 0, 3, 5, "end-included", "The meter has used 12 Wh in minute 5. A range excludes the minute to.")
	c.usage(sums, 0, 8, 3, "reversed-range", "If from is greater than to, the range contains no minutes.")
	c.addReading(24, 5, 6, "reading-replaced", "Two readings of 12 Wh arrived for minute 5, and they add up.")
	t.Separately(manyRanges)
	everyFault(t, func(t *grade.T) {
		c := launch(t, Meters)
		c.send("*readings", reading("m1", 5, 12), reading("m1", 70_000, 1))
		c.usage(sums, 12, 5, 6, "counted-twice", "One reading of 12 Wh must count exactly once.")
		c.usage(sums, 13, 0, minutes, "counted-twice", "Readings of 12 Wh and 1 Wh must each count exactly once.")
	})
	someFaults(t, func(t *grade.T) {
		c := launch(t, Meters)
		for batch := range 3 {
			var records []any
			for i := range 40 {
				records = append(records, reading("m1", 30*i+batch, 1))
			}
			c.send("*readings", records...)
		}
		c.usage(manyRecords, 59, 1, 600, "batches-differ", "The range has 59 readings of 1 Wh, from three batches.")
		c.usage(manyRecords, 120, 0, minutes, "batches-differ", "The range has 120 readings of 1 Wh, from three batches.")
	})
	query := grade.Limit{Operation: "query usage (dense)", Tasks: 20, RowsRead: 200, BytesRead: 8000}
	query.Advice = "The budget applies to every range, however long it is and however many readings it has."
	long := query
	long.Operation = "query usage (sparse)"
	t.Budget(Workload, 0.2, grade.Limit{Operation: "*readings", Hops: 4, RowsWritten: 60, BytesWritten: 2000}, query, long)
}

// manyRanges checks the sums of meter readings over many time ranges. The ranges start and end near round times, such
// as full hours, to expose off-by-one errors in the module's time buckets.
func manyRanges(t *grade.T) {
	c, random := launch(t, Meters), rand.New(rand.NewSource(t.Seed()))
	edges := []int{0, 1, minutes - 1}
	for _, size := range []int{10, 16, 60, 100, 256, 1000, 1440, 4096, 10_000, 43_200, 65_536, 100_000} {
		edge := size * (1 + random.Intn(9))
		edges = append(edges, edge-1, edge, edge+1, random.Intn(minutes))
	}
	var records []any
	for i, minute := range edges {
		records = append(records, reading("m1", minute, 1+i), reading("m11", minute, 1000))
	}
	records = slices.DeleteFunc(records, t.Omits)
	c.send("*readings", records...)
	bounds := append(slices.Clone(edges), minutes)
	for i := range 3 * len(bounds) {
		from, to := bounds[i%len(bounds)], bounds[random.Intn(len(bounds))]
		from, to = min(from, to), max(from, to)
		if i == 0 {
			to = minutes
		}
		want := 0
		for _, record := range records {
			r := record.(M)
			if minute := r["minute"].(int); r["meter"] == "m1" && from <= minute && minute < to {
				want += r["wh"].(int)
			}
		}
		c.expect(sums, c.query("usage", "m1", from, to), want, "range-differs", "usage(m1, %d, %d) is wrong.", from, to)
	}
}
