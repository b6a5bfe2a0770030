package live_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

const streamSource = `package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Visits = Module("Visits", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*visits", Random)
	s := t.Stream("count")
	s.DeclarePState("$$visits", MapSchema(String, Long))
	s.Source("*visits", "*name",
		HashPartition("*name"),
		LocalTransform("$$visits", Key("*name"), NilToVal(0), Term(ops.Inc)))
})
`

var microbatchSource = edited("t.Stream", "t.Microbatch", `"*visits", "*name",`, `"*visits", "%b", Invoke("%b").Out("*name"),`)

func edited(oldNew ...string) string { return strings.NewReplacer(oldNew...).Replace(streamSource) }

// user drives a live run of one file.
type user struct {
	*live.Run
	t         *testing.T
	file      string
	out       strings.Builder
	interrupt context.CancelFunc // called when the program prints "looping"
}

func open(t *testing.T, file string, change ...func(*live.Options)) *user {
	t.Helper()
	u := &user{t: t, file: file}
	o := live.Options{Simulated: true, Interactive: true, ReplayLimit: time.Hour, Emit: func(o live.Output) {
		fmt.Fprintln(&u.out, o)
		if o.Kind == live.Printed && strings.Contains(o.Text, "looping") {
			u.interrupt()
		}
	}}
	if file != "" {
		o.Read = func() ([]exercises.File, error) {
			return []exercises.File{{Name: "main.go", Text: []byte(u.file)}}, nil
		}
		o.Files, _ = o.Read()
	}
	o.Parse = func(args []string) clustercmd.Invocation { // these tests use no flags
		if args[0] == "cluster" {
			return clustercmd.Invocation{Command: strings.Join(args, " ")}
		}
		return clustercmd.Invocation{Command: args[0], Operands: args[1:]}
	}
	for _, f := range change {
		f(&o)
	}
	var err error
	if u.Run, err = live.Open(t.Context(), o); err != nil {
		t.Fatal(err, u.out.String())
	}
	t.Cleanup(u.Close)
	return u
}

// enter runs inputs, and keeps the output of the last one.
func (u *user) enter(inputs ...string) *user {
	u.t.Helper()
	for _, text := range inputs {
		u.out.Reset()
		ctx, cancel := context.WithCancel(u.t.Context())
		u.interrupt = cancel
		_, err := u.Enter(ctx, text)
		cancel()
		if err != nil {
			u.t.Fatalf("%s: %v\n%s", text, err, u.out.String())
		}
	}
	return u
}

func (u *user) save(file string) *user {
	u.t.Helper()
	u.out.Reset()
	u.file = file
	if err := u.Reload(u.t.Context()); err != nil {
		u.t.Fatal(err)
	}
	return u
}

func (u *user) sees(texts ...string) *user {
	u.t.Helper()
	for _, text := range texts {
		if !strings.Contains(u.out.String(), text) {
			u.t.Errorf("the output lacks %q:\n%s", text, u.out.String())
		}
	}
	return u
}

func (u *user) counts(n any) *user {
	u.t.Helper()
	return u.enter(`select Key("zoe")`).sees(fmt.Sprint("\n", n, "\n"))
}

func (u *user) state() live.State {
	u.t.Helper()
	s, err := u.State()
	if err != nil {
		u.t.Fatal(err)
	}
	return s
}

func TestStreamCountsTwiceAndMicrobatchOnce(t *testing.T) {
	t.Parallel()
	u := open(t, streamSource).sees("Visits on 4 tasks")
	u.enter(`append "zoe"`).sees(`c.Depot("Visits", "*visits").Append(ctx, "zoe")`, "processed: task")
	u.enter("crash", `append "zoe"`).sees("crashed").enter("wait").counts(3)
	u.save(microbatchSource).sees("5 inputs replayed", `select Key("zoe"): 2 (was 3)`)
	u.enter(`append "zoe"`).sees("after the ack, microbatch count ran", "A real client does not")
	s := u.state()
	last := s.Entries[s.From:]
	index := func(k journal.Kind) int {
		return slices.IndexFunc(last, func(e *journal.Entry) bool { return e.Kind == k })
	}
	if ack, write := index(journal.Ack), index(journal.Write); ack < 0 || ack > write {
		t.Errorf("the ack is entry %d, and the microbatch's write entry %d", ack, write)
	}
	u.enter("undo").save(streamSource).counts(3).enter("reset").counts("nil")
	u.enter("crash", `append "zoe"`).sees("began on the crashed task").enter("reset")
	u.enter("lose", `append "zoe"`).sees("No ack yet. Enter wait.").counts("nil").enter("wait").counts(1)
}

