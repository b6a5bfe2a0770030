package cost

import (
	"slices"
	"strings"
	"testing"
)

// reportFromCounts builds a report for one operation from the counts of three runs.
//
// The moreTasks run has 64 tasks. Task i does load[i] units of work, or 10 if load is too short.
func reportFromCounts(base, moreData, moreTasks Counts, load ...int64) *Report {
	run := func(c Counts) *Report {
		return &Report{Operations: []Operation{{Name: "*d", Noun: "record", Counts: c, Lines: []Line{{At: "a.go:1", Counts: c}}}}}
	}
	wide := run(moreTasks)
	wide.TaskLoad = append(load, slices.Repeat([]int64{10}, 64-len(load))...)
	var total int64
	for _, work := range wide.TaskLoad {
		total += work
	}
	wide.BusiestTaskShare = float64(wide.TaskLoad[0]) / float64(total)
	return Combine(Scale{"items", 100, 800, 8, 64}, run(base), run(moreData), wide)
}

func TestNotes(t *testing.T) {
	small := Counts{Hops: 1, RowsRead: 2, BytesRead: 30, RowsWritten: 2, BytesWritten: 30, LongestEvent: 4}
	constant := func(c Counts, load ...int64) *Report { return reportFromCounts(c, c, c, load...) }
	growing := func(from, to Counts) *Report { return reportFromCounts(from, to, from) }
	scan := func(longest float64) *Report {
		return growing(Counts{RowsRead: 100, BytesRead: 3000, LongestEvent: 100},
			Counts{RowsRead: 800, BytesRead: 24000, LongestEvent: longest})
	}
	blob := growing(Counts{RowsRead: 1, BytesRead: 2000}, Counts{RowsRead: 1, BytesRead: 16000})
	for _, c := range []struct {
		name           string
		own, reference *Report
		code, text     string
	}{
		{"the same", constant(small), constant(small), "", ""},
		{"a short detour", constant(Counts{Hops: 3}), constant(small), "", ""},
		{"inherent growth", scan(800), scan(800), "", ""},
		{"rows in place of a large value", scan(800), blob, "", ""},
		{"an uneven hash", constant(small, 35), constant(small), "", ""},
		{
			"a large value", growing(Counts{BytesWritten: 2000}, Counts{BytesWritten: 16000}), constant(small), GrowsWithData,
			"Each record writes 2 kB with 100 items, and 16 kB with 800. The reference solution writes 30 B. This line rewrites",
		},
		{"a scan", scan(800), constant(small), GrowsWithData, "reads 100 rows with 100 items, and 800 rows with 800"},
		{
			"lookups", growing(Counts{RowsRead: 100, Seeks: 100}, Counts{RowsRead: 800, Seeks: 800}), constant(small),
			GrowsWithData, "looks up rows one by one",
		},
		{"no yield", scan(800), scan(125), LongEvent, "AllowYield"},
		{
			"a broadcast", reportFromCounts(Counts{Hops: 7}, Counts{Hops: 7}, Counts{Hops: 63}),
			constant(small), GrowsWithTasks,
			"takes 7 hops on 8 tasks, and 63 hops on 64",
		},
		{"a long detour", constant(Counts{Hops: 5}), constant(small), ExtraHops, "The reference solution takes 1 hop."},
		{"a detour from many hops", constant(Counts{Hops: 8}), constant(Counts{Hops: 4}), ExtraHops, "takes 8 hops"},
		{"a log", constant(Counts{RowsRetained: 1}), constant(small), RetainsRows, "Each record retains 1 row."},
		{"an index", constant(Counts{RowsRetained: 3}), constant(Counts{RowsRetained: 1}), "", ""},
		{"a chain", constant(Counts{SerialHops: 40}), constant(Counts{SerialHops: 2}), LongChain, "40 serial hops"},
		{"a hot task", constant(small, 630), constant(small), HotTask, "more than 2 tasks will not help"},
	} {
		c.own.Compare(c.reference)
		switch notes := c.own.Notes; {
		case c.code == "" && len(notes) == 0:
		case len(notes) != 1 || notes[0].Code != c.code || !strings.Contains(notes[0].Text, c.text):
			t.Errorf("%s: got %+v", c.name, notes)
		}
	}

	mixed := constant(Counts{BytesRead: 30, RowsWritten: 50})
	if mixed.Compare(blob); len(mixed.Savings) > 0 {
		t.Errorf("a design that writes far more is praised: %q", mixed.Savings)
	}

	cheap := constant(small)
	cheap.Compare(blob)
	if want := "Each record reads 30 B, where the reference solution reads 16 kB."; !slices.Equal(cheap.Savings, []string{want}) {
		t.Errorf("got the savings %q", cheap.Savings)
	}
	if g := cheap.Operations[0].ReferenceGrowth; g.Base.Lines != nil || g.MoreTasks.Lines != nil {
		t.Error("the report describes the lines of the reference solution")
	}
}
