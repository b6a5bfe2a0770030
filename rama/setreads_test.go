package rama_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestKeyAndToListReadSets(t *testing.T) {
	for _, schema := range []Schema{SetSchema(Long), SetSchema(Long).Subindexed(), SetSchema(Long).Subindexed().WithoutSize()} {
		const size = 3000 // several pages
		ctx, c := t.Context(), NewCluster(Seed(1))
		defer c.Close()
		err := c.Launch(ctx, Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			s := topologies.Stream("s")
			s.DeclarePState("$$p", MapSchema(String, schema))
			s.Source("*in", "*n", ops.Range(0, "*n").Out("*i"), LocalTransform("$$p", Key("a"), NoneElem, TermVal("*i")))
		}), Launch{Tasks: 1})
		if err != nil {
			t.Fatal(err)
		}
		p := c.PState("M", "$$p")
		proxy, err := p.Proxy(ctx, Path(Key("a", 7)), nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Depot("M", "*in").Append(ctx, size); err != nil {
			t.Fatal(err)
		}
		check := func(want any, path ...Nav) {
			t.Helper()
			if got, err := p.SelectOne(ctx, path...); err != nil || !Equal(got, want) {
				t.Errorf("%s: got %v, %v; want %v", schema.Name(), got, err, want)
			}
		}
		check(7, Key("a", 7))
		check(nil, Key("a"), Key(size))
		check(nil, Key("a", "seven"))
		check(nil, Key("b", 7))
		check(size-1, Key("a"), View(ops.ToList), Nth(size-1))
		check(size, Key("a"), View(ops.ToSet), View(ops.Count))
		check(L{}, Key("b"), View(ops.ToList))
		if got := proxy.Get(); !Equal(got, 7) {
			t.Errorf("%s: the proxy has %v", schema.Name(), got)
		}
		if _, err := p.Select(ctx, Must("a", 7)); !strings.Contains(fmt.Sprint(err), "SetElem") {
			t.Errorf("%s: Must returns %v", schema.Name(), err)
		}
	}
}
