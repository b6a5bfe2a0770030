//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// The things slice lists what each customer has in the cart. "carol" has no cart. "alice" and "dave" hash to the same
// task, however many tasks there are.
var things = []Item{
	{"alice", "soup", 300, 2}, {"alice", "bread", 250, 1}, {"dave", "lamp", 900, 1},
	{"bob", "tea", 400, 3}, {"bob", "cups", 300, 4}, {"bob", "soup", 300, 2}, {"alice", "tea", 400, 4},
	{"dave", "bag", 0, 2}, {"dave", "pen", 70, 0},
}

var customers = []string{"alice", "dave", "bob", "carol"}

func Grade(t *grade.T) {
	t.Advise(remedies...)
	if !(&shop{t: t, tasks: 1}).right() {
		// The totals are wrong even with one task, so there is no point in testing the partitioning yet.
		return
	}
	s := &shop{t: t, tasks: 16}
	if !s.right() || !t.Spread(s.tasks, "$$carts") || !t.Separately(largeCarts) {
		return
	}
	atTheCart := grade.Choice{Name: "AtTheCart", Text: AtTheCart}
	onAnyTask := grade.Choice{Name: "OnAnyTask", Text: OnAnyTask, Code: "begins-without-a-hop",
		Why: `The query does not start on an arbitrary task. Its first statement is HashPartition("*customer"), and ` +
			"*customer is a parameter of the query. The client can therefore send the request directly to the cart's task."}
	for customer, task := range s.begins() {
		// The learner is asked where their own query starts, so the right answer depends on their code. If the query
		// starts anywhere but on the cart's task, the right answer is onAnyTask.
		if task != grade.TaskOf(customer, s.tasks) {
			onAnyTask.Code = ""
			atTheCart.Code, atTheCart.Why = "hops-to-the-cart", "The query would start on the cart's task only if its "+
				"first statement were HashPartition or PathPartition. Otherwise, even with a Select, it starts on an "+
				"arbitrary task."
		}
	}
	t.Check("the answer to QueryBegins is correct", func(k *grade.C) {
		k.Choose("QueryBegins", QueryBegins, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The query is correct. Now answer the question by setting QueryBegins."},
			{Name: "OnTask0", Text: OnTask0, Code: "begins-not-on-0",
				Why: "Nothing in this module is Global, so task 0 is not special. The query is partitioned by *customer, whose " +
					"value is known before the query starts."},
			onAnyTask, atTheCart,
		})
	})
}

// shop holds a test cluster that runs the Shop module.
type shop struct {
	t     *grade.T
	c     *Cluster
	tasks int
}

// The right method launches the module, fills the carts, and reports whether all totals are correct.
func (s *shop) right() bool {
	s.c = s.t.Cluster()
	err := s.c.Launch(s.t.Context(), Shop, Launch{Tasks: s.tasks, Threads: 1})
	if err != nil {
		s.refused(err)
	}
	s.t.NoError("the module launches", err)
	for _, i := range things {
		_, err := s.c.Depot("Shop", "*items").Append(s.t.Context(), i)
		s.t.NoError("items can be added to carts", err)
	}
	everywhere := false
	for _, customer := range append(customers, customers...) {
		before := len(s.t.Hops())
		var got any
		query := s.t.Span(func() { got, err = s.c.Query("Shop", "total").Invoke(s.t.Context(), customer) })
		switch {
		case err == nil:
		case grade.HasCode(err, "wrong-type", "Keys"):
			s.t.Diagnose("pairs", "Your query applies Keys to a value of the type %s.", grade.Inspect(err).Got)
		case grade.Inspect(err).Got == "nil":
			s.t.Diagnose("whole-cart", "The query for %q failed on a value that is nil.", customer)
		case severalResults(err):
			s.t.Diagnose("result-for-each", "Your query emits several results, but it must return a single one.")
		}
		s.t.NoError("the query named total returns a result", err)
		for _, h := range s.t.Hops()[before:] {
			everywhere = everywhere || h.Why == "AllPartition"
		}
		want := 0
		for _, i := range things {
			if i.Customer == customer {
				want += i.Cents * i.Amount
			}
		}
		if Equal(got, want) {
			continue
		}
		if s.tasks == 1 {
			s.miscounted(customer)
		} else if !reachesTask(s.t.Hops()[before:], grade.TaskOf(customer, s.tasks)) {
			s.elsewhere(customer)
		}
		s.t.Check("each cart has the correct total", func(k *grade.C) {
			k.During(query)
			k.Equal(got, want, "Your query returned the wrong total for customer %q. The grader ran the module %s.",
				customer, onTasks(s.tasks))
		})
		return false
	}
	s.t.Check("each cart has the correct total", func(*grade.C) {})
	if s.tasks == 1 || !everywhere {
		return true
	}
	s.t.Check("the query reads only the cart's task", func(k *grade.C) {
		k.Fail("asks-everybody", "The totals are correct, but AllPartition reads every task even though only one task "+
			`stores the cart. With 1,000 tasks, each query would make 999 useless reads.`)
	})
	return false
}

// begins returns the task on which each customer's query starts. It runs the queries to find out.
func (s *shop) begins() map[string]int {
	out := map[string]int{}
	for _, customer := range customers {
		before := len(s.t.Hops())
		_, err := s.c.Query("Shop", "total").Invoke(s.t.Context(), customer)
		s.t.NoError("the query named total returns a result", err)
		out[customer] = s.t.Hops()[before].To
	}
	return out
}

