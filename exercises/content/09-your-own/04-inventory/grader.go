//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// These are the names of the test products. The first two hash to the same task, so their data gets mixed up if a
// module omits the product from a PState key.
//
// The customers "alice" and "dave" likewise share a task.
var tea, rice, soap = nameOn("tea", "alice", 1), nameOn("rice", "alice", 1), nameOn("soap", "alice", 2)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	s := open(t)
	_ = s.arrive("a1", tea, 10) && s.order("o1", "alice", tea, 4) && s.order("o1", "alice", tea, 4) &&
		s.order("o2", "bob", tea, 7) && s.order("o3", "bob", tea, 6) && s.order("o4", "alice", tea, 1) &&
		s.order("o1", "alice", tea, 4) && // a resent order stays filled, although nothing is in stock now
		s.arrive("a2", tea, 10) && s.arrive("a2", tea, 10) && s.arrive("a1", tea, 10) &&
		s.order("o4", "alice", tea, 1) && s.order("o5", "alice", tea, 4) && s.order("o2", "bob", tea, 7) &&
		s.order("o3", "bob", tea, 6) && s.neverStocked(rice) && s.arrive("a3", rice, 1) && s.order("o6", "dave", rice, 1) &&
		s.order("o7", "dave", rice, 1) && s.arrive("a4", soap, 3) && s.order("o8", "alice", soap, 2) &&
		open(t).race() && everyFault(t, func(t *grade.T) { open(t).survives() }) && open(t).duplicates() &&
		lateDuplicates(t, "*arrivals") && lateDuplicates(t, "*orders") &&
		t.Separately(manyOrders) && t.Separately(resentDuringArrival)
}

func lateDuplicates(t *grade.T, depot string) bool {
	return t.LateDuplicates("many orders are filled once", grade.Duplicates{
		Module: Inventory, Depot: depot,
		Prepare: func(c *Cluster) error {
			_, err := c.Depot("Inventory", "*arrivals").Append(t.Context(), M{"id": "a", "product": tea, "amount": 1_000_000})
			return err
		},
		Record: func(i int) any {
			record := M{"id": fmt.Sprint("r", i), "product": tea, "amount": 1}
			if depot == "*orders" {
				record["by"] = "alice"
			}
			return record
		},
		Read: func(c *Cluster) (any, error) {
			return c.PState("Inventory", "$$stock").SelectOne(t.Context(), Key(tea))
		},
	})
}

// shop holds a test cluster and the expected state of its PStates.
type shop struct {
	t         *grade.T
	c         *Cluster
	stock     map[string]int
	arrived   []string        // the IDs of the stock deliveries so far, including duplicates
	filled    map[string]bool // whether each processed order was filled, by order ID
	responses map[string]Acks // the first response, by order ID
	orders    map[string]Set  // the filled orders, by customer
}

func open(t *grade.T) *shop {
	return &shop{
		t: t, c: launch(t, Inventory), stock: map[string]int{}, filled: map[string]bool{}, responses: map[string]Acks{},
		orders: map[string]Set{"alice": {}, "bob": {}, "dave": {}},
	}
}

func (s *shop) depot(name string) *Depot { return s.c.Depot("Inventory", name) }

// left() returns the remaining stock of a product, or 0 if $$stock has no entry for the product.
func (s *shop) left(product string) any {
	return selectAll(s.t, s.c, "Inventory", "$$stock", Key(product), NilToVal(0))[0]
}

func (s *shop) ordersOf(by string) L {
	return selectAll(s.t, s.c, "Inventory", "$$orders", Key(by), All)
}

