package engine_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestTypesOfMicrobatchSources checks that a record counts as unhandled only if no statement can see it.
func TestTypesOfMicrobatchSources(t *testing.T) {
	type Buy struct{ N int }
	type Sell struct{ N int }
	each, see := Invoke("%mb").Out("*r"), ops.Println("*r")
	buys, sells := SubSource("*r", On(Buy{}, Keys("*n"))), SubSource("*r", On(Sell{}, Keys("*n")))
	cases := []struct {
		want string
		body []Stmt
	}{
		{"Buy", []Stmt{each, buys, see}},
		{"Buy", []Stmt{ops.Println("start"), Do(each), Do(buys)}},
		{"Buy Sell", []Stmt{Batch(each, buys), Batch(each, sells)}},
		{"", []Stmt{each, see, buys}},
		{"", []Stmt{each, SubSource("*r", On(Buy{}, Keys("*n")), Default(see))}},
		{"", []Stmt{ops.Identity(1).Out("*r"), Invoke("%mb").Out("*other"), buys}},
		{"", []Stmt{each, Anchor("<all>"), buys, Hook("<all>"), see}},
		{"", []Stmt{Batch(each, buys), Batch(each, see)}},
		{"", []Stmt{Batch(each, buys), Batch(If(true, each, see))}},
		{"", []Stmt{each, SubSource("*r", On(Buy{}, Keys("*n"), Invoke("%mb").Out("*again")))}},
		{"", []Stmt{ops.Identity("%mb").Out("%alias"), Batch(each, buys), Batch(Invoke("%alias").Out("*r"), see)}},
	}
	p := newPlanner(t, Module("M", func(setup *Setup, topologies *Topologies) {
		for i, c := range cases {
			setup.DeclareDepot(fmt.Sprint("*d", i), Random)
			topologies.Microbatch(fmt.Sprint("m", i)).Source(fmt.Sprint("*d", i), "%mb", c.body...)
		}
	}))
	defer p.Close()
	program, err := p.ProgramContext(t.Context(), "M")
	p.must(err)
	for i, c := range cases {
		if got := strings.Join(program.Unhandled(fmt.Sprint("*d", i), "text"), " "); got != c.want {
			t.Errorf("source %d handles only %q, want %q", i, got, c.want)
		}
	}
}
