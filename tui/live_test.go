package tui

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func startLive(t *testing.T, w, h int, change ...func(*Options)) *driver {
	return start(t, w, h, func(o *Options) {
		o.Console = realConsoles()
		for _, f := range change {
			f(o)
		}
	})
}

// TestLivePanes makes a counter count twice, and repairs it, as a learner would.
func TestLivePanes(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const id = "first-module"
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d := startLive(t, size[0], size[1]).open("exercise:" + id).press("8").sees("unknown depot *visits")
		stream := string(d.exercise(id).Solution)
		d.save(id, stream).sees("task 3", "tab fills this in", " live")
		d.press(`append "zoe"`, "enter").sees(`+ "zoe": 1`, `.Append(ctx, "zoe")`, "processed: task")
		d.press("\x1b[200~crash\rappend \"zoe\"\rwait\x1b[201~", "enter").sees("→ 3", "passed; ")
		d.press(`select Key("zoe`).sees(`» "zoe": 3`, "preview").press(`"), Nope`).sees("last valid path")
		d.press("ctrl+c", `select Key("zoe")`, "enter").sees("a client reads")
		d.press("\x13").sees("esc to return").press("0", "}").sees("input 1", `"zoe": 1`).press("esc").sees("▸8 Prompt")
		d.save(id, stream+"}").sees("stale", `"zoe": 3`)
		d.save(id, strings.NewReplacer(".Stream(", ".Microbatch(",
			`"*visits", "*name",`, `"*visits", "%b", Invoke("%b").Out("*name"),`).Replace(stream))
		d.sees(`Key("zoe"): 2 (was 3)`, " live")
		d.press(`append "\x1b]0;title\a"`, "enter", `fmt.Print("\x1b]0;title\a", 6*7)`, "enter").sees("42")
		if strings.Contains(d.wrote(), "\x1b]0;title") {
			t.Error("a record reached the terminal as a control sequence")
		}
		d.press("esc", "2").misses(" live", `"zoe"`).press("8").sees(" live", "▸8 Prompt").press("esc", "q").wait()
	}
}