// arrive appends a delivery of goods to *arrivals, and checks the stock.
func (s *shop) arrive(id, product string, amount int) (ok bool) {
	again := slices.Contains(s.arrived, id)
	adjacent := again && s.arrived[len(s.arrived)-1] == id
	if s.arrived = append(s.arrived, id); !again {
		s.stock[product] += amount
	}
	record := M{"id": id, "product": product, "amount": amount}
	requested := s.t.Span(func() { request(s.t, s.depot("*arrivals"), record) })
	got, want := s.left(product), s.stock[product]
	what := fmt.Sprintf("Arrival %s of %q had the amount %d", id, product, amount)
	if again {
		what += ", and was resent"
	}
	s.t.Check("arrivals are added to the stock", func(k *grade.C) {
		if ok = Equal(got, want); ok {
			return
		}
		traceEffect(s.t, k, requested, "Inventory", "$$stock", product)
		switch w, stray := strayed(s.t, "$$stock", product); {
		case stray:
			k.FailAt(w.At, w.Event, "stock-elsewhere", "%s. The stock was written on task %d, but clients look for a product "+
				"on the task for the product's name.", what, w.Task)
		case len(s.t.Writes("$$stock")) == 0:
			k.Fail("no-stock", "%s, but nothing was written to $$stock.", what)
		case adjacent && Equal(got, want+amount):
			k.Fail("arrived-twice", "%s. This record was a duplicate, but it was added to the stock again.", what)
		case again && Equal(got, want+amount):
			k.Fail("late-duplicate", "%s after another arrival. It was added to the stock again.", what)
		}
		k.Equal(got, want, "%s. $$stock has the wrong amount.", what)
	})
	return ok
}

// order appends an order, and checks the response, the stock and the customer's orders.
func (s *shop) order(id, by, product string, amount int) (ok bool) {
	before := s.stock[product]
	fill, again := s.filled[id]
	if !again {
		if fill = amount <= before; fill {
			s.stock[product] -= amount
			s.orders[by] = append(s.orders[by], id)
		}
		s.filled[id] = fill
	}
	var acks Acks
	record := M{"id": id, "product": product, "amount": amount, "by": by}
	requested := s.t.Span(func() {
		acks = request(s.t, s.depot("*orders"), record)
		s.t.Settle()
	})
	if !again {
		s.responses[id] = acks
	}
	refused, got, want := responds(acks, "sold out"), s.left(product), s.stock[product]
	n, _ := got.(int64)
	verb := "placed"
	if again {
		verb = "resent"
	}
	what := fmt.Sprintf("%s %s order %s for %q, with amount %d, when the stock was %d",
		by, verb, id, product, amount, before)
	s.t.Check("orders are filled while stock lasts", func(k *grade.C) {
		switch ok = Equal(got, want) && refused != fill && Equal(acks, s.responses[id]); {
		case ok:
		case n < 0:
			k.Fail("sold-too-much", "%s. The stock must never be negative.", what)
		case again && fill && int(n) < want:
			k.Fail("taken-twice", "%s. The order had already been filled, so the stock must not change.", what)
		case again && !fill && int(n) < want:
			k.Fail("changed-its-mind", "%s. The order had already been rejected, so the stock must not change.", what)
		case again && Equal(got, want):
			k.During(requested)
			k.Fail("another-response", "%s. This was a retry, so it must get the same response as the first attempt.", what)
			k.Equal(acks, s.responses[id], "")
		case !again && fill && refused:
			k.During(requested)
			k.Fail("refused-for-nothing", `%s. The append returned "sold out", although there was enough stock, and `+
				"$$stock is now %d.", what, n)
		case !fill && int(n) < before:
			k.Fail("partly-filled", "%s. The order must be rejected, but it reduced the stock.", what)
		case !fill && Equal(got, want):
			k.During(requested)
			k.Fail("not-told", `%s. The response must be "sold out", but the append returned %v.`, what, Value(acks))
		case fill && int(n) == before:
			traceEffect(s.t, k, requested, "Inventory", "$$stock", product)
			k.Fail("not-taken", "%s. $$stock is still %d. A filled order must reduce the stock.", what, n)
		}
		k.Equal(got, want, "%s. $$stock has the wrong amount.", what)
	})
	return ok && s.listed(by, what, requested)
}

