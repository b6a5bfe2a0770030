//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The test data covers each case of the join: soup has both orders and stock, hats have only orders, and lamps have
// only stock.
var (
	orders = []Order{
		{"alice", "soup", 2}, {"bob", "soup", 4}, {"bob", "hats", 3},
		{"carol", "tea", 1}, {"heidi", "tea", 1},
	}
	deliveries = []Delivery{{"soup", 10}, {"lamp", 5}, {"tea", 7}}
	want       = M{
		"soup": M{"ordered": 6, "inStock": 10}, "hats": M{"ordered": 3, "inStock": 0},
		"lamp": M{"ordered": 0, "inStock": 5}, "tea": M{"ordered": 2, "inStock": 7},
	}
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	// Start with one task, which tests the join independently of partitioning.
	for _, tasks := range []int{1, 8} {
		if !right(t, tasks) {
			return
		}
	}
	if !t.Spread(8, "$$orders", "$$stock") || !oneSided(t) || !t.Separately(manyProducts) {
		return
	}
	soups, products := L{"soup", "soup", "hats"}, L{"soup", "lamp"}
	rows := count(t, ops.Explode(soups).Out("*product"), Gen(), ops.Explode(products).Out("*product"))
	optional := count(t, ops.Explode(soups).Out("*product"),
		Gen(), ops.Explode(products).Out("*product"), Let(1).Out("**amount"))
	t.Check("the answer to Rows is correct", func(k *grade.C) {
		switch Rows {
		case rows:
		case -1:
			k.Fail("unanswered", "The report is correct. Now answer the two questions by setting Rows and RowsOptional.")
		case 1:
			k.Fail("each-pair-is-a-row", "You answered 1, but the join produces %d rows. Soup appears twice in the first "+
				"input, and each of those rows matches the soup row in the second input.", rows)
		default:
			k.Fail("only-what-is-in-both", "You answered %d, but the join produces %d rows. Each row of the first input is "+
				`paired with every row of the second input that has the same product. The rows for "hats" and "lamp" have no `+
				"match, so they are dropped.", Rows, rows)
		}
	})
	t.Check("the answer to RowsOptional is correct", func(k *grade.C) {
		switch {
		case Rows == -1 || RowsOptional == optional:
		case RowsOptional == -1:
			k.Fail("half-answered", "Now answer the second question by setting RowsOptional.")
		case RowsOptional < optional:
			k.Fail("hats-stay", "You answered %d, but the join produces %d rows. The row for hats has no match in the second "+
				"input, but an outer join keeps that row. In that row, the optional (**) variable is nil.", RowsOptional, optional)
		default:
			k.Fail("lamp-finds-nothing", "You answered %d, but the join produces %d rows. Only the second input has an "+
				"optional (**) variable, so the join keeps unmatched rows only from the first input. The lamp row comes from "+
				"the second input and has no match, so it is dropped.", RowsOptional, optional)
		}
	})
}

// oneSided checks the report for three shops: one with no data, one with only orders, and one with only stock.
func oneSided(t *grade.T) (ok bool) {
	for _, shop := range []struct {
		depot   string
		records []any
		want    M
	}{
		{"*orders", nil, M{}},
		{"*orders", L{Order{"alice", "tea", 2}, Order{"dave", "tea", 2}}, M{"tea": M{"ordered": 4, "inStock": 0}}},
		{"*deliveries", L{Delivery{"tea", 2}, Delivery{"tea", 2}}, M{"tea": M{"ordered": 0, "inStock": 4}}},
	} {
		c := t.Cluster()
		t.NoError("the module launches", c.Launch(t.Context(), Shop, Launch{Tasks: 2, Threads: 1}))
		for _, r := range shop.records {
			_, err := c.Depot("Shop", shop.depot).Append(t.Context(), r)
			t.NoError("records can be appended", err)
		}
		t.Settle()
		got, err := c.Query("Shop", "report").Invoke(t.Context())
		t.NoError("the query report returns a result", err)
		t.Check("the report is correct without orders or without stock", func(k *grade.C) {
			if ok = Equal(got, shop.want) || got == nil && len(shop.want) == 0; !ok {
				k.Equal(got, shop.want, "The shop's only records are %v.", Value(L(shop.records)))
			}
		})
		if !ok {
			return false
		}
	}
	return true
}

// count runs the given statements in a Batch, and returns the number of rows that they emit.
func count(t *grade.T, rows ...Stmt) int {
	n := 0
	err := Run(Batch(append(rows, aggs.Count().Out("*n"), Call(func(all int) { n = all }, "*n"))...))
	t.NoError("rows can be counted", err)
	return n
}

