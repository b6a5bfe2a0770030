//go:build exercise

package main

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	for _, s := range []site{{t: t, tasks: 4}, {t: t, tasks: 8, stops: 1}, {t: t, tasks: 4, stops: 2}} {
		s.c = t.Cluster()
		err := s.c.Launch(t.Context(), Prices, Launch{Tasks: s.tasks, Threads: 2})
		s.explain(err)
		t.NoError("the module launches", err)
		s.written, s.set = len(t.Writes("$$prices")), len(t.Records("*prices"))
		s.prices = map[string]map[string]map[int]int{"tea": {}, "soap": {}}
		if s.stops > 0 {
			if !s.corrections() {
				return
			}
			continue
		}
		for _, p := range []price{
			{"tea", "north", 9, 350}, {"tea", "south", 12, 340}, {"tea", "north", 14, 390}, {"soap", "north", 3, 120},
			{"tea", "north", 5, 310}, {"tea", "south", 12, 345}, {"tea", "east", 20, 300},
		} {
			if !s.sets(p) || !s.look(fmt.Sprintf("After %v", p), p) {
				return
			}
		}
		if !s.many() {
			return
		}
	}
	t.Explore("stop; lose; double; delay; rerun", 1, underFault)
	unusualPrices(t)
	t.Separately(manyProducts)
}

// unusualPrices tests edge cases, such as zero prices and corrected prices.
//
// The names are similar on purpose. "Tea" and "tea" collide if the module ignores case. "tea"+"north" and "te"+"anorth"
// collide if it concatenates the product and the shop.
func unusualPrices(t *grade.T) {
	s := &site{t: t, c: t.Cluster(), tasks: 4}
	s.prices = map[string]map[string]map[int]int{"tea": {}, "Tea": {}, "te": {}}
	t.NoError("the module launches", s.c.Launch(t.Context(), Prices, Launch{Tasks: s.tasks, Threads: 2}))
	all := []price{
		{"tea", "north", 9, 350}, {"tea", "North", 9, 350}, {"Tea", "north", 9, 200}, {"te", "anorth", 9, 100},
		{"tea", "north", 9, 0}, {"tea", "north", 9, 350}, {"tea", "north", 0, 350}, {"tea", "north", 1000, 350},
		{"tea", "north", 100, 300}, {"tea", "north", 10, 350}, {"tea", "north", 9, 340},
	}
	for i := range 12 {
		all = append(all, price{"te", fmt.Sprint("shop ", i), 20 + i, 100})
	}
	for i := range 24 {
		s.sets(price{"Tea", "north", 10 + i, 201 + i})
	}
	for _, p := range all {
		s.sets(p)
		awaitBatches(t)
		for _, day := range []int{p.day, 10, 20_000} {
			got, err := s.c.PState("Prices", "$$prices").Select(t.Context(), PricesOn(p.product, day)...)
			t.NoError("clients can select with the path from PricesOn", err)
			if want := s.on(p.product, day); !sameElements(got, want) {
				t.Check(s.name(), func(k *grade.C) {
					k.Fail("unexpected-value", "After %v, the prices for %q on day %d are incorrect.", p, p.product, day)
					k.Equal(L(got), want, "")
				})
				return
			}
		}
	}
}

// underFault is a scenario for T.Explore that sets a price and then corrects it.
func underFault(t *grade.T) {
	s := &site{t: t, tasks: 4, stops: 1, prices: map[string]map[string]map[int]int{"tea": {}}}
	t.WithoutFaults(func() {
		s.c = t.Cluster()
		t.NoError("the module launches", s.c.Launch(t.Context(), Prices, Launch{Tasks: s.tasks, Threads: 2}))
	})
	old, now := price{"tea", "north", 3, 300}, price{"tea", "north", 3, 350}
	s.sets(old)
	s.sets(now)
	t.Settle()
	s.look(fmt.Sprintf("After %v and then corrected the price to %d", old, now.price), now)
}

// awaitBatches waits until the module's microbatch topologies, if any, have processed all records. This is needed
// because Append waits only for stream topologies.
func awaitBatches(t *grade.T) {
	if t.Batched(Prices, "") {
		t.Settle()
	}
}

