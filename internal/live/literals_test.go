package live_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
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