// The right function reports whether the "report" query is correct when the module runs on the given number of tasks.
func right(t *grade.T, tasks int) bool {
	c := t.Cluster()
	err := c.Launch(t.Context(), Shop, Launch{Tasks: tasks, Threads: 1})
	if err != nil {
		refused(t, err)
	}
	t.NoError("the module launches", err)
	for _, o := range orders {
		_, err := c.Depot("Shop", "*orders").Append(t.Context(), o)
		t.NoError("orders can be appended", err)
	}
	for _, d := range deliveries {
		_, err := c.Depot("Shop", "*deliveries").Append(t.Context(), d)
		t.NoError("deliveries can be appended", err)
	}
	if !reports(t, c, tasks, want) {
		return false
	}
	_, err = c.Depot("Shop", "*orders").Append(t.Context(), Order{"dave", "lamp", 8})
	t.NoError("orders can be appended", err)
	_, err = c.Depot("Shop", "*deliveries").Append(t.Context(), Delivery{"hats", 9})
	t.NoError("deliveries can be appended", err)
	return reports(t, c, tasks, M{
		"soup": want["soup"], "hats": M{"ordered": 3, "inStock": 9}, "lamp": M{"ordered": 8, "inStock": 5},
		"tea": want["tea"],
	})
}

// The reports function checks that the "report" query returns the given map.
func reports(t *grade.T, c *Cluster, tasks int, now M) bool {
	// Repeat the query, because it starts on a random task.
	for range 5 {
		t.Settle()
		got, err := c.Query("Shop", "report").Invoke(t.Context())
		switch {
		case err == nil:
		case severalResults(err):
			t.Diagnose("result-for-each-product", "Your query emits several results, but it must return a single map.")
		case grade.Inspect(err).Got == "Map":
			t.Diagnose("customers-not-products", "Your query failed on a value that is a map.")
		case grade.Inspect(err).Got == "nil":
			t.Diagnose("adds-nil", "Your query failed on a value that is nil.")
		}
		t.NoError("the query report returns a result", err)
		if Equal(got, now) {
			continue
		}
		if Equal(got, want) {
			t.Diagnose("always-the-same", "The report did not change after a new order for lamps and a delivery of hats. The "+
				"query must read $$orders and $$stock each time it is invoked.")
		} else if Equal(now, want) && tasks == 1 { // the diagnoses below assume the initial test data
			incomplete(t, got)
		} else if Equal(now, want) {
			ofOneTask(t, got)
		}
		t.Check("the report is correct", func(k *grade.C) {
			k.Equal(got, now, "Your report does not match the orders and the stock. The grader ran the module "+
				"%s.", onTasks(tasks))
		})
		return false
	}
	t.Check("the report is correct", func(*grade.C) {})
	return true
}

// The incomplete function tells the learner why the stock report is wrong. It covers the mistakes that do not involve
// partitioning, such as a join that drops products.
func incomplete(t *grade.T, got any) {
	soup, hats, lamp := grade.Field(got, "soup"), grade.Field(got, "hats"), grade.Field(got, "lamp")
	ordered, inStock := grade.Field(soup, "ordered"), grade.Field(soup, "inStock")
	entry, _ := hats.(map[any]any)
	_, hasOrdered := entry["ordered"]
	_, hasStock := entry["inStock"]
	switch {
	case soup == nil:
		t.Diagnose("nothing-there", `The report has no value for the key "soup", which is both ordered and in stock.`)
	case hats == nil && lamp == nil:
		t.Diagnose("in-both-only", `The report lacks "hats", which is only ordered, and "lamp", which is only in stock.`)
	case lamp == nil:
		t.Diagnose("not-ordered-missing", `The report lacks "lamp", which is in stock but not ordered.`)
	case hats == nil:
		t.Diagnose("not-in-stock-missing", `The report lacks "hats", which is ordered but not in stock.`)
	case !hasOrdered || !hasStock:
		t.Diagnose("other-keys", `Each product must have the keys "ordered" and "inStock", but the entry for hats is %v.`,
			Value(hats))
	case Equal(ordered, 10) && Equal(inStock, 6):
		t.Diagnose("swapped", `The numbers for "ordered" and "inStock" are swapped.`)
	case Equal(grade.Field(lamp, "ordered"), 1) && Equal(ordered, 2):
		t.Diagnose("counts-orders", `"ordered" must be the sum of the ordered quantities of a product.`)
	case grade.Field(hats, "inStock") == nil:
		t.Diagnose("nil-in-stock", "Hats are not in stock, and the report shows their stock as nil instead of 0.")
	case !Equal(hats, want["hats"]) || !Equal(lamp, want["lamp"]): // the mistake is not specific to two orders
	case Equal(inStock, 20):
		t.Diagnose("stock-for-each-order", "Soup has two orders and a stock of 10, but the report has a stock of 20.")
	case Equal(ordered, 2) || Equal(ordered, 4):
		t.Diagnose("one-order-only", `Soup has two orders, of 2 and 4, but its "ordered" is %v.`, ordered)
	}
}

