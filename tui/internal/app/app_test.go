package app

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	os.Exit(m.Run())
}

// solution returns the solution of an exercise without its Main, after replacing pairs of texts.
func solution(t *testing.T, id string, oldNew ...string) string {
	t.Helper()
	text, _, _ := strings.Cut(string(exercises.All().Find(id).Solution), "// Main sends")
	for pair := range slices.Chunk(oldNew, 2) {
		if !strings.Contains(text, pair[0]) {
			t.Fatalf("%s does not contain %s", id, pair[0])
		}
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	return text + "var _, _ = fmt.Sprint, context.TODO\n"
}

// learner uses a View on a simulation.
type learner struct {
	View
	t       *testing.T
	file    string
	run     *live.Run
	state   live.State
	out     strings.Builder
	observe func(live.Output) // of the running request, or nil
}

func open(t *testing.T, file string, beside ...exercises.File) *learner {
	t.Helper()
	l := &learner{t: t, file: file}
	o := live.Options{
		Simulated: true, Interactive: true, ReplayLimit: time.Hour,
		Emit: func(o live.Output) {
			fmt.Fprintln(&l.out, o)
			if l.observe != nil {
				l.observe(o)
			}
		},
		Read: func() ([]exercises.File, error) {
			return append([]exercises.File{{Name: "main.go", Text: []byte(l.file)}}, beside...), nil
		},
	}
	o.Files, _ = o.Read()
	var err error
	if l.run, err = live.Open(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.run.Close)
	return l
}

func (l *learner) enter(text string) *learner {
	l.t.Helper()
	if _, err := l.run.Enter(l.t.Context(), text); err != nil {
		l.t.Fatal(err)
	}
	return l
}

func (l *learner) save(file string) *learner {
	l.file = file
	return l.enter("")
}

// screen reads the module, and returns the pane with single spaces.
func (l *learner) screen() string {
	l.t.Helper()
	snapshot := Read(l.t.Context(), Simulation(l.run.Peek), l.snapshot)
	var err error
	if l.state, err = l.run.State(); err != nil {
		l.t.Fatal(err)
	}
	l.Update(snapshot, l.state)
	shown := runview.New(runview.Live)
	shown.Load(runview.LiveTravel(l.state), nil, "")
	return strings.Join(strings.Fields(ansi.Strip(strings.Join(l.Render(300, 100, shown, false), "\n"))), " ")
}

func (l *learner) sees(texts ...string) *learner {
	l.t.Helper()
	screen := l.screen()
	for _, text := range texts {
		if !strings.Contains(screen, text) {
			l.t.Fatalf("%q is not in the pane:\n%s\n%s", text, screen, &l.out)
		}
	}
	return l
}

func (l *learner) selects(user int, text string) {
	l.t.Helper()
	if s := l.sides[user]; !strings.Contains(s.rows[s.cursor].text, text) {
		l.t.Errorf("%s is selected, want %s", s.rows[s.cursor].text, text)
	}
}

const alice, bob = 0, 1

// act chooses an action of the first row that contains a text.
func (l *learner) act(user int, rowText, label, text string) *learner {
	l.t.Helper()
	l.sees(rowText)
	l.side = user
	l.sides[user].cursor = slices.IndexFunc(l.sides[user].rows, func(r row) bool { return strings.Contains(r.text, rowText) })
	input := l.Enter()
	if l.Choosing() {
		l.choice = slices.IndexFunc(l.menu, func(a action) bool { return a.label == label })
		input = l.Enter()
	}
	if l.Text != nil {
		l.Text = prompt.NewField(text)
		input = l.Enter()
	}
	return l.send(input)
}

func (l *learner) send(r *prompt.Request) *learner {
	l.t.Helper()
	if r == nil {
		return l
	}
	l.observe = r.Observe
	defer func() { l.observe = nil }()
	return l.enter(r.Text)
}

func (l *learner) signUp() *learner {
	l.t.Helper()
	return l.act(alice, "+ sign up", "", "Alice").act(bob, "+ sign up", "", "Bob")
}

func TestEveryAction(t *testing.T) {
	l := open(t, solution(t, "analytics", "Username, Name string", "Name, Username string")).sees("nothing counted")
	l.act(alice, "+ sign up", "", "Al").act(bob, "+ sign up", "", "Bob").act(bob, "Bob", "sign up again", "Eve")
	l.sees("! User already exists").enter("undo")
	l.act(alice, "Al", "edit name", "Alice").act(alice, "Alice", "edit location", "Oslo").sees("Alice · Oslo Bob")
	l.act(alice, "+ list", "", "Home").act(alice, "Home", "share with bob", "").sees("Home alice, bob Home alice, bob")
	l.act(alice, "+ item", "", "milk").act(bob, "+ item", "", "egg").act(bob, "milk", "complete", "")
	l.act(alice, "egg", "edit", "eggs").act(alice, "eggs", "move up", "").sees("[ ] eggs [ ] eggs [x] milk [x] milk")
	l.selects(alice, "eggs")
	l.act(bob, "eggs", "move down", "").act(bob, "milk", "reopen", "").sees("[ ] milk [ ] eggs")
	l.act(bob, "milk", "delete", "").act(alice, "Home", "remove", "").sees("+ list Home bob [ ] eggs + item")
	l.sees("AddTodo 2, CreateList 1, DeleteTodo 1, EditTodo 3, MoveTodo 2, RemoveList 1")
}

func TestActivityCountsAnAddedCommand(t *testing.T) {
	const counts = "MapSchema(String, Long)"
	for _, schema := range []string{counts, counts + ".Subindexed()", "Object", `FixedKeys{"SetDue": Long}`} {
		file := solution(t, "analytics", counts, schema, "On(AddTodo{}", `On(SetDue{}, Keys("*listID")), On(AddTodo{}`)
		l := open(t, file+"type SetDue struct{ ListID UUIDValue }")
		l.enter("append *listDepot SetDue{}").sees("minutes: SetDue 1")
	}
}

func TestTextStaysText(t *testing.T) {
	l := open(t, solution(t, "remove-list")).signUp().act(alice, "+ list", "", "Home").sees("Home")
	name := l.state.Names.Names()[0]
	id, _ := l.state.Names.Lookup(name)
	for _, text := range []string{
		`"}); panic("x`, `a\`, `\" ` + id.String(), "two\nlines", "\x1b]0;title\a", "*content", "$$lists", "%f", name,
		id.String(), "`", "it's", "NewUUID()", "a --pkey b", "x &", "// {", "日本語", "(local-select> x)",
	} {
		l.act(alice, "+ item", "", text).sees("[ ] " + show(text) + " + item")
	}
}

