package tui

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// place is a state of a screen with the keys that it has.
type place struct {
	keymap
	scope scope.Set
}

func (p place) actions() []*action { return p.in(p.scope) }

// places returns all that a screen can be at a time.
func places(t *testing.T) map[string]place {
	h, out := newHarness(t, 80, 24), map[string]place{}
	add := func(scopes map[string]scope.Set) {
		for name, s := range scopes {
			out[name] = place{h.keys, s}
		}
	}
	addPanes := func(kind string) {
		b := h.bench()
		b.addClusterPane()
		for _, p := range b.panes {
			b.focus = p.ID
			out[kind+" "+string(p.ID)] = place{h.keys, h.scope()}
		}
	}
	add(map[string]scope.Set{
		"home": scope.Home | scope.Screen, "palette": scope.Palette, "filter": scope.Filter, "small": scope.Small,
		"help": scope.Overlay | scope.Help, "notes": scope.Overlay | scope.Notes, "names": scope.Overlay | scope.Names,
		"whole": scope.Overlay | scope.Whole,
	})
	h.workshop.tour.open()
	add(map[string]scope.Set{"tour": scope.Tour, "name": scope.TourName})
	h.workshop.openItem(h.workshop.Course.Find("lesson:hops"))
	add(map[string]scope.Set{
		"lesson": scope.Lesson | scope.Screen, "marked": scope.Marked | scope.Screen, "marking": scope.Filter | scope.Marking,
		"editing": scope.Sample, "lesson with a question": scope.Question | scope.Lesson | scope.Screen,
	})
	h.lesson().runSample() // the command is dropped, so no process starts
	addPanes("sample")
	out["lesson with a run"] = out["sample Exercise"]
	delete(out, "sample Exercise")
	h.open("share-list")
	add(map[string]scope.Set{
		"app menu": scope.AppMenu, "app text": scope.AppText,
		"predict": scope.Predict, "prompt": scope.Repl, "hints": scope.Overlay | scope.Hints,
		"solution": scope.Overlay | scope.Solution, "faults": scope.Overlay | scope.Faults,
		"futures": scope.Overlay | scope.Futures, "summary": scope.Overlay | scope.Notes | scope.Summary,
	})
	addPanes("exercise")
	h.bench().choosing = true
	addPanes("finale")
	h.openProject(Project{}, []exercises.File{{Name: "main.go"}})
	addPanes("project")
	h.openRecording()
	addPanes("step")
	return out
}

// allKeys returns each action of any screen once.
func allKeys(t *testing.T) keymap {
	all := places(t)
	var k keymap
	for _, name := range []string{"exercise Verdict", "step Source", "project Verdict", "home", "lesson", "tour"} {
		for _, a := range all[name].keymap {
			if !slices.ContainsFunc(k, func(b *action) bool { return a.id == b.id }) {
				k = append(k, a)
			}
		}
	}
	return newKeymap(k)
}

// A key means one thing at a time, and everything says what it does.
func TestKeymap(t *testing.T) {
	k := allKeys(t)
	for _, a := range k {
		if a.long == "" || !slices.Contains(sections, a.section) || len(a.keys) == 0 || a.in == 0 || a.do == nil {
			t.Errorf("%s is not complete", a.id)
		}
		if strings.HasSuffix(a.long, ".") || draw.Width(a.long) > 74 {
			t.Errorf("%s: %q is no short phrase", a.id, a.long)
		}
	}
	reached := map[string]bool{}
	for name, p := range places(t) {
		seen, ids, s := map[string]string{}, map[string]bool{}, p.scope
		for _, a := range p.actions() {
			if ids[a.id] {
				t.Errorf("%s has two actions %s", name, a.id)
			}
			ids[a.id], reached[a.id] = true, true
			for _, key := range a.keys {
				if other, ok := seen[key]; ok {
					t.Errorf("on %s %s is both %s and %s", name, key, other, a.id)
				}
				seen[key] = a.id
			}
		}
		if s != scope.Small && s&scope.Overlay == 0 && seen["ctrl+c"] == "" || s == scope.Small && seen["q"] == "" {
			t.Errorf("%s cannot be quit", name)
		}
	}
	for _, a := range k {
		if !reached[a.id] {
			t.Errorf("%s is on no screen", a.id)
		}
	}
}