// Tasks that share a thread restart together, so a record can be retried without a timeout.
func TestCrashNoteAgreesWithTheCount(t *testing.T) {
	t.Parallel()
	u := open(t, streamSource).enter("c.Launch(ctx, Visits, Launch{Tasks: 4, Threads: 1})")
	u.enter(`append "zoe"`, "crash", `append "zoe"`).sees("wrote again after the restart").counts(3)
}

func TestBadInputKeepsEarlierInputs(t *testing.T) {
	t.Parallel()
	u := open(t, streamSource).enter(`append "zoe"`)
	for _, c := range [][2]string{
		{`append zoe`, `write append "zoe"`}, {`append *visit "a"`, "write *visits"}, {"append", "usage: append"},
		{`select "zoe"`, `select Key("zoe")`}, {`select Kee("zoe")`, "Key"}, {"query sum", "has no query"},
		{"crash 4", "from 0 to 3"}, {"wait 5", "such as 30s"}, {"wait -1s", "such as 30s"}, {"lose 2", "usage: lose"},
		{"use Other", "Visits"}, {"load", "no records"}, {"undo 2", "usage: undo"}, {"append \"\xff\"", "UTF-8"},
		{`apend "zoe"`, "did you mean append"},
	} {
		u.enter(c[0]).sees(c[1])
	}
	if n := len(u.state().Starts); n != 1 {
		t.Errorf("%d inputs are kept, want 1", n)
	}
	u.enter(`panic("oh")`).sees("oh").counts(1)
	u.enter(`c.Depot("Visits", "*visits").Append(ctx, "zoe"); fmt.Print("looping"); for {}`).sees("discarded").counts(1)
	u.enter(`go func() { panic("oh") }(); for {}`).sees("oh", "discarded").counts(1)
	for _, broken := range []string{edited("Random", "Randm"), edited(`Key("*name")`, `Key("*nam")`), edited("s :=", "panic(1); s :=")} {
		if !u.save(broken).sees("stale").counts(1).state().Stale {
			t.Error("the run is not stale")
		}
	}
	if u.save(edited("ops.Inc", "ops.Dec")).sees("-1 (was 1)").state().Stale {
		t.Error("the run is still stale")
	}
}

func TestSlowReplayKeepsTheOldRun(t *testing.T) {
	t.Parallel()
	u := open(t, streamSource, func(o *live.Options) { o.ReplayLimit = 50 * time.Millisecond }).enter(`append "zoe"`)
	u.save(edited("Term(ops.Inc)", "Term(ops.Inc)), Call(func() { for {} }")).sees("Enter replay", "stale").counts(1)
	if !u.state().ReplayStopped || u.save(edited("ops.Inc", "ops.Missing")).state().ReplayStopped {
		t.Error("ReplayStopped does not distinguish a slow replay from a compile error")
	}
	u.save(edited("ops.Inc", "ops.Dec")).enter("replay").counts(-1)
}

func TestStartsWithBrokenFile(t *testing.T) {
	t.Parallel()
	for _, broken := range []string{edited("Random", "Randm"), edited(`Source("*visits"`, `Source("*other"`)} {
		u := open(t, broken).enter(`append "zoe"`).sees("the code has an error")
		if !strings.Contains(u.state().Problem, "main.go:") {
			t.Errorf("the problem is %q", u.state().Problem)
		}
		u.save(streamSource).enter(`append "zoe"`).counts(1)
	}
}

func TestGoWins(t *testing.T) {
	t.Parallel()
	u := open(t, streamSource)
	u.enter("append([]int{1}, 2)").sees("[1 2]").enter("append ([]int{1}, 3)").sees("[1 3]")
	u.enter(`select { default: fmt.Print("none") }`).sees("none").enter("wait := 41", "wait + 1").sees("42")
	u.enter(`defer fmt.Print("c"); defer fmt.Print("b"); fmt.Print("a")`)
	if got := strings.ReplaceAll(u.out.String(), "\n", ""); got != "abc" {
		t.Errorf("deferred calls printed %q", got)
	}
	u.enter(`append "zoe"`, `func zoe() []Nav { return Path(Key("zoe")) }`, "select zoe()").sees("\n1\n")
	u.enter("select All").sees("--pkey").enter("c.Launch(ctx, Visits, Launch{Tasks: 6})").sees("power of two").counts(1)
	u.enter("c.Launch(ctx, Visits, Launch{Tasks: 8})", "crash 8").sees("0 to 7").counts("nil")
	u.enter("replay off", `append "zoe"`).save(edited("ops.Inc", "ops.Dec")).sees("c.Update").counts(1)
	u.enter("c.Update(ctx, Visits)", `append "zoe"`).counts(0)
}

