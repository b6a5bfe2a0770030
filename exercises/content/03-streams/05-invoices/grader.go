//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	for _, m := range []market{
		{t: t, tasks: 4}, {t: t, tasks: 8, what: ", under concurrent load", rush: true},
		{t: t, tasks: 4, what: ", after a crash", stops: 1}, {t: t, tasks: 8, what: ", after a crash", stops: 2},
	} {
		m.c = t.Cluster()
		err := m.c.Launch(t.Context(), Invoices, Launch{Tasks: m.tasks, Threads: 2})
		m.explain(err)
		t.NoError("the module launches", err)
		m.written = len(t.Writes("$$orders"))
		m.given, m.least, m.most = map[string]L{}, map[string]int{}, map[string]int{}
		if m.rush {
			if !m.rushes() {
				return
			}
			continue
		}
		// "carol" is both a shop and a customer. This detects a module that mixes up shop keys and customer keys.
		for _, o := range []order{
			{"north", "alice"}, {"south", "bob"}, {"east", "alice"}, {"north", "bob"}, {"north", "alice"}, {"south", "carol"},
			{"north", "carol"}, {"south", "alice"}, {"north", "bob"}, {"east", "carol"}, {"carol", "alice"}, {"carol", "bob"},
		} {
			if !m.takes(o) {
				return
			}
		}
		if m.stops == 0 && !(m.spread() && t.Shares(m.tasks, "$$orders")) {
			return
		}
	}
	t.Explore("stop; lose; double; delay", 1, underFault)
	similarOrders(t)
	t.Separately(manyShops)
}

// similarOrders tests consecutive identical orders, and names that differ only in case.
func similarOrders(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Invoices, Launch{Tasks: 1, Threads: 1}))
	orders := []order{{"North", "alice"}, {"north", "Alice"}, {"nort", "halice"}, {"north", "north"}}
	for range 20 {
		orders = append(orders, order{"north", "alice"})
	}
	numbers, counts := map[string]int{}, map[string]int{}
	for _, o := range orders {
		var acks Acks
		var err error
		ordered := t.Span(func() { acks, err = c.Depot("Invoices", "*orders").Append(t.Context(), o.record()) })
		t.NoError("orders can be appended", err)
		awaitBatches(t)
		count, err := c.PState("Invoices", "$$orders").SelectOne(t.Context(), Key(o.customer))
		t.NoError("$$orders can be read", err)
		numbers[o.shop]++
		counts[o.customer]++
		number := numberIn(acks)
		if !Equal(number, numbers[o.shop]) || !Equal(count, counts[o.customer]) {
			t.Check("orders get correct invoice numbers", func(k *grade.C) {
				what, got, want := "customer's number of orders", count, counts[o.customer]
				if !Equal(number, numbers[o.shop]) {
					k.During(ordered)
					what, got, want = "invoice number", number, numbers[o.shop]
				}
				k.Fail("unexpected-value", "After %q ordered from the shop %q, the %s is incorrect.", o.customer, o.shop, what)
				k.Equal(got, want, "")
			})
			return
		}
	}
}

// numberIn returns the invoice number from the ack of any topology, or nil if no ack has a value.
func numberIn(acks Acks) (number any) {
	for _, topology := range slices.Sorted(maps.Keys(acks)) {
		if v := acks[topology]; v != nil {
			number = v
		}
	}
	return number
}

// underFault is a scenario for T.Explore. It places three orders, and allows faults only during the second.
func underFault(t *grade.T) {
	m := &market{t: t, tasks: 4, what: ", after a crash"}
	m.given, m.least, m.most = map[string]L{}, map[string]int{}, map[string]int{}
	t.WithoutFaults(func() {
		m.c = t.Cluster()
		t.NoError("the module launches", m.c.Launch(t.Context(), Invoices, Launch{Tasks: m.tasks, Threads: 2}))
		m.takes(order{"north", "alice"})
		t.Pass(time.Second)
	})
	o, what := order{"north", "bob"}, "After bob ordered from the shop north"
	var acks Acks
	var err error
	m.ordered = t.Span(func() {
		acks, err = t.Deliver(m.c.Depot("Invoices", "*orders"), o.record())
		t.Settle()
	})
	m.failed, m.least["bob"], m.most["bob"] = true, 1, 2
	if strings.Contains(t.Faults(), "double") {
		// A retry may count bob's order twice. The "double" fault duplicates a message, which may add one more.
		m.most["bob"]++
	}
	if (err != nil || m.numbered(what, o, acks)) && m.counted(what) {
		t.WithoutFaults(func() { m.takes(order{"north", "carol"}) })
	}
}

// awaitBatches waits until the module's microbatch topologies, if any, have processed all records. This is needed
// because Append waits only for stream topologies.
func awaitBatches(t *grade.T) {
	if t.Batched(Invoices, "") {
		t.Settle()
	}
}