// A digit is a key exactly where there is a pane of that number.
func TestPaneKeys(t *testing.T) {
	for name, p := range places(t) {
		k, s := p.keymap, p.scope
		first, want := 0, 0
		switch kind, _, _ := strings.Cut(name, " "); kind {
		case "lesson": // those of its running sample
			first, want = 2, 6
		case "sample":
			want = 6
		case "step":
			want = len(pane.OfRun)
		case "exercise", "finale", "project":
			want = 8
		}
		for i, n := range []int{1, 2, 3, 4, 5, 6, 7, 9} { // 8 opens the prompt
			if a := k.find(strconv.Itoa(n), s); (a != nil) != (first <= i && i < want) {
				t.Errorf("%s has %d panes; the key %d: %v", name, want, n, a != nil)
			}
		}
	}
}

// The help of every screen shows all of its keys; the footer shows a part of them, and the way to
// the others.
func TestHelpIsComplete(t *testing.T) {
	for name, p := range places(t) {
		k, s := p.keymap, p.scope
		help := tuitest.PlainLines(helpLines(k, s, 76))
		for _, a := range k.in(s) {
			if !strings.Contains(help, a.labels()) {
				t.Errorf("the help of %s lacks %s", name, a.id)
			}
		}
	}
	h := newHarness(t, 80, 24).open(countsID)
	footer := strings.Split(h.text(), "\n")[h.h-1]
	for _, want := range []string{"e edit", "h hint", "? keys", "q quit"} {
		if !strings.Contains(footer, want) {
			t.Errorf("the footer %q lacks %q", footer, want)
		}
	}
	if strings.Contains(footer, "n next") {
		t.Error("the footer has what cannot be done")
	}
}

func TestHelpStartsWithTheMainKeys(t *testing.T) {
	all := places(t)
	for name, want := range map[string]string{
		"exercise Exercise": "edit the sample or your file", "exercise Verdict": "jump to", "exercise PStates": "expand or collapse",
		"step Journal": "filter the journal", "project Source": "Clojure", "step Partitions": "step back",
	} {
		sections := strings.Split(tuitest.PlainLines(helpLines(all[name].keymap, all[name].scope, 76)), "\n\n")
		if strings.HasPrefix(name, "exercise") && strings.Count(sections[0], "\n") != 10 {
			t.Errorf("the help of %s does not start with ten keys:\n%s", name, sections[0])
		}
		first := sections[0] + "\n" + sections[1]
		if !strings.Contains(first, "\n  8 ") || !strings.Contains(first, want) || strings.Count(first, "\n") > 20 {
			t.Errorf("the help of %s starts with:\n%s", name, first)
		}
	}
}

// Every action can be done from the palette of its screen, but for moving.
func TestPaletteIsComplete(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	want := len(h.keys.in(h.scope()))
	h.press(":")
	as := h.palette.actions(h.keys)
	for _, a := range h.keys.in(h.palette.from) {
		if strings.HasPrefix(a.id, "move.") || a.id == "palette" {
			want--
		} else if !slices.Contains(as, a) {
			t.Errorf("the palette lacks %s", a.id)
		}
	}
	if len(as) != want {
		t.Errorf("the palette has %d actions, want %d", len(as), want)
	}
	h.press("z", "o", "o", "m", "enter")
	if !h.bench().zoom {
		t.Error("the palette does not do what is selected")
	}
}

// docs/reference/keys.md is made of the table of keys: go generate ./...
func TestKeysDocumentation(t *testing.T) {
	const file = "../docs/reference/keys.md"
	want := keysDocumentation(allKeys(t))
	if *rewrite {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != want {
		t.Errorf("%s is out of date (%v)", file, err)
	}
}

// keysDocumentation is the table of keys as Markdown.
func keysDocumentation(all keymap) string {
	b := new(strings.Builder)
	b.WriteString("# Keys\n\nPress `?` to see the keys for the current screen, or `:` to open the command palette.\n")
	var section section
	for _, a := range all {
		if a.section != section {
			section = a.section
			fmt.Fprintf(b, "\n## %s\n\n| Keys | Action |\n|---|---|\n", section)
		}
		keys := make([]string, len(a.keys))
		for i, k := range a.keys {
			keys[i] = "`" + keyLabel(k) + "`"
		}
		fmt.Fprintf(b, "| %s | %s |\n", strings.Join(keys, " "), a.long)
	}
	return b.String()
}