func TestMistakesInTheModule(t *testing.T) {
	suite.OnlyMedium(t)
	with := func(oldNew ...string) string { return solution(t, "remove-list", oldNew...) }
	l := open(t, with()+"}").sees("cannot read", "main.go:").save(solution(t, "create-list")).signUp()
	l.act(alice, "+ list", "", "Home").act(alice, "+ item", "", "milk").act(alice, "Home", "share with bob", "")
	l.sees("ShareList handler is still empty", "exercise share-list")
	l.save(with(`HashPartition("*toUsername"),`, "")).sees("Home alice, bob + list")
	l.save(with()).sees("[ ] milk [ ] milk").enter("undo").sees("Home alice + list")
	l.save(with()+"}").sees("previous code", "milk")
	l.save(with(`TermVal("*item")`, `TermVal("*content")`)).sees("A record has failed: main.go:")
	l.save(with(`TermVal("*item")`, `TermVal("*content")`, "ClassOf(TodoItem{})", "String")).sees(`"milk" is not an item`)
	l.save(with(`HashBy("listID")`, `Random, Global`)).sees("does not find it in $$lists")
	l.save(with(`"lists"`, `"listIDs"`)).sees(`$$profiles have no field "lists"`)
	l.save(with("$$lists", "$$all")).sees("no PState $$lists")
	l.save(with(`"TodoAppModule"`, `"Mine"`)).sees("cannot read TodoAppModule")
}

