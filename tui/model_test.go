package tui

import (
	"context"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// harness runs a model without a terminal and without time: commands are done where they arise.
type harness struct {
	t testing.TB
	*model
	workshop *workshopUI
	grader   *fakeGrader
	quit     bool
	copied   string
}

func newHarness(t testing.TB, w, h int) *harness {
	t.Helper()
	f, env := newFolder(t)
	set := newSettings(env, "vim", false, false)
	set.later = func(time.Duration, func(time.Time) tea.Msg) tea.Cmd { return nil }
	grader := &fakeGrader{hold: make(chan struct{})}
	session := grading.NewSession(t.Context(), grading.Config{Folder: f, Grader: grader, Interactive: true})
	t.Cleanup(session.Close)
	ws, err := subject.NewWorkshop(session, env)
	if err != nil {
		t.Fatal(err)
	}
	m := newModel(set, &jobs{ctx: t.Context()})
	hs := &harness{t: t, model: m, workshop: newWorkshopUI(m.window, ws, noCluster{}), grader: grader}
	hs.send(tea.ColorProfileMsg{Profile: colorprofile.ANSI}, tea.WindowSizeMsg{Width: w, Height: h})
	return hs
}

// noCluster is a cluster that does not exist, and whose watches end at once.
type noCluster struct{ clusterview.Cluster }

func (noCluster) Exists() bool                                                         { return false }
func (noCluster) Watch(context.Context, clusterview.Depth, func(clusterview.Snapshot)) {}
func (noCluster) WatchModule(context.Context, string, <-chan clusterview.Lanes, func(clusterview.Sample)) {
}

// send delivers messages, and after each the events of the gradings that it has started.
func (h *harness) send(msgs ...tea.Msg) {
	for _, msg := range msgs {
		h.deliver(msg)
		h.report(slices.Collect(h.workshop.Session.Settle())...)
	}
}

func (h *harness) deliver(msg tea.Msg) {
	_, cmd := h.Update(msg)
	h.run(cmd)
}

// apply makes a change as a message would.
func (h *harness) apply(change applyMsg) *harness {
	h.send(change)
	return h
}

func (h *harness) report(events ...grading.Event) {
	for _, ev := range events {
		h.deliver(applyMsg(func() tea.Cmd { return h.workshop.handle(ev) }))
	}
}

// graded reports another verdict on the open exercise's files.
func (h *harness) graded(v *exercises.Verdict, cause grading.Cause) {
	ev := grading.Event{Kind: grading.Verdict, Exercise: h.exercise().Exercise, State: h.exercise().Attempt.State}
	ev.Result.Verdict, ev.Cause, ev.Grading = v, cause, false
	h.report(ev)
}

// is reports whether the open screen has the type S.
func is[S screen](h *harness) bool {
	_, ok := h.screen.(S)
	return ok
}

func (h *harness) exercise() *subject.Exercise { return h.workshop.exercise.exercise }
func (h *harness) lesson() *lessonScreen       { return h.screen.(*lessonScreen) }

// bench returns the workbench of the open screen, or nil.
func (h *harness) bench() *workbench {
	switch s := h.screen.(type) {
	case *exerciseScreen:
		return s.workbench
	case *projectScreen:
		return s.workbench
	case *recordingScreen:
		return s.workbench
	case *lessonScreen:
		return s.bench
	}
	return nil
}

// record replaces the recorded run, and shows it.
func (h *harness) record(t *stepper.Travel, s *stepper.SourceFile, output string) {
	h.bench().recorded.Load(t, s, output)
	h.bench().showRecorded()
}

// openRecording opens the stepper on an empty run.
func (h *harness) openRecording() *harness {
	h.window.open(newRecordingScreen(h.window, subject.NewRecording("", "", nil, nil, nil)))
	return h
}

func (h *harness) openProject(p Project, files []exercises.File) *projectScreen {
	s := newProjectScreen(h.window, subject.NewProject(p, files, nil))
	h.window.open(s)
	return s
}

func (h *harness) run(cmd tea.Cmd) {
	if cmd == nil {
		return
	}
	switch msg := cmd().(type) {
	case nil:
	case tea.BatchMsg:
		for _, c := range msg {
			h.run(c)
		}
	case tea.QuitMsg:
		h.quit = true
	default:
		h.deliver(msg)
	}
}

var keyCodes = map[string]rune{
	"enter": tea.KeyEnter, "esc": tea.KeyEscape, "tab": tea.KeyTab, "up": tea.KeyUp, "down": tea.KeyDown,
	"left": tea.KeyLeft, "right": tea.KeyRight, "pgup": tea.KeyPgUp, "pgdown": tea.KeyPgDown,
	"home": tea.KeyHome, "end": tea.KeyEnd, "backspace": tea.KeyBackspace,
}

func keyPress(name string) tea.KeyPressMsg {
	if c, ok := strings.CutPrefix(name, "ctrl+"); ok {
		return tea.KeyPressMsg{Code: rune(c[0]), Mod: tea.ModCtrl}
	}
	if name == "shift+tab" {
		return tea.KeyPressMsg{Code: tea.KeyTab, Mod: tea.ModShift}
	}
	if name == "space" {
		return tea.KeyPressMsg{Code: tea.KeySpace, Text: " "}
	}
	if c, ok := keyCodes[name]; ok {
		return tea.KeyPressMsg{Code: c}
	}
	return tea.KeyPressMsg{Code: []rune(name)[0], Text: name}
}

func (h *harness) press(keys ...string) *harness {
	for _, k := range keys {
		h.send(keyPress(k))
	}
	return h
}

// open opens an exercise.
func (h *harness) open(id string) *harness {
	return h.apply(func() tea.Cmd { return h.workshop.openItem(h.workshop.Course.Find("exercise:" + id)) })
}

func (h *harness) write(id, text string) *exercises.Exercise {
	h.t.Helper()
	e := h.workshop.Folder.Catalog.Find(id)
	if err := os.WriteFile(h.workshop.Folder.File(e), []byte(text), 0o644); err != nil {
		h.t.Fatal(err)
	}
	return e
}

// save writes an exercise's file and has it graded. Unlike edit, it leaves the focus where it is.
func (h *harness) save(id, text string) *harness {
	h.workshop.Session.Load(h.write(id, text))
	h.send(nil)
	return h
}

// edit writes an exercise's file and reports a save, as the watcher does.
func (h *harness) edit(id, text string) *harness {
	h.workshop.Session.Edited(h.write(id, text))
	h.send(nil)
	return h
}

func (h *harness) text() string { return ansi.Strip(h.content) }

func (h *harness) has(texts ...string) *harness {
	h.t.Helper()
	for _, s := range texts {
		if !strings.Contains(h.text(), s) {
			h.t.Fatalf("%q is not in\n%s", s, h.text())
		}
	}
	return h
}

func (h *harness) fits() {
	h.t.Helper()
	lines := strings.Split(h.content, "\n")
	if len(lines) != h.h {
		h.t.Fatalf("%d × %d: %d lines", h.w, h.h, len(lines))
	}
	for i, l := range lines {
		if n := draw.Width(l); n != h.w {
			h.t.Fatalf("%d × %d: line %d has %d cells: %q", h.w, h.h, i, n, ansi.Strip(l))
		}
		if s := ansi.Strip(l); strings.ContainsAny(s, "\t\r\x1b") {
			h.t.Fatalf("%d × %d: line %d moves the cursor: %q", h.w, h.h, i, s)
		}
	}
}

// scenes are screens worth drawing at every size.
var scenes = map[string]func(h *harness){
	"home":   func(*harness) {},
	"filter": func(h *harness) { h.press("/", "c", "o") },
	"help":   func(h *harness) { h.press("?") },
	"lesson": func(h *harness) { h.press("enter", "G") },
	"table": func(h *harness) {
		h.run(h.workshop.openItem(h.workshop.Course.Find("lesson:hops")))
		h.press("pgdown", "right")
	},
	"task":       func(h *harness) { h.open(countsID) },
	"verdict":    func(h *harness) { h.open(countsID).save(countsID, "x").press("2", "j", "j") },
	"broken":     func(h *harness) { h.open(countsID).save(countsID, "// grader: broken\n").press("2") },
	"partitions": func(h *harness) { h.open(countsID).save(countsID, solution(h)).press("3", "0", "}", ",", ",") },
	"task table": func(h *harness) { h.open(countsID).save(countsID, solution(h)).press("T", "0", "}", ",", ",") },
	"pstates":    func(h *harness) { h.open(countsID).save(countsID, solution(h)).press("4", "0", "}", "}") },
	"zoom":       func(h *harness) { h.open(countsID).press("5", "z") },
	"source":     func(h *harness) { h.open(countsID).press("6", "{") },
	"hint":       func(h *harness) { h.open(countsID).press("h", "h") },
	"solution":   func(h *harness) { h.open(countsID).press("s", "s") },
	"names":      func(h *harness) { h.press("W", "/", "n", "o", "n", "e") },
	"whole":      func(h *harness) { h.open(countsID).save(countsID, solution(h)).press("3", "0", "}", "enter") },
	"found":      func(h *harness) { h.press("/", "N", "o", "n", "e", "E") },
	"palette":    func(h *harness) { h.open(countsID).press(":", "s", "t") },
	"predict":    func(h *harness) { predictWords(h).press("a", "enter", "c", "enter", "right") },
	"trees": func(h *harness) {
		h.open(countsID).graded(treesVerdict(), grading.ByLoad)
		h.press("2", "j")
	},
	"wide": func(h *harness) {
		h.open(countsID)
		h.record(stepper.NewTravel(wideStory()), stepper.NewSourceFile("main.go", "package main\n\t\t// 漢字\n"), "a\tb\n")
		h.press("4")
	},
}

func solution(h *harness) string { return string(h.workshop.Folder.Catalog.Find(countsID).Solution) }

// At every size, whatever is shown, the window is filled exactly.
func TestEverySizeFits(t *testing.T) {
	for name, scene := range scenes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, 80, 24)
			scene(h)
			n, thinned := 0, suite.Few(t, 101, suite.Size(17, 1))
			for w := 20; w <= 200; w++ {
				for rows := 8; rows <= 60; rows++ {
					// A part of all sizes for each scene, and all of those that are near a border.
					border := w == minWidth || w == columnsWidth || rows == minHeight || rows == columnsHeight ||
						rows == stackedHeight || rows == tallHeight
					if n++; n%(23*thinned) != 0 && !(border && n%(5*thinned) == 0) {
						continue
					}
					h.send(tea.WindowSizeMsg{Width: w, Height: rows})
					h.fits()
				}
			}
		})
	}
}