// miscounted diagnoses the wrong total of a customer. It names a mistake only if that explains the totals of all carts.
func (s *shop) miscounted(failed string) {
	filled := customers[:3]
	explained := map[string]int{}
	for _, customer := range filled {
		got, _ := s.c.Query("Shop", "total").Invoke(s.t.Context(), customer)
		for _, m := range mistakes(customer) {
			if !Equal(got, m.got) {
				continue
			}
			if explained[m.code]++; explained[m.code] == len(filled) {
				s.t.Diagnose(m.code, "%s", m.why)
			}
		}
	}
	s.t.Diagnose("wrong-total", "The total for %q must be the sum of each item's price times its quantity.", failed)
}

// mistake is a common mistake and the total that it produces.
type mistake struct {
	got       int
	code, why string
}

func mistakes(customer string) []mistake {
	count, cents, amounts, largest, all := 0, 0, 0, 0, 0
	// Also compute the sum of the distinct item costs. A query that wrongly drops duplicates returns this sum.
	once, seen := 0, map[int]bool{}
	for _, i := range things {
		all += i.Cents * i.Amount
		if i.Customer == customer {
			count++
			cents += i.Cents
			amounts += i.Amount
			largest = max(largest, i.Cents*i.Amount)
			if !seen[i.Cents*i.Amount] {
				once += i.Cents * i.Amount
			}
			seen[i.Cents*i.Amount] = true
		}
	}
	return []mistake{
		{0, "nothing-added", "Your query returns 0 for a cart that is not empty."},
		{all, "all-carts", "Your query returns the total of all carts on the task."},
		{count, "counts-things", "Your query returns the number of distinct items in the cart instead of their cost."},
		{cents, "one-of-each", "Your query returns the sum of the prices and ignores the quantities."},
		{amounts, "adds-amounts", "Your query returns the sum of the quantities instead of the cost of the items."},
		{cents * amounts, "sum-times-sum", "Your query returns the sum of all prices times the sum of all quantities."},
		{once, "equal-prices", "Two items in this cart have the same cost, and the total is too low by that cost."},
		{largest, "one-thing", "Your query returns the cost of only one item."},
	}
}

// elsewhere diagnoses a query that did not reach the task of a customer's cart.
func (s *shop) elsewhere(customer string) {
	begun := s.begins()
	home := grade.TaskOf(customer, s.tasks)
	same := true
	for _, task := range begun {
		same = same && task == begun[customer]
	}
	code := "begins-anywhere"
	switch {
	case same && begun[customer] == 0:
		code = "on-task-0"
	case same && begun[customer] == grade.TaskOf("customer", s.tasks):
		s.t.Diagnose("no-sign", `Every query starts on task %d, the task for the literal string "customer". The task for `+
			"%q is %d.", begun[customer], customer, home)
	case same:
		code = "one-task-for-all"
	}
	s.t.Diagnose(code, "The query for %q never reached task %d, the task for that customer.", customer, home)
}

// refused explains to the learner why the module did not launch.
func (s *shop) refused(err error) {
	switch {
	case grade.HasCode(err, "already-bound", "*total"):
		s.t.Diagnose("line-left", `*total is bound twice.`)
	case grade.HasCode(err, "no-origin"):
		s.t.Diagnose("no-way-back", "The last partitioner of every query must be OriginPartition(), which returns to the "+
			"task where the query started.")
	case grade.HasCode(err, "after-aggregation"), grade.HasCode(err, "no-partitioner"):
		s.t.Diagnose("adds-before-the-way-back", "The last partitioner of a query must be OriginPartition(). The query "+
			"can aggregate once, after that partitioner.")
	case grade.HasCode(err, "aggregator-as-value"):
		s.t.Diagnose("aggregator-in-a-value", "An aggregator combines all rows, so it cannot be part of an expression.")
	}
}

// largeCarts checks the totals in edge cases: a cart with many items, a very high price, and names that are similar or
// empty.
func largeCarts(t *grade.T) {
	c, pick, names := t.Cluster(), picker(t), append([]string{""}, lookalikes...)
	t.NoError("the module launches", c.Launch(t.Context(), Shop, Launch{Tasks: 2, Threads: 1}))
	totals := map[string]int{}
	add := func(i Item) {
		if offer(t, c.Depot("Shop", "*items"), i) {
			totals[i.Customer] += i.Cents * i.Amount
		}
	}
	for i := range plenty {
		add(Item{"ann", fmt.Sprint("item ", i), 1 + pick(3), 1 + i})
	}
	for i, name := range names {
		add(Item{name, "tea", 100 + i, 1})
		add(Item{"anna", name, 7, 2})
	}
	add(Item{"Ann", "yacht", huge, 3})
	m := comparison{t, "large carts have the correct total",
		"One cart has over 100 items, one has a very high price, and some names are similar or empty."}
	for _, name := range append(names, "ANN") {
		got, err := c.Query("Shop", "total").Invoke(t.Context(), name)
		t.NoError("the query named total returns a result", err)
		m.equal(got, totals[name], "The total for customer %q is wrong.", name)
	}
}

var remedies = []grade.Advice{
	{Code: "asks-everybody", Text: `Use HashPartition("*customer") to go directly to the cart's task.`},
	{Code: "sum-times-sum", Text: "Multiply each item's price by its own quantity before you add."},
	{Code: "line-left", Text: `Remove the placeholder Let(0).Out("*total") if it is still there.`},
}
