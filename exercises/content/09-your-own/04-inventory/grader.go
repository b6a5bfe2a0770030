//go:build exercise

package main

import (
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	tasks = 8
	// quiet is how long it takes until all is done, also what is tried again.
	quiet = 2 * time.Minute
)

func Grade(t *grade.T) {
	s := open(t, "")
	if !s.arrive("a1", 10) || !s.order("o1", "alice", 4, "") || !s.order("o1", "alice", 4, "") || // its answer was lost
		!s.order("o2", "bob", 8, "sold out") || !s.order("o3", "bob", 6, "") || !s.order("o4", "alice", 1, "sold out") ||
		!s.arrive("a2", 20) || !s.arrive("a2", 20) || !s.order("o4", "alice", 1, "sold out") || !s.order("o5", "alice", 5, "") {
		return
	}
	if !open(t, "").neverCameIn() {
		return
	}
	// A machine stops between two events of an order.
	for n := 2; n <= 3; n++ {
		s := open(t, "")
		if s.arrive("a1", 10) && !s.interrupted(n) {
			return
		}
	}
	for _, faults := range []string{"lose; double", "stop; delay", "stop; lose; double; delay"} {
		s := open(t, faults)
		s.append("*arrivals", M{"id": "a1", "product": "tea", "amount": 10})
		s.append("*arrivals", M{"id": "a2", "product": "tea", "amount": 10})
		for i := range 8 {
			id := fmt.Sprint("o", i)
			s.append("*orders", M{"id": id, "product": "tea", "amount": 3, "by": []string{"alice", "bob"}[i%2]})
		}
		if !s.adds(20, 3) {
			return
		}
	}
}

// shop is a cluster, and what is to be there.
type shop struct {
	t      *grade.T
	c      *Cluster
	faults string
	stock  int
	orders map[string]Set    // that were filled, by customer
	known  map[string]string // the answers, by id
}

func open(t *grade.T, faults string) *shop {
	s := &shop{t: t, faults: faults, orders: map[string]Set{"alice": {}, "bob": {}}, known: map[string]string{}}
	if s.c = t.Cluster(); faults != "" {
		s.c = t.ClusterWith(Faults(faults))
	}
	t.NoError("the module launches", s.c.Launch(t.Context(), Inventory, Launch{Tasks: tasks, Threads: 4}))
	return s
}

func (s *shop) append(depot string, record M) Acks {
	acks, err := s.t.Deliver(s.c.Depot("Inventory", depot), record)
	if s.faults == "" {
		s.t.NoError("records can be appended", err)
	}
	return acks
}

// left is what $$stock has of the tea.
func (s *shop) left() (got any) {
	s.t.NoError("$$stock can be read", s.t.Ask(func() (err error) {
		got, err = s.c.PState("Inventory", "$$stock").SelectOne(s.t.Context(), Key("tea"))
		return err
	}))
	return got
}

// filled are the orders that somebody has.
func (s *shop) filled(by string) (got []any) {
	s.t.NoError("$$orders can be read", s.t.Ask(func() (err error) {
		got, err = s.c.PState("Inventory", "$$orders").Select(s.t.Context(), Key(by), All)
		return err
	}))
	return got
}

// arrive lets tea come in, and looks at the stock.
func (s *shop) arrive(id string, amount int) (ok bool) {
	_, again := s.known[id]
	if s.known[id] = ""; !again {
		s.stock += amount
	}
	s.append("*arrivals", M{"id": id, "product": "tea", "amount": amount})
	s.t.Pass(quiet)
	got, what := s.left(), fmt.Sprintf("Arrival %[2]s delivered %[1]d units of tea", amount, id)
	at, event, task := s.strayed("$$stock", "tea")
	s.t.Check("arrivals are added to the stock", func(k *grade.C) {
		switch {
		case Equal(got, s.stock):
			ok = true
		case event != 0:
			k.FailAt(at, event, "stock-elsewhere", "%s. The stock was written on task %d, but clients look for a product on "+
				"the task for the product's name.", what, task)
		case got == nil:
			k.Fail("no-stock", `%s, but $$stock has no entry for "tea".`, what)
		case again:
			k.Fail("arrived-twice", "%s. This record was a duplicate, but $$stock now has %v, which is more than the shop "+
				"really has. Store the ID of each arrival record so that you can skip duplicates.", what, Value(got))
		default:
			k.Equal(got, s.stock, "%s. $$stock has the wrong amount.", what)
		}
	})
	return ok
}

