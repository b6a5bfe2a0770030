//go:build exercise

package main

import (
	"fmt"
	"math/rand"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const finds = "ancestors returns each ancestor once"

func person(name string, parents ...any) M {
	return M{"name": name, "parents": append(L{}, parents...)}
}

// ancestors invokes the query "ancestors". If the result is a collection, it is converted to a sorted list.
func (c client) ancestors(name string) any {
	var names []any
	switch got := c.query("ancestors", name).(type) {
	case nil:
	case Set:
		names = got
	case []any:
		names = got
	default:
		return got
	}
	return append(L{}, slices.SortedFunc(slices.Values(names), Compare)...)
}

func Grade(t *grade.T) {
	c := launch(t, Family)
	check := func(name string, want L, code, why string) {
		c.expect(finds, c.ancestors(name), want, code, "The ancestors of %q are wrong. %s", name, why)
	}
	check("ann", L{}, "unknown-person", "Nothing is known about this person, so the result must be empty.")
	c.send("*people", person("ann", "bea", "carl"), person("eve"))
	check("ann", L{"bea", "carl"}, "parents-differ", "She has two parents, who have no records of their own.")
	check("eve", L{}, "unknown-person", "She has no parents.")
	c.send("*people", person("bea", "dora", "eve"), person("ann", "bea", "carl"), person("dora", "finn"))
	check("ann", L{"bea", "carl", "dora", "eve", "finn"}, "generation-missing",
		"She has ancestors in three generations.")
	c.send("*people", person("carl", "finn", "eve"))
	check("ann", L{"bea", "carl", "dora", "eve", "finn"}, "ancestor-twice",
		"Two lines lead to eve, and two lines of different lengths lead to finn.")
	t.Separately(manyPeople)
	t.Separately(wideTree)
	everyFault(t, func(t *grade.T) {
		c := launch(t, Family)
		c.send("*people", person("ann", "bea"), person("bea", "dora"))
		c.expect(finds, c.ancestors("ann"), L{"bea", "dora"}, "person-lost", "The records of ann and her mother bea "+
			"were appended, but the ancestors of ann are wrong.")
	})
	t.Budget(Workload, 0.2,
		grade.Limit{Operation: "*people", Hops: 4, RowsRead: 10, BytesRead: 500, RowsWritten: 10, BytesWritten: 500},
		grade.Limit{Operation: "query ancestors", RowsRead: 40, BytesRead: 2000, Hops: 80, Advice: "Look up each " +
			"ancestor once, on that person's task, however many lines lead there, and read nobody else."},
	)
}

// wideTree tests a generation that is larger than a typical page.
func wideTree(t *grade.T) {
	c := launch(t, Family)
	var records []any
	for i := range 255 {
		records = append(records, person(fmt.Sprint("kin ", i), fmt.Sprint("kin ", 2*i+1), fmt.Sprint("kin ", 2*i+2)))
	}
	c.send("*people", records...)
	names, _ := c.ancestors("kin 0").(L)
	c.expect(finds, len(names), 510, "wide-generation",
		"The number of ancestors is wrong in a tree of eight generations, the oldest of which has 256 people.")
}

// manyPeople tests the query on a random family tree with many generations. The grader computes the expected ancestors
// itself.
func manyPeople(t *grade.T) {
	const n = 40
	c, random := launch(t, Family), rand.New(rand.NewSource(t.Seed()))
	name := func(i int) string { return fmt.Sprintf("p%02d", i) }
	parents := make([][]int, n)
	var records []any
	for _, i := range random.Perm(n - 2) {
		if parents[i] = []int{i + 2}; i%8 < 2 {
			parents[i] = append(parents[i], min(n-1, i+3+random.Intn(6)))
		}
		record := L{}
		for _, p := range slices.Compact(parents[i]) {
			record = append(record, name(p))
		}
		if p := person(name(i), record...); t.Omits(p) {
			parents[i] = nil
		} else {
			records = append(records, p)
		}
	}
	c.send("*people", records...)
	for _, child := range []int{0, 1, 15, 30} {
		found, want := map[int]bool{child: true}, L{}
		for i := child; i < n; i++ {
			if !found[i] {
				continue
			}
			if i > child {
				want = append(want, name(i))
			}
			for _, p := range parents[i] {
				found[p] = true
			}
		}
		c.expect(finds, c.ancestors(name(child)), want, "ancestors-differ",
			"The ancestors of %q are wrong in a random family.", name(child))
	}
}
