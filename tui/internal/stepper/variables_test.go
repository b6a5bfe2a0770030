package stepper

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

const variablesSource = `s.Source("*d", Keys("*k1", "*k2"),
	HashPartition("*k1"),
	LocalSelect("$$p", Key("*k1")).Out("*n"),
	HashPartition("*k2"),
	LocalTransform("$$p", Key("*k2"), Term(ops.Inc)),
)`

// variablesRun returns the journal of a run in which one record makes two hops. An entry from an unrelated event
// appears between the hops.
func variablesRun() []*journal.Entry {
	at := func(line string) string { return "a.go:" + line + ":1" }
	both, vals := []string{"*k1", "*k2"}, []any{"alice", "us"}
	other := &journal.Entry{Kind: journal.Bind, Event: 1, At: at("3"), Names: []string{"*n"}, Vals: []any{int64(9)}}
	es := []*journal.Entry{
		{Kind: journal.Append, Object: "*d", New: "r"},
		{Kind: journal.Event, Cause: 1, At: at("1")},
		{Kind: journal.Bind, Event: 2, At: at("1"), Names: both, Vals: vals},
		{Kind: journal.Hop, Event: 2, At: at("2"), Key: "alice", Names: both, Vals: vals},
		{Kind: journal.Event, Cause: 4, At: at("2")},
		other,
		{Kind: journal.Bind, Event: 5, At: at("3"), Names: []string{"*n"}, Vals: []any{int64(2)}},
		{Kind: journal.Hop, Event: 5, At: at("4"), Key: "us", Names: both[1:], Vals: vals[1:]},
		{Kind: journal.Event, Cause: 8, At: at("4")},
		{Kind: journal.Write, Event: 9, At: at("5"), Object: "$$p", Path: []any{"us"}, New: int64(1)},
	}
	for i, e := range es {
		e.ID = int64(i + 1)
	}
	return es
}

// TestVariableValues checks the variable values that are shown next to source lines. A value must appear once its line
// has run, and disappear when a hop drops the variable.
func TestVariableValues(t *testing.T) {
	tr, src := NewTravel(variablesRun()), NewSourceFile("a.go", variablesSource)
	for _, c := range []struct {
		n    int
		want []string // the text expected next to each line
	}{
		{1, []string{"", "", "", "", ""}},
		{3, []string{`*k1 = "alice", *k2 = "us"`, "", "", "", ""}},
		{4, []string{`*k1 = "alice", *k2 = "us"`, `*k1 = "alice"`, "", "", ""}},
		{7, []string{`*k1 = "alice", *k2 = "us"`, `*k1 = "alice"`, `*k1 = "alice", *n = 2`, "", ""}},
		{10, []string{`*k2 = "us"`, "", "", `*k2 = "us"`, `*k2 = "us"`}},
	} {
		tr.GoTo(c.n)
		now := tr.variables(src)
		for i, want := range c.want {
			if got := ansi.Strip(now.beside(i+1, 60, tr.Keys)); got != want {
				t.Errorf("entry %d, line %d: %s, want %s", c.n, i+1, got, want)
			}
		}
	}
	tr.GoTo(7)
	now := tr.variables(src)
	if got := ansi.Strip(now.beside(3, 16, tr.Keys)); got != `*k1 = "alice", …` {
		t.Errorf("where there is little room: %q", got)
	}
	v := &SourceView{}
	if got := ansi.Strip(strings.Join(v.Render(80, 8, src, tr), "\n")); !strings.Contains(got, `.Out("*n"),   *k1 = "alice", *n = 2`) {
		t.Errorf("the pane is\n%s", got)
	}
}