// Parts of the layout stay within the window and do not lie over each other.
func TestLayout(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	h := newHarness(t, 80, 24)
	exercise := h.open(countsID).exercise().Panes()
	// A pane that no layout names shares the box of another one.
	extra := pane.Pane{ID: "Extra", Beside: pane.Journal}
	for _, c := range []arrangement{
		{panes: exercise, tiling: exerciseTiling}, {panes: exercise, tiling: projectTiling},
		{panes: exercise, tiling: clusterExerciseTiling}, {panes: append(pane.Run(1), extra), tiling: recordingTiling},
	} {
		for _, a := range []arrangement{{}, {zoom: true}, {asking: true}, {asking: true, below: stepper.MaxExplanation}} {
			a.panes, a.tiling = c.panes, c.tiling
			want := slices.Sorted(slices.Values(a.paneIDs()))
			for _, focus := range want {
				a.focus, a.shown, a.turns = focus, map[pane.ID]int{focus: 1}, 1
				for w := minWidth; w <= 200; w += suite.Size(4, 1) {
					for h := minHeight; h <= 60; h++ {
						f := layout(w, h, a)
						checkLayout(t, w, h, f, focus)
						var order []pane.ID
						for _, p := range f.panes {
							order = append(order, p.group...)
						}
						slices.Sort(order)
						if !slices.Equal(order, want) {
							t.Fatalf("%d × %d: the tabs are %v, want %v", w, h, order, want)
						}
					}
				}
			}
		}
	}
}

