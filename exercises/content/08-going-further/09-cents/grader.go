//go:build exercise

package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// These are the test prices. The "old" prices are appended before the module update, and the others after it. The
// prices 19.99 and 1.1 test rounding: in a float64, 100 * 19.99 is slightly below 1999, and 100 * 1.1 is slightly above
// 110.
var (
	old = []Price{
		{"tea", 2.5}, {"lamp", 19.99}, {"hats", 8}, {"milk", 1.1}, {"villa", 790_000.43}, {"nail", 0.01}, {"air", 0},
	}
	later = Price{"soup", 3.2}
	more  = []Price{{"shade", 19.99}, {"cream", 1.1}, {"pin", 0.01}, {"rice", 4}}
	cents = map[float64]int{
		2.5: 250, 19.99: 1999, 8: 800, 1.1: 110, 790_000.43: 79_000_043, 0.01: 1, 0: 0, 3.2: 320, 4: 400,
	}
)

const convertsCents = "The migration changes %d, a price in cents, to %v. It must leave such a price unchanged, " +
	"because it also runs on prices that were set after the update."

func Grade(t *grade.T) {
	t.Advise(remedies...)
	s := &shop{t: t, c: t.Cluster()}
	t.NoError("the module launches", s.c.Launch(t.Context(), Before, Launch{Tasks: 1}))
	for _, p := range old {
		t.NoError("prices can be set", s.set(p))
	}
	// Give rice a price now, so that the grader can change an existing price after the update.
	t.NoError("prices can be set", s.set(Price{"rice", 3.2}))
	got, err := s.c.PState("Shop", "$$prices").SelectOne(t.Context(), Key("tea"))
	t.NoError("prices can be read", err)
	t.Check("the module Before is unchanged", func(k *grade.C) {
		if !Equal(got, 2.5) {
			k.Fail("before-changed", "The module named Before is the version that is already running, and it must keep "+
				"storing euros. Undo your changes to that module, and change only the module named After.")
		}
	})
	if !Equal(got, 2.5) {
		return
	}

	err = s.c.Update(t.Context(), After)
	if err != nil {
		refused(t, err)
	}
	t.NoError("the module can be updated", err)
	if err = s.set(later); grade.Inspect(err, "schema-value").Want == "Long" {
		s.noLong(err)
	}
	t.NoError("a price can be set after the update", err)
	for _, p := range more {
		if err = s.set(p); err != nil {
			s.fails(err)
		}
		t.NoError("a price can be set after the update", err)
	}
	if !s.right("immediately after the update") || !s.idempotent() {
		return
	}
	t.Pass(10 * time.Minute)
	if !s.right("ten minutes after the update") || !t.Separately(manyPrices) {
		return
	}
	t.Check("the answer to ClientsWait is correct", func(k *grade.C) {
		k.Choose("ClientsWait", ClientsWait, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The prices are correct. Now answer the question by setting ClientsWait."},
			{Name: "UntilAllDone", Text: UntilAllDone, Code: "nobody-waits",
				Why: "The migration rewrites the stored prices in the background, and clients do not wait for it. If a client " +
					"reads a price that has not been rewritten yet, toCents converts that price during the read."},
			{Name: "NotForPrices", Text: NotForPrices},
		})
	})
}

// shop holds a test cluster that runs the Shop module.
type shop struct {
	t *grade.T
	c *Cluster
}

func (s *shop) set(p Price) error {
	_, err := s.c.Depot("Shop", "*prices").Append(s.t.Context(), p)
	return err
}

// right() reports whether all stored prices have the expected values in cents. The "when" argument is a phrase for the
// failure message.
func (s *shop) right(when string) bool {
	for _, p := range slices.Concat([]Price{later}, old, more) {
		got, err := s.c.PState("Shop", "$$prices").SelectOne(s.t.Context(), Key(p.Product))
		if err != nil {
			s.fails(err)
		}
		s.t.NoError("prices can be read", err)
		want := cents[p.Euros]
		if !Equal(got, want) {
			s.wrong(p, got, want)
		}
		s.t.Check("prices are in cents", func(k *grade.C) {
			k.Equal(got, want, "The price of product %s is %v euros, but clients did not get the correct price in cents "+
				"(checked %s).", p.Product, p.Euros, when)
		})
		if !Equal(got, want) {
			return false
		}
	}
	return true
}

// idempotent checks that the migration does not change a price that is already in cents. This matters because a read
// during the migration may apply the migration function to an already migrated price.
func (s *shop) idempotent() (ok bool) {
	s.t.Check("the migration leaves prices in cents unchanged", func(k *grade.C) {
		k.During(grade.Span{}) // a direct call is not recorded
		for _, price := range []int{320, 1, 0, 79_000_043, huge} {
			got, migrates, err := s.t.Migrate(After, "$$prices", price)
			if ok = !migrates || err == nil && Equal(got, price); ok {
				continue
			}
			if err != nil {
				s.fails(err)
				k.NoError(err)
			} else {
				k.Fail("made-new-twice", convertsCents, price, Value(got))
				k.Equal(got, price, "")
			}
			return
		}
	})
	return ok
}