// withSampleLesson replaces the first lesson with one that has a sample with the given code.
func withSampleLesson(t *testing.T, code string) func(*Options) {
	chapters, err := lessons.Load(fstest.MapFS{
		"01-overview/chapter.md": {Data: []byte("# Overview\n")},
		"01-overview/01-hop.md": {Data: []byte("# Hop\n\nProse before.\n\n<!-- sample: hop -->\n```go\n" + code +
			"\n```\n\nProse after.\n\n<!-- sample: sum -->\n```go\nRun(ops.Println(ops.Plus(40, 2)))\n```\n")},
		"01-overview/01-hop.samples": {Data: []byte(`-- hop/setup --
var Visits = Module("Visits", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*visits", Random, Global)
	s := t.Stream("count")
	s.DeclarePState("$$visits", MapSchema(String, Long))
	s.Source("*visits", "*name",
		SAMPLE
		LocalTransform("$$visits", Key("*name"), NilToVal(0), Term(ops.Inc)))
})
-- hop/inputs --
append "zoe"
select Key("zoe")
`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return func(o *Options) { o.Folder.Chapters = chapters }
}

func TestLessonSample(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d := startLive(t, size[0], size[1], withSampleLesson(t, `HashPartition("*name"),`))
		d.sees("Hop").press("enter").sees("▸ sample 1 of 2", "Prose after").misses("Prompt")
		d.press("x").sees(`"zoe": 1`, "task 3", ` select Key("zoe")`)
		d.press("e", "q", "enter").sees("line 1: qHashPartition", "edited", "stale")
		d.press("e", "backspace", "// ", "enter").sees("nil (was 1)")
		d.press("R").sees("1 (was nil)").misses("edited").press("u").sees("nil (was 1)", "// HashPartition")
		d.press("8", `append "zoe"`, "enter").sees("1 → 2").press("esc", "4").sees("▸4 PStates")
		d.press("esc", "esc").sees("Prose after").misses("Prompt").press("]", "x").sees("▸ sample 2", "\n 42")
		d.press("e", "x\n", "up", "\x1b[3~", "for {}", "enter").sees(" for {}", "│ Run(", "ctrl+c to interrupt").misses("{}x")
		d.press("ctrl+c").sees("stopped before it finished loading").press("q").wait()

		sameFolder := func(o *Options) { o.Folder = d.folder }
		upgraded := startLive(t, size[0], size[1], sameFolder, withSampleLesson(t, "GlobalPartition(),"))
		upgraded.sees("Hop").press("enter").sees("edited from an older version", "// HashPartition")
		upgraded.press("R").sees("GlobalPartition").press("q").wait()
	}
}

func TestPlainSampleAndPrompt(t *testing.T) {
	t.Parallel()
	f, env := newFolder(t)
	got := typing(t, func(in io.Reader, out io.Writer) error {
		o := Options{Folder: f, Grader: &fakeGrader{}, Env: env, Plain: true, In: in, Out: out, Console: realConsoles()}
		withSampleLesson(t, `HashPartition("*name"),`)(&o)
		return Run(t.Context(), o)
	}, "lesson hop", "sample 3", "sample 1", "prompt", "crash", `append "zoe"`, "wait", "select Key(", `"zoe")`, "exit",
		"pstates", "sample 1 edit", "1", "", "sample 1 restore", "quit")
	compareGolden(t, "plain-sample", got)
}

// TestLiveKeysAtAllSizes presses every key of the keymap beside a running sample, where a lesson's keys and the panes'
// keys meet.
func TestLiveKeysAtAllSizes(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	h := newHarness(t, 80, 24)
	h.set.console = realConsoles()
	state := live.State{Steps: &program.Steps{Entries: mendedVerdict().Journal}, HasTasks: true}
	var keys []string
	for _, a := range allKeys(t) {
		if !slices.Contains(keys, a.keys[0]) && a.id != "suspend" {
			keys = append(keys, a.keys[0])
		}
	}
	sizes := [][2]int{{minWidth, minHeight}, {80, 24}, {columnsWidth, columnsHeight}, {120, 36}}
	for i, key := range keys {
		for j, focus := range []string{"1", "3", "6", "8", "e"} {
			size := sizes[(i+j)%len(sizes)]
			h.over, h.palette.open = nil, false
			h.workshop.openItem(h.workshop.Course.Find("lesson:hops"))
			// The commands are dropped, so no process starts.
			h.Update(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			h.Update(keyPress("x"))
			h.bench().prompt.live.load(state)
			h.Update(keyPress(focus))
			if a := h.keys.find(key, h.scope()); a != nil {
				h.do(a)
				h.Update(nil)
				h.fits()
			}
		}
	}
}

func TestFailedCheckOpensAtThePrompt(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const id = "share-list"
	g := program.NewGrader()
	defer g.Close()
	d := start(t, 80, 24, func(o *Options) { o.Grader, o.Console = g, realConsoles() }).open(id)
	d.save(id, d.wrongAnswer(id, "only-owners")).sees("not yet · ", "got #{garage}", "8 try it")
	d.press("8").sees(`ShareList{"alice", home, "bob"}`, "garage  want [home garage]", "These inputs reproduce")
	d.press(`select Key(home, "name")`, "enter").sees(`▸ $$lists[home]["name"]`)
	d.save(id, string(d.exercise(id).Solution)).sees("[home garage] (was garage) ✓", "✓ passed")
}

func TestPlainTriesFailedCheck(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	f, env := newFolder(t)
	got := typing(t, func(in io.Reader, out io.Writer) error {
		o := Options{Folder: f, Grader: g, Env: env, Plain: true, In: in, Out: out, Console: realConsoles()}
		return Run(t.Context(), o)
	}, "open share-list", "check", "try", `select Key(home, "name")`, "exit", "pstates", "quit")
	for _, want := range []string{`Type "try"`, `"alice"  want ["alice" "bob"]`, "These inputs reproduce", `{home: {`} {
		if !strings.Contains(got, want) || strings.Contains(got, "-0000-7000-") {
			t.Fatalf("no %q, or a full ID, in:\n%s", want, got)
		}
	}
}

func TestCheckWithPreparedStateOpensItsGradedRun(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const id = "share-list"
	g := program.NewGrader()
	defer g.Close()
	d := start(t, 80, 60, func(o *Options) { o.Grader, o.Console = g, realConsoles() }).open(id)
	answer := d.wrongAnswer(id, "rechecks-sharer")
	d.save(id, answer).sees("8 graded run")
	d.press("8").sees("The prompt cannot repeat this check", `$$profiles["bob"]`)
	d.press("8", "6*7000", "enter").sees("42000")

	f, env := newFolder(t)
	if err := os.WriteFile(f.File(f.Catalog.Find(id)), []byte(answer), 0o644); err != nil {
		t.Fatal(err)
	}
	got := typing(t, func(in io.Reader, out io.Writer) error {
		o := Options{Folder: f, Grader: g, Env: env, Plain: true, In: in, Out: out, Console: realConsoles()}
		return Run(t.Context(), o)
	}, "open share-list", "check", "prompt", "exit", "try", "pstates", "quit")
	_, after, _ := strings.Cut(got, "prepared its state")
	if !strings.Contains(got, `"try" to open its graded run`) || !strings.Contains(after, `"bob"`) {
		t.Errorf("the graded run was not opened:\n%s", got)
	}
}

func TestBriefOpensItsCallsAtThePrompt(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const id = "bike-hire"
	g := program.NewGrader()
	defer g.Close()
	d := start(t, 80, 24, func(o *Options) { o.Grader, o.Console = g, realConsoles() }).open(id)
	d.sees("try your code: call your functions")
	d.save(id, d.wrongAnswer(id, "client-decides")).sees("Calls:", "1. (continued)", "8 make the calls")
	d.press("8").sees(`> Unlock(ctx, c, "r2", "gold", "bob", 120)`, "two of its calls overlapped")
	d.press(`Return(ctx, c, "r1", "gold", 160)`, "enter").sees("processed: task 2 → task 3", `$$history["ann"]`)
}

func TestPlainTriesFailedCall(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	f, env := newFolder(t)
	got := typing(t, func(in io.Reader, out io.Writer) error {
		o := Options{Folder: f, Grader: g, Env: env, Plain: true, In: in, Out: out, Console: realConsoles()}
		return Run(t.Context(), o)
	}, "open bike-hire", "check", "try", "exit", "quit")
	for _, want := range []string{"Calls:", "Call your functions as in", "false  want true", "These inputs reproduce"} {
		if !strings.Contains(got, want) {
			t.Fatalf("no %q in:\n%s", want, got)
		}
	}
}