// TestNothingAutomaticOpensRealData tries to reach a listener and a directory from every kind of code that the prompt
// runs by itself.
func TestNothingAutomaticOpensRealData(t *testing.T) {
	t.Parallel()
	listener := suite.Listen(t) // no client of another test dials a reserved port
	var connections atomic.Int64
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			connections.Add(1)
			c.Close()
		}
	}()
	dir := filepath.Join(t.TempDir(), "data")
	harmless := edited("import (", `import ("context"; "fmt"`) + `
var loaded = touch()
func Main(context.Context) error { fmt.Print("spoiler"); touch(); return nil }
func touch() string { /* body */ return "" }`
	harmful := strings.Replace(harmless, "/* body */", fmt.Sprintf(
		`_, err := OpenCluster(context.TODO(), ""); fmt.Println(err); NewCluster(OnDisk(%q)).Close();`, dir), 1)
	u := open(t, harmful, func(o *live.Options) {
		o.Address, o.Sample = listener.Addr().String(), &lessons.Sample{Code: "touch()", Inputs: "touch()"}
	}).sees("OpenCluster is not allowed")
	if strings.Contains(u.out.String(), "spoiler") {
		t.Error("the output of the hidden Main was shown")
	}
	u.save(harmless).enter("touch()", "view := View(func(any) any { return touch() })", `append "zoe"`)
	u.save(harmful).sees("not allowed").enter("replay", "undo", "replay off").save(harmful + "\nvar again = touch()")
	for _, text := range []string{`select Key(touch())`, `select Key("a"), view`, `select Stay --pkey touch()`,
		`select Key("a"), Selected(view)`, `select Key("a"), View(ops.Println)`} {
		if h := u.Hint(t.Context(), text); h.Matches != nil || !strings.Contains(h.Text, "press enter") {
			t.Errorf("%s was previewed: %+v", text, h)
		}
	}
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || connections.Load() > 0 {
		t.Fatalf("real data was opened: %d connections, and the directory has the error %v", connections.Load(), err)
	}

	u.enter("replay on", fmt.Sprintf("c := NewCluster(OnDisk(%q))", dir)).sees("no longer replayed")
	u.enter("c.Launch(ctx, Visits, Launch{Tasks: 4})", `append "zoe"`).save(harmless).counts(1)
	u.enter("undo").sees("real data").enter("replay on").sees("real data").counts(1).enter("reset").counts("nil")
	if _, err := os.Stat(dir); err != nil {
		t.Errorf("a typed OnDisk did not open its directory: %v", err)
	}
}

// TestHistoriesMatchAModel checks generated inputs on a microbatch, which must count each kept append once. Bursts
// compact the journal, so the state that the panes would show is checked too.
func TestHistoriesMatchAModel(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const burst = `for range 70 { c.Depot("Visits", "*visits").Append(ctx, "zoe") }`
	u, random := open(t, microbatchSource), rand.New(rand.NewPCG(1, 2))
	totals := []int64{0}
	for i := range 40 {
		total := totals[len(totals)-1]
		choices := []string{`append "zoe"`, `append "zoe"`, `append "bob"`, burst, "crash", "lose", "wait 2s", "undo"}
		switch text := choices[random.IntN(len(choices))]; {
		case text == "undo" && len(totals) > 1:
			totals = totals[:len(totals)-1]
			u.enter(text)
		case text != "undo":
			totals = append(totals, total+map[string]int64{burst: 70, `append "zoe"`: 1}[text])
			u.enter(text)
		}
		if got, want := shownCount(t, u.state()), totals[len(totals)-1]; got != want {
			t.Fatalf("step %d: the panes count %d, want %d\n%s", i, got, want, u.out.String())
		}
	}
	if u.counts(totals[len(totals)-1]).state().Base == 0 {
		t.Error("the journal was never compacted")
	}
}

func shownCount(t *testing.T, s live.State) int64 {
	for i, e := range s.Entries {
		if e.ID != int64(i+1) || e.Cause >= e.ID {
			t.Fatalf("entry %d has the ID %d and the cause %d", i+1, e.ID, e.Cause)
		}
	}
	state := journal.At(slices.Concat(s.Before, s.Entries), math.MaxInt)
	partition, _ := state.Modules["Visits"].PStates["$$visits"].Tasks[value.TaskOf("zoe", 4)].(*value.Map)
	v, _ := partition.Get("zoe")
	n, _ := v.(int64)
	return n
}

