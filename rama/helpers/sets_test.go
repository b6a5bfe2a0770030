package helpers_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type page[T any] struct {
	Elements []T
	Cursor   int64
}

type element struct{ ID, Version int }

type setOp struct {
	Op, Key string
	Element element
}

// applyTo applies the operation to a model of a set, and returns the new model. The model is a slice in insertion
// order.
func (o setOp) applyTo(set []element, limit int) []element {
	i := slices.IndexFunc(set, func(e element) bool { return e.ID == o.Element.ID })
	switch {
	case o.Op == "clear":
		return nil
	case o.Op == "remove" && i >= 0:
		return slices.Delete(set, i, i+1)
	case o.Op == "add" && i >= 0:
		set[i] = o.Element
	case o.Op == "add":
		set = append(set, o.Element)
	}
	return set[max(0, len(set)-limit):]
}

func TestSimSets(t *testing.T) {
	const limit, ids, records = 4, 9, 70
	runWithFaults(t, func(t *testing.T, kind string, l Launch, seed int64, sim *sched.Sim) {
		h := launch(t, module(kind, func(_ *Setup, t Topology) Stmt {
			byID := helpers.SetOptions{ID: func(e element) int { return e.ID }, IDClass: Long}
			a := helpers.DeclareOrderedSets("$$ordered", t, String, ClassOf(element{}), byID)
			b := helpers.DeclareBoundedSets("$$bounded", t, String, ClassOf(element{}), limit, byID)
			declareLog(t)
			return Do(Let("*record").Out(Keys("*op", "*key", "*element")), HashPartition("*key"),
				ops.Get("*element", "id").Out("*n"),
				Switch("*op",
					Case("add", a.Add("*key", "*element"), b.Add("*key", "*element")),
					Case("remove", a.Remove("*key", "*n"), b.Remove("*key", "*n")),
					Case("clear", a.Clear("*key"), b.Clear("*key"))),
				// End with a hop (ShufflePartition), so that a fault can make a stream topology repeat a completed set
				// operation.
				log("*record"), ShufflePartition())
		}), l)
		rng := rand.New(rand.NewPCG(uint64(seed), 1))
		keys := HashingKeys("k", tasks)[:3]
		for i := range records {
			op := "add"
			if n := rng.IntN(30); n == 0 {
				op = "clear"
			} else if n < 8 {
				op = "remove"
			}
			h.append(setOp{op, keys[rng.IntN(len(keys))], element{rng.IntN(ids), i}})
			if rng.IntN(15) == 0 {
				sim.Advance(rng.Int64N(600))
			}
		}
		settle(sim)

		versions := map[int]bool{}
		for _, key := range keys {
			var history []setOp
			h.read(&history, "$$log", key, logEntries...)
			for pstate, limit := range []int{ids, limit} {
				var want []element
				for _, o := range history {
					want, versions[o.Element.Version] = o.applyTo(want, limit), true
				}
				h.checkSet([]string{"$$ordered", "$$bounded"}[pstate], key, want, ids, 1+rng.IntN(4))
			}
		}
		if len(versions) != records {
			t.Errorf("%d of %d operations were applied", len(versions), records)
		}
	})
}

// checkSet reads the set at key with Size, Has, Oldest and Newest, and compares the results with want. It calls Has for
// each ID below numIDs.
func (h harness) checkSet(pstate, key string, want []element, numIDs, pageSize int) {
	h.Helper()
	h.expect(len(want), pstate, key, helpers.Size(key)...)
	for id := range numIDs {
		h.expect(slices.ContainsFunc(want, func(e element) bool { return e.ID == id }), pstate, key, helpers.Has(key, id)...)
	}
	for _, path := range []func(key, cursor, n any) []Nav{helpers.Oldest, helpers.Newest} {
		var got []element
		for cursor, more := int64(0), true; more && len(got) <= len(want); {
			var p page[element]
			h.read(&p, pstate, key, path(key, cursor, pageSize)...)
			got, cursor, more = append(got, p.Elements...), p.Cursor, len(p.Elements) == pageSize
		}
		if !slices.Equal(got, want) {
			h.Fatalf("%s[%s] in pages of %d is %v, want %v", pstate, key, pageSize, got, want)
		}
		slices.Reverse(want)
	}
}

// numbersModule returns a module that adds each number in a record to the set "k".
func numbersModule(limit int) *ModuleDef {
	return module(stream, func(_ *Setup, t Topology) Stmt {
		return Do(ops.Explode("*record").Out("*n"), helpers.DeclareBoundedSets("$$s", t, String, Long, limit).Add("k", "*n"))
	})
}

// TestPages checks that the paths Oldest and Newest select the right page of a set's elements. The result must be the
// same whether their arguments are constants or variables.
func TestPages(t *testing.T) {
	m := numbersModule(5)
	h, _ := launchWithSimTime(t, Module("M", func(setup *Setup, topologies *Topologies) {
		m.Define(setup, topologies)
		topologies.Query("pages", In("*key", "*cursor", "*n"), "*pages",
			Select("$$s", helpers.Oldest("*key", "*cursor", "*n")...).Out("*oldest"),
			LocalSelect("$$s", helpers.Newest("*key", "*cursor", "*n")...).Out("*newest"),
			OriginPartition(), Let(L{"*oldest", "*newest"}).Out("*pages"))
	}))
	h.append(L{10, 20, 30, 40})
	pageOf := func(cursor int, elements ...any) M { return M{"elements": L(elements), "cursor": cursor} }
	for _, c := range []struct {
		key, cursor, n any
		oldest, newest M
	}{
		{"k", 0, 2, pageOf(2, 10, 20), pageOf(3, 40, 30)},
		{"k", nil, 1, pageOf(1, 10), pageOf(4, 40)},
		{"k", 3, 9, pageOf(4, 40), pageOf(1, 20, 10)},
		{"k", 4, 1, pageOf(4), pageOf(3, 30)},
		{"k", 1, 1, pageOf(2, 20), pageOf(1)},
		{"k", 2, 0, pageOf(2), pageOf(2)},
		{"k", 0, -1, pageOf(0), pageOf(0)},
		{"missing", 0, 3, pageOf(0), pageOf(0)},
	} {
		h.expect(c.oldest, "$$s", c.key, helpers.Oldest(c.key, c.cursor, c.n)...)
		h.expect(c.newest, "$$s", c.key, helpers.Newest(c.key, c.cursor, c.n)...)
		got, err := h.c.Query("M", "pages").Invoke(t.Context(), c.key, c.cursor, c.n)
		if err != nil || !Equal(got, L{c.oldest, c.newest}) {
			t.Errorf("%v: the query returned %v, %v", c, got, err)
		}
	}
	h.expect(0, "$$s", "missing", helpers.Size("missing")...)
	h.expect(false, "$$s", "missing", helpers.Has("missing", 1)...)
}

func TestLowerLimit(t *testing.T) {
	h, _ := launchWithSimTime(t, numbersModule(200))
	var all L
	for i := range 150 {
		all = append(all, i)
	}
	h.append(all)
	h.expect(150, "$$s", "k", helpers.Size("k")...)
	if err := h.c.Update(t.Context(), numbersModule(2)); err != nil {
		t.Fatal(err)
	}
	for i, size := range []int{51, 2, 2} {
		h.append(L{1000 + i})
		h.expect(size, "$$s", "k", helpers.Size("k")...)
	}
	var p page[int]
	if h.read(&p, "$$s", "k", helpers.Oldest("k", 0, 9)...); fmt.Sprint(p.Elements) != "[1001 1002]" {
		t.Errorf("got %v", p.Elements)
	}
}