// noLong explains the schema error that occurs when a price is not a Long.
func (s *shop) noLong(err error) {
	switch e := grade.Inspect(err, "schema-value"); {
	case e.Got == "String":
		s.t.Diagnose("a-text", "A price must be a Long, but it is the String %s.", e.Value)
	case e.Value == fmt.Sprint(later.Euros):
		s.t.Diagnose("stores-euros", "The price %s is still in euros, but $$prices now requires a Long, in cents.", e.Value)
	default:
		s.t.Diagnose("not-a-long", "A price must be a Long (a Go integer), but it is the %s %s.", e.Got, e.Value)
	}
}

// The fails method explains to the learner why a price could not be read or migrated.
func (s *shop) fails(err error) {
	if grade.Inspect(err, "schema-value").Want == "Long" {
		s.noLong(err)
		return
	}
	_, _, onEuros := s.t.Migrate(After, "$$prices", later.Euros)
	_, _, onCents := s.t.Migrate(After, "$$prices", cents[later.Euros])
	if onEuros == nil && onCents != nil {
		s.t.Diagnose("fails-on-cents", "The migration fails on a price that is already in cents, which is an int64. It "+
			"also runs on prices that were set after the update.")
	}
}

// wrong() explains why a price has the wrong value.
func (s *shop) wrong(p Price, got any, want int) {
	euros := Equal(got, p.Euros)
	again, migrates, err := s.t.Migrate(After, "$$prices", want)
	changesCents := migrates && err == nil && !Equal(again, want)
	once, _, _ := s.t.Migrate(After, "$$prices", p.Euros)
	code := "wrong-price"
	switch {
	case got == nil:
		code = "gives-nil"
	case euros && p == later:
		code = "still-euros"
	case euros:
		code = "new-ones-only"
	case changesCents && Equal(once, want):
		s.t.Diagnose("made-new-twice", convertsCents, want, Value(again))
	case Equal(got, want-1) && p.Euros == 19.99:
		code = "cents-cut-off"
	case Equal(got, want+1) && p.Euros == 1.1:
		code = "a-cent-more"
	case want > 100 && Equal(got, (want+50)/100*100):
		code = "whole-euros"
	}
	when := "after"
	if slices.Contains(old, p) {
		when = "before"
	}
	s.t.Diagnose(code, "The price of %s was set to %s euros %s the update, so clients must get the integer %d.",
		p.Product, strconv.FormatFloat(p.Euros, 'f', -1, 64), when, want)
}

// refused() explains why the module update failed.
func refused(t *grade.T, err error) {
	switch {
	case grade.HasCode(err, "object-removed"):
		t.Diagnose("another-pstate", "The module named After no longer declares $$prices. A PState is identified by its "+
			"name, so a new name creates a new, empty PState.")
	case grade.HasCode(err, "schema-narrowed"):
		t.Diagnose("does-not-fit", "The stored prices are Doubles, which do not match the new schema.")
	}
}

// manyPrices sets many prices both before and after the module update, and checks that each is read back in cents.
func manyPrices(t *grade.T) {
	c, pick := t.Cluster(), picker(t)
	t.NoError("the module launches", c.Launch(t.Context(), Before, Launch{Tasks: 2}))
	prices := []int{29, 57, 115, 435, 10_000, 1_000_000, 9_000_000_000_007}
	for range 30 {
		prices = append(prices, pick(100_000))
	}
	set := func(when string) {
		for _, price := range prices {
			feed(t, c.Depot("Shop", "*prices"), Price{fmt.Sprint(when, price), float64(price) / 100})
		}
	}
	set("old ")
	t.NoError("the module can be updated", c.Update(t.Context(), After))
	set("new ")
	m := comparison{t, "small and large prices are converted", "Prices were set before and after the update."}
	for _, price := range prices {
		for _, when := range []string{"old ", "new "} {
			got, err := c.PState("Shop", "$$prices").SelectOne(t.Context(), Key(fmt.Sprint(when, price)))
			t.NoError("prices can be read", err)
			m.equal(got, price, "The %sprice of %.2f euros was converted wrongly.", when, float64(price)/100)
		}
	}
}

var remedies = []grade.Advice{
	{Code: "fails-on-cents", Text: "If the price is already in cents, return it unchanged."},
	{Code: "cents-cut-off", Text: "In floating point, 19.99 times 100 is slightly less than 1999. Round to the nearest " +
		"integer."},
	{Code: "a-cent-more", Text: "In floating point, 1.1 times 100 is slightly more than 110. Round to the nearest " +
		"integer."},
	{Code: "whole-euros", Text: "The result equals the price rounded to whole euros."},
	{Code: "another-pstate", Text: "Keep the name $$prices, and use Migrated to convert the contents."},
	{Code: "does-not-fit", Text: `Migrated(Long, "cents", toCents) specifies how to convert them.`},
}
