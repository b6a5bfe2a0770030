//go:build exercise

package main

import (
	"maps"
	"slices"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// Soup is ordered and in stock, hats are only ordered, lamps only in stock.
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
	// On one task everything is in its place, so there it is about the join.
	for _, tasks := range []int{1, 8} {
		if !right(t, tasks) {
			return
		}
	}
	soups, products := L{"soup", "soup", "hats"}, L{"soup", "lamp"}
	rows := count(t, ops.Explode(soups).Out("*product"), Gen(), ops.Explode(products).Out("*product"))
	optional := count(t, ops.Explode(soups).Out("*product"),
		Gen(), ops.Explode(products).Out("*product"), Let(1).Out("**amount"))
	t.Check("rows of a join", func(k *grade.C) {
		switch Rows {
		case rows:
		case -1:
			k.Fail("unanswered", "The report is right. Two questions are left: Rows and RowsOptional are not "+
				"answered yet.")
		case 1:
			k.Fail("each-pair-is-a-row", "You said 1, and it is %d. Soup is in both, but twice in one of them: each "+
				"of these two rows finds the one of the other source.", rows)
		default:
			k.Fail("only-what-is-in-both", "You said %d, and it is %d. A row comes of each two that have the same "+
				"product: hats and lamp find nothing, so they are not there.", Rows, rows)
		}
	})
	t.Check("rows of an optional join", func(k *grade.C) {
		switch {
		case Rows == -1 || RowsOptional == optional:
		case RowsOptional == -1:
			k.Fail("half-answered", "One question is left: RowsOptional is not answered yet.")
		case RowsOptional < optional:
			k.Fail("hats-stay", "You said %d, and it is %d. Hats find nothing in the other source, and need not: "+
				"they are a row in which the variable with ** is nil.", RowsOptional, optional)
		default:
			k.Fail("lamp-finds-nothing", "You said %d, and it is %d. The variable with ** belongs to the other "+
				"source, so rows of the first need not find anything there. The lamp is in the other one, and has to "+
				"find its product in the first: it does not.", RowsOptional, optional)
		}
	})
}

// count is how many rows a batch has.
func count(t *grade.T, rows ...Stmt) int {
	n := 0
	err := Run(Batch(append(rows, aggs.Count().Out("*n"), Call(func(all int) { n = all }, "*n"))...))
	t.NoError("rows can be counted", err)
	return n
}

// right reports whether the report is right on so many tasks.
func right(t *grade.T, tasks int) bool {
	c := t.Cluster()
	err := c.Launch(t.Context(), Shop, Launch{Tasks: tasks, Threads: 1})
	if err != nil {
		refused(t, err.Error())
	}
	t.NoError("the module launches", err)
	for _, o := range orders {
		_, err := c.Depot("Shop", "*orders").Append(t.Context(), o)
		t.NoError("orders come", err)
	}
	for _, d := range deliveries {
		_, err := c.Depot("Shop", "*deliveries").Append(t.Context(), d)
		t.NoError("deliveries come", err)
	}
	if !reports(t, c, tasks, want) {
		return false
	}
	_, err = c.Depot("Shop", "*orders").Append(t.Context(), Order{"dave", "lamp", 8})
	t.NoError("orders come", err)
	_, err = c.Depot("Shop", "*deliveries").Append(t.Context(), Delivery{"hats", 9})
	t.NoError("deliveries come", err)
	return reports(t, c, tasks, M{
		"soup": want["soup"], "hats": M{"ordered": 3, "inStock": 9}, "lamp": M{"ordered": 8, "inStock": 5},
		"tea": want["tea"],
	})
}

