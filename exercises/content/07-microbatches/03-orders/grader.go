//go:build exercise

package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 4

func Grade(t *grade.T) {
	t.Advise(remedies...)
	s := &shop{t: t, c: t.Cluster(), countries: map[string][]int{}, customers: map[string]*customer{}}
	err := s.c.Launch(t.Context(), Shop, Launch{Tasks: tasks, Threads: 2})
	if grade.HasCode(err, "bad-template") {
		t.Diagnose("no-aggregator", "%v", err)
	}
	t.NoError("the module launches", err)
	// Each line below is one microbatch. The first three lines catch a solution that keeps a customer's first or last
	// amount instead of the largest. This needs separate microbatches, because records within a microbatch are
	// unordered.
	for _, orders := range [][]Order{
		{{"NO", "alice", 500}, {"DE", "bob", 300}, {"SE", "carol", 400 + int(t.Seed()%100)}},
		{{"DE", "alice", 900}, {"NO", "bob", 700}, {"NO", "carol", 800}},
		{{"NO", "alice", 200}, {"DE", "bob", 100}, {"SE", "carol", 50}},
		{{"NO", "alice", 600}, {"NO", "alice", 400}, {"SE", "bob", 700}, {"NO", "alice", 600}},
		{{"DE", "dave", 1}, {"NO", "carol", 799}, {"DE", "carol", 801}, {"NO", "carol", 2}},
	} {
		if s.take(orders); s.failed {
			return
		}
	}
	// Append the same orders five times. The first round has no crash. Each later round has one crash, before event 4,
	// 8, 12 or 16.
	for stop := 0; stop <= 16; stop += 4 {
		s.stop = stop
		if s.take([]Order{{"NO", "bob", 150}, {"SE", "alice", 250}}); s.failed {
			return
		}
	}
	if t.Spread(tasks, "$$countries", "$$customers") && t.Shares(tasks, "$$countries", "$$customers") &&
		t.Separately(manyOrders) {
		ask(t)
	}
}

// ask checks the multiple-choice question, after the other checks have passed.
func ask(t *grade.T) {
	t.Check("the answer to InAStream is correct", func(k *grade.C) {
		k.Choose("InAStream", InAStream, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The statistics are correct. Now answer the question by setting InAStream."},
			{Name: "NotThere", Text: NotThere, Code: "not-in-a-stream",
				Why: "An aggregator is shorthand for the last steps of a path, such as NilToVal(0), Term(ops.Inc). Aggregators " +
					"therefore work in stream topologies too."},
			{Name: "ExactlyOnce", Text: ExactlyOnce, Code: "exact-by-itself",
				Why: "An aggregator is only shorthand for the last steps of a path. If a stream topology retries an order, the " +
					"aggregator adds that order again. The exactly-once guarantee comes from the microbatch topology."},
			{Name: "AtLeastOnce", Text: AtLeastOnce},
		})
	})
}

// shop holds a test cluster and the expected statistics.
type shop struct {
	t         *grade.T
	c         *Cluster
	countries map[string][]int // country → {order count, total cents}
	customers map[string]*customer
	orders    int
	cents     int
	each      Set // the amount of each order, in cents
	latest    int // the total amount of the latest microbatch, in cents
	size      int // the number of orders in the latest microbatch
	// The stop field says when to inject a crash. For example, 4 means just before event 4 of the microbatch's first
	// attempt. 0 means no crash.
	stop  int
	again bool // whether the injected crash occurred
	// begun marks where the current round of orders starts in the journal, so that checks can ignore earlier rounds. It
	// is the ID of the last hop before the round.
	begun  int64
	failed bool
}

type customer struct {
	orders, largest, sum int
	first, last          int // the amounts of the first and last order, in cents
	countries            Set
}

// take appends orders, waits until they are counted, and checks the statistics.
func (s *shop) take(orders []Order) {
	ctx := s.t.Context()
	s.t.NoError("the topology can be paused", s.c.PauseMicrobatch(ctx, "Shop", "statistics"))
	if hops := s.t.Hops(); len(hops) > 0 {
		s.begun = hops[len(hops)-1].Event
	}
	info, err := s.c.MicrobatchInfo(ctx, "Shop", "statistics")
	s.t.NoError("the topology can be paused", err)
	s.latest, s.size = 0, len(orders)
	for _, o := range orders {
		_, err := s.c.Depot("Shop", "*orders").Append(ctx, o)
		s.t.NoError("orders can be appended", err)
		s.latest += o.Cents
		if s.countries[o.Country] == nil {
			s.countries[o.Country] = []int{0, 0}
		}
		s.countries[o.Country][0]++
		s.countries[o.Country][1] += o.Cents
		if s.customers[o.Customer] == nil {
			s.customers[o.Customer] = &customer{}
		}
		c := s.customers[o.Customer]
		if c.orders == 0 {
			c.first = o.Cents
		}
		c.last = o.Cents
		c.orders++
		c.sum += o.Cents
		c.largest = max(c.largest, o.Cents)
		c.countries = append(c.countries, o.Country)
		s.orders++
		s.cents += o.Cents
		s.each = append(s.each, o.Cents)
	}
	count := func() {
		err = errors.Join(s.c.ResumeMicrobatch(ctx, "Shop", "statistics"),
			s.c.WaitForMicrobatch(ctx, "Shop", "statistics", int(info.Records)+len(orders)))
	}
	if s.stop == 0 {
		count()
	} else {
		s.again = s.t.Interrupted(s.stop, count)
	}
	if err != nil {
		s.fails(err)
	}
	s.t.NoError("the orders are processed", err)
	if s.ofCountries() && s.ofCustomers() {
		s.ofAll()
	}
}

