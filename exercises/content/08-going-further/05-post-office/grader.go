//go:build exercise

package main

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 4

func Grade(t *grade.T) {
	t.Advise(remedies...)
	c := t.Cluster()
	err := c.Launch(t.Context(), Post, Launch{Tasks: tasks, Threads: 1})
	if err != nil {
		refused(t, err)
	}
	t.NoError("the module launches", err)
	priced := map[string]bool{}
	for _, i := range []struct {
		id    string
		grams int
		cents any
		why   any
	}{
		{"a card", 20, 100, nil}, {"a book", 500, 100, nil}, {"a lamp", 501, 300, nil}, {"a cake", 2001, 900, nil},
		{"a piano", 200_000, nil, "it is too heavy"}, {"an idea", 0, nil, "it is empty"},
		{"a stamp", 1, 100, nil}, {"flour", 1000, 300, nil}, {"boots", 1001, 600, nil}, {"a bike", 20_000, 6000, nil},
		{"a desk", 20_001, nil, "it is too heavy"}, {"a balloon", -1, nil, "it is empty"}, {"a card", 20, 100, nil},
	} {
		refusals := len(t.Writes("$$refused"))
		_, err := c.Depot("Post", "*items").Append(t.Context(), Item{i.id, i.grams})
		t.NoError("items can be appended", err)
		cents, err := c.PState("Post", "$$prices").SelectOne(t.Context(), Key(i.id))
		t.NoError("$$prices can be read", err)
		why, err := c.PState("Post", "$$refused").SelectOne(t.Context(), Key(i.id))
		t.NoError("$$refused can be read", err)
		if !Equal(cents, i.cents) && priced[i.id] {
			t.Diagnose("priced-again", "The price for %q was correct, but it changed when the same record was appended "+
				"again. A record can be retried, so writing its price twice must have the same effect as writing it once.", i.id)
		} else if !Equal(cents, i.cents) && i.cents != nil {
			mispriced(t, i.id, i.grams, cents)
		}
		priced[i.id] = true
		t.Check("each accepted item has the correct price", func(k *grade.C) {
			k.Equal(cents, i.cents, "The entry in $$prices for %q (%d grams) is wrong.", i.id, i.grams)
		})
		if !Equal(why, i.why) && !t.DiagnoseSign() && why == nil && len(t.Writes("$$refused")) > refusals {
			w := t.Writes("$$refused")[refusals]
			t.DiagnoseAt(w.At, w.Event, "refused-elsewhere", "The item %q was refused, but clients find nothing under its ID "+
				"in $$refused. Your code wrote to the path %v on task %d.", i.id, Value(w.Path), w.Task)
		} else if !Equal(why, i.why) && why == nil {
			t.Diagnose("refused-forgotten", "The item %q was refused, but $$refused has no entry with the reason. "+
				`The statement that writes the reason must follow Hook("<refused>").`, i.id)
		}
		t.Check("each refused item has the correct reason", func(k *grade.C) {
			k.Equal(why, i.why, "The entry in $$refused for %q (%d grams) is wrong.", i.id, i.grams)
		})
		if !Equal(cents, i.cents) || !Equal(why, i.why) {
			return
		}
	}
	if !writtenOnce(t) || !t.Spread(tasks, "$$prices", "$$refused") || !t.Shares(tasks, "$$prices", "$$refused") ||
		!t.Separately(manyItems) {
		return
	}
	t.Check("the answer to Refused is correct", func(k *grade.C) {
		k.Choose("Refused", Refused, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The prices and reasons are correct. Now answer the question by setting Refused."},
			{Name: "Fails", Text: Fails, Code: "nobody-listens",
				Why: "Leaving an output stream unbound is not an error. A caller can ignore any output stream that it does not " +
					"need, such as a stream for logging."},
			{Name: "Dropped", Text: Dropped},
			{Name: "GetsAPrice", Text: GetsAPrice, Code: "another-way",
				Why: "Unify merges only the anchors that you pass to it. Weigh emits a refused item only on the stream " +
					`"refused", so that item never reaches Unify.`},
		})
	})
}

// writtenOnce reports whether a single line of the learner's source writes all prices.
func writtenOnce(t *grade.T) bool {
	writes := t.Writes("$$prices")
	once := true
	t.Check("a single statement writes the prices", func(k *grade.C) {
		for _, w := range writes {
			if w.At != writes[0].At {
				once = false
				k.FailAt(w.At, w.Event, "written-twice", "The prices are correct, but your code writes to $$prices in two "+
					"places. In each branch, just bind the price and add an Anchor. Merge the two anchors with Unify, and "+
					"write the price once, after the Unify.")
				return
			}
		}
	})
	return once
}