// order has somebody order tea, and looks at all of it.
func (s *shop) order(id, by string, amount int, answer string) (ok bool) {
	_, again := s.known[id]
	before := s.stock
	if s.known[id] = answer; !again && answer == "" {
		s.stock -= amount
		s.orders[by] = append(s.orders[by], id)
	}
	acks := s.append("*orders", M{"id": id, "product": "tea", "amount": amount, "by": by})
	s.t.Pass(quiet)
	var told any = ""
	for _, a := range acks { // whatever the topology is called
		told = a
	}
	got := s.left()
	n, _ := got.(int64)
	what := fmt.Sprintf("%s placed order %s for tea, with amount %d, when the stock was %d", by, id, amount, before)
	s.t.Check("orders are filled while stock lasts", func(k *grade.C) {
		switch {
		case Equal(got, s.stock) && Equal(told, answer):
			ok = true
		case n < 0:
			k.Fail("sold-too-much", "%s. $$stock is now %d, so the shop has sold more than it had. Check the stock and reduce "+
				"it in the same event.", what, n)
		case again && answer == "" && int(n) < s.stock:
			k.Fail("taken-twice", "%s. This was a retry of an order that had already been filled, but your module reduced the "+
				"stock again. For each order ID, store whether the order was filled or rejected.", what)
		case again && answer != "" && !Equal(told, answer):
			k.Fail("changed-its-mind", "%s. This was a retry of an order that had been rejected. More tea has arrived since "+
				"then, and your module filled the order this time. A retry must get the same response as the first attempt, so "+
				"store the IDs of rejected orders too.", what)
		case answer == "" && told == "sold out":
			k.Fail("refused-for-nothing", `%s. The append returned "sold out", although there was enough stock.`, what)
		case answer != "" && told == "":
			k.Fail("not-told", "%s. The order was not filled, but the append returned nothing, so %s expects a delivery. Use "+
				`AckReturn("sold out") in a stream topology to report the rejection.`, what, by)
		case answer != "" && int(n) < before:
			k.Fail("partly-filled", "%s. The order was rejected, but it still reduced the stock.", what)
		case int(n) == before && !again:
			k.Fail("not-taken", "%s. $$stock is still %d. A filled order must reduce the stock.", what, n)
		default:
			k.Equal(L{told, got}, L{answer, s.stock}, "%s. The append's result or the remaining stock is wrong. Each pair "+
				"shows the append's result first, and then the stock.", what)
		}
	})
	return ok && s.has(by, what)
}

// neverCameIn orders tea of a shop that has never had any.
func (s *shop) neverCameIn() (ok bool) {
	acks, err := s.t.Deliver(s.c.Depot("Inventory", "*orders"), M{"id": "o1", "product": "tea", "amount": 2, "by": "alice"})
	var told any = ""
	for _, a := range acks {
		told = a
	}
	s.t.Check("an order for a product that was never stocked is rejected", func(k *grade.C) {
		if ok = err == nil && Equal(told, "sold out"); ok {
			return
		}
		what := fmt.Sprintf("The append returned %v.", Value(told))
		if err != nil {
			what = "The append failed, and every retry of the order will fail too: " + err.Error()
		}
		k.Fail("never-came-in", `alice ordered 2 units of tea before any tea had arrived. The response should be "sold `+
			"out\", as for any product that is out of stock. %s\nIf $$stock has no entry for a product, a select returns nil "+
			"instead of 0. Use NilToVal(0) in the select's path to treat nil as 0.", what)
	})
	return ok
}