// neverStocked checks that an order is rejected if its product has never been in stock.
func (s *shop) neverStocked(product string) (ok bool) {
	acks, err := s.t.Deliver(s.depot("*orders"), M{"id": "o6", "product": product, "amount": 1, "by": "dave"})
	s.filled["o6"], s.responses["o6"] = false, acks
	s.t.Check("an order for a product that was never stocked is rejected", func(k *grade.C) {
		if ok = err == nil && responds(acks, "sold out"); ok {
			return
		}
		what := fmt.Sprintf("The append returned %v.", Value(acks))
		if err != nil {
			what = "The append failed."
		}
		k.Fail("never-came-in", `dave ordered %q, which has never arrived. The response must be "sold out", as for any `+
			"product that is out of stock. %s", product, what)
	})
	return ok
}

// The listed method checks that $$orders holds exactly the filled orders of a customer.
func (s *shop) listed(by, what string, requested grade.Span) (ok bool) {
	got, want := s.ordersOf(by), s.orders[by]
	s.t.Check("$$orders lists each customer's filled orders", func(k *grade.C) {
		if ok = Equal(Set(got), want) && len(got) == len(want); ok {
			return
		}
		traceEffect(s.t, k, requested, "Inventory", "$$orders", by)
		code := "order-missing"
		if len(got) > len(want) {
			code = "refused-is-there"
		}
		if w, stray := strayed(s.t, "$$orders", by); stray {
			k.FailAt(w.At, w.Event, "order-elsewhere", "%s. The order was written on task %d, but clients look for a customer "+
				"on the task for the customer's name.", what, w.Task)
		}
		k.Fail(code, "%s. $$orders must list each filled order of %s once, and no other orders.", what, by)
		k.Equal(got, L(want), "")
	})
	return ok
}

// race appends five orders at the same time. The stock is enough for only three of them.
func (s *shop) race() (ok bool) {
	t := s.t
	if !s.arrive("a1", tea, 10) {
		return false
	}
	var responses []*Future
	t.Slow(2 * time.Second)
	for i, by := range []string{"alice", "bob", "carol", "dave", "erin"} {
		responses = append(responses,
			s.depot("*orders").AppendAsync(t.Context(), M{"id": fmt.Sprint("o", i), "product": tea, "amount": 3, "by": by}))
	}
	filled := 0
	for _, r := range responses {
		acks, err := r.Wait(t.Context())
		t.NoError("records can be appended", err)
		if !responds(acks, "sold out") {
			filled++
		}
	}
	t.Slow(0)
	got, want := M{"filled orders": filled, "stock": s.left(tea)}, M{"filled orders": 3, "stock": 1}
	t.Check("concurrent orders do not oversell", func(k *grade.C) {
		if ok = Equal(got, want); !ok {
			k.Fail("does-not-add-up", "Five customers each ordered 3 units at the same time, when the stock was 10. Exactly "+
				"three orders must be filled, which leaves 1 unit.")
			k.Equal(got, want, "")
		}
	})
	return ok
}