// mispriced explains to the learner why an item's price is wrong.
func mispriced(t *grade.T, id string, grams int, cents any) {
	for _, w := range t.Writes("$$prices") {
		if home := grade.TaskOf(id, tasks); cents == nil && Equal(w.Path[0], id) && w.Task != home {
			t.DiagnoseAt(w.At, w.Event, "price-elsewhere", "Your code writes the price for %q on task %d, but clients read it "+
				"from task %d, the task for that item's ID. Processing already starts on the correct task, so no hop is "+
				"needed.", id, w.Task, home)
			return
		}
	}
	switch {
	case cents == nil && grams <= 500:
		t.Diagnose("letters-do-not-arrive", "A letter has no price in $$prices.")
	case cents == nil:
		t.Diagnose("parcels-do-not-arrive", "Your code writes a price for letters, but not for parcels. The write must "+
			"follow a Unify of the anchors of both branches.")
	case grams <= 500:
		t.Diagnose("letter-price", "A letter must cost 100 cents, regardless of its weight.")
	case Equal(cents, grams*300):
		t.Diagnose("grams-not-kilos", `Your code charges 300 cents per gram instead of per kilogram. The stream "parcel" `+
			"emits the weight in kilograms, which is bound to *kilos.")
	case grams > 1000 && Equal(cents, 300):
		t.Diagnose("weight-does-not-count", "This parcel weighs more than one kilogram, but your code charges only 300 "+
			`cents.`)
	}
}

// refused diagnoses a launch that was refused because of an unbound variable.
func refused(t *grade.T, err error) {
	e := grade.Inspect(err, "unbound", "unbound-after-unify")
	switch name := e.Name; {
	case e.Code == "":
	case name == "*kilos":
		t.Diagnose("kilos-of-a-letter", "This statement is in the branch for letters, where *kilos is not bound.")
	case name == "*why":
		t.Diagnose("refused-below-the-prices", "This statement is in the branch that handles prices, where *why is not "+
			`bound.`)
	case e.Code == "unbound-after-unify":
		t.Diagnose("refused-has-no-price", "The variable %s is bound in only some of the branches that Unify merges. A "+
			"variable is in scope after Unify only if all branches bind it under the same name. Refused items have no price, "+
			`so handle them in a separate branch that starts with Hook("<refused>").`, name)
	default:
		t.Diagnose("meet-too-early", "The variable %s is not bound at this point. After Unify or Hook, you can use only "+
			"variables that were bound before the anchors. The anchors <letter> and <parcel> come before the statements that "+
			"bind the price.", name)
	}
}

// manyItems appends items of every price class, and then checks all the stored prices. Each item is appended twice.
func manyItems(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Post, Launch{Tasks: 1, Threads: 1}))
	var items []any
	for i, id := range append([]string{""}, lookalikes...) {
		items = append(items, Item{id, []int{1 + 45*i, 1000 * i, huge}[i%3]})
	}
	for kilos := range 22 {
		items = append(items, Item{fmt.Sprint(kilos, " kg"), 1000 * kilos})
	}
	items = slices.DeleteFunc(items, t.Omits)
	feed(t, c.Depot("Post", "*items"), slices.Concat(items, items)...)
	m := comparison{t, "all items keep their price or reason", "Items of many weights were each appended twice."}
	for _, item := range items {
		i := item.(Item)
		var cents, why any
		switch {
		case i.Grams == 0:
			why = "it is empty"
		case i.Grams <= 500:
			cents = 100
		case i.Grams <= 20_000:
			cents = i.Grams / 1000 * 300
		default:
			why = "it is too heavy"
		}
		m.stored(c.PState("Post", "$$prices"), "$$prices", i.ID, cents)
		m.stored(c.PState("Post", "$$refused"), "$$refused", i.ID, why)
	}
}

var remedies = []grade.Advice{
	{Code: "letters-do-not-arrive", Text: "Check that letters reach the write: the statements after a Hook run only " +
		"for that Hook's anchor. To write the price for both letters and parcels, merge the two branches with Unify, and " +
		"write the price after the Unify."},
	{Code: "weight-does-not-count", Text: `Multiply by the weight: ops.Times("*kilos", 300).`},
	{Code: "kilos-of-a-letter", Text: `To move the statement to the branch for parcels, put Hook("<parcel>") before it.`},
	{Code: "refused-below-the-prices", Text: "To move the statement to the branch for refused items, put " +
		`Hook("<refused>") before it.`},
	{Code: "meet-too-early", Text: "Add a new Anchor after each of those statements, and pass the new anchors to Unify."},
}
