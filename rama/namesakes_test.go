package rama_test

import (
	goscanner "go/scanner"
	oldrand "math/rand"
	"math/rand/v2"
	"strings"
	"testing"
	textscanner "text/scanner"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestNamesakesInOneModule uses two types whose records are both named scanner.Scanner.
func TestNamesakesInOneModule(t *testing.T) {
	first := On(textscanner.Scanner{}, Keys())
	takes := func(f any) Stmt { return Call(f, "*v").Out("*b") }
	for name, test := range map[string]struct {
		second  Stmt
		refused bool
	}{
		"one type":   {takes(func(textscanner.Scanner) bool { return true }), false},
		"a branch":   {SubSource("*v", On(goscanner.Scanner{}, Keys())), true},
		"a function": {takes(func(goscanner.Scanner) bool { return true }), true},
	} {
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", Random)
			topologies.Stream("s").Source("*d", "*v", SubSource("*v", first), test.second)
		})
		c := NewCluster(Seed(1))
		var err error
		conversionWarnings(func() { err = c.Launch(t.Context(), m, Launch{Tasks: 1}) })
		c.Close()
		if (err != nil) != test.refused || err != nil && !strings.Contains(err.Error(), "the same record name") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// TestNamesakesAsTaskGlobals uses two types named rand.Rand, which never become records.
func TestNamesakesAsTaskGlobals(t *testing.T) {
	c := NewCluster(Seed(1))
	defer c.Close()
	must(t, c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.DeclareTaskGlobal("*old", func(int) any { return oldrand.New(oldrand.NewSource(1)) })
		setup.DeclareTaskGlobal("*new", func(int) any { return rand.New(rand.NewPCG(1, 2)) })
		topologies.Stream("s").Source("*in", "*v",
			Call(func(a *oldrand.Rand, b *rand.Rand) int { return max(a.Intn(7), b.IntN(7), 7) }, "*old", "*new").Out("*n"),
			AckReturn("*n"))
	}), Launch{Tasks: 1}))
	if got := append1(t, c, "record")["s"]; got != int64(7) {
		t.Errorf("got %v, want 7", got)
	}
}