func TestEmptyHandlers(t *testing.T) {
	const (
		branch = `On(ShareList{}, Keys("*username", "*listID", "*toUsername")`
		source = `s.Source("*userDepot", "*command", `
		next   = "// Commands that start on the list's task."
		work   = `HashPartition("x")`
	)
	for _, c := range []struct {
		old, now string
		empty    bool
	}{
		{branch + "),", "", true},
		{branch, branch + ", Do(Do())", true},
		{source, source + `ops.Println("*command"), `, true},
		{branch, branch + ", Filter(false)", false},
		{branch, "Default(" + work, false},
		{source, source + `If(ops.Eq(ops.TypeName("*command"), "ShareList"), ` + work + "), ", false},
		{next, `topologies.Stream("other").Source("*userDepot", "*c", SubSource("*c", ` + branch + ", " + work + ")))", false},
	} {
		l := open(t, solution(t, "create-list", c.old, c.now)).sees("+ list")
		if note := shareList.emptyNote(l.snapshot.program, ""); (note != "") != c.empty {
			t.Errorf("with %s, the note is %q", c.now, note)
		}
	}
}

func TestReadsAreBounded(t *testing.T) {
	suite.OnlyMedium(t)
	l := open(t, solution(t, "remove-list")).signUp().enter(`d := c.Depot("TodoAppModule", "*listDepot")
		for range 300 { d.Append(ctx, CreateList{NewUUID(), "alice", "old"}) }
		big := NewUUID()
		d.Append(ctx, CreateList{big, "bob", "big"})
		for i := range 200 { d.Append(ctx, AddTodo{big, NewUUID(), fmt.Sprint("item", i)}) }
		for i := range 9 { c.Depot("TodoAppModule", "*userDepot").Append(ctx, ShareList{"bob", big, fmt.Sprint("u", i)}) }`)
	l.act(alice, "+ list", "", "newest").sees("291 lists not shown", "newest", "item49 … 150 items not shown", "u2, 6 more")
	l.act(bob, "item0", "delete", "").sees("item50 … 149 items")
	l.act(bob, "149 items", "", "").sees("50 earlier items", "item51 ", "item100 … 99 items")
	l.act(bob, "item52", "move down", "").act(bob, "item100", "move up", "").sees("item100 [ ] item99 …")
	l.act(bob, "+ item", "", "last").sees("150 earlier items", "item199 [ ] last + item")
	l.act(bob, "150 earlier", "", "").sees("100 earlier items", "item150 … 50 items")
	l.act(bob, "item150", "move down", "").sees("item151 [ ] item150 … 49 items").selects(bob, "item150")
	l.act(bob, "item102", "move up", "").sees("100 earlier items").selects(bob, "item102")
	l.act(alice, "newest", "share with bob", "").sees("newest alice, bob").selects(bob, "newest")
}

func TestListsAreInOrderOfCreation(t *testing.T) {
	l := open(t, solution(t, "remove-list")).signUp()
	var want []string
	for i := range 23 {
		name := fmt.Sprint("list", i)
		want = append(want, name+" alice + item")
		if i%7 == 6 {
			l.enter("wait 1s")
		}
		if i%3 == 2 {
			l.enter(fmt.Sprintf(`append CreateList{NewUUID(), "alice", %q}`, name))
		} else {
			l.act(alice, "+ list", "", name)
		}
	}
	for _, page := range [][]string{want[13:], want[3:13], want[:3], want[13:]} {
		l.sees(strings.Join(page, " ")+" + list").act(alice, "lists not shown", "", "")
	}
	l.act(alice, "+ list", "", "newest").sees("newest alice + item + list")
}