type order struct{ shop, customer string }

func (o order) record() M { return M{"shop": o.shop, "customer": o.customer} }

// A market is the state of one test of the module. A shop's invoice numbers are listed in given[shop].
//
// A retried order may be counted twice, so a customer's expected order count is a range: least[customer] to
// most[customer].
type market struct {
	t     *grade.T
	c     *Cluster
	tasks int
	what  string
	rush  bool
	// If stops is positive, the grader injects a crash while an order is processed. For example, 3 means a crash before
	// the order's third event.
	stops  int
	failed bool
	// written is the number of writes to $$orders that earlier tests left in the journal. Checks skip these writes.
	written     int
	given       map[string]L
	least, most map[string]int
	// ordered is the processing of the latest order. It is zero for concurrent orders.
	ordered grade.Span
}

// takes reports whether the module handles an order correctly. It places the order, and then checks the invoice number
// and every customer's order count.
func (m *market) takes(o order) bool {
	var acks Acks
	var err error
	deliver := func() { acks, err = m.c.Depot("Invoices", "*orders").Append(m.t.Context(), o.record()) }
	what := fmt.Sprintf("After %s ordered from the shop %s", o.customer, o.shop)
	m.least[o.customer]++
	m.most[o.customer]++
	m.ordered = m.t.Span(func() {
		// Inject a crash into only half of a shop's orders, so that the other half are sure to return invoice numbers to
		// check.
		if m.stops > 0 && len(m.given[o.shop])%2 == 1 {
			m.failed = m.t.Interrupted(m.stops, deliver) || m.failed
		} else {
			deliver()
		}
		if err != nil && m.failed {
			m.t.Pass(time.Second)
		}
		awaitBatches(m.t)
	})
	if err != nil && m.failed {
		what += " and a machine crashed during processing"
		m.most[o.customer]++
		// Record the invoice number as unknown, because the append returned an error.
		m.given[o.shop] = append(m.given[o.shop], nil)
		return m.counted(what)
	}
	m.explain(err)
	m.t.NoError("orders can be appended", err)
	return m.numbered(what, o, acks) && m.counted(what)
}

// spread checks that the *orders depot is partitioned, not global.
func (m *market) spread() bool {
	info, err := m.c.Depot("Invoices", "*orders").Info(m.t.Context())
	m.t.NoError("orders can be appended", err)
	m.t.Check("the load is spread across the tasks", func(k *grade.C) {
		if info.Partitions == 1 {
			k.Fail("global-depot", "The invoice numbers are correct, but *orders is Global, so the orders of all shops queue "+
				"up on task 0. Only orders for the same shop need to be on the same task.")
		}
	})
	return info.Partitions > 1
}

// numbered checks the invoice number that an order received.
func (m *market) numbered(what string, o order, acks Acks) bool {
	got := numberIn(acks)
	before := m.given[o.shop]
	m.given[o.shop] = append(before, got)
	want, all := len(before)+1, 0
	for _, given := range m.given {
		all += len(given)
	}
	n, whole := got.(int64)
	right := Equal(got, want)
	if m.failed {
		right = whole && n > 0 && !contains(before, got)
	}
	if right {
		m.t.Check("orders get correct invoice numbers"+m.what, func(*grade.C) {})
		return true
	}
	switch {
	case got == nil && !m.boundNil():
		m.t.Diagnose("nothing-returned", "%s, the append did not return a value.", what)
	case m.t.DiagnoseSign():
	case got == nil && !m.wroteFor(o.shop):
		m.t.Diagnose("counter-not-written", "%s, the append returned nil, and nothing was written under the shop's name.",
			what)
	case got == nil:
		m.t.Diagnose("read-too-early", "%s, the append did not return an invoice number.", what)
	case m.together(o.shop):
	case !m.failed && m.written > 0 && int(n) > 2*all:
		m.t.Diagnose("number-outside", "%s, the order got number %v, but the number of orders since the module was "+
			"launched is only %d. The numbering must not continue from the grader's earlier launches.", what, got, all)
	case contains(before, got):
		m.t.Diagnose("counted-apart", "%s, the order got number %v, the same as an earlier order from that shop.",
			what, got)
	case Equal(got, all) && !m.wroteFor(o.shop):
		m.t.Diagnose("one-counter", "%s, the order got number %v, which equals the number of orders across all shops. "+
			"Each shop needs its own sequence of numbers.", what, got)
	case m.countedPerTask(o, got):
		m.t.Diagnose("counter-per-task", "%s, the order got number %v, which is the total number of orders of all shops on "+
			"the same task. Several shops can share a task, so store a separate counter under each shop's name.", what, got)
	case Equal(got, m.least[o.customer]):
		m.t.Diagnose("customer-for-shop", "%s, the order got number %v. Invoices must be numbered per shop.", what, got)
	case whole && all == 1 && !m.failed:
		m.t.Diagnose("wrong-first-number", "%s, the shop's first order got number %v instead of 1.", what, got)
	}
	m.t.Check("orders get correct invoice numbers"+m.what, func(k *grade.C) {
		if m.rush && !contains(before, got) {
			k.During(grade.Span{}) // the orders overlap, and only a duplicate's finding points at its record
		}
		// Do not name an expected number if several numbers would be valid. That is the case after a crash or with
		// concurrent orders, which both set m.failed.
		if m.failed {
			k.True(false, "%s, an order got number %v. An invoice number must be a positive integer that is unique within the "+
				"shop.",
				what, got)
			return
		}
		k.Equal(got, want, "%s, the invoice number is incorrect.", what)
	})
	return false
}