// survives reports whether the module handles a stock arrival and two orders correctly despite an injected fault. The
// module must not rely on the client to resend a record.
func (s *shop) survives() (ok bool) {
	t := s.t
	store(t, s.depot("*arrivals"), M{"id": "a1", "product": tea, "amount": 10})
	t.Settle()
	t.Check("an arrival is added once after any single fault", func(k *grade.C) {
		got := s.left(tea)
		if ok = Equal(got, 10); !ok {
			k.Fail("arrival-not-atomic", "10 units of %q arrived, and $$stock has the wrong amount. %s", tea, s.attempts())
			k.Equal(got, 10, "")
		}
	})
	if !ok {
		return false
	}
	first := M{"id": "o1", "product": tea, "amount": 4, "by": "alice"}
	placed := t.Span(func() {
		store(t, s.depot("*orders"), first)
		t.Settle()
	})
	soldOut := L{
		responds(request(t, s.depot("*orders"), M{"id": "o2", "product": tea, "amount": 7, "by": "alice"}), "sold out"),
	}
	left, orders := s.left(tea), s.ordersOf("alice")
	soldOut = append(soldOut, responds(request(t, s.depot("*orders"), first), "sold out"))
	t.Check("an order is filled once after any single fault", func(k *grade.C) {
		got := M{"stock": left, "orders": orders, "sold out": soldOut}
		want := M{"stock": 6, "orders": L{"o1"}, "sold out": L{true, false}}
		what := "With 10 in stock, alice placed order o1 for 4 units and order o2 for 7 units, and then resent o1."
		switch ok = Equal(got, want); {
		case ok:
		case Equal(left, 6) && len(orders) == 0 && t.Retried():
			k.During(placed)
			k.About("Inventory", "$$orders", grade.TaskOf("alice", tasks), "alice")
			k.Fail("order-lost", "%s The stock was reduced, but o1 is missing from alice's orders. %s", what, s.attempts())
		case Equal(left, 2):
			k.During(placed)
			k.About("Inventory", "$$stock", grade.TaskOf(tea, tasks), tea)
			k.Fail("decided-again", "%s The stock went down by 8 instead of 4. %s", what, s.attempts())
		}
		k.Equal(got, want, "%s %s", what, s.attempts())
	})
	return ok
}

func (s *shop) attempts() string {
	if s.t.Retried() {
		return "The topology retried a record after the fault."
	}
	return "The topology did not retry any record."
}

// duplicates sends each record several times concurrently, and checks that it takes effect only once. The depot
// *arrivals is tested first, and then *orders.
func (s *shop) duplicates() bool {
	t := s.t
	m := comparison{t, "concurrent duplicates count once", ""}
	sent := []string{"Three arrivals of 10", "Three arrivals of 10 and then three orders for 2"}
	for round, depot := range []string{"*arrivals", "*orders"} {
		m.after = sent[round] + " were each sent three times, without waiting for responses."
		t.Slow(2 * time.Second)
		for i := range 9 {
			record := M{"id": fmt.Sprint("a", i/3), "product": tea, "amount": 10}
			if depot == "*orders" {
				record = M{"id": fmt.Sprint("o", i/3), "product": tea, "amount": 2, "by": "alice"}
			}
			s.depot(depot).AppendAsync(t.Context(), record)
		}
		t.Pass(30 * time.Second)
		t.Slow(0)
		if !m.equal(s.left(tea), 30-6*round, "$$stock has the wrong amount after the records in %s.", depot) {
			return false
		}
	}
	got := s.ordersOf("alice")
	slices.SortFunc(got, Compare)
	return m.equal(got, L{"o0", "o1", "o2"}, "$$orders has the wrong orders for alice.")
}

