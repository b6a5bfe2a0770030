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
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// scopes are all that a screen can be at a time.
func scopes() map[string]scope {
	out := map[string]scope{
		"home": onHome | onScreen, "lesson": onLesson | onScreen, "marked": onMarked | onScreen, "marking": onFilter | onMarking,
		"tour": onTour, "name": onTourName, "editing": onSample, "palette": onPalette, "filter": onFilter,
		"predict": onPredict, "prompt": onRepl, "small": onSmall, "help": onOverlay | onHelp, "hints": onOverlay | onHints,
		"solution": onOverlay | onSolution, "notes": onOverlay | onNotes,
		"names": onOverlay | onNames, "whole": onOverlay | onWhole,
		"faults": onOverlay | onFaults, "futures": onOverlay | onFutures,
	}
	for _, id := range exercisePanes {
		b := newBench("", exercisePanes)
		b.focus, b.exercise = id, &exercises.Exercise{}
		out["exercise "+paneNames[id]] = b.scope() | onScreen
	}
	for _, id := range projectPanes {
		b := newBench("", projectPanes)
		b.focus, b.project = id, &project{}
		out["project "+paneNames[id]] = b.scope() | onScreen
	}
	for _, id := range stepPanes {
		b := newBench("", stepPanes)
		b.focus = id
		out["step "+paneNames[id]] = b.scope() | onScreen
		b.teaches = true
		out["sample "+paneNames[id]] = b.scope() | onScreen
	}
	return out
}

// A key means one thing at a time, and everything says what it does.
func TestKeymap(t *testing.T) {
	k := newKeymap()
	ids := map[string]bool{}
	for _, a := range k {
		if ids[a.id] {
			t.Errorf("there are two actions %s", a.id)
		}
		ids[a.id] = true
		if a.long == "" || a.section == "" || len(a.keys) == 0 || a.in == 0 || a.do == nil {
			t.Errorf("%s is not complete", a.id)
		}
		if strings.HasSuffix(a.long, ".") || draw.Width(a.long) > 74 {
			t.Errorf("%s: %q is no short phrase", a.id, a.long)
		}
	}
	reached := map[*action]bool{}
	for name, s := range scopes() {
		seen := map[string]string{}
		for _, a := range k.in(s) {
			reached[a] = true
			for _, key := range a.keys {
				if other, ok := seen[key]; ok {
					t.Errorf("on %s %s is both %s and %s", name, key, other, a.id)
				}
				seen[key] = a.id
			}
		}
		if s != onSmall && s&onOverlay == 0 && seen["ctrl+c"] == "" || s == onSmall && seen["q"] == "" {
			t.Errorf("%s cannot be quit", name)
		}
	}
	for _, a := range k {
		if !reached[a] {
			t.Errorf("%s is on no screen", a.id)
		}
	}
}

// A digit is a key exactly where there is a pane of that number.
func TestPaneKeys(t *testing.T) {
	k := newKeymap()
	for name, s := range scopes() {
		first, want := 0, 0
		switch kind, _, _ := strings.Cut(name, " "); kind {
		case "lesson": // those of its running sample
			first, want = int(partitionsPane), int(clusterPane)
		case "sample":
			want = int(clusterPane)
		case "step":
			want = len(stepPanes)
		case "exercise", "project":
			want = len(exercisePanes)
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
	k := newKeymap()
	for name, s := range scopes() {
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
	for name, want := range map[string]string{
		"exercise Exercise": "edit the file", "exercise Verdict": "jump to", "exercise PStates": "expand or collapse",
		"step Journal": "filter the journal", "project Source": "Clojure", "step Partitions": "step back",
	} {
		sections := strings.Split(tuitest.PlainLines(helpLines(newKeymap(), scopes()[name], 76)), "\n\n")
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
	as := h.palette.actions(h.model)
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
	if !h.bench.zoom {
		t.Error("the palette does not do what is selected")
	}
}

// docs/reference/keys.md is made of the table of keys: go generate ./...
func TestKeysDocumentation(t *testing.T) {
	const file = "../docs/reference/keys.md"
	want := keysDocumentation()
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
func keysDocumentation() string {
	b := new(strings.Builder)
	b.WriteString("# Keys\n\nPress `?` to see the keys for the current screen, or `:` to open the command palette.\n")
	section := ""
	for _, a := range newKeymap() {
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