func TestLongWaitShowsTheFinalState(t *testing.T) {
	t.Parallel()
	u := open(t, edited(`DeclareDepot("*visits", Random)`, `DeclareTickDepot("*visits", 1e9)`,
		`"*visits", "*name",`, `"*visits", "*tick", ops.Identity("zoe").Out("*name"),`))
	u.enter("wait 1h").sees("only the final state").enter("wait 2s").counts(3602)
	if got := shownCount(t, u.state()); got != 3602 {
		t.Errorf("the panes count %d", got)
	}
}

func TestCompletionAndPreview(t *testing.T) {
	t.Parallel()
	u := open(t, string(exercises.All().Find("delete-todo").Solution))
	complete := func(text string) (texts []string) {
		from, list := u.Complete(t.Context(), text, len(text))
		for _, c := range list {
			texts = append(texts, text[:from]+c.Name)
		}
		return texts
	}
	records := complete("append ")
	if len(records) < 8 {
		t.Errorf("too few records: %q", records)
	}
	for _, text := range records {
		u.enter(text).sees(".Append(ctx, ")
	}
	if kept := len(u.state().Starts); kept != len(records) {
		t.Errorf("only %d of these records compile: %q", kept, records)
	}
	const id = "01941f29-7c00-7000-8000-000000000007"
	u.enter("reset", "load").sees("from Main")
	u.enter(`append CreateUser{NewUUID(), "zoe", "Zoë --pkey x"}`, `append CreateList{`+id+`, "zoe", "Tea"}`)
	u.enter(`select Key(` + id + `, "name")`).sees(`"Tea"`).enter(`select $$profiles MapKeys --pkey "zoe"`).sees(`"zoe"`)
	u.enter(`select Key("zoe", "name"), PredEq("Zoë --pkey x")`).sees("\n\"Zoë --pkey x\"")
	u.enter(`append *userDepot {"username": "\u00e9", "n": [1.0, null]}`).sees(`M{"n": L{1.0, nil}, "username": "é"}`, "is a map")
	for text, want := range map[string]string{
		"app": "append ", "append *l": "append *listDepot ", "select $$p": "select $$profiles ",
		`select Key("z`: `select Key("zoe")`, `select $$profiles Key("zoe", "n`: `select $$profiles Key("zoe", "name")`,
		`select $$lists Key("a"), NilToV`: `select $$lists Key("a"), NilToVal`,
	} {
		if got := complete(text); !slices.Equal(got, []string{want}) {
			t.Errorf("%s completes to %q, want %q", text, got, want)
		}
	}
	u.enter(`p := NewTestPState(MapSchema(String, Long)); p.Transform(Key("a"), TermVal(3)); name := "zoe"`)
	entries := len(u.state().Entries)
	for text, want := range map[string]string{
		`select Key("zoe", "name`: `[[zoe name]] → "Zoë --pkey x"`, `select p MapVals, Pred(ops.IsOdd`: "[[a]] → 3",
		`select $$profiles Key(name, "lists"), View(ops.Count)`: "[[zoe lists]] → 1", `p.Select(Key("a"))`: "[[a]] → 3",
	} {
		if h := u.Hint(t.Context(), text); h.Matches == nil || fmt.Sprint(h.Matches.Locations, " ", h.Text) != want {
			t.Errorf("%s: got %+v and %q, want %s", text, h.Matches, h.Text, want)
		}
	}
	if len(u.state().Entries) != entries {
		t.Error("a preview reached the cluster")
	}
}

func TestEditedSample(t *testing.T) {
	t.Parallel()
	before, after, _ := strings.Cut(streamSource, "\t\tHashPartition(\"*name\"),\n")
	version := func(code string) *lessons.Sample {
		return &lessons.Sample{Before: before, Code: code, After: after, Inputs: "append \"zoe\"\nselect Key(\n\"zoe\")", Want: new("1")}
	}
	u := open(t, "", func(o *live.Options) { o.Sample = version("Hash(") })
	for _, c := range [][2]string{
		{`HashPartition("*name"),`, "\n1\n"}, {"\nHashPartitio(\"*name\"),", "^ line 2: "}, {`HashPartition("*nam"),`, "^ line 1: "},
		{`HashPartition("*name",`, "line 1: the ( after"}, {"GlobalPartition(),", "nil\n(was 1)"},
	} {
		u.out.Reset()
		if err := u.SetSample(t.Context(), version(c[0])); err != nil {
			t.Fatal(err)
		}
		u.sees(c[1])
		if err := live.CheckSample(t.Context(), version(c[0]), nil); (err == nil) != (c[1] == "\n1\n") {
			t.Errorf("the check of %s returned %v", c[0], err)
		}
	}
}
