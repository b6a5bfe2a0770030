//go:build exercise

package main

import (
	"errors"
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
		t.Diagnose("no-aggregator", "Each leaf of a Compound template must be an aggregator, such as aggs.Count() or "+
			`aggs.Sum("*cents"). M and L only navigate to a location. A plain value is not enough, because Compound cannot `+
			"tell whether to add it, count it or store it.")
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
	s.t.NoError("the orders are counted", err)
	if s.ofCountries() && s.ofCustomers() {
		s.ofAll()
	}
}

// diagnose looks for the mistakes that affect all three PStates: $$countries, $$customers and $$cents.
func (s *shop) diagnose() {
	if s.again {
		s.t.Diagnose("not-dropped", "%s", notDropped)
	} else if at, event := invokedInside(s.t, s.begun, 1); event > 0 {
		s.t.DiagnoseAt(at, event, "invoked-inside", "Your code counts orders more than once. This Invoke runs more than "+
			"once per microbatch, and emits all the orders each time.")
	}
}

// The check method compares one statistic with its expected value, and records the outcome under the given name. It
// reports whether the values are equal.
func (s *shop) check(name string, got, want any, why string, args ...any) bool {
	s.t.Check(name, func(k *grade.C) { k.Equal(got, want, why, args...) })
	s.failed = !Equal(got, want)
	return !s.failed
}

// read returns the value of a key in a PState. If the module wrote that key on the wrong task, read also records a
// diagnosis.
func (s *shop) read(pstate, key string) any {
	got, err := s.c.PState("Shop", pstate).SelectOne(s.t.Context(), Key(key))
	s.t.NoError(pstate+" can be read", err)
	ws := s.t.Writes(pstate)
	for _, w := range ws {
		home := grade.TaskOf(key, tasks)
		if len(w.Path) == 0 || !Equal(w.Path[0], key) || w.Task == home || s.t.DiagnoseSign() {
			continue
		}
		if h, _ := s.t.HopTo(w); h.Why == "GlobalPartition" {
			s.t.DiagnoseAt(w.At, w.Event, "on-task-0", "Your code writes the entry for %q on task 0, but clients read it from "+
				"task %d, the task for that key. The statements after GlobalPartition run on task 0, so only the write of the "+
				"overall total belongs after GlobalPartition.",
				key, home)
		} else {
			s.t.DiagnoseAt(w.At, w.Event, "on-another-task", "Your code writes the entry for %q on task %d, but clients read "+
				"it from task %d, the task for that key.",
				key, w.Task, home)
		}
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
		got := s.read("$$countries", country)
		numbers, _ := got.([]any)
		if Equal(got, want) {
			continue
		}
		s.diagnose()
		switch {
		case got == nil && !s.t.DiagnoseSign():
			s.t.Diagnose("countries-missing", `$$countries has no entry for %q.`, country)
		case Equal(got, L{want[1], want[0]}):
			s.t.Diagnose("positions-swapped", "The two numbers are correct but swapped. The order count must come first, then "+
				"the total in cents.")
		case Equal(got, L{want[0]}):
			s.t.Diagnose("one-number", "The list for %q contains only the order count.", country)
		case Equal(got, L{want[0] + want[1]}):
			s.t.Diagnose("both-at-0", "The list has only one number, which is the order count plus the cents.")
		case Equal(got, L{want[0], want[0]}):
			s.t.Diagnose("counted-not-added", "Your second number is also the order count, but it should be the total in "+
				"cents.")
		case len(numbers) == 2 && want[0] > 1 && Equal(numbers[0], want[0]) && s.ofOne(numbers[1]):
			s.t.Diagnose("one-order", "The country %q has %d orders, but the second number in its list is the amount of just "+
				`one order.`, country, want[0])
		}
		return s.check("countries", got, want, "The entry for %q should have an order count of %d and a total of %d "+
			"cents.", country, want[0], want[1])
	}
	return s.check("countries", nil, nil, "")
}

func (s *shop) ofCustomers() bool {
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		c := s.customers[name]
		if c == nil {
			continue
		}
		got := s.read("$$customers", name)
		want := M{"orders": c.orders, "largest": c.largest, "countries": c.countries}
		if Equal(got, want) {
			continue
		}
		s.diagnose()
		largest := grade.Field(got, "largest")
		switch {
		case got == nil:
			s.t.Diagnose("customers-missing", "$$customers has no entry for %q.", name)
		case c.orders > 1 && Equal(grade.Field(got, "orders"), 1):
			s.t.Diagnose("replaced", `The customer %q has placed %d orders, but "orders" is 1. Each order must add 1 to the `+
				"existing count.", name, c.orders)
		case Equal(largest, c.sum) && c.orders > 1:
			s.t.Diagnose("sum-not-largest", `Your code sets "largest" to the sum of all orders from customer %q.`, name)
		case largest != nil && !Equal(largest, c.largest) && Equal(largest, c.first):
			s.t.Diagnose("first-not-largest", `Your code sets "largest" to the amount of the first order from customer %q, `+
				"but a later order was larger.", name)
		case largest != nil && !Equal(largest, c.largest) && Equal(largest, c.last):
			s.t.Diagnose("last-not-largest", `Your code sets "largest" to the amount of the most recent order from customer `+
				"%q, but an earlier order was larger.", name)
		case largest != nil && !Equal(largest, c.largest):
			s.t.Diagnose("not-largest", `"largest" is %v for %q, but that customer's largest order is %d cents.`,
				largest, name, c.largest)
		default:
			s.incomplete(name, got, c)
		}
		return s.check("customers", got, want, "The entry for %q is wrong. The customer's order count is %d, and the "+
			"largest order is %d cents.", name,
			c.orders, c.largest)
	}
	return s.check("customers", nil, nil, "")
}

