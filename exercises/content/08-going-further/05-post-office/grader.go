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
			k.About("Post", "$$prices", grade.TaskOf(i.id, tasks), i.id)
			k.Equal(cents, i.cents, "The entry in $$prices for %q (%d grams) is wrong.", i.id, i.grams)
		})
		if !Equal(cents, i.cents) {
			return
		}
		if !Equal(why, i.why) && !t.DiagnoseSign() && why == nil {
			if written := t.Writes("$$refused")[refusals:]; len(written) > 0 {
				w := written[0]
				t.DiagnoseAt(w.At, w.Event, "refused-elsewhere", "Clients find no reason for %q in $$refused. Your code wrote "+
					"%v to the path %v on task %d.", i.id, quoted(w.New), Value(w.Path), w.Task)
			}
			t.Diagnose("refused-forgotten", "%q (%d grams) must be refused, but $$refused has no reason for it.",
				i.id, i.grams)
		}
		t.Check("each refused item has the correct reason", func(k *grade.C) {
			k.Equal(why, i.why, "The entry in $$refused for %q (%d grams) is wrong.", i.id, i.grams)
		})
		if !Equal(why, i.why) {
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
	if w, fact := writeOnWrongTask(t, "$$prices", id); fact != "" {
		t.DiagnoseAt(w.At, w.Event, "price-elsewhere", "%s", fact)
		return
	}
	const parcel = "The parcel %q (%d grams) must cost 300 cents per kilogram, with the weight rounded up."
	switch {
	case cents == nil && grams <= 500:
		t.Diagnose("letters-do-not-arrive", "The letter %q (%d grams) has no price in $$prices.", id, grams)
	case cents == nil:
		t.Diagnose("parcels-do-not-arrive", "The parcel %q (%d grams) has no price in $$prices.", id, grams)
	case grams <= 500:
		t.Diagnose("letter-price", "%q (%d grams) is a letter, so it must cost 100 cents.", id, grams)
	case Equal(cents, grams*300):
		t.Diagnose("grams-not-kilos", parcel+" Its price is 300 cents per gram.", id, grams)
	case Equal(cents, 300):
		t.Diagnose("weight-does-not-count", parcel, id, grams)
	}
}

// refused diagnoses a launch that was refused because of an unbound variable.
func refused(t *grade.T, err error) {
	e := grade.Inspect(err, "unbound", "unbound-after-unify")
	switch {
	case e.Code == "":
	case e.Name == "*kilos":
		t.Diagnose("kilos-of-a-letter", "%v\nWeigh emits the kilograms only on the stream for parcels.", err)
	case e.Name == "*why":
		t.Diagnose("refused-below-the-prices", "%v\nWeigh emits a reason only on the stream for refused items.", err)
	case e.Code == "unbound-after-unify":
		t.Diagnose("refused-has-no-price", "%v", err)
	default:
		t.Diagnose("meet-too-early", "%v\nAfter Hook or Unify, only the variables that were bound before its anchors are "+
			"in scope.", err)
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