// The together method diagnoses a module that counts both shops and customers in $$orders. A shop and a customer with
// the same name then share one counter. The result is true if this mistake was found, and affects the given name.
func (m *market) together(name string) bool {
	isBoth := len(m.given[name]) > 0 && m.least[name] > 0
	ofShop := func(w grade.Write) bool { return Equal(w.Path, L{"north"}) }
	if !isBoth || !slices.ContainsFunc(m.t.Writes("$$orders")[m.written:], ofShop) {
		return false
	}
	m.t.Diagnose("counted-together", "Your code counts both shops and customers in $$orders, so a shop and a customer "+
		"with the same name (here, %q) share one counter.", name)
	return true
}

// countedPerTask reports whether the invoice number came from a counter that all shops on the task share. Each shop
// should have its own counter.
func (m *market) countedPerTask(o order, number any) bool {
	orders := 0
	for shop, given := range m.given {
		if grade.TaskOf(shop, m.tasks) == grade.TaskOf(o.shop, m.tasks) {
			orders += len(given)
		}
	}
	return Equal(number, orders) && slices.ContainsFunc(m.t.Writes(""), func(w grade.Write) bool {
		return Equal(w.New, number) && !contains(w.Path, o.shop) && !contains(w.Path, o.customer)
	})
}

// wroteFor reports whether the path of any PState write contains key.
func (m *market) wroteFor(key string) bool {
	return slices.ContainsFunc(m.t.Writes(""), func(w grade.Write) bool { return contains(w.Path, key) })
}

// boundNil reports whether any statement has bound a variable to nil.
func (m *market) boundNil() bool {
	return slices.ContainsFunc(m.t.Binds(), func(b grade.Bind) bool { return contains(b.Values, nil) })
}

// rushes tests the module with many concurrent orders over a slow network.
func (m *market) rushes() bool {
	var orders []order
	var waiting []*Future
	earlier := len(m.t.Records("*orders"))
	m.t.Slow(time.Second)
	for i := 0; i < 24; i++ {
		o := order{[]string{"north", "south"}[i%2], []string{"alice", "bob", "carol"}[i%3]}
		orders = append(orders, o)
		waiting = append(waiting, m.c.Depot("Invoices", "*orders").AppendAsync(m.t.Context(), o.record()))
		m.least[o.customer]++
		m.most[o.customer]++
	}
	// Make the checks accept any unused positive invoice number, as they do after a failure. Concurrent orders can be
	// numbered in any sequence.
	m.failed = true
	for i, f := range waiting {
		acks, err := f.Wait(m.t.Context())
		m.t.NoError("orders can be appended", err)
		for _, topology := range slices.Sorted(maps.Keys(acks)) {
			got := acks[topology]
			if got != nil && contains(m.given[orders[i].shop], got) {
				event := appendOfLast(orders[:i+1], m.t.Records("*orders")[earlier:])
				m.t.DiagnoseAt("", event, "same-number-at-once", "When 24 orders were placed concurrently, two orders for the "+
					"shop %s got the same number, %v. Numbers must be unique although other orders can run at every hop.",
					orders[i].shop, got)
			}
		}
		if !m.numbered("After 24 concurrent orders", orders[i], acks) {
			return false
		}
	}
	m.t.Slow(0)
	for _, shop := range []string{"north", "south"} {
		for n := range len(m.given[shop]) {
			// Look for a gap in the invoice numbers. Ignore a shop whose numbers do not start at 1, because a later
			// test explains that mistake better.
			if contains(m.given[shop], 1) && !contains(m.given[shop], n+1) {
				m.t.Check("orders get correct invoice numbers"+m.what, func(k *grade.C) {
					k.During(grade.Span{}) // no order got the missing number
					k.Fail("number-skipped", "After 24 concurrent orders without any failure, the shop %s has skipped the "+
						"number %d. Its orders got %v.", shop, n+1, Value(m.given[shop]))
				})
				return false
			}
		}
	}
	return m.counted("After 24 concurrent orders")
}

