//go:build exercise

package main

import (
	"maps"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 4 // the task count of Shop; Users has 8 tasks

var orders = []Order{{"alice", 500}, {"bob", 300}, {"carol", 200}, {"alice", 50}, {"dave", 40}, {"bob", 300}}

var homes = map[string]string{"alice": "NO", "bob": "DE", "carol": "NO", "dave": "SE"}

func Grade(t *grade.T) {
	t.Advise(remedies...)
	c := t.Cluster()
	t.NoError("the module Users launches", c.Launch(t.Context(), Users, Launch{Tasks: 8, Threads: 1}))
	register := func(names ...string) {
		for _, name := range names {
			_, err := c.Depot("Users", "*users").Append(t.Context(), User{name, homes[name]})
			t.NoError("users can be appended", err)
		}
	}
	// Register two users now, so that the module Users already has data when Shop is launched.
	register("alice", "bob")
	err := c.Launch(t.Context(), Shop, Launch{Tasks: tasks, Threads: 1})
	if err != nil {
		refused(t, err)
		t.Check("the module Shop launches", func(k *grade.C) {
			k.During(grade.Span{}) // the records so far are those of Users
			k.NoError(err)
		})
	}
	t.NoError("the module Shop launches", err)
	register("carol", "dave")
	// The learner's Shop module may subscribe to the depot of the Users module. Give Shop time to process the records
	// that are already in that depot.
	t.Pass(2 * time.Second)
	want := map[string]int{}
	if !sells(t, c, want) {
		return
	}
	// Check that after a user moves to another country, new orders count for the new country.
	_, err = c.Depot("Users", "*users").Append(t.Context(), User{"alice", "DE"})
	t.NoError("users can be appended", err)
	t.Pass(2 * time.Second)
	var got any
	ordered := t.Span(func() {
		_, err = c.Depot("Shop", "*orders").Append(t.Context(), Order{"alice", 7})
		t.NoError("orders can be appended", err)
		t.Settle()
		got, err = c.PState("Shop", "$$sales").SelectOne(t.Context(), Key("DE"))
		t.NoError("$$sales can be read", err)
	})
	want["DE"] += 7
	t.Check("sales by country", func(k *grade.C) {
		k.During(ordered)
		if !Equal(got, want["DE"]) {
			k.Fail("old-country", `Alice moved to DE and then ordered for 7 cents, so $$sales["DE"] must grow by 7.`)
		}
		k.Equal(got, want["DE"], "$$sales should contain the total in cents of all orders from DE.")
	})
	// The Spread call checks that the learner has not changed how the Users module is partitioned: $$countries must
	// still be on all 8 tasks.
	if Equal(got, want["DE"]) && t.Spread(8, "$$countries") &&
		t.Shares(tasks, "$$sales") && unknown(t, c, want) && concurrent(t, c, want["SE"]) && t.Separately(manyOrders) {
		ask(t)
	}
}

// unknown appends an order from an unregistered customer, and checks that $$sales does not change.
func unknown(t *grade.T, c *Cluster, want map[string]int) (ok bool) {
	var err error
	earlier := len(t.Writes("$$sales"))
	ordered := t.Span(func() {
		_, err = t.Deliver(c.Depot("Shop", "*orders"), Order{"mallory", 9})
		t.Pass(time.Second)
	})
	got := M{}
	for _, partition := range t.Partitions("Shop", "$$sales") {
		sales, _ := partition.(map[any]any)
		maps.Copy(got, sales)
	}
	t.Check("an order from an unknown customer is ignored", func(k *grade.C) {
		k.During(ordered)
		if err != nil || t.Failing() {
			k.Fail("unknown-customer-fails", `An order from the unknown customer "mallory" failed, but it must be ignored.`)
		} else if ok = Equal(got, want); !ok {
			if writes := t.Writes("$$sales")[earlier:]; len(writes) > 0 {
				k.About("Shop", "$$sales", writes[0].Task, writes[0].Path...)
			}
			k.Equal(got, want, `These are the contents of $$sales after an order from "mallory", who is not in $$countries.`)
		}
	})
	return ok
}

// The sells function appends orders, and reports whether the module counts them for the right countries. It also adds
// each order's cents to want, the expected totals by country.
func sells(t *grade.T, c *Cluster, want map[string]int) bool {
	lastOrder := map[string]grade.Span{} // by country
	for _, o := range orders {
		lastOrder[homes[o.Customer]] = t.Span(func() {
			_, err := c.Depot("Shop", "*orders").Append(t.Context(), o)
			t.NoError("orders can be appended", err)
			// An append does not wait for a microbatch topology. Concurrent orders have their own check.
			t.Settle()
		})
		want[homes[o.Customer]] += o.Cents
	}
	for _, country := range []string{"NO", "DE", "SE"} {
		got, err := c.PState("Shop", "$$sales").SelectOne(t.Context(), Key(country))
		t.NoError("$$sales can be read", err)
		if !Equal(got, want[country]) {
			diagnose(t, country, got)
		}
		t.Check("sales by country", func(k *grade.C) {
			if len(writesToKey(t, "$$sales", country)) == 0 && !t.Failing() {
				k.During(lastOrder[country])
				k.About("Shop", "$$sales", grade.TaskOf(country, tasks), country)
			}
			k.Equal(got, want[country], "$$sales should contain the total in cents of all orders from %s.", country)
		})
		if !Equal(got, want[country]) {
			return false
		}
	}
	return true
}

// ask checks the multiple-choice question, after the other checks have passed.
func ask(t *grade.T) {
	t.Check("the answer to Moves is correct", func(k *grade.C) {
		k.Choose("Moves", Moves, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The sales are correct. Now answer the question by setting Moves."},
			{Name: "Writes", Text: Writes, Code: "one-writer",
				Why: "A mirrored PState is read-only. Only the topology that declares the original PState can write to it."},
			{Name: "AppendsToUsers", Text: AppendsToUsers},
			{Name: "HasItsOwn", Text: HasItsOwn, Code: "no-copy",
				Why: "A mirror is not a copy: every read is a request to the other module. The module Shop therefore has no copy " +
					"of the PState that it could update."},
		})
	})
}