// price is a record that a shop appends.
type price struct {
	product, shop string
	day, price    int
}

func (p price) String() string {
	return fmt.Sprintf("the shop %s set the price of %s to %d starting on day %d", p.shop, p.product, p.price, p.day)
}

// site holds a test cluster that runs the module. It also holds the expected prices, by product, shop and day.
type site struct {
	t     *grade.T
	c     *Cluster
	tasks int
	// stops selects where the grader injects a crash: 1 means before a record's first event, 2 before its second, and
	// so on. 0 means no crash.
	stops  int
	prices map[string]map[string]map[int]int

	// "written" counts the PState writes of earlier tests, and "set" counts their depot records. The current test skips
	// these entries when it reads the journal.
	written, set int
}

// The sets method appends p to the *prices depot, and records p as an expected price. It returns false if the append
// fails in a test that injects crashes.
func (s *site) sets(p price) bool {
	shops := s.prices[p.product]
	if shops[p.shop] == nil {
		shops[p.shop] = map[int]int{}
	}
	shops[p.shop][p.day] = p.price
	_, err := s.t.Deliver(s.c.Depot("Prices", "*prices"), M{
		"product": p.product, "shop": p.shop, "day": p.day, "price": p.price,
	})
	if s.stops > 0 && err != nil {
		return false
	}
	s.explain(err)
	s.t.NoError("prices can be appended", err)
	return true
}

// corrections checks that a retry does not overwrite a newer price. A task crashes while it processes the old price.
// The new price is then appended before the old one is retried.
func (s *site) corrections() bool {
	for day := 1; day <= 6; day++ {
		old, now := price{"tea", "north", day, 100 * day}, price{"tea", "north", day, 100*day + 50}
		if !s.t.Interrupted(s.stops, func() { s.sets(old) }) {
			continue
		}
		s.sets(now)
		s.t.Pass(time.Second)
		what := fmt.Sprintf("After %v (a crash interrupted that write) and then corrected the price to %d", old, now.price)
		if !s.look(what, now) {
			return false
		}
	}
	return true
}

// The many method appends a shop's prices for 30 days. It checks that no single write stores the whole price history.
func (s *site) many() bool {
	for day := 30; day < 60; day++ {
		s.sets(price{"soap", "south", day, day})
	}
	if !s.look("After 30 more prices for soap were appended", price{"soap", "south", 59, 59}) {
		return false
	}
	var large grade.Write
	for _, w := range s.t.Writes("$$prices")[s.written:] {
		if numbers(w.New) > 20 {
			large = w
		}
	}
	s.t.Check("each write stores only one price", func(k *grade.C) {
		if large.Event != 0 {
			k.FailAt(large.At, large.Event, "rewrites-all", "The results are correct, but to store one price, the topology "+
				"wrote a value with %d numbers. Which level of the schema can grow without bound?", numbers(large.New))
		}
	})
	return large.Event == 0 && s.spread() && s.t.Shares(s.tasks, "$$prices")
}

// spread checks that the *prices depot is partitioned, not global.
func (s *site) spread() bool {
	info, err := s.c.Depot("Prices", "*prices").Info(s.t.Context())
	s.t.NoError("prices can be appended", err)
	s.t.Check("the load is spread across the tasks", func(k *grade.C) {
		if info.Partitions == 1 {
			k.Fail("global-depot", "The results are correct, but *prices is Global, so the records for all products queue up "+
				"on task 0. Only records for the same product and shop need to stay in order.")
		}
	})
	return info.Partitions > 1
}

// numbers counts the integers in v, including those in nested lists and maps.
func numbers(v any) int {
	n := 0
	switch v := v.(type) {
	case int64:
		return 1
	case []any:
		for _, e := range v {
			n += numbers(e)
		}
	case map[any]any:
		for _, e := range v {
			n += numbers(e)
		}
	}
	return n
}

// on() returns a product's expected prices on the given day, in ascending order.
func (s *site) on(product string, day int) L {
	var all []int
	for _, days := range s.prices[product] {
		if d, p := latest(days, day); d >= 0 {
			all = append(all, p)
		}
	}
	sort.Ints(all)
	out := L{}
	for _, p := range all {
		out = append(out, p)
	}
	return out
}

