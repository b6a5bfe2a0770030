package tui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// run records entries of one module.
func run(tasks int, es ...journal.Entry) []*journal.Entry {
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: tasks, Partition: 1, Vals: []any{"*d", "$$p"}})
	for _, e := range es {
		e.Module = "M"
		r.Add(e)
	}
	return r.Entries()
}

// The gutter leads from one lane to all where something goes, past those in between.
func TestGutter(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		way  crossing
		want string
	}{
		{crossing{1, []int{3}}, " |┐|│|└▶| "},
		{crossing{3, []int{1}}, " |┌▶|│|┘| "},
		{crossing{2, []int{2}}, " | |↺| | "},
		{crossing{2, []int{0, 1, 2, 3, 4}}, "┌▶|├▶|┤▶|├▶|└▶"},
		{crossing{0, []int{0, 2, 4}}, "┐▶|│|├▶|│|└▶"},
		{crossing{-1, []int{3}}, " | | |─▶| "},
		{crossing{9, []int{8}}, " | | | | "},
		{crossing{}, " | | | | "},
	} {
		got := strings.ReplaceAll("|"+strings.Join(gutter([]int{0, 1, 2, 3, 4}, c.way), "|")+"|", "||", "| |")
		if got = strings.Trim(strings.ReplaceAll(got, "||", "| |"), "|"); got != c.want {
			t.Errorf("%v: got %s, want %s", c.way, got, c.want)
		}
	}
}

// Where a message goes is seen also when that lane is far away.
func TestFarLanes(t *testing.T) {
	t.Parallel()
	all := make([]int, 5000)
	for i := range all {
		all[i] = i
	}
	for _, c := range []struct {
		way  crossing
		want []int
	}{
		{crossing{102, []int{4000}}, []int{100, 101, 102, 103, 104, 105, 106, 4000}},
		{crossing{102, []int{7}}, []int{7, 101, 102, 103, 104, 105, 106, 107}},
		{crossing{102, []int{104}}, []int{100, 101, 102, 103, 104, 105, 106, 107}},
		{crossing{102, all}, []int{0, 1, 102, 103, 104, 105, 108, 109}},
	} {
		if got := inView(all, 100, 8, c.way); !slices.Equal(got, c.want) {
			t.Errorf("to %d: got %v, want %v", c.way.to[0], got, c.want)
		}
	}
}