// diagnose explains to the learner why $$sales holds the wrong value for a country.
func diagnose(t *grade.T, country string, got any) {
	if t.DiagnoseSign() {
		return
	}
	if w, fact := writeOnWrongTask(t, "$$sales", country); fact != "" {
		code := "where-the-mirror-stands"
		if h, _ := t.HopTo(w); h.Why == "HashPartition" && homes[text(h.Key)] != "" {
			code = "by-customer"
		}
		t.DiagnoseAt(w.At, w.Event, code, "%s", fact)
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
		t.Diagnose("no-sales", "Nothing was written to $$sales.")
	case !mirrored && got == nil:
		t.Diagnose("own-and-empty", "$$sales has no total for %q, and Shop never read a mirrored PState.", country)
	case Equal(got, count):
		t.Diagnose("counts-orders", "$$sales contains the number of orders from %s instead of their total in cents.",
			country)
	case Equal(got, last):
		t.Diagnose("last-order", "$$sales[%q] is the amount of one order, but must be the total of %d.", country, count)
	}
}

func text(v any) string {
	s, _ := v.(string)
	return s
}

// refused explains to the learner why the Shop module failed to launch.
func refused(t *grade.T, err error) {
	switch {
	case grade.HasCode(err, "select-without-key"):
		t.Diagnose("begins-without-key", "The path of a Select must start with Key, which chooses the partition.")
	case grade.HasCode(err, "no-mirror-partition"):
		t.Diagnose("whose-tasks", "A mirror's partitions are in the other module. The module Users has 8 tasks and the "+
			"module Shop has 4, so the current task does not identify a partition of the mirror.")
	case grade.HasCode(err, "no-module"):
		t.Diagnose("another-module", "%v", err)
	case strings.HasPrefix(grade.Inspect(err, "unbound").Name, "$$"):
		t.Diagnose("not-named", "The module Shop has no PState or mirror named %s.", grade.Inspect(err, "unbound").Name)
	}
}

// The concurrent function appends twelve orders for one country at the same time, and checks that all are counted.
func concurrent(t *grade.T, c *Cluster, before int) bool {
	feed(t, c.Depot("Users", "*users"), User{"bob", "SE"}, User{"carol", "SE"})
	t.Pass(2 * time.Second)
	t.Slow(2 * time.Second)
	for i := range 12 {
		c.Depot("Shop", "*orders").AppendAsync(t.Context(), Order{[]string{"bob", "carol", "dave"}[i%3], 1})
	}
	t.Pass(30 * time.Second)
	t.Slow(0)
	m := comparison{t, "concurrent orders are all added",
		"Twelve orders of 1 cent arrived at the same time. Other events can run at every hop."}
	return m.stored(c.PState("Shop", "$$sales"), "$$sales", "SE", before+12)
}

// manyOrders appends orders while customers with similar names register and change countries. It compares the module's
// sales per country with totals that the grader computes.
func manyOrders(t *grade.T) {
	c, pick, countries := t.Cluster(), picker(t), []string{"NO", "no", "NO ", "", "ann"}
	t.NoError("the module Users launches", c.Launch(t.Context(), Users, Launch{Tasks: 2, Threads: 1}))
	t.NoError("the module Shop launches", c.Launch(t.Context(), Shop, Launch{Tasks: 1, Threads: 1}))
	homes, sales := map[string]string{}, map[string]int{}
	order := func(customer string, cents int) {
		sent := offer(t, c.Depot("Shop", "*orders"), Order{customer, cents})
		t.Settle()
		if country, known := homes[customer]; known && sent {
			sales[country] += cents
		}
	}
	for round := range 3 {
		for i, name := range append([]string{""}, lookalikes...) {
			order(name, 1+pick(3)) // in the first round, the customer has not registered yet
			home := countries[(i+round)%len(countries)]
			if offer(t, c.Depot("Users", "*users"), User{name, home}) {
				homes[name] = home
			}
			t.Pass(2 * time.Second)
			order(name, pick(3))
		}
	}
	order("ann", huge)
	m := comparison{t, "sales are correct while customers register and move",
		"Customers with similar names ordered, registered, moved and ordered again. One amount was very large."}
	for _, country := range countries {
		if sales[country] > 0 {
			m.stored(c.PState("Shop", "$$sales"), "$$sales", country, sales[country])
		}
	}
}

var remedies = []grade.Advice{
	{Code: "where-the-mirror-stands", Text: "The write must run on the country's task."},
	{Code: "whose-tasks", Text: "Use Select, which uses the key to find the partition."},
	{Code: "by-customer", Text: "The write runs on the customer's task."},
}
