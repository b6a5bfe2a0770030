package grade

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// The first place in the learner's file is the check's; those in the grader's files go.
func TestPlaced(t *testing.T) {
	for _, c := range [][4]string{
		{"It fails: main.go:14:3: no number", "", "It fails: no number", "main.go:14:3"},
		{"It fails: main.go:14:3: no number", "main.go:14:3", "It fails: no number", "main.go:14:3"},
		{"It fails: main.go:14:3: no number", "main.go:2:1", "It fails: main.go:14:3: no number", "main.go:2:1"},
		{"topology calls: grader.go:30:36: %line takes 3", "", "topology calls: %line takes 3", ""},
		{"main.go:4:2: a, and main.go:5:2: b", "", "a, and main.go:5:2: b", "main.go:4:2"},
		{"a\nAlso at main.go:5:2: b", "", "a\nAlso: b", "main.go:5:2"},
		{"a\nAlso at main.go:4:2: b", "main.go:4:2", "a\nAlso: b", "main.go:4:2"},
		{"a\nAlso at main.go:5:2: b", "main.go:4:2", "a\nAlso at main.go:5:2: b", "main.go:4:2"},
		{"a\nAlso at story.go:5:2: b", "main.go:4:2", "a\nAlso: b", "main.go:4:2"},
		{"here are 2 outputs", "story.go:68:4", "here are 2 outputs", ""},
		{"Look at main.go, the time is 12:30: no", "/tmp/x/main.go:3", "Look at main.go, the time is 12:30: no", "/tmp/x/main.go:3"},
	} {
		if text, at := placed(c[0], c[1]); text != c[2] || at != c[3] {
			t.Errorf("placed(%q, %q) = %q, %q", c[0], c[1], text, at)
		}
	}
}

// What was diagnosed first stands with each check that fails from then on and says nothing itself.
func TestDiagnose(t *testing.T) {
	r := Run(t.Context(), func(g *T) {
		fails := func(c *C) { c.True(false, "it is false") }
		g.Check("before", fails)
		g.DiagnoseAt("main.go:2:1", 7, "first", "One.")
		g.Check("one", fails)
		g.Check("one more", fails)
		g.Check("named", func(c *C) { c.Fail("own", "Mine.") })
		g.Check("holds", func(*C) {})
		g.DiagnoseAt("main.go:3:1", 8, "second", "Two.")
		g.Check("two", fails)
	}, Options{})
	want := []Check{
		{Name: "before", Status: NotYet, Finding: "it is false"},
		{Name: "one", Status: NotYet, Finding: "One.", Code: "first", At: "main.go:2:1", Event: 7},
		{Name: "one more", Status: NotYet, Finding: "One.", Code: "first", At: "main.go:2:1", Event: 7},
		{Name: "named", Status: NotYet, Finding: "Mine.", Code: "own"},
		{Name: "holds", Status: Passed},
		{Name: "two", Status: NotYet, Finding: "One.", Code: "first", At: "main.go:2:1", Event: 7},
	}
	for i, c := range r.Checks {
		if i >= len(want) || c != want[i] {
			t.Errorf("got %+v", c)
		}
	}
}

// What looks like a slip stands before the first finding behind it, and before no other one.
func TestSlips(t *testing.T) {
	runenv.ForgetWarnings()
	defer runenv.ForgetWarnings()
	r := Run(t.Context(), func(g *T) {
		fails := func(why string) func(*C) { return func(c *C) { c.True(false, "%s", why) } }
		dataflow.Warn(dataflow.Mistake{At: "main.go:3:1", Text: "A slip."})
		g.Check("of the slip", fails("One."))
		g.Check("of the slip, too", fails("One."))
		g.Check("of something else", fails("Two."))
		dataflow.Warn(dataflow.Mistake{At: "main.go:5:1", Text: "Another slip."})
		g.Check("of another slip", fails("Three."))
	}, Options{})
	for i, want := range [][2]string{
		{"A slip.\nOne.", "main.go:3:1"}, {"A slip.\nOne.", "main.go:3:1"}, {"Two.", ""}, {"Another slip.\nThree.", "main.go:5:1"},
	} {
		if c := r.Checks[i]; c.Finding != want[0] || c.At != want[1] {
			t.Errorf("%s: got %q at %q", c.Name, c.Finding, c.At)
		}
	}
}

func TestRejectedBindingIsReportedOnce(t *testing.T) {
	text, _ := explain(rama.Run(rama.Let(1).Out(rama.Key("*a")), rama.Filter("*a")))
	if !strings.HasPrefix(text, "a binding must be") || strings.Contains(text, "not bound") {
		t.Errorf("got %q, want only the error about the binding", text)
	}
}