func TestEmptyAppOffersLoad(t *testing.T) {
	l := open(t, string(exercises.All().Find("edit-todo").Solution)).act(alice, "+ load", "", "")
	l.Exercise = "move-todo"
	l.act(bob, "eggs", "move up", "").sees("Write it and save").enter("undo").enter("undo").sees("+ load")
}

func TestListNames(t *testing.T) {
	l := open(t, solution(t, "create-list")).signUp().act(alice, "+ list", "", " ")
	if l.sees("Alice Bob + list + list"); l.Text == nil {
		t.Error("a blank name has closed the field")
	}
	l.Cancel()
	l.act(alice, "+ list", "", strings.Repeat("x", 200)).sees("x… alice").enter("undo")
	if !strings.Contains(l.out.String(), "Removed append *listDepot CreateList{ListID: id") {
		t.Errorf("undo does not name the ID:\n%s", &l.out)
	}
}

// The journal of a long run loses its start, and is renumbered.
func TestRetriesAreReportedInALongRun(t *testing.T) {
	suite.OnlyMedium(t)
	l := open(t, solution(t, "create-list")).signUp()
	for l.screen(); l.state.Base == 0; l.screen() {
		l.enter(`for range 300 { c.Depot("TodoAppModule", "*listDepot").Append(ctx, CreateList{NewUUID(), "x", ""}) }`)
	}
	l.enter("lose").act(alice, "+ list", "", "Work").enter("wait")
	l.enter("crash 2\ncrash 3").act(alice, "+ list", "", "Home")
	if !strings.Contains(l.out.String(), "wrote again") {
		t.Errorf("no retry after a crash:\n%s", &l.out)
	}
	if !strings.Contains(l.out.String(), "retried: task") || strings.Contains(l.screen(), "has failed") {
		t.Errorf("no retry after a lost hop:\n%s", &l.out)
	}
}

func TestPendingCrashNamesItsTask(t *testing.T) {
	l := open(t, solution(t, "add-todo")).signUp().act(alice, "+ list", "", "Home").enter("crash").act(alice, "+ item", "", "milk")
	if !strings.Contains(l.out.String(), "It will crash task 1.") {
		t.Error(l.out.String())
	}
}

func TestResolvedFailureIsNotReported(t *testing.T) {
	l := open(t, solution(t, "create-list")).signUp().enter("lose").act(alice, "+ list", "", "Home").enter("wait").sees("Home")
	shown := runview.New(runview.Live)
	shown.Load(runview.LiveTravel(l.state), nil, "")
	for pos := range shown.Travel.Limit + 1 {
		shown.GoTo(pos)
		if notes := l.notes(shown); notes != nil {
			t.Errorf("at %d: %q", pos, notes)
		}
	}
}

func TestReadsLeaveTheSimulationAlone(t *testing.T) {
	record := func(reads bool) string {
		l := open(t, solution(t, "analytics"))
		for _, input := range []string{
			"id := NewUUID()", "crash", `append CreateList{id, "alice", "Home"}`, "wait", "lose",
			`append ShareList{"alice", id, "bob"}`, "wait", `append AddTodo{id, NewUUID(), "milk"}`,
		} {
			if reads {
				l.screen()
			}
			l.enter(input)
		}
		l.sees("[ ] milk [ ] milk")
		for _, e := range l.state.Entries {
			l.out.Write(journal.Encode(nil, e))
		}
		return l.out.String()
	}
	if record(true) != record(false) {
		t.Error("the reads have changed the transcript or the journal")
	}
}

func TestEachCommandHasAnExercise(t *testing.T) {
	for _, c := range commands {
		if !slices.ContainsFunc(exercises.All().Exercises, func(e *exercises.Exercise) bool { return e.Handler == c.name }) {
			t.Errorf("no exercise has the handler %s", c.name)
		}
	}
}