func checkLayout(t *testing.T, w, h int, f frame, focus pane.ID) {
	t.Helper()
	rs := append([]rect{f.head, f.tabs, f.strip, f.foot}, f.rules...)
	shown := false
	for _, p := range f.panes {
		rs = append(rs, p.rect)
		shown = shown || p.id == focus
		if in := p.inner(); in.w < 20 || in.h < 5 {
			t.Fatalf("%d × %d: %s has only %d × %d", w, h, string(p.id), in.w, in.h)
		}
	}
	left, right := w, 0
	for _, p := range f.panes {
		left, right = min(left, p.x), max(right, p.x+p.w)
	}
	if left != 0 || right != w {
		t.Fatalf("%d × %d: the panes have only the cells from %d to %d", w, h, left, right)
	}
	if !shown {
		t.Fatalf("%d × %d: the focused pane is not shown", w, h)
	}
	for i, r := range rs {
		if r.h == 0 {
			continue
		}
		if r.x < 0 || r.y < 0 || r.w <= 0 || r.x+r.w > w || r.y+r.h > h {
			t.Fatalf("%d × %d: %+v is outside", w, h, r)
		}
		for _, o := range rs[i+1:] {
			if o.h > 0 && r.x < o.x+o.w && o.x < r.x+r.w && r.y < o.y+o.h && o.y < r.y+r.h {
				t.Fatalf("%d × %d: %+v lies over %+v", w, h, r, o)
			}
		}
	}
}

