package stepper

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// friendRun returns a journal in which a record on task 1 causes a write on task 3.
func friendRun() []*journal.Entry {
	return tuitest.Journal(4,
		journal.Entry{Kind: journal.Append, Task: 1, Object: "*d", New: value.NewList("ada", "eve")},
		journal.Entry{Kind: journal.Event, Task: 1, Cause: 2},
		journal.Entry{
			Kind: journal.Hop, Task: 1, To: 3, Event: 3, Key: "eve",
			Names: []string{"*a", "*b"}, Vals: []any{"ada", "eve"},
		},
		journal.Entry{Kind: journal.Event, Task: 3, Cause: 4},
		journal.Entry{
			Kind: journal.Write, Task: 3, Event: 5, Object: "$$p", Path: []any{"eve"}, New: value.NewSet("ada"),
		},
	)
}

func TestBoxes(t *testing.T) {
	t.Parallel()
	const want = `┌ task 1 ──────────────────────┐┌ ▸ task 3 ────────────────────┐
│ *d                           ││ $$p uncommitted              │
│   #0 L{"ada", "eve"}         ││ + "eve": #{"ada"}            │
│                              ││                              │
└──────────────┬───────────────┘└───────────────────────────▲──┘
               └──────────── *a "ada"  *b "eve" ────────────┘
idle: tasks 0, 2`
	if got := tuitest.PlainLines(new(PartitionsView).Render(64, 9, NewTravel(friendRun()))); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestMessageMovesAlongItsArrow(t *testing.T) {
	t.Parallel()
	tr := NewTravel(friendRun())
	tr.GoTo(4)
	var v PartitionsView
	v.Animation.Follow(tr, false)
	v.Animation.Start(3, 6)
	var cells []int
	for running := true; running; running = v.Animation.Advance(v.Animation.Seq) {
		channel := ansi.Strip(v.Render(64, 9, tr)[5])
		if before, _, ok := strings.Cut(channel, draw.QueuedGlyph); ok {
			cells = append(cells, draw.Width(before))
		}
	}
	if len(cells) < 2 || !slices.IsSorted(cells) || cells[0] == cells[len(cells)-1] {
		t.Errorf("the message is drawn at the cells %v", cells)
	}
}

func TestWritesInBoxes(t *testing.T) {
	t.Parallel()
	const long = "a key that is much too long for a box"
	write := func(old, now any, path ...any) journal.Entry {
		return journal.Entry{Kind: journal.Write, Object: "$$p", Path: path, Old: old, New: now}
	}
	inSet := func(e journal.Entry) journal.Entry { e.Container = journal.InSet; return e }
	removed := func(e journal.Entry) journal.Entry { e.Removed = true; return e }
	var many []journal.Entry
	for i := range int64(50) {
		many = append(many, write(nil, i, i))
	}
	for want, writes := range map[string][]journal.Entry{
		`~ "a": 1 → 2`:                           {write(nil, int64(1), "a"), write(int64(1), int64(2), "a")},
		`= "a": 1`:                               {write(nil, int64(1), "a"), write(int64(1), int64(1), "a")},
		`- "a": 1`:                               {write(nil, int64(1), "a"), removed(write(int64(1), nil, "a"))},
		`+ "a": #{"x" "y"}`:                      {inSet(write(nil, nil, "a", "x")), inSet(write(nil, nil, "a", "y"))},
		`- "a" › "x"`:                            {inSet(write(nil, nil, "a", "x")), removed(inSet(write("x", nil, "a", "x")))},
		`+ "x"`:                                  {inSet(write(nil, nil, "x"))},
		`~ 1 → 2`:                                {write(int64(1), int64(2))},
		`~ "a" › "n": 1 → 2`:                     {write(value.MapOf("n", int64(1)), value.MapOf("n", int64(2)), "a")},
		`+ "a key that is much too … 7`:          {write(nil, int64(7), long)},
		`uncommitted 47 more 0: 0 1: 1 + 49: 49`: many,
	} {
		tr := NewTravel(tuitest.Journal(1, writes...))
		lines, _ := tr.taskContents(tr.Module(""), 0, tr.Current(), 27, 4)
		if got := strings.Join(strings.Fields(tuitest.PlainLines(lines)), " "); !strings.HasSuffix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// randomRun returns a journal in which records hop between random tasks, and write text that is hard to draw.
func randomRun(rng *rand.Rand, tasks int) []*journal.Entry {
	texts := []any{"a", "漢字", strings.Repeat("幅広い", 30), "\x1b[2J\r", "two\nlines\t", "👩‍💻 e\u0301", "\u202e", int64(7),
		"שלום", strings.Repeat("مرحبا ", 20)}
	text := func() any { return texts[rng.IntN(len(texts))] }
	var es []journal.Entry
	add := func(e journal.Entry) int64 {
		es = append(es, e)
		return int64(len(es)) + 1
	}
	for offset := range int64(3) {
		task := rng.IntN(tasks)
		first := task
		cause := add(journal.Entry{Kind: journal.Append, Task: task, Object: "*d", Offset: offset, New: text()})
		for hops := rng.IntN(4); ; hops-- {
			event := add(journal.Entry{Kind: journal.Event, Task: task, Cause: cause})
			path := []any{text(), text()}[:1+rng.IntN(2)]
			add(journal.Entry{Kind: journal.Write, Task: task, Event: event, Object: "$$p", Path: path, New: text()})
			if hops == 0 {
				break
			}
			to := rng.IntN(tasks)
			cause = add(journal.Entry{
				Kind: journal.Hop, Task: task, To: to, Event: event, Key: text(),
				Names: []string{"*\x1b[2J"}, Vals: []any{text()},
			})
			task = to
		}
		add(journal.Entry{Kind: journal.Ack, Task: first, Object: "*d", Offset: offset})
		add(journal.Entry{Kind: journal.Select, Task: task, Object: "$$p", Text: `Key("a")`, Vals: []any{text()}})
	}
	return tuitest.Journal(tasks, es...)
}

// boxAt returns the label of the box whose border has the first of the glyphs, or "".
func boxAt(screen []string, glyphs string) string {
	cell := func(x, y int) string { return draw.Cut(screen[y], x, x+1) }
	for y, line := range screen {
		i := strings.IndexAny(line, glyphs)
		if i < 0 {
			continue
		}
		x := draw.Width(line[:i])
		for cell(x, y) != "┌" && cell(x, y) != "└" {
			x--
		}
		for cell(x, y) != "┌" {
			y--
		}
		label, _, _ := strings.Cut(draw.DropLeft(screen[y], x+1), "─")
		return strings.Trim(label, " ▸")
	}
	return ""
}

// TestRandomBoxes draws random runs at random sizes. At every position, the drawing must fit and consist of text, the
// boxes must keep their size, the current task must have a box, and a hop's arrow must connect the correct boxes.
func TestRandomBoxes(t *testing.T) {
	t.Parallel()
	for seed := range uint64(suite.Few(t, 6, suite.Size(40, 1000))) {
		rng := rand.New(rand.NewPCG(seed, 0))
		tr := NewTravel(randomRun(rng, []int{1, 4, 16, 64, 5000}[seed%5]))
		tr.routes().unmeasured = nil // the boxes must also cope with a value that was not sampled
		w, h := 110+rng.IntN(90), 20+rng.IntN(30)
		var v PartitionsView
		firstEdge := ""
		for n := 2; n <= tr.Limit; n++ {
			tr.GoTo(n)
			e, text := tr.Current(), tuitest.PlainLines(v.Render(w, h, tr))
			screen := strings.Split(text, "\n")
			check := func(ok bool, problem string) {
				t.Helper()
				if !ok {
					t.Fatalf("seed %d, %d × %d, entry %d: %s:\n%s", seed, w, h, n, problem, text)
				}
			}
			check(len(screen) <= h, "too many lines")
			for _, line := range screen {
				check(draw.Width(line) <= w, "too wide")
				check(!strings.ContainsFunc(line, unicode.IsControl) && !strings.Contains(line, "\u202e"), "not text")
			}
			edge := fmt.Sprint(draw.Width(screen[0]), strings.Count(screen[0], "┌"))
			if firstEdge == "" {
				firstEdge = edge
			}
			check(edge == firstEdge, "the boxes have moved")
			check(boxAt(screen, "▸") == fmt.Sprint("task ", e.Task), "the current task is not marked")
			check(e.Kind != journal.Write || strings.Contains(text, "+ "), "the write is not marked")
			if e.Kind == journal.Hop {
				check(boxAt(screen, "┬┴") == fmt.Sprint("task ", e.Task), "wrong sender")
				check(boxAt(screen, "▲▼") == fmt.Sprint("task ", e.To), "wrong receiver")
			}
		}
	}
}

func TestPlacement(t *testing.T) {
	t.Parallel()
	m := &journal.Module{Tasks: 8, Threads: 4}
	for source, want := range map[string]string{
		"Launch{Tasks: 8, Threads: 4, Workers: 2}":           "│ thread 2  tasks 2, 6       ││ thread 3  tasks 3, 7",
		"Launch{Tasks: 8, Threads: 4, Workers: 4}":           "└ 2 more ─",
		"Launch{Tasks: 8, Threads: 4, Workers: 2 * n}":       "┌ threads ─",
		"Launch{Tasks: 4, Threads: 4, Workers: 2}":           "┌ threads ─",
		"Launch{Tasks: 8, Threads: 4, Workers: 2}, Launch{}": "┌ threads ─",
	} {
		got := tuitest.PlainLines(drawPlacement(m, NewSourceFile("main.go", source), 60, 6))
		if !strings.Contains(got, want) {
			t.Errorf("%s: no %q in\n%s", source, want, got)
		}
	}
}

// BenchmarkPartitions measures a step and a frame in a journal of 100,000 entries, as boxes and as a table.
func BenchmarkPartitions(b *testing.B) {
	tr := NewTravel(tuitest.Clicks(64, 50_000))
	for name, v := range map[string]*PartitionsView{"boxes": {}, "table": {Table: true}} {
		b.Run(name, func(b *testing.B) {
			for n := 0; b.Loop(); n++ {
				tr.GoTo(tr.Limit - n%1000)
				v.Render(126, 24, tr)
			}
		})
	}
}