func TestNamelessProfileCanBeNamed(t *testing.T) {
	l := open(t, solution(t, "remove-list", `Key("*username", "createdAtMillis")`, `Key("*username")`))
	l.enter(`append CreateList{NewUUID(), "bob", "Work"}`).act(bob, "+ sign up", "sign up", "Bob").sees("! User already exists")
	l.act(bob, "+ sign up", "edit name", "Bob").act(bob, "+ list", "", "Home").sees("Work bob", "Home bob")
}

func TestExtraFields(t *testing.T) {
	l := open(t, solution(t, "remove-list", "Completed bool", "Completed bool\nDue string\nTags []string\nRank any"))
	l.enter("home, milk := NewUUID(), NewUUID()")
	l.enter(`append CreateList{home, "bob", "Home"}`).enter(`append AddTodo{home, milk, "milk"}`).sees("milk + item")
	l.enter(`append EditTodo{home, milk, "due", "Jan 5"}`).sees("milk due: Jan 5 + item")
	l.enter(`append EditTodo{home, milk, "due", "\x1b[2J"}`).enter(`append EditTodo{home, milk, "rank", 0}`)
	l.sees(`milk due: "\x1b[2J" rank: 0 + item`)
}

func TestClickInAScrolledSide(t *testing.T) {
	l := open(t, solution(t, "remove-list")).signUp().act(bob, "+ list", "", "Home")
	for i := range 9 {
		l.act(bob, "+ item", "", fmt.Sprint("item", i))
	}
	l.sees("item8").SwitchUser()
	lineOf := func(text string) int {
		lines := l.Render(80, 6, runview.New(runview.Live), true)
		return slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, text) })
	}
	y := lineOf("item7")
	l.send(l.Click(45, y))
	if got := lineOf("item7"); got != y {
		t.Errorf("the click has moved the item from line %d to %d", y, got)
	}
	l.sees("[ ] item6 [x] item7 [ ] item8").selects(bob, "item7")
}

func TestStoppedReplayIsNamed(t *testing.T) {
	l := open(t, solution(t, "remove-list")).signUp()
	l.state.Stale, l.state.ReplayStopped = true, true
	l.Update(l.snapshot, l.state)
	if notes := l.notes(runview.New(runview.Live)); len(notes) != 1 || !strings.Contains(notes[0], "Enter replay") {
		t.Errorf("got %q, want the advice to enter replay", notes)
	}
}

func TestSilentProfileOffersNoSignUp(t *testing.T) {
	e := entry{profiles, users[0]}
	s := &Snapshot{reads: map[entry]*read{e: {entry: e, err: errNoAnswer}}}
	if rows := s.rows(0, nil); len(rows) != 1 || !strings.Contains(rows[0].text, "no answer") {
		t.Errorf("got %+v", rows)
	}
}

func TestShortLanesCountHiddenWrites(t *testing.T) {
	const module = `package main
import . "github.com/ramaworkshop/ramaworkshop/rama"
var App = Module("App", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	s := topologies.Stream("s")
	s.DeclarePState("$$p", MapSchema(String, MapSchema(String, String)))
	write := func(key string) Stmt { return LocalTransform("$$p", Key("k", key), TermVal("*v")) }
	s.Source("*in", "*v", write("a"), write("b"), write("c"))
})`
	l := open(t, module).enter(`append "a value that is too wide for a box"`)
	l.screen()
	shown := runview.New(runview.Live)
	shown.Load(runview.LiveTravel(l.state), nil, "")
	pane := ansi.Strip(strings.Join(shown.Partitions.Render(78, 4, shown.Travel), "\n"))
	if strings.Count(pane, "$$p[") != 2 || !strings.Contains(pane, " +1") {
		t.Errorf("want two of the three writes and a count:\n%s", pane)
	}
}