// A task that has too much to do is told of, with the reason that the partitioners show; chance is no reason.
func TestLoadIsTold(t *testing.T) {
	t.Parallel()
	// hops makes n events that a statement sends to tasks by their keys.
	hops := func(n int, why string, to func(i int) (task int, key any)) []journal.Entry {
		var es []journal.Entry
		for i := range n {
			task, key := to(i)
			es = append(es, journal.Entry{Kind: journal.Hop, To: task, Key: key, Why: why, At: "main.go:3:3"},
				journal.Entry{Kind: journal.Event, Task: task, Cause: int64(len(es) + 2)})
		}
		return es
	}
	src := newSource("main.go", "package main\n\n\t\tHashPartition(\"*country\"),\n")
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
		tr := newTravel(run(c.tasks, c.es...))
		if got := tr.load(tr.module("")).told(src.keyName); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// The load at a position is the same from whichever side one comes.
func TestLoadsGoBack(t *testing.T) {
	t.Parallel()
	es := mendedVerdict().Journal
	there, back := newTravel(es), newTravel(es)
	for n := len(es); n > 0; n-- {
		back.goTo(n)
		got := back.load(back.module(""))
		there.counted = nil
		there.goTo(n)
		want := there.load(there.module(""))
		if fmt.Sprint(got.events, got.records, got.writes, got.told(nil)) !=
			fmt.Sprint(want.events, want.records, want.writes, want.told(nil)) {
			t.Fatalf("at %d: %v, not %v", n, got, want)
		}
	}
}

// flightRun sends a message from task 1 to task 5, and then one to every task.
func flightRun() []*journal.Entry {
	es := []journal.Entry{
		{Kind: journal.Append, Task: 1, To: 1, Object: "*d", New: "x", Why: "Random"},
		{Kind: journal.Event, Task: 1, Cause: 2},
		{Kind: journal.Hop, Task: 1, To: 5, Event: 3, Why: "HashPartition", Key: "alice", At: "main.go:3:3"},
		{Kind: journal.Event, Task: 5, Cause: 4},
	}
	for task := range 8 {
		es = append(es, journal.Entry{Kind: journal.Hop, Task: 5, To: task, Event: 5, Why: "AllPartition", At: "main.go:4:3"})
	}
	return run(8, es...)
}

// What is sent goes from lane to lane before the eyes, until it is there or the next key comes.
func TestFlight(t *testing.T) {
	h := newHarness(t, 80, 24)
	var ticks []time.Duration
	h.set.later = func(d time.Duration, _ func(time.Time) tea.Msg) tea.Cmd {
		ticks = append(ticks, d)
		return nil
	}
	h.screen, h.bench = benchScreen, newBench("", stepPanes)
	h.bench.record(newTravel(flightRun()), newSource("main.go", "package main\n"), "")
	h.bench.goTo(3)
	h.send(noticeMsg(""))
	f := &h.bench.partitions.flight
	// lane is the row on which the message is, "" when it has come to a stand.
	lane := func() string {
		for _, l := range strings.Split(h.text(), "\n") {
			if r := []rune(l); len(r) > 6 && string(r[6]) == waitGlyph {
				return strings.TrimSpace(string(r[:5]))
			}
		}
		return ""
	}
	h.press("right")
	var lanes []string
	for f.flies() {
		lanes = append(lanes, lane())
		h.send(flyMsg{f.seq})
	}
	if want := []string{"▸  1", "2", "3", "3", "4", "5"}; !slices.Equal(lanes, want) {
		t.Errorf("it flies over the lanes %q, not %q", lanes, want)
	}
	total := time.Duration(0)
	for _, d := range ticks {
		total += d
	}
	if total == 0 || total > 300*time.Millisecond {
		t.Errorf("it flies for %v", total)
	}
	h.has(`5 └▶ ▤ "alice"`)

	h.press("left", "right").send(flyMsg{f.seq})
	if lane() == "" {
		t.Fatal("it does not fly again")
	}
	h.press("?", "esc")
	if lane() != "" || f.flies() {
		t.Error("a key does not end the flight")
	}

	h.press("right", "$") // all eight at once, but for the one that stays
	if len(f.sent) != 7 {
		t.Errorf("%d fly", len(f.sent))
	}
	h.set.noMotion = true
	h.press("left", "right")
	if f.flies() {
		t.Error("something moves")
	}
	h.has("7 └▶ ▤", "0 ┌▶ ▤", "3 ├▶ ▤", "▸  5 ┤▶ ▤")
}

// Playing has a pace, which keys change and the line below the panes tells.
func TestPace(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	var every time.Duration
	h.set.later = func(d time.Duration, _ func(time.Time) tea.Msg) tea.Cmd { every = d; return nil }
	h.press("3", "r").has("playing, 5 entries/s").press("+").has("Playback speed: 10 entries/s.")
	h.send(playMsg{h.bench.playing})
	if every != 100*time.Millisecond {
		t.Errorf("a step takes %v", every)
	}
	for range paces {
		h.press("+")
	}
	h.has("Already at the maximum speed: 10000 entries/s.")
	for range paces {
		h.press("-")
	}
	h.has("Already at the minimum speed: 1 entry/s.").press("r", "0")
	h.faster = len(paces) - 1 - usualPace
	h.press("r").send(playMsg{h.bench.playing})
	if !h.bench.travel.atEnd() {
		t.Errorf("it is at %d", h.bench.travel.n)
	}
}

// Charts and the line below the panes show where in the run one is.
func TestRates(t *testing.T) {
	t.Parallel()
	var es []journal.Entry
	for i := range 2000 {
		k := journal.Write
		if i < 1000 {
			k = journal.Append
		}
		es = append(es, journal.Entry{Kind: k, Object: "$$p", Path: []any{"a"}, New: int64(i), Offset: int64(i)})
	}
	tr := newTravel(run(1, es...))
	tr.goTo(500)
	r := newRates(tr, 20)
	for i, want := range []string{"▇▇▇▇┃▇▇▇▇▇▁▁▁▁▁▁▁▁▁▁", "▁▁▁▁┃▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁", "▁▁▁▁┃▁▁▁▁▁▇▇▇▇▇▇▇▇▇▇"} {
		if got := ansi.Strip(r.all[i].chart(tr.cell(20))); got != want {
			t.Errorf("%s: got %s, want %s", ratedKinds[i].name, got, want)
		}
	}
	for _, w := range []int{1, 2, 80, 5000} {
		for _, n := range []int{0, 1, 500, len(tr.whole)} {
			tr.goTo(n)
			if got := width(tr.wayLine(w)); got != w {
				t.Errorf("the line is %d wide, not %d", got, w)
			}
		}
		if a, z := tr.positionOf(0, w), tr.positionOf(w-1, w); w > 1 && (a != 0 || z != len(tr.whole)) {
			t.Errorf("on %d cells the ends stand for %d and %d", w, a, z)
		}
	}
}

// Phases, joins and groups fill up, and are empty again when the run goes over them.
func TestFills(t *testing.T) {
	t.Parallel()
	phase := func(why string) journal.Entry {
		return journal.Entry{Kind: journal.Phase, Topology: "count", Offset: 2, Partition: 9, Why: why}
	}
	rows := func(task, n int) journal.Entry {
		return journal.Entry{
			Kind: journal.Rows, Task: task, Topology: "count", At: "main.go:3:1", Object: "join 1 by *user", To: n,
		}
	}
	tr := newTravel(run(4, phase(journal.PhaseWorks), rows(0, 1), rows(3, 2), rows(3, 40),
		journal.Entry{Kind: journal.Hop, Topology: "count", At: "main.go:3:1", Why: "round 2 of the Batch, over join 1"},
		phase(journal.PhaseCommits), phase(journal.PhaseDone), phase(journal.PhaseFailed)))
	const works = "▰▱▱    microbatch 2 of topology count starts with 9 records"
	for n, want := range map[int]string{
		1: "",
		2: works,
		3: works + "\n▪      join 1 by *user: 1 row on 1 task",
		4: works + "\n▪▪▪    join 1 by *user: 3 rows on 2 tasks",
		5: works + "\n▪▪▪▪▪▪ join 1 by *user: 41 rows on 2 tasks",
		6: works,
		7: "▰▰▱    microbatch 2 of topology count commits: its writes become visible on all tasks",
		8: "▰▰▰    microbatch 2 of topology count is complete",
		9: "✗      microbatch 2 of topology count fails, rolls back and is retried:",
	} {
		tr.goTo(n)
		if got := plainLines(fills(tr.module(""), 100, 5)); got != want {
			t.Errorf("at %d: got\n%s\nwant\n%s", n, got, want)
		}
	}
	tr.goTo(5)
	if got := plainLines(fills(tr.module(""), 36, 3)); !strings.HasSuffix(got, "\n…") || strings.Count(got, "\n") != 2 {
		t.Errorf("on three short lines:\n%s", got)
	}
}