// ofOneTask diagnoses a report that is correct when the module has one task, but wrong when it has several.
func ofOneTask(t *grade.T, got any) {
	const fact = "The report is correct on a single task, but not on several tasks."
	for _, product := range slices.SortedFunc(maps.Keys(want), Compare) {
		w := want[product]
		ordered := grade.Field(grade.Field(got, product.(string)), "ordered")
		if ordered == nil || Equal(ordered, grade.Field(w, "ordered")) {
			continue
		}
		if n, _ := ordered.(int64); n > int64(grade.Field(w, "ordered").(int64)) {
			t.Diagnose("more-than-ordered", "%s Each order must be counted once.", fact)
			return
		}
		t.Diagnose("orders-of-one-task", "%s Some orders are missing.", fact)
		return
	}
	t.Diagnose("stock-of-one-task", fact)
}

// refused explains to the learner why the module did not launch.
func refused(t *grade.T, err error) {
	switch unbound := grade.Inspect(err, "unbound"); {
	case grade.HasCode(err, "already-bound", "*report"):
		t.Diagnose("line-left", `*report is bound twice.`)
	case grade.HasCode(err, "already-bound", "*product"), grade.HasCode(err, "nothing-to-join"):
		t.Diagnose("no-gen", "%v", err)
	case grade.HasCode(err, "needs-nullable"):
		t.Diagnose("in-one-source-only", `%v. If it is the join key, name it "*product" in both inputs instead.`, err)
	case grade.HasCode(err, "no-join-key"):
		t.Diagnose("nothing-in-common", "%v", err)
	case grade.HasCode(err, "aggregator-as-value"):
		t.Diagnose("aggregator-in-a-value", "An aggregator combines all rows, so it cannot be part of an expression.")
	case grade.HasCode(err, "unbound", "*report"), grade.HasCode(err, "compound-without-pstate"):
		t.Diagnose("no-report", "%v", err)
	case unbound.Want != "" && strings.TrimLeft(unbound.Want, "*") == strings.TrimLeft(unbound.Name, "*"):
		t.Diagnose("one-star", "%s is not bound, but %s is. The stars are part of the name.", unbound.Name, unbound.Want)
	case unbound.Code != "":
		t.Diagnose("aggregates-once", "%v", err)
	}
}

// manyProducts appends orders for many products. It compares the module's report with the result that the grader
// computes itself.
func manyProducts(t *grade.T) {
	c, pick := t.Cluster(), picker(t)
	t.NoError("the module launches", c.Launch(t.Context(), Shop, Launch{Tasks: 1, Threads: 1}))
	want := M{}
	send := func(depot string, record any, product, column string, amount int) {
		if offer(t, c.Depot("Shop", depot), record) {
			row, ok := want[product].(M)
			if !ok {
				row = M{"ordered": 0, "inStock": 0}
			}
			row[column] = row[column].(int) + amount
			want[product] = row
		}
	}
	order := func(o Order) { send("*orders", o, o.Product, "ordered", o.Amount) }
	deliver := func(d Delivery) { send("*deliveries", d, d.Product, "inStock", d.Amount) }
	for i := range plenty {
		product, amount := fmt.Sprint("product ", i), i%3
		deliver(Delivery{product, amount})
		order(Order{fmt.Sprint("customer ", i), "tea", amount})
	}
	for _, product := range append([]string{""}, lookalikes...) {
		amount, stock := pick(3), pick(3)
		order(Order{"ann", product, amount})
		order(Order{product + "!", product, amount})
		deliver(Delivery{product, stock})
	}
	order(Order{"ann", "cancelled", 0})
	order(Order{"ann", "sand", huge})
	deliver(Delivery{"sand", huge})
	t.Settle()
	got, err := c.Query("Shop", "report").Invoke(t.Context())
	t.NoError("the query report returns a result", err)
	m := comparison{t, "a large report is correct",
		"The shop has over 100 products and customers, with similar names and with quantities from 0 to very large."}
	m.entries(got, want, "The report")
}

var remedies = []grade.Advice{
	{Code: "stock-for-each-order", Text: "A join repeats a product's stock in the row of each matching order."},
	{Code: "line-left", Text: `Remove the placeholder Let(M{}).Out("*report") if it is still there.`},
	{Code: "aggregator-in-a-value", Text: "An aggregator can be a statement, or a leaf in the template of CompoundOf."},
}
