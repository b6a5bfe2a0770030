package stepper

import (
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestSkewIsReported checks that a partitioner is reported if it overloads a task. Random variation in load must not be
// reported.
func TestSkewIsReported(t *testing.T) {
	t.Parallel()
	// hops returns the entries of n hops from one statement. The callback chooses each hop's task and key.
	hops := func(n int, why string, to func(i int) (task int, key any)) []journal.Entry {
		var es []journal.Entry
		for i := range n {
			task, key := to(i)
			es = append(es, journal.Entry{Kind: journal.Hop, To: task, Key: key, Why: why, At: "main.go:3:3"},
				journal.Entry{Kind: journal.Event, Task: task, Cause: int64(len(es) + 2)})
		}
		return es
	}
	src := NewSourceFile("main.go", "package main\n\n\t\tHashPartition(\"*country\"),\n")
	for _, c := range []struct {
		name  string
		tasks int
		es    []journal.Entry
		want  string
	}{
		{"even", 8, hops(400, "HashPartition", func(i int) (int, any) { return i % 8, int64(i % 80) }), ""},
		{"short", 8, hops(19, "HashPartition", func(i int) (int, any) { return 3, "NO" }), ""},
		{"one task", 1, hops(400, "HashPartition", func(i int) (int, any) { return 0, "NO" }), ""},
		{
			"few values", 8, hops(400, "HashPartition", func(i int) (int, any) { return 3 * (i % 2), int64(i % 4) }),
			"half of all events ran on task 0: *country has only 4 distinct values",
		},
		{
			"one value", 8, hops(40, "HashPartition", func(i int) (int, any) { return 3, "NO" }),
			`all events ran on task 3: *country is always "NO"`,
		},
		{
			"a hot key", 8, hops(400, "HashPartition", func(i int) (int, any) {
				if i%4 > 0 {
					return 5, "NO"
				}
				return i / 4 % 8, int64(i)
			}),
			`78% of all events ran on task 5: *country is "NO" in 300 of 400 events`,
		},
		{
			"many tasks", 1000, hops(10_000, "HashPartition", func(i int) (int, any) {
				if i < 80 {
					return 5, "NO"
				}
				return i % 1000, int64(i % 1000)
			}),
			`task 5 ran 8 times as many events as the average of the other tasks: *country is "NO" in 80 of 10000 events`,
		},
		{
			"global", 4, hops(40, "GlobalPartition", func(i int) (int, any) { return 0, nil }),
			"all events ran on task 0: GlobalPartition sends everything to that task",
		},
		{
			"no reason", 4, slices.Repeat([]journal.Entry{{Kind: journal.Event}}, 40),
			"all events ran on task 0",
		},
	} {
		tr := NewTravel(tuitest.Journal(c.tasks, c.es...))
		if got := tr.Load(tr.Module("")).DescribeSkew(src.KeyName); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