// The incomplete method diagnoses missing statistics in a customer's entry.
func (s *shop) incomplete(name string, got any, c *customer) {
	for _, of := range []struct{ key, aggregator string }{
		{"orders", "aggs.Count()"}, {"largest", "aggs.Max(\"*cents\")"}, {"countries", "aggs.SetAgg(\"*country\")"},
	} {
		if grade.Field(got, of.key) == nil {
			s.t.Diagnose("key-missing", "The entry for %q has no %q key. Each of the three keys needs an aggregator in the "+
				"template. For this key, use %s.", name, of.key, of.aggregator)
			return
		}
	}
	if !Equal(grade.Field(got, "countries"), c.countries) {
		s.t.Diagnose("not-all-countries", `"countries" does not match the countries that %q has ordered from.`, name)
	}
}

func (s *shop) ofAll() {
	got, err := s.c.PState("Shop", "$$cents").SelectOne(s.t.Context(), Stay)
	s.t.NoError("$$cents can be read", err)
	if !Equal(got, s.cents) {
		s.diagnose()
	}
	switch {
	case Equal(got, s.cents):
	case got == nil || Equal(got, 0):
		s.t.Diagnose("cents-missing", "$$cents still has its initial value. This PState holds a single value with no key, "+
			"so use Into to write an aggregator's result to it.")
	case s.returnsToTask0():
		s.t.Diagnose("total-across-hops", "$$cents is wrong, and each order hops to task 0 more than once. Other orders "+
			"are processed at every hop, so a total that was read before a hop is out of date after it.")
	case s.latest < s.cents && Equal(got, s.latest):
		s.t.Diagnose("latest-only", "$$cents contains only the total of the latest microbatch, without the earlier orders.")
	case s.ofOne(got):
		s.t.Diagnose("one-of-all", `$$cents contains the amount of only one of the %d orders.`, s.orders)
	case Equal(got, s.orders):
		s.t.Diagnose("orders-not-cents", "$$cents contains the number of orders instead of their total in cents.")
	}
	s.check("total of all orders", got, s.cents, "$$cents should be the total of all orders in cents.")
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
		{e.Code == "wrong-type" && e.Name == "Nth", "one-too-deep",
			"Your code treats a map as a list. A template must have the same shape as the schema."},
		{e.Want == "ListSchema(Long)", "not-a-list",
			"Each country must map to a list of two numbers, not a single number."},
		{e.Want == "SetSchema(String)", "list-not-set",
			`"countries" must be a set, which contains each country once. Use aggs.SetAgg to build a set.`},
		{e.Name == "ops.Plus" && e.Got == "nil", "nothing-to-add-to",
			"The value is nil before the first order, and you cannot add to nil."},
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
	{Code: "on-another-task", Text: "Put each statement directly below its numbered comment, so that the statement " +
		"runs after the correct HashPartition."},
	{Code: "countries-missing", Text: `Use Compound("$$countries", M{...}) to navigate to the country and update its ` +
		"two numbers."},
	{Code: "one-number", Text: "Add a second aggregator to the same L for the total in cents."},
	{Code: "both-at-0", Text: "Put both aggregators in a single L, one after the other."},
	{Code: "counted-not-added", Text: `Use aggs.Sum("*cents") for the total.`},
	{Code: "one-order", Text: `Use aggs.Sum("*cents") to add up all the amounts.`},
	{Code: "customers-missing", Text: "In the template, use the customer as a key and an M as the value. That M needs " +
		"three keys, each with an aggregator."},
	{Code: "replaced", Text: "Use aggs.Count."},
	{Code: "sum-not-largest", Text: "Use aggs.Max to keep the amount of the largest order."},
	{Code: "first-not-largest", Text: "Use aggs.Max, which keeps the largest value regardless of when it arrives."},
	{Code: "last-not-largest", Text: "Use aggs.Max, which keeps the largest value regardless of when it arrives."},
	{Code: "not-largest", Text: `Use aggs.Max("*cents"), which keeps the largest value regardless of when it arrives.`},
	{Code: "not-all-countries", Text: `Use aggs.SetAgg("*country") to add each country to the existing set.`},
	{Code: "total-across-hops", Text: `Update $$cents in one event, for example with aggs.Sum("*cents").`},
	{Code: "latest-only", Text: "Add each microbatch's total to the existing value."},
	{Code: "one-of-all", Text: `Use aggs.Sum("*cents") to add them up.`},
	{Code: "orders-not-cents", Text: `Use aggs.Sum("*cents").`},
	{Code: "one-too-deep", Text: "Use an M whose key is the country. Its value must be an L that contains the two " +
		"aggregators."},
	{Code: "not-a-list", Text: "Use an L in the template, with one aggregator for each number."},
	{Code: "nothing-to-add-to", Text: "In a path, put NilToVal(0) before the addition. Or use an aggregator, which " +
		"has a built-in initial value."},
}