// has looks at the orders of a customer.
func (s *shop) has(by, what string) (ok bool) {
	got := s.filled(by)
	at, event, task := s.strayed("$$orders", by)
	s.t.Check("$$orders lists each customer's filled orders", func(k *grade.C) {
		switch want := s.orders[by]; {
		case Equal(Set(got), want) && len(got) == len(want):
			ok = true
		case event != 0:
			k.FailAt(at, event, "order-elsewhere", "%s. The order was written on task %d, but clients look for a customer on "+
				"the task for the customer's name. Use HashPartition to hop to the customer's task.", what, task)
		case len(got) > len(want):
			k.Fail("refused-is-there", "%s. $$orders lists %v for the customer %q, but only these orders were filled: "+
				"%v.", what, Value(L(got)), by, Value(want))
		default:
			k.Fail("order-missing", "%s. $$orders lists %v for the customer %q, but these orders were filled: "+
				"%v.", what, Value(L(got)), by, Value(want))
		}
	})
	return ok
}

// interrupted orders tea, while a machine stops before the n-th event, and looks at what comes of the second attempt.
func (s *shop) interrupted(n int) (ok bool) {
	s.t.Interrupted(n, func() {
		s.t.Deliver(s.c.Depot("Inventory", "*orders"), M{"id": "o1", "product": "tea", "amount": 4, "by": "alice"})
		s.t.Pass(quiet)
	})
	left, orders := s.left(), s.filled("alice")
	what := "alice ordered 4 of the 10 units of tea in stock, and her order was retried after a crash partway through " +
		"processing"
	s.t.Check("an order is filled once, even after a crash", func(k *grade.C) {
		switch {
		case Equal(left, 6) && Equal(orders, L{"o1"}):
			ok = true
		case Equal(left, 6):
			k.Fail("order-lost", "%s. The stock was reduced, but the order is missing from alice's orders. The retry stopped "+
				"because the order had already been accepted. A retry must not reduce the stock again, but it must still add "+
				"the order to the customer's orders.", what)
		default:
			k.Fail("decided-again", "%s. The stock is now %v, and alice's orders are %v. Update the stock and record whether "+
				"the order was filled. Make both writes in one event, with no hop between "+
				"them.", what, Value(left), Value(L(orders)))
		}
	})
	return ok
}

// adds looks whether nothing was lost and nothing sold twice after things have gone wrong. Which orders were filled is open:
// some may have come later than others.
func (s *shop) adds(arrived, each int) (ok bool) {
	var left int64
	sold := 0
	for tries := 0; tries < 20 && (tries == 0 || int(left)+sold*each != arrived || sold*each+each <= arrived); tries++ {
		s.t.Pass(quiet) // what was lost is missed after a minute, and may be lost again
		left, _ = s.left().(int64)
		sold = len(s.filled("alice")) + len(s.filled("bob"))
	}
	s.t.Check("stock and orders add up, even under faults", func(k *grade.C) {
		if ok = int(left)+sold*each == arrived && sold*each+each > arrived; !ok {
			k.Fail("does-not-add-up", "With Faults(%q), the stock and the orders do not add up. %d units of tea arrived, and "+
				"customers placed 8 orders of %d units each. The stock is now %d, and the number of filled orders is "+
				"%d.", s.faults, arrived, each, left, sold)
		}
	})
	return ok
}

// strayed finds a write at a key on another task than the key's own.
func (s *shop) strayed(pstate, key string) (at string, event int64, task int) {
	for _, w := range s.t.Writes(pstate) {
		if len(w.Path) > 0 && Equal(w.Path[0], key) && w.Task != grade.TaskOf(key, tasks) {
			return w.At, w.Event, w.Task
		}
	}
	return "", 0, 0
}