// manyOrders appends many orders and stock arrivals, and compares the results with the expected ones. It resends some
// records after 40 simulated days.
func manyOrders(t *grade.T) {
	s := &shop{t: t, c: singleTask(t, Inventory), stock: map[string]int{}, filled: map[string]bool{}}
	pick, arrived, orders := picker(t), map[string]bool{}, map[string][]string{}
	m := comparison{t, "many orders are filled once",
		"Over 100 orders and arrivals were appended, with similar IDs and names. Some were resent after 40 days."}
	arrive := func(id, product string, amount int) {
		if offer(t, s.depot("*arrivals"), M{"id": id, "product": product, "amount": amount}) && !arrived[id] {
			s.stock[product], arrived[id] = s.stock[product]+amount, true
		}
	}
	order := func(id, by, product string, amount int) {
		record := M{"id": id, "product": product, "amount": amount, "by": by}
		if t.Omits(record) {
			return
		}
		if _, again := s.filled[id]; !again {
			if s.filled[id] = amount <= s.stock[product]; s.filled[id] {
				s.stock[product], orders[by] = s.stock[product]-amount, append(orders[by], id)
			}
		}
		acks := request(t, s.depot("*orders"), record)
		m.equal(M{"sold out": responds(acks, "sold out")}, M{"sold out": !s.filled[id]},
			"The order %q for %q got the wrong response.", id, product)
	}
	for _, pair := range ambiguous() {
		arrive(pair[1], pair[0], 3)
	}
	// Place orders that collide if the module concatenates the product and the order ID into one key. Use upper case to
	// avoid reusing the names from the previous loop.
	for _, pair := range ambiguous() {
		product, id := strings.ToUpper(pair[0]), strings.ToUpper(pair[1])
		arrive("for "+id, product, 3)
		order(id, "bob", product, 1)
	}
	for _, name := range lookalikes {
		arrive("in "+name, "ann", 1)
		arrive("new "+name, name, 1+pick(3))
		order(name, name, "ann", 1)
		order("out "+name, "Ann", name, 1+pick(3))
	}
	arrive("big", "sand", huge-1)
	order("too big", "bob", "sand", huge)
	order("small", "bob", "sand", 1)
	trade := func(n int) {
		for i := range n {
			order(fmt.Sprint("o", i), "ann", tea, 1) // the first order is rejected, because no tea has arrived
			arrive(fmt.Sprint("in", i), tea, 2)
		}
	}
	trade(plenty)
	idle(t, s.c, Inventory)
	trade(3)
	t.Settle()
	for _, product := range slices.Sorted(maps.Keys(s.stock)) {
		m.equal(s.left(product), s.stock[product], "$$stock has the wrong amount for %q.", product)
	}
	for _, by := range slices.Sorted(maps.Keys(orders)) {
		got := s.ordersOf(by)
		slices.SortFunc(got, Compare)
		m.equal(got, slices.Sorted(slices.Values(orders[by])), "$$orders has the wrong orders for %q.", by)
	}
}

// resentDuringArrival tests an order that is resent just as new stock arrives. The module may fill or reject the order.
// Every copy of the order must get the same response, and the remaining stock must match that response.
func resentDuringArrival(t *grade.T) {
	s := open(t)
	for i := range 12 {
		product := fmt.Sprint("product ", i)
		order := M{"id": fmt.Sprint("o", i), "product": product, "amount": 1, "by": "alice"}
		t.Slow(2 * time.Second)
		first := s.depot("*orders").AppendAsync(t.Context(), order)
		t.Pass(300 * time.Millisecond)
		s.depot("*arrivals").AppendAsync(t.Context(), M{"id": fmt.Sprint("a", i), "product": product, "amount": 1})
		t.Pass(300 * time.Millisecond)
		var soldOut L
		for _, response := range []*Future{first, s.depot("*orders").AppendAsync(t.Context(), order)} {
			acks, err := response.Wait(t.Context())
			t.NoError("records can be appended", err)
			soldOut = append(soldOut, responds(acks, "sold out"))
		}
		t.Slow(0)
		t.Settle()
		soldOut = append(soldOut, responds(request(t, s.depot("*orders"), order), "sold out"))
		left := s.left(product)
		rejected := Equal(left, 1)
		ok := Equal(soldOut, L{rejected, rejected, rejected})
		t.Check("concurrent copies of an order get the same response", func(k *grade.C) {
			if !ok {
				k.Fail("copies-disagree", "An order for 1 unit, an arrival of 1 unit and a copy of the order were sent "+
					"without waiting for responses. Then the order was sent a third time. The stock is now %v, and the "+
					"three responses do not all agree with it.", left)
				k.Equal(M{"sold out": soldOut}, M{"sold out": L{rejected, rejected, rejected}}, "")
			}
		})
		if !ok {
			return
		}
	}
}

var remedies = []grade.Advice{
	{Code: "order-elsewhere", Text: "Hop to the customer's task before this write."},
}