// appendOfLast returns the journal entry that stored the last of some orders, or 0. It assumes that equal orders were
// stored in sequence.
func appendOfLast(orders []order, records []grade.Record) (event int64) {
	last := orders[len(orders)-1]
	records = slices.DeleteFunc(records, func(r grade.Record) bool { return !Equal(r.Value, last.record()) })
	for _, o := range orders {
		if o == last && len(records) > 0 {
			event, records = records[0].Event, records[1:]
		}
	}
	return event
}

// counted checks each customer's order count in $$orders.
func (m *market) counted(what string) bool {
	awaitBatches(m.t)
	for _, customer := range []string{"alice", "bob", "carol"} {
		got, err := m.c.PState("Invoices", "$$orders").SelectOne(m.t.Context(), Key(customer))
		m.explain(err)
		m.t.NoError("$$orders can be read", err)
		if got == nil {
			got = 0
		}
		right := false
		for n := m.least[customer]; n <= m.most[customer]; n++ {
			right = right || Equal(got, n)
		}
		if !right {
			m.miscounted(what, customer, got)
			return false
		}
	}
	m.t.Check("each customer's orders are counted"+m.what, func(*grade.C) {})
	return true
}

// miscounted diagnoses a wrong order count for a customer.
func (m *market) miscounted(what, customer string, got any) {
	want := m.least[customer]
	n, _ := got.(int64)
	at, event, task := "", int64(0), 0
	for _, w := range m.t.Writes("$$orders")[m.written:] {
		if len(w.Path) > 0 && Equal(w.Path[0], customer) && w.Task != grade.TaskOf(customer, m.tasks) {
			at, event, task = w.At, w.Event, w.Task
		}
	}
	switch {
	case m.t.DiagnoseSign(), m.together(customer):
	case event != 0:
		m.t.DiagnoseAt(at, event, "customer-elsewhere", "%s, the count for customer %s was written on task %d. Clients "+
			"read a customer's count from the task that the customer's name hashes to.", what, customer, task)
	case (m.stops > 0 || m.t.Faults() != "") && int(n) < want && !m.t.Retried():
		m.t.Diagnose("order-lost", "%s, an order from %s was not counted. The order was interrupted and never "+
			"retried. With the default options, a source retries a failed record.", what, customer)
	case Equal(got, 0):
		m.t.Diagnose("not-counted", "%s, clients find no orders for %s in $$orders.", what, customer)
	case int(n) > m.most[customer]:
		m.t.Diagnose("counted-twice", "%s, the count for %s is higher than the number of orders placed.", what, customer)
	}
	m.t.Check("each customer's orders are counted"+m.what, func(k *grade.C) {
		if reads := m.t.Reads("$$orders"); len(reads) > 0 && !m.rush {
			k.During(m.ordered)
			k.About("Invoices", "$$orders", reads[len(reads)-1].Task, customer)
		}
		k.Equal(got, want, "%s, the number of orders for %s is incorrect.", what, customer)
	})
}

func contains(all L, v any) bool {
	for _, a := range all {
		if Equal(a, v) {
			return true
		}
	}
	return false
}

// explain diagnoses the errors that are common in this exercise.
func (m *market) explain(err error) {
	for _, e := range []struct{ cause, code, text string }{
		{"no-module", "other-name", "The module has the wrong name. Clients look it up by the string passed to " +
			`Module, which must be "Invoices".`},
		{"no-pstate", "no-pstate", "The module has no PState named $$orders. In a topology, declare a PState with " +
			"exactly that name."},
		{"no-depot", "no-depot", "The module has no depot named *orders. Declare it with setup.DeclareDepot."},
	} {
		if grade.HasCode(err, e.cause) {
			m.t.Diagnose(e.code, "%s\nError: %v", e.text, err)
		}
	}
}

// manyShops appends orders for many shops, and checks that every task receives some of them.
func manyShops(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Invoices, Launch{Tasks: 8, Threads: 1}))
	for i := range 128 {
		record := order{fmt.Sprint("shop ", i), fmt.Sprint("customer ", i)}.record()
		if _, err := c.Depot("Invoices", "*orders").Append(t.Context(), record); err != nil {
			t.NoError("records can be appended", err)
		}
	}
	t.Settle()
	t.Balanced(8, "*orders")
}

var remedies = []grade.Advice{
	{Code: "global-depot", Text: "Remove the Global option."},
	{Code: "nothing-returned", Unless: "AckReturn", Text: "The client receives a value only if the record reaches an " +
		"AckReturn in a stream topology."},
	{Code: "number-outside", InMemory: true, Text: "All state must be stored in PStates."},
	{Code: "counted-together", Text: "Count shops in a separate PState."},
}