// Every pane has a title that 80 columns have room for, and scrolls by keys.
func TestEveryPane(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	b := h.bench()
	b.addClusterPane()
	for _, p := range b.panes {
		b.turnTo(p.ID)
		if tabs := ansi.Strip(b.tabLine(80)); !strings.Contains(tabs, p.Title()) {
			t.Errorf("80 columns have no room for %q in %s", p.Title(), tabs)
		}
		if scrolls, keys := b.scrollOf(p.ID) != nil, b.scope()&scope.Panes != 0; !scrolls || !keys {
			t.Errorf("pane %s scrolls: %v, by keys: %v", p.ID, scrolls, keys)
		}
	}
}

// Whatever is pressed, nothing breaks and the window stays filled.
func TestAnyKeys(t *testing.T) {
	var keys []string
	seen := map[string]bool{"ctrl+z": true, "e": true, "E": true} // they leave the program
	for _, a := range allKeys(t) {
		for _, k := range a.keys {
			if !seen[k] {
				seen[k] = true
				keys = append(keys, k)
			}
		}
	}
	keys = append(keys, "backspace", "ä", "w", "enter", "enter", "esc", "3", "4", "5", "right", "right")
	for seed := range suite.Few(t, 1, suite.Size[uint64](2, 4)) {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			rng := rand.New(rand.NewPCG(seed, 1))
			h := newHarness(t, 80, 24)
			var pressed []string
			defer func() {
				if r := recover(); r != nil {
					t.Fatalf("after %v: %v", pressed[max(0, len(pressed)-30):], r)
				}
			}()
			for i := range suite.Size(250, 1500) {
				if i%250 == 0 {
					h.open(countsID)
				}
				k := keys[rng.IntN(len(keys))]
				pressed = append(pressed, k)
				h.press(k)
				h.fits()
				frame := h.content
				h.draw()
				if h.content != frame {
					t.Fatalf("after %v, drawing changed the state:\n%s\nbecame\n%s", pressed, ansi.Strip(frame), h.text())
				}
				if rng.IntN(40) == 0 {
					h.send(tea.WindowSizeMsg{Width: 50 + rng.IntN(120), Height: 12 + rng.IntN(40)})
				}
				if rng.IntN(10) == 0 {
					m := tea.Mouse{X: rng.IntN(h.w), Y: rng.IntN(h.h), Button: tea.MouseLeft}
					h.send(tea.MouseClickMsg(m))
					m.Button = tea.MouseWheelDown
					h.send(tea.MouseWheelMsg(m))
				}
			}
		})
	}
}

// Going back is folding less: at every position the panes show what going there from the start
// shows.
func TestTravel(t *testing.T) {
	t.Parallel()
	es := mendedVerdict().Journal
	there, back := stepper.NewTravel(es), stepper.NewTravel(es)
	there.GoTo(0)
	var forward []string
	see := func(tr *stepper.Travel) string {
		var v stepper.PartitionsView
		var p stepper.PStatesView
		p.ShowCurrent(tr)
		table := stepper.PartitionsView{Table: true}
		panes := slices.Concat(v.Render(80, 40, tr), table.Render(80, 40, tr), p.Render(80, 40, tr))
		return tr.Status() + strings.Join(panes, "\n")
	}
	for range len(es) + 1 {
		forward = append(forward, see(there))
		there.Step(1)
	}
	for n := len(es); n >= 0; n-- {
		if got := see(back); got != forward[n] {
			t.Fatalf("at %d: got\n%s\nwant\n%s", n, got, forward[n])
		}
		back.Step(-1)
	}
}