// latest returns the price that is in effect on the day "to", and the day on which that price was set. If no price had
// been set by then, day is -1.
func latest(days map[int]int, to int) (day, price int) {
	day = -1
	for d, p := range days {
		if d <= to && d >= day {
			day, price = d, p
		}
	}
	return day, price
}

// The look method checks the prices of p.product on five days: p.day, the day before, the day after, day 1 and day 100.
func (s *site) look(what string, p price) bool {
	awaitBatches(s.t)
	for _, day := range []int{p.day, p.day + 1, p.day - 1, 100, 1} {
		got, err := s.c.PState("Prices", "$$prices").Select(s.t.Context(), PricesOn(p.product, day)...)
		s.explain(err)
		s.t.NoError("clients can select with the path from PricesOn", err)
		want := s.on(p.product, day)
		if sameElements(got, want) {
			continue
		}
		s.mistake(what, p, day, got, want)
		s.t.Check(s.name(), func(k *grade.C) {
			k.Equal(L(got), want, "%s, the prices for %s on day %d are incorrect. Their order does not matter.",
				what, p.product, day)
		})
		return false
	}
	s.t.Check(s.name(), func(*grade.C) {})
	return true
}

func (s *site) name() string {
	if s.stops > 0 {
		return "the last price appended for a day wins, even after a crash"
	}
	return "the correct prices are returned for each day"
}

func sameElements(got []any, want L) bool {
	left := append(L{}, want...)
	for _, g := range got {
		i := 0
		for i < len(left) && !Equal(left[i], g) {
			i++
		}
		if i == len(left) {
			return false
		}
		left = append(left[:i:i], left[i+1:]...)
	}
	return len(left) == 0
}

// The mistake method tells the learner why a query returned the wrong prices. p is the most recently appended price.
func (s *site) mistake(what string, p price, day int, got []any, want L) {
	has := func(day int) bool {
		vs, err := s.c.PState("Prices", "$$prices").Select(s.t.Context(), PricesOn(p.product, day)...)
		return err == nil && contains(vs, p.price)
	}
	before, after := has(p.day-1), has(p.day+1)
	found := has(day) // the trace follows the last select
	early, missing := found && day < p.day, !found && contains(want, p.price)
	oldIsBack := s.stops > 0 && s.t.Retried() && contains(got, p.price-50)
	writes := s.t.Writes("$$prices")[s.written:]
	at, event, task := "", int64(0), 0
	for _, w := range writes {
		if len(w.Path) > 0 && Equal(w.Path[0], p.product) && w.Task != grade.TaskOf(p.product, s.tasks) {
			at, event, task = w.At, w.Event, w.Task
		}
	}
	landed := map[int]bool{}
	for _, r := range s.t.Records("*prices")[s.set:] {
		if Equal(grade.Field(r.Value, "price"), p.price) || Equal(grade.Field(r.Value, "price"), p.price-50) {
			landed[r.Task] = true
		}
	}
	d := func(code, text string, args ...any) { s.t.DiagnoseAt(at, event, code, what+", "+text, args...) }
	switch {
	case s.t.DiagnoseSign("product", "shop", "day", "price"):
	case len(writes) == 0:
		d("not-written", "nothing was written to $$prices.")
	case event != 0:
		d("written-elsewhere", "the price was written on task %d. For a path that starts with the product, clients read "+
			"from the task that the product hashes to.", task)
	case missing && oldIsBack && len(landed) > 1:
		d("no-order", "clients get the old price after a retry. The two records were in different partitions, and there "+
			"is no ordering across partitions.")
	case missing && oldIsBack:
		d("old-price-again", "clients get the old price after a retry. The correction must be applied last, even if the "+
			"record before it is retried.")
	case s.stops > 0: // the path has passed the tests without a crash
	case len(got) > 0 && numbers(got[0]) > 0 && !isNumber(got[0]):
		d("map-for-price", "the path selects a collection for day %d. Select each price as a number.", day)
	case early:
		d("no-history", "clients get this price for day %d, before the price takes effect.", day)
	case missing && before:
		d("later-prices", "clients do not get this price for day %d, although they get it before it takes effect.", day)
	case missing && day == p.day && after:
		d("day-itself", "clients do not get this price for day %d itself, although they get it for the next day.", day)
	case missing && day == 10 && slices.ContainsFunc(writes, func(w grade.Write) bool { return contains(w.Path, "9") }):
		d("days-as-strings", `clients do not get this price for day 10. The day is stored as the string "9", and strings `+
			`are sorted character by character, so "10" precedes "9".`)
	case missing && day > p.day:
		d("only-that-day", "clients do not get this price for day %d. A price applies until the next one takes effect.",
			day)
	case len(got) > len(want):
		d("older-prices-too", "a query for day %d returns too many values. Select only each shop's price for that day.", day)
	case len(got) == 0: // the cases below are about a result that has only some shops
	case len(got) < len(want) && s.shopBelowDay(p):
		d("day-before-shop", "a query for day %d is missing a shop's price. Your topology nests shops inside days, but "+
			"the day of the price in effect differs from shop to shop.", day)
	case len(got) < len(want) && !slices.ContainsFunc(writes, func(w grade.Write) bool {
		return strings.Contains(fmt.Sprint(w.Path, w.New), p.shop)
	}):
		d("shops-mixed", "a query for day %d is missing a shop's price. No write includes the name %q.", day, p.shop)
	}
}