// reports asks for the report, and reports whether it is right.
func reports(t *grade.T, c *Cluster, tasks int, now M) bool {
	for range 5 { // it begins on any task
		got, err := c.Query("Shop", "report").Invoke(t.Context())
		switch {
		case err == nil:
		case severalResults(err):
			t.Diagnose("result-for-each-product", "report has a result for each product, and whoever asks wants one "+
				"Map of all. GroupBy goes on once for each group; CompoundOf makes one value of all rows.")
		case strings.Contains(err.Error(), "got a Map"):
			t.Diagnose("customers-not-products", "All emits each customer with a Map of their orders. That is one "+
				"step too few: MapVals, All goes through the customers, and emits each product with its amount.")
		case strings.Contains(err.Error(), "got nil"):
			t.Diagnose("adds-nil", "Where one of the two sources has no row, its variable is nil, and nil cannot be "+
				"added. Or(%q, 0) is 0 there.", variable(err.Error()))
		}
		t.NoError("report answers", err)
		if Equal(got, now) {
			continue
		}
		if Equal(got, want) {
			t.Diagnose("always-the-same", "There was one more order, of lamps, and hats were delivered. But the report is what "+
				"it was before: it has to look at $$orders and $$stock each time it is asked.")
		} else if tasks == 1 {
			incomplete(t, got)
		} else {
			ofOneTask(t, got)
		}
		t.Check("the report", func(k *grade.C) {
			k.Equal(got, now, "this is what is ordered and in stock, %s", onTasks(tasks))
		})
		return false
	}
	t.Check("the report", func(*grade.C) {})
	return true
}

// incomplete says why a report is wrong where everything is on one task.
func incomplete(t *grade.T, got any) {
	soup, hats, lamp := grade.Field(got, "soup"), grade.Field(got, "hats"), grade.Field(got, "lamp")
	ordered, inStock := grade.Field(soup, "ordered"), grade.Field(soup, "inStock")
	entry, _ := hats.(map[any]any)
	_, hasOrdered := entry["ordered"]
	_, hasStock := entry["inStock"]
	switch {
	case soup == nil:
		t.Diagnose("nothing-there", "There is nothing in the report yet, not even soup, which is ordered and in "+
			"stock. Each of the two PStates is a source of rows, with Gen() between them.")
	case hats == nil && lamp == nil:
		t.Diagnose("in-both-only", "The report has what is ordered and in stock. Hats are ordered only, and lamps in "+
			"stock only: such rows find nothing in the other source, and are dropped. With ** a variable may be nil, "+
			"and they stay.")
	case lamp == nil:
		t.Diagnose("not-ordered-missing", "Lamps are in stock, nobody has ordered any, and they are missing. Their "+
			"row has to find one among the orders, unless the variable of the orders has **, too.")
	case hats == nil:
		t.Diagnose("not-in-stock-missing", "Hats are ordered, none is in stock, and just these are missing. Their "+
			"row has to find one in the stock, unless the variable of the stock has **, too.")
	case !hasOrdered || !hasStock:
		t.Diagnose("other-keys", "At each product stand two keys, \"ordered\" and \"inStock\", and at hats stands %v.",
			Value(hats))
	case Equal(ordered, 10) && Equal(inStock, 6):
		t.Diagnose("swapped", "6 soups are ordered and 10 in stock, and the report has it the other way round.")
	case Equal(grade.Field(lamp, "ordered"), 1):
		t.Diagnose("counts-orders", "\"ordered\" is how many rows there are, also for lamps, which nobody has "+
			"ordered. aggs.Sum adds up the amounts.")
	case Equal(inStock, 20):
		t.Diagnose("stock-for-each-order", "There are 10 soups in stock, and the report says 20. Two customers have "+
			"ordered soup, so there are two rows of it, and each has found the same 10. They are to be taken once: "+
			"aggs.Last keeps one of them.")
	case Equal(ordered, 2) || Equal(ordered, 4):
		t.Diagnose("one-order-only", "Two customers have ordered soup, and the report has the amount of one of them. "+
			"aggs.Sum adds up.")
	case grade.Field(hats, "inStock") == nil:
		t.Diagnose("nil-in-stock", "There are no hats in stock, and the report says nil. Or(x, 0) is 0 where a "+
			"variable x is nil.")
	}
}

