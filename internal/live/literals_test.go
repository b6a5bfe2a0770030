package live_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestLoadedRecordsEqualTheOriginals(t *testing.T) {
	t.Parallel()
	var fields, values string
	for i, f := range [][2]string{
		{"[4]byte", "[4]byte{1}"}, {"[]time.Duration", "[]time.Duration{1}"}, {"struct{ N int }", "struct{ N int }{1}"},
		{"*Part", "&Part{2}"}, {"*string", `new("a.b")`}, {"*int", "nil"}, {"[]int", "nil"}, {"[]byte", "[]byte{255}"},
		{"map[UUIDValue]struct{}", "map[UUIDValue]struct{}{NewUUID(): {}}"}, {"map[string]int", "nil"},
		{"float32", "0.1"}, {"float64", "math.Inf(1)"}, {"Level", "3"}, {"Box[Part]", "Box[Part]{Part{4}}"},
		{"any", `L{2.0, 1e21, nil, Set{NewUUID()}, M{1: Part{5}}, []byte("x")}`},
	} {
		fields += fmt.Sprintf("F%d %s; ", i, f[0])
		values += f[1] + ", "
	}
	p := openAnswer(t, fmt.Appendf(nil, `package main
import ("time"; . "github.com/ramaworkshop/ramaworkshop/rama")
type Part struct{ N uint8 }
type Level int
type Box[T any] struct{ V T }
type Visit struct{ %s Part }
var App = Module("App", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) })`, fields))
	appended := func(output string) ([]*journal.Entry, any) {
		s, _ := p.State()
		i := slices.IndexFunc(s.Entries, func(e *journal.Entry) bool { return e.Kind == journal.Append })
		if i < 0 {
			t.Fatalf("no record was appended:\n%s", output)
		}
		return s.Entries, s.Entries[i].New
	}
	entries, want := appended(p.enter("append Visit{" + values + "Part{6}}"))
	p.enter("reset")
	if _, got := appended(p.offer(live.Finding(entries, nil))); !value.Equal(got, want) {
		t.Errorf("loaded %v, want %v", got, want)
	}
}

func TestLoadedFailureShowsItsDifference(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	p := openAnswer(t, []byte(`package main
import ("sort"; . "github.com/ramaworkshop/ramaworkshop/rama")
type R struct{ Text string; N int }
type Foreign struct{ S sort.IntSlice }
var App = Module("App", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	s := topologies.Stream("s")
	s.DeclarePState("$$p", MapSchema(String, Object))
	s.Source("*in", "*r", HashPartition("k"), LocalTransform("$$p", Key("k"), TermVal("*r")))
})`))
	for record, want := range map[string]string{
		`R{"a", %d}`:                       `append *in R{"a", 1}`,
		`R{strings.Repeat("a", 9000), %d}`: "want R{…, n: 2}, got R{…, n: 1}",
		`Foreign{[]int{%d}}`:               "want Foreign{L{2}}", // the prompt needs the Go type
	} {
		run := func(n int) []*journal.Entry {
			p.enter("append " + fmt.Sprintf(record, n))
			s, _ := p.State()
			p.enter("reset")
			return s.Entries
		}
		p.want(p.offer(live.Finding(run(1), run(2))), want, "These inputs reproduce")
		p.enter("reset")
	}
}

// TestCommandsForFileWithoutDot checks that commands need no "rama." if a file declares a name of the DSL.
func TestCommandsForFileWithoutDot(t *testing.T) {
	t.Parallel()
	const id = "0190a2b4-7c1e-7b3a-9c5d-1a2b3c4d5e6f"
	u := open(t, `package main
import "github.com/ramaworkshop/ramaworkshop/rama"
type Secret struct{ ID rama.UUIDValue; Tags any }
var App = rama.Module("App", func(setup *rama.Setup, topologies *rama.Topologies) {
	setup.DeclareDepot("*in", rama.Random)
	s := topologies.Stream("s")
	s.DeclarePState("$$p", rama.MapSchema(rama.String, rama.Object))
	s.Source("*in", "*r", rama.HashPartition("k"), rama.LocalTransform("$$p", rama.Key("k"), rama.TermVal("*r")))
})`)
	u.enter(`append {"a": [7]}`, `select Key("k", "a"), All`).sees("\n7\n")
	u.enter(`append Secret{`+id+`, Set{"x"}}`, `select Key("k", "tags"), All`).sees("\n\"x\"\n")
	u.enter(`append Secret{id5e6f, 8}`, `select Key("k", "tags")`).sees("\n8\n")
}
