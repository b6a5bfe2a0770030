//go:build exercise

package main

import (
	"maps"
	"slices"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4 // of Shop; Users has 8

var orders = []Order{{"alice", 500}, {"bob", 300}, {"carol", 200}, {"alice", 50}, {"dave", 40}}

var homes = map[string]string{"alice": "NO", "bob": "DE", "carol": "NO", "dave": "SE"}

func Grade(t *grade.T) {
	c := t.Cluster()
	t.NoError("Users launches", c.Launch(t.Context(), Users, Launch{Tasks: 8, Threads: 1}))
	err := c.Launch(t.Context(), Shop, Launch{Tasks: tasks, Threads: 1})
	if err != nil {
		refused(t, err.Error())
	}
	t.NoError("Shop launches", err)
	for _, name := range slices.Sorted(maps.Keys(homes)) {
		country := homes[name]
		_, err := c.Depot("Users", "*users").Append(t.Context(), User{name, country})
		t.NoError("users are known", err)
	}
	t.Pass(2 * time.Second) // a module that follows the depot of Users has it by then
	want := map[string]int{}
	if !sells(t, c, want) {
		return
	}
	// Who moves is known by the new country from then on.
	_, err = c.Depot("Users", "*users").Append(t.Context(), User{"alice", "DE"})
	t.NoError("users are known", err)
	t.Pass(2 * time.Second)
	_, err = c.Depot("Shop", "*orders").Append(t.Context(), Order{"alice", 7})
	t.NoError("orders are taken", err)
	want["DE"] += 7
	got, err := c.PState("Shop", "$$sales").SelectOne(t.Context(), Key("DE"))
	t.NoError("$$sales can be read", err)
	t.Check("sales by country", func(k *grade.C) {
		if !Equal(got, want["DE"]) {
			k.Fail("old-country", "alice has moved to DE, and bought something then. But it does not count there: where a "+
				"customer lives is to be asked for each order, and the mirror knows it.")
		}
		k.Equal(got, want["DE"], "this is what customers from DE have bought, in cents")
	})
	if !Equal(got, want["DE"]) || !t.Spread(8, "$$countries") { // Users is to stay as it is
		return
	}
	ask(t)
}

// sells lets orders come, and reports whether they count in their countries. want gets the sales that there have to be.
func sells(t *grade.T, c *Cluster, want map[string]int) bool {
	for _, o := range orders {
		_, err := c.Depot("Shop", "*orders").Append(t.Context(), o)
		t.NoError("orders are taken", err)
		want[homes[o.Customer]] += o.Cents
	}
	for _, country := range []string{"NO", "DE", "SE"} {
		got, err := c.PState("Shop", "$$sales").SelectOne(t.Context(), Key(country))
		t.NoError("$$sales can be read", err)
		if !Equal(got, want[country]) {
			diagnose(t, country, got)
		}
		t.Check("sales by country", func(k *grade.C) {
			k.Equal(got, want[country], "this is what customers from %s have bought, in cents", country)
		})
		if !Equal(got, want[country]) {
			return false
		}
	}
	return true
}

// ask asks a question when all else is right.
func ask(t *grade.T) {
	t.Check("you know who writes", func(k *grade.C) {
		k.Choose("Moves", Moves, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The sales are right. One question is left: Moves is not set yet."},
			{Name: "Writes", Text: Writes, Code: "one-writer",
				Why: "A PState is written by the topology that declares it, and by nobody else, whatever name others " +
					"have for it."},
			{Name: "AppendsToUsers", Text: AppendsToUsers},
			{Name: "HasItsOwn", Text: HasItsOwn, Code: "no-copy",
				Why: "There is no copy: each read of a mirror asks the other module. So nothing can be changed here, " +
					"and nothing gets old."},
		})
	})
}

// diagnose says why a country has other sales than it should have.
func diagnose(t *grade.T, country string, got any) {
	if t.DiagnoseSign() {
		return
	}
	home := grade.TaskOf(country, tasks)
	for _, w := range t.Writes("$$sales") {
		if len(w.Path) == 0 || !Equal(w.Path[0], country) || w.Task == home {
			continue
		}
		for _, h := range t.Hops() {
			if h.Why == "HashPartition" && homes[text(h.Key)] != "" {
				t.DiagnoseAt(w.At, w.Event, "by-customer", "Sales of %s are on task %d, the task of a customer. "+
					"Clients ask the task that the country hashes to.",
					country, w.Task)
				return
			}
		}
		t.DiagnoseAt(w.At, w.Event, "where-the-mirror-stands", "Sales of %s are on task %d, and clients ask task %d, "+
			"to which the country hashes. After the read of the mirror the event is on some task of Shop: "+
			"HashPartition(\"*country\") goes where the country is.", country, w.Task, home)
		return
	}
	mirrored := false
	for _, h := range t.Hops() {
		mirrored = mirrored || strings.HasPrefix(h.Why, "the mirror")
	}
	count, last := 0, 0
	for _, o := range orders {
		if homes[o.Customer] == country {
			count, last = count+1, o.Cents
		}
	}
	switch {
	case len(t.Writes("$$sales")) == 0:
		t.Diagnose("no-sales", "Nothing is written into $$sales yet.")
	case !mirrored:
		t.Diagnose("own-and-empty", "Nobody has asked the module Users for a country. A PState that Shop declares is "+
			"its own, whatever its name, and empty: setup.MirrorPState gives a name to one that another module has.")
	case Equal(got, count):
		t.Diagnose("counts-orders", "This is how many orders came from %s, and not what they cost: Term(ops.Plus, "+
			"\"*cents\") adds up.", country)
	case Equal(got, last):
		t.Diagnose("last-order", "This is what the last order from %s cost, and there were more.", country)
	}
}

func text(v any) string {
	s, _ := v.(string)
	return s
}

// refused says why Shop is refused.
func refused(t *grade.T, why string) {
	switch {
	case strings.Contains(why, "begin the path with Key"):
		t.Diagnose("begins-without-key", "Select goes to the task that a key hashes to, and takes it from the Key with "+
			"which the path begins: Key(\"*customer\"). No other navigator tells it, not even Must.")
	case strings.Contains(why, "which of its partitions"):
		t.Diagnose("whose-tasks", "A mirror has its partitions in the other module, which has tasks of its own: 8, "+
			"and Shop has 4. So being on a task of Shop does not say which partition is meant. Select finds the "+
			"right one by the key.")
	case strings.Contains(why, "no such module"):
		t.Diagnose("another-module", "There is no module of that name. The second argument of MirrorPState is the "+
			"module, \"Users\", and the third its PState.")
	case strings.Contains(why, "$$") && strings.Contains(why, "is not bound"):
		t.Diagnose("not-named", "Shop has no PState of that name, and knows none of other modules by itself: "+
			"setup.MirrorPState gives one a name here.")
	}
}