// Progress is read while it changes: the later reading counts.
func TestLaterProgressCounts(t *testing.T) {
	h := newHarness(t, 80, 24)
	old, _ := h.workshop.Session.Progress()
	later, _ := h.workshop.Session.Progress()
	later.Status = map[string]grade.Status{countsID: workshop.Passed}
	h.workshop.update(later)
	h.workshop.update(old)
	if h.workshop.Progress.Status[countsID] != workshop.Passed {
		t.Error("an older reading took the place of a later one")
	}
}

func TestPlayStops(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.press("3", "r")
	seq := h.bench().Playing
	if seq == 0 || h.bench().Travel.Pos != 0 {
		t.Fatalf("playing %d at %d", seq, h.bench().Travel.Pos)
	}
	h.send(playMsg{seq}, playMsg{seq}, playMsg{seq - 1})
	h.has("entry 2 of", "playing")
	h.press("space")
	h.send(playMsg{seq})
	if h.bench().Travel.Pos != 2 || h.bench().Playing != 0 {
		t.Error("it does not stop")
	}
	h.press("r").press("right")
	if h.bench().Playing != 0 {
		t.Error("a step does not end it")
	}
}

func TestMouse(t *testing.T) {
	h := newHarness(t, 120, 36).open(countsID)
	click := func(x, y int) { h.send(tea.MouseClickMsg{X: x, Y: y, Button: tea.MouseLeft}) }
	at := func(text string) (int, int) {
		t.Helper()
		for y, l := range strings.Split(h.text(), "\n") {
			if i := strings.Index(l, text); i >= 0 {
				return draw.Width(l[:i]), y
			}
		}
		t.Fatalf("%q is not in\n%s", text, h.text())
		return 0, 0
	}
	click(at("5 Journal"))
	if h.bench().focus != pane.Journal {
		t.Errorf("a click on a title focuses %s", string(h.bench().focus))
	}
	h.press("g")
	click(at("2 t14"))
	if h.bench().Travel.Pos != 2 {
		t.Errorf("a click on an entry goes to %d", h.bench().Travel.Pos)
	}
	_, strip := at("entry 2 of")
	click(60, strip-1)
	if got, all := h.bench().Travel.Pos, len(h.bench().Travel.All); got != all/2 && got != all/2+1 {
		t.Errorf("a click on the middle of the way goes to %d of %d", got, all)
	}
	click(0, strip-1)
	h.has("start of the run · ")
	click(at("3 Partitions"))
	h.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	click(at("6 Source"))
	if h.bench().focus != pane.Source {
		t.Errorf("a click on a tab focuses %s", string(h.bench().focus))
	}
	top := h.bench().Text.Top
	h.send(tea.MouseWheelMsg{X: 5, Y: 10, Button: tea.MouseWheelDown})
	if h.bench().Text.Top != top+wheelLines {
		t.Errorf("the wheel scrolled to %d", h.bench().Text.Top)
	}
	h.press("W", "/")
	click(1, 1)
	if h.press("a"); h.typing() != nil {
		t.Error("what lay over the screen is gone, and something is still typed into it")
	}
	h.press("M")
	if v := h.View(); v.MouseMode != tea.MouseModeNone {
		t.Error("the mouse is not left to the terminal")
	}
	h.press("esc")
	click(at("Ask the right task"))
	click(at("Ask the right task"))
	if !is[*lessonScreen](h) || h.lesson().reading.Lesson.ID != "routing" {
		t.Error("a click on what is selected does not open it")
	}
}

func TestJobsEnd(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	j := &jobs{ctx: ctx}
	began := make(chan struct{})
	job := j.do(func(ctx context.Context) tea.Msg {
		close(began)
		<-ctx.Done()
		return nil
	})
	go job()
	<-began
	cancel()
	j.wait()
	if msg := j.do(func(context.Context) tea.Msg { return 1 })(); msg != nil {
		t.Error("a job began after the end")
	}
}

// The load at a position is the same from whichever side one comes.
func TestLoadsGoBack(t *testing.T) {
	t.Parallel()
	es := mendedVerdict().Journal
	back := stepper.NewTravel(es)
	for n := len(es); n > 0; n-- {
		back.GoTo(n)
		got := back.Load(back.Module(""))
		there := stepper.NewTravel(es)
		there.GoTo(n)
		want := there.Load(there.Module(""))
		if got == nil || !reflect.DeepEqual(got, want) || got.DescribeSkew(nil) != want.DescribeSkew(nil) {
			t.Fatalf("at %d: %v, not %v", n, got, want)
		}
	}
}