// shopBelowDay reports whether the module nested the keys of price p in the wrong order: by day and then by shop.
func (s *site) shopBelowDay(p price) bool {
	for _, w := range s.t.Writes("$$prices")[s.written:] {
		for i, k := range w.Path {
			if Equal(k, p.day) && (contains(w.Path[i:], p.shop) || grade.Field(w.New, p.shop) != nil) {
				return true
			}
		}
	}
	return false
}

func contains(all []any, v any) bool {
	for _, a := range all {
		if Equal(a, v) {
			return true
		}
	}
	return false
}

func isNumber(v any) bool {
	_, ok := v.(int64)
	return ok
}

// explain diagnoses the errors that are common in this exercise.
func (s *site) explain(err error) {
	const mismatch = "The data does not match the schema."
	for _, e := range []struct{ cause, code, text string }{
		{"no-module", "other-name", "The module has the wrong name. Clients look it up by the string passed to " +
			`Module, which must be "Prices".`},
		{"no-pstate", "no-pstate", "The module has no PState named $$prices. In a topology, declare a PState with " +
			"exactly that name."},
		{"no-depot", "no-depot", "The module has no depot named *prices. Declare it with setup.DeclareDepot."},
		{"schema-value", "schema-refuses", mismatch},
		{"schema-key", "schema-refuses", mismatch},
		{"schema-field", "schema-refuses", mismatch},
		{"subindexed-value", "whole-range", "A subindexed collection may be huge, so it cannot be read as a whole."},
		{"unroutable", "no-task", "A client's path must start with Key, so that the client knows which " +
			"task to read from."},
	} {
		if grade.HasCode(err, e.cause) {
			s.t.Diagnose(e.code, "%s\nError: %v", e.text, err)
		}
	}
}

// manyProducts appends prices for many products, and checks that every task receives some of them.
func manyProducts(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Prices, Launch{Tasks: 8, Threads: 1}))
	for i := range 128 {
		record := M{"product": fmt.Sprint("product ", i), "shop": fmt.Sprint("shop ", i), "day": 1, "price": 100}
		if _, err := c.Depot("Prices", "*prices").Append(t.Context(), record); err != nil {
			t.NoError("records can be appended", err)
		}
	}
	t.Settle()
	t.Balanced(8, "*prices", "$$prices")
}

var remedies = []grade.Advice{
	{Code: "rewrites-all", Text: "Subindex the unbounded level."},
	{Code: "global-depot", Text: "Remove the Global option."},
	{Code: "days-as-strings", Text: "Store days as integers."},
	{Code: "day-before-shop", Text: "Nest days inside shops, so that the path can pick the latest day for each shop."},
}