// diagnose looks for the mistakes that affect all three PStates: $$countries, $$customers and $$cents.
func (s *shop) diagnose() {
	if s.again {
		s.t.Diagnose("not-dropped", "%s", notDropped)
	} else {
		diagnoseNestedInvoke(s.t, s.begun, 1)
	}
}

// The check method compares one statistic with its expected value, and records the outcome under the given name. It
// reports whether the values are equal.
func (s *shop) check(name string, got, want any, why string, args ...any) bool {
	s.t.Check(name, func(k *grade.C) { k.Equal(got, want, why, args...) })
	s.failed = !Equal(got, want)
	return !s.failed
}

// read returns the value of a key in a PState. If that is not want, read also looks for a write on the wrong task.
func (s *shop) read(pstate, key string, want any) any {
	got, err := s.c.PState("Shop", pstate).SelectOne(s.t.Context(), Key(key))
	s.t.NoError(pstate+" can be read", err)
	if !Equal(got, want) && !s.t.DiagnoseSign("orders", "largest", "countries") {
		diagnoseWrongTask(s.t, pstate, key, 0, func(h grade.Hop) string {
			if h.Why == "GlobalPartition" {
				return "on-task-0"
			}
			return "on-another-task"
		})
	}
	return got
}

// ofOne reports whether got equals the amount of one of the orders.
func (s *shop) ofOne(got any) bool {
	return slices.ContainsFunc(s.each, func(cents any) bool { return Equal(cents, got) })
}

func (s *shop) ofCountries() bool {
	for _, country := range []string{"NO", "DE", "SE"} {
		want := s.countries[country]
		if want == nil {
			continue
		}
		got := s.read("$$countries", country, want)
		numbers, _ := got.([]any)
		if Equal(got, want) {
			continue
		}
		s.diagnose()
		rule := fmt.Sprintf("$$countries[%q] must list the order count and then the total in cents.", country)
		switch {
		case got == nil:
			s.t.Diagnose("countries-missing", `$$countries has no entry for %q.`, country)
		case Equal(got, L{want[1], want[0]}):
			s.t.Diagnose("positions-swapped", "%s The two numbers are swapped.", rule)
		case Equal(got, L{want[0]}):
			s.t.Diagnose("one-number", "%s It has only one number.", rule)
		case Equal(got, L{want[0] + want[1]}):
			s.t.Diagnose("both-at-0", "%s Its only number equals the sum of the two.", rule)
		case Equal(got, L{want[0], want[0]}):
			s.t.Diagnose("counted-not-added", "%s The total is wrong.", rule)
		case len(numbers) == 2 && Equal(numbers[0], want[0]) && s.ofOne(numbers[1]):
			s.t.Diagnose("one-order", "%s The total is wrong.", rule)
		}
		return s.check("countries", got, want, "%s", rule)
	}
	return s.check("countries", nil, nil, "")
}

func (s *shop) ofCustomers() bool {
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		c := s.customers[name]
		if c == nil {
			continue
		}
		want := M{"orders": c.orders, "largest": c.largest, "countries": c.countries}
		got := s.read("$$customers", name, want)
		if Equal(got, want) {
			continue
		}
		s.diagnose()
		s.diagnoseCustomer(name, got, c)
		return s.check("customers", got, want, "$$customers[%q] does not match that customer's orders.", name)
	}
	return s.check("customers", nil, nil, "")
}

// diagnoseCustomer names the first wrong statistic in a customer's entry.
func (s *shop) diagnoseCustomer(name string, got any, c *customer) {
	if got == nil {
		s.t.Diagnose("customers-missing", "$$customers has no entry for %q.", name)
		return
	}
	for _, key := range []string{"orders", "largest", "countries"} {
		if grade.Field(got, key) == nil {
			s.t.Diagnose("key-missing", "$$customers[%q] has no value for %q.", name, key)
			return
		}
	}
	largest := grade.Field(got, "largest")
	fact := fmt.Sprintf(`The largest order of %q is %d cents, but "largest" is %v.`, name, c.largest, Value(largest))
	switch {
	case c.orders > 1 && Equal(grade.Field(got, "orders"), 1):
		s.t.Diagnose("replaced", `The customer %q has placed %d orders, but "orders" is 1.`, name, c.orders)
	case !Equal(grade.Field(got, "countries"), c.countries):
		s.t.Diagnose("not-all-countries", `"countries" does not match the countries that %q has ordered from.`, name)
	case Equal(largest, c.largest):
	case Equal(largest, c.sum):
		s.t.Diagnose("sum-not-largest", "%s That is the sum of the customer's orders.", fact)
	case Equal(largest, c.first):
		s.t.Diagnose("first-not-largest", "%s", fact)
	case Equal(largest, c.last):
		s.t.Diagnose("last-not-largest", "%s", fact)
	default:
		s.t.Diagnose("not-largest", "%s", fact)
	}
}

