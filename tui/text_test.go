package tui

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"unicode"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// echoModule stores each record under itself.
const echoModule = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Echo = Module("Echo", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$p", MapSchema(String, String))
	s.Source("*in", "*v", HashPartition("*v"), LocalTransform("$$p", Key("*v"), TermVal("*v")))
})
`

// TestTextStaysAsItIs checks that a typed or pasted string is stored, found, shown and copied unchanged.
// TestBrowserShowsText in cmd/ramaworkshop does the same for the web UI.
func TestTextStaysAsItIs(t *testing.T) {
	t.Parallel()
	seed, _ := strconv.Atoi(os.Getenv("RAPID_SEED"))
	texts := valuetest.Texts(suite.Few(t, 0, suite.Size(8, 300)), seed)
	for view, check := range map[string]func(*testing.T, []string){
		"app": checkAppTexts, "panes": checkPaneTexts, "plain": checkPlainTexts, "searches": checkSearchTexts,
	} {
		t.Run(view, func(t *testing.T) {
			t.Parallel()
			check(t, texts)
		})
	}
}

// checkAppTexts enters each text as a name through a terminal, and then edits it.
func checkAppTexts(t *testing.T, texts []string) {
	var frame atomic.Value // the terminal emulator has no wide or joined characters
	d := startLive(t, 200, 50, func(o *Options) { o.OnFrame = func(text string) { frame.Store(text) } })
	shows := func(text string) {
		t.Helper()
		if !d.poll(func() bool { return strings.Contains(frame.Load().(string), text) }) {
			t.Fatalf("%q is not in\n%s", text, frame.Load())
		}
	}
	isStored := func(name string) {
		t.Helper()
		shows(`"name", ` + strconv.Quote(name) + "}")
		shows("▸ " + brief.Unquoted(name, 100) + "  ")
	}
	d.open("exercise:remove-list").press("A").sees("▸ + sign up").press("enter", "Al", "enter").sees("▸ Al ")
	for i, text := range texts {
		keys := text
		if i%2 == 0 || strings.ContainsFunc(text, unicode.IsControl) {
			keys = "\x1b[200~" + text + "\x1b[201~"
		}
		const ctrlU, ctrlA = "\x15", "\x01"
		d.press("enter", "right", "enter", ctrlU, keys, "enter")
		isStored(text)
		d.press("enter", "right", "enter", "x", "left", "y", ctrlA, "z", "enter")
		isStored("z" + text + "yx")
	}
	if strings.ContainsAny(d.wrote(), "\x03\x7f\u009b\u202e") {
		t.Error("a control character has reached the terminal")
	}
}

// echoRun returns a function that shows the end of a new run of echoModule with some inputs.
func echoRun(t *testing.T, h *harness) func(inputs ...string) {
	run, err := live.Open(t.Context(), live.Options{
		Files: []exercises.File{{Name: "main.go", Text: []byte(echoModule)}}, Simulated: true, Emit: func(live.Output) {},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(run.Close)
	return func(inputs ...string) {
		for _, input := range append([]string{"reset"}, inputs...) {
			if _, err := run.Enter(t.Context(), input); err != nil {
				t.Fatal(err)
			}
		}
		state, err := run.State()
		if err != nil {
			t.Fatal(err)
		}
		h.openRecording().record(runview.LiveTravel(state), stepper.NewSourceFile("main.go", echoModule), "")
		h.send(nil)
	}
}

func (h *harness) paste(text string) *harness {
	h.t.Helper()
	h.send(tea.PasteMsg{Content: text})
	h.fits()
	if strings.ContainsFunc(strings.ReplaceAll(h.text(), "\n", ""), value.IsControl) {
		h.t.Fatalf("after pasting %q, the frame has a control character: %q", text, h.text())
	}
	return h
}

func (h *harness) copies(what, want string) *harness {
	h.t.Helper()
	if got := fmt.Sprint(h.model.press(keyPress("y"))()); got != want || !strings.Contains(h.notice, "copy "+what+":") {
		h.t.Fatalf("copied %q with the notice %q, want %s %q", got, h.notice, what, want)
	}
	return h
}

func checkPaneTexts(t *testing.T, texts []string) {
	h := newHarness(t, 110, 50)
	show := echoRun(t, h)
	for _, text := range texts {
		q, collapsed := strconv.Quote(text), strconv.Quote(strings.Join(strings.Fields(text), " "))
		show("append "+collapsed, "append "+q, "select Key(Lit("+q+"))")
		h.press("2").has(q + ":")
		for _, typed := range []string{text, q} {
			h.press("/").paste(typed).press("enter").has("▸  "+q).copies("the value", q).press("esc")
			h.press("3", "/").paste(typed).has("appended: "+q, "Key("+q+")", "$$p › "+q).press("esc", "2")
		}
		h.press("/").paste(q).press("enter", "v").has("History of $$p[" + q + "]")
		h.press("/").paste(text).has("History of $$p["+q+"]", "wrote "+q).press("esc", "esc")
	}
}

func checkPlainTexts(t *testing.T, texts []string) {
	f, env := newFolder(t)
	if err := os.WriteFile(f.File(f.Catalog.Find(countsID)), []byte(echoModule), 0o644); err != nil {
		t.Fatal(err)
	}
	lines := []string{"open " + countsID}
	for _, text := range texts {
		q := strconv.Quote(text)
		lines = append(lines, "prompt", "reset", "append "+q, "select Key(Lit("+q+"))", "exit",
			"pstates", "partitions", "journal 20", "browse $$p", "browse $$p "+q, "history $$p "+q)
	}
	var out locked
	in := strings.NewReader(strings.Join(lines, "\n"))
	o := Options{Folder: f, Grader: &fakeGrader{}, Env: env, Plain: true, In: in, Out: &out, Console: realConsoles()}
	if err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	parts := strings.Split(out.String(), "Type append, select")
	for i, text := range texts {
		q, got := strconv.Quote(text), parts[i+1]
		for _, form := range []string{
			"appended: Q", "$$p at Q: nil to Q", "at Key(Q): Q", "{Q: Q}", "#0: Q, processed",
			"*v = Q to task", "History of $$p[Q]", "wrote Q",
		} {
			if want := strings.ReplaceAll(form, "Q", q); !strings.Contains(got, want) {
				t.Fatalf("%s is not in\n%s", want, got)
			}
		}
		if strings.Count(got, q+": "+q+" on task")+strings.Count(got, "$$p["+q+"] on task") != 2 { // a long value is opened
			t.Fatalf("browse has not both listed and found %s:\n%s", q, got)
		}
		if strings.ContainsAny(strings.ReplaceAll(got, q, ""), "→›·×") {
			t.Fatalf("a symbol is outside the string %s:\n%s", q, got)
		}
	}
}

// checkSearchTexts pastes into the fields that search the course, which repeat their text elsewhere on the screen.
func checkSearchTexts(t *testing.T, texts []string) {
	h := newHarness(t, 80, 24)
	for _, item := range []string{"", "lesson:hops"} {
		if item != "" {
			h.workshop.openItem(h.workshop.Course.Find(item))
		}
		for _, text := range append([]string{"\x1b]0;title\a\x1b[2J"}, texts...) {
			if h.press("/").paste(text); h.filter.String() != text {
				t.Errorf("the search has %q, want %q", h.filter, text)
			}
			if h.press("esc", ":").paste(text); !h.palette.open || h.palette.input.String() != text {
				t.Errorf("the palette has %q, want %q", h.palette.input, text)
			}
			h.press("esc")
		}
	}
	h.press("b", "/").paste(" depot\r\n partition\n").press("enter").has("matches for “depot partition”")
}

func TestCopyOfALongString(t *testing.T) {
	t.Parallel()
	h, text := newHarness(t, 80, 24), strings.Repeat("a  b", 3000)
	echoRun(t, h)("append " + strconv.Quote(text))
	h.press("2", "/", "a", "enter").copies("a part of the value", strconv.Quote(text[:400])+"… (more bytes)")
	h.press("enter", "down").copies("the value", strconv.Quote(text))
}

func TestRedraw(t *testing.T) {
	t.Parallel()
	for name, p := range places(t) {
		if p.find("ctrl+l", p.scope) == nil {
			t.Errorf("%s has no key ctrl+l", name)
		}
	}
	d := start(t, 80, 24, nil).sees("q quit")
	_, _ = io.WriteString(d, "\x1b7\x1b[20;5HSTRAY\x1b8")
	d.press("\x0c").misses("STRAY").sees("q quit")

	d, _ = startPrompt(t, 60, 16)
	d.sees(">").press("1 + 2", "enter", "f(", "enter", "3").sees("> 1 + 2\n> f(\n.     3")
	d.press("\x0c").misses("1 + 2").sees("> f(\n.     3")
}

func TestOpenLineIsWrappedAsTheTerminalMeasures(t *testing.T) {
	m := &promptModel{openLine: strings.Repeat("👩\u200d💻 ", 20), size: tea.WindowSizeMsg{Width: 40, Height: 20}}
	for row := range strings.Lines(m.View().Content) {
		if draw.Width(row) > 40 {
			t.Errorf("%q has %d cells", row, draw.Width(row))
		}
	}
}

// BenchmarkFieldKey measures a key in a search, including the frame.
func BenchmarkFieldKey(b *testing.B) {
	for _, size := range []int{16, 64 << 10} {
		for name, keys := range map[string][]string{"palette": {":"}, "journal": {"3", "/"}, "inspector": {"2", "/"}} {
			b.Run(fmt.Sprintf("%s/bytes=%d", name, size), func(b *testing.B) {
				m := newModel(newSettings(nil, "", true, true), &jobs{ctx: b.Context()})
				s := newRecordingScreen(m.window, subject.NewRecording("", "", nil, nil, nil))
				m.open(s)
				s.Load(stepper.NewTravel(tuitest.Journal(4)), stepper.NewSourceFile("main.go", ""), "")
				s.GoTo(1)
				for _, key := range keys {
					m.Update(keyPress(key))
				}
				m.typing()(tea.PasteMsg{Content: strings.Repeat("abc defg", size/8)})
				for i := 0; b.Loop(); i++ {
					m.Update(keyPress([]string{"x", "backspace"}[i%2]))
				}
			})
		}
	}
}