// ofOneTask says why a report is wrong on many tasks that is right on one.
func ofOneTask(t *grade.T, got any) {
	for _, product := range slices.SortedFunc(maps.Keys(want), Compare) {
		w := want[product]
		ordered := grade.Field(grade.Field(got, product.(string)), "ordered")
		if ordered == nil || Equal(ordered, grade.Field(w, "ordered")) {
			continue
		}
		if n, _ := ordered.(int64); n > int64(grade.Field(w, "ordered").(int64)) {
			t.Diagnose("more-than-ordered", "%q has %d as \"ordered\", which is more than all customers want: orders come more "+
				"than once. AllPartition() goes to every task, and a second one does so again from each of them.", product, n)
			return
		}
		t.Diagnose("orders-of-one-task", "Orders are missing: %q has others. The first source reads the orders of a "+
			"single task, and customers are on all of them. AllPartition() goes there.", product)
		return
	}
	t.Diagnose("stock-of-one-task", "All orders are there, and of the stock a part. Gen() begins anew, where the "+
		"query began: the second source needs an AllPartition() of its own.")
}

// refused says why the module is refused.
func refused(t *grade.T, text string) {
	switch {
	case strings.Contains(text, "*report is bound already"):
		t.Diagnose("line-left", "*report is bound twice. Let(M{}).Out(\"*report\") was only there until there is "+
			"something better: take it out.")
	case strings.Contains(text, "*product is bound already"):
		t.Diagnose("no-gen", "*product is bound twice in a row. The second PState is to be a source of its own, and "+
			"not to follow the first one: write Gen() between them. Then the two are joined by *product.")
	case strings.Contains(text, "is bound only where"):
		name := "*" + strings.TrimLeft(variable(text), "*")
		t.Diagnose("in-one-source-only", "%s is in one of the two sources only, and would be nil where a row finds "+
			"nothing there. Is it what joins them? Then it has one name in both, \"*product\". If not, it has two stars, "+
			"as the other variable that may be nil: *%s.", name, name)
	case strings.Contains(text, "in common"):
		t.Diagnose("nothing-in-common", "The two sources have no variable in common, so nothing says which rows "+
			"belong together. What is the same in both has the same name: \"*product\".")
	case strings.Contains(text, "has no value for one"):
		t.Diagnose("aggregator-in-a-value", "An aggregator takes all rows, so it cannot stand in a value that is made "+
			"for each of them, nor in another aggregator. Only a template has places for aggregators: "+
			"CompoundOf(M{\"*product\": M{...}}).Out(\"*report\").")
	case strings.Contains(text, "*report is not bound"):
		t.Diagnose("no-report", "Nothing binds *report. Compound writes into a PState, and is no value; "+
			"CompoundOf(M{...}).Out(\"*report\") makes one of all rows.")
	case strings.Contains(text, "the stars are a part of the name"):
		name := strings.TrimLeft(variable(text), "*")
		t.Diagnose("one-star", "One line says *%s, and another one **%[1]s: the stars are a part of the name, so these are two variables, "+
			"and only one of them is bound. Write **%[1]s in both lines, as it is nil for what is missing in that source.", name)
	case strings.Contains(text, "is not bound here"):
		t.Diagnose("aggregates-once", "%s is not in the rows that come here. A batch aggregates once: all of its "+
			"aggregators take the rows that were joined, and none takes what another one or a GroupBy has made. "+
			"CompoundOf makes the whole report at once.", variable(text))
	}
}

// variable is the first one that a text names.
func variable(text string) string {
	for _, word := range strings.Fields(text) {
		if word = strings.Trim(word, "(),:;\""); strings.HasPrefix(word, "*") {
			return word
		}
	}
	return "x"
}