func (s *shop) ofAll() {
	got, err := s.c.PState("Shop", "$$cents").SelectOne(s.t.Context(), Stay)
	s.t.NoError("$$cents can be read", err)
	if !Equal(got, s.cents) {
		s.diagnose()
	}
	fact := fmt.Sprintf("$$cents must be the total of all %d orders, in cents.", s.orders)
	switch {
	case Equal(got, s.cents):
	case got == nil || Equal(got, 0):
		s.t.Diagnose("cents-missing", "%s", fact)
	case s.returnsToTask0():
		s.t.Diagnose("total-across-hops", "%s", fact)
	case Equal(got, s.latest):
		s.t.Diagnose("latest-only", "%s It equals the total of only the latest microbatch.", fact)
	case s.ofOne(got):
		s.t.Diagnose("one-of-all", "%s It equals the amount of a single order.", fact)
	case Equal(got, s.orders):
		s.t.Diagnose("orders-not-cents", "%s", fact)
	}
	s.check("total of all orders", got, s.cents, "%s", fact)
}

// returnsToTask0 reports whether the orders of the latest microbatch each hopped to task 0 more than once. This
// suggests that the module reads and writes the total in separate events.
func (s *shop) returnsToTask0() bool {
	hops := 0
	for _, h := range s.t.Hops() {
		if h.Event > s.begun && h.Why == "GlobalPartition" {
			hops++
		}
	}
	return !s.again && hops >= 2*s.size
}

// The fails method diagnoses a microbatch that keeps failing.
func (s *shop) fails(err error) {
	e := grade.Inspect(err)
	for _, m := range []struct {
		matches   bool
		code, why string
	}{
		{e.Code == "wrong-type" && e.Name == "Nth", "one-too-deep", "A template or path must match the schema."},
		{e.Want == "ListSchema(Long)", "not-a-list", "Each country must map to a list of two numbers."},
		{e.Want == "SetSchema(String)", "list-not-set", `"countries" must be a set of strings.`},
		{e.Name == "ops.Plus" && e.Got == "nil", "nothing-to-add-to", "The orders were not counted."},
	} {
		if m.matches {
			s.t.Diagnose(m.code, "%s", m.why)
			return
		}
	}
}

// manyOrders appends many orders and checks the statistics. The orders use the same names for countries and customers,
// to detect a module that mixes up the two.
func manyOrders(t *grade.T) {
	c, pick, names := t.Cluster(), picker(t), append([]string{""}, lookalikes...)
	t.NoError("the module launches", c.Launch(t.Context(), Shop, Launch{Tasks: tasks, Threads: 2}))
	orders := []Order{{"free", "free", 0}, {"ann", "Ann", huge}, {"ann", "Ann", huge + 2}}
	for _, name := range names {
		orders = append(orders, Order{name, name, pick(3)}, Order{name, "ann", 9 + pick(3)})
	}
	for range plenty {
		orders = append(orders, Order{"ann", "ann", pick(3)})
	}
	var sent []Order
	for _, batch := range [][]Order{orders[:15], orders[15:]} {
		t.Together(c, Shop, func() {
			for _, o := range batch {
				if offer(t, c.Depot("Shop", "*orders"), o) {
					sent = append(sent, o)
				}
			}
		})
		t.Settle()
	}
	m := comparison{t, "many orders are counted",
		"Over 100 orders were appended, with similar names and with amounts from 0 to very large."}
	total := 0
	for _, name := range append([]string{"free"}, names...) {
		count, cents, of := 0, 0, customer{}
		for _, o := range sent {
			if o.Country == name {
				count, cents = count+1, cents+o.Cents
			}
			if o.Customer == name {
				of.orders, of.largest, of.countries = of.orders+1, max(of.largest, o.Cents), append(of.countries, o.Country)
			}
		}
		total += cents
		if count > 0 {
			m.stored(c.PState("Shop", "$$countries"), "$$countries", name, L{count, cents})
		}
		if of.orders > 0 {
			m.stored(c.PState("Shop", "$$customers"), "$$customers", name,
				M{"orders": of.orders, "largest": of.largest, "countries": of.countries})
		}
	}
	got, err := c.PState("Shop", "$$cents").SelectOne(t.Context(), Stay)
	t.NoError("$$cents can be read", err)
	m.equal(got, total, "$$cents has the wrong total.")
}

var remedies = []grade.Advice{
	{Code: "on-another-task", Text: "Hop to the key's task before the write."},
	{Code: "on-task-0", Text: "The write follows a hop to task 0, which only $$cents needs."},
	{Code: "sum-not-largest", Text: `aggs.Max("*cents") keeps the largest amount.`},
	{Code: "latest-only", Text: "Add each microbatch's total to the existing value."},
}
