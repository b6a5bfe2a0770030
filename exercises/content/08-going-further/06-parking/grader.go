//go:build exercise

package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

// cars lists two cars for each task: cars[i] and cars[i+tasks] hash to the same task.
var cars = append(HashingKeys("car ", tasks), HashingKeys("van ", tasks)...)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	p := launch(t)
	p.park(5, 5, 30, 30, 30, 60, 5, 30)
	if !p.right(3*time.Minute, "after 3 minutes, when no ticket has expired", 0, 0, 0, 0, 0, 0, 0, 0) {
		return
	}
	// Discard the output, because the module may print on every tick for hours of simulated time.
	t.Quiet()
	if !p.right(4*time.Minute, "after 7 minutes, when three 5-minute tickets have expired", 1, 1, 0, 0, 0, 0, 1, 0) ||
		!p.right(10*time.Minute, "after 17 minutes, when three 5-minute tickets have expired", 1, 1, 0, 0, 0, 0, 1, 0) {
		return
	}
	p.park(2)
	if !p.right(30*time.Minute, "after 47 minutes, when only the 60-minute ticket is still valid and the first car has "+
		"parked twice",
		2, 1, 1, 1, 1, 0, 1, 1) ||
		!p.right(30*time.Minute, "after all tickets have expired and the first car has parked twice",
			2, 1, 1, 1, 1, 1, 1, 1) || !launch(t).later() || !launch(t).deadline() || !launch(t).renewed() ||
		!t.Shares(tasks, "$$fines") {
		return
	}
	faults := "stop; lose; double; delay"
	if grade.Field(Value(newTicket("", 0)), "serial") != nil {
		faults += "; rerun"
	}
	t.Explore(faults, 1, func(t *grade.T) { launch(t).survives() })
	t.Separately(manyCars)
	t.Separately(renewedDuringTick)
	t.Separately(betweenTicks)
	t.Check("the answer to MadeUpFor is correct", func(k *grade.C) {
		switch MadeUpFor {
		case 0:
		case -1:
			k.Fail("unanswered", "The fines are correct. Now answer the question by setting MadeUpFor.")
		default:
			k.Fail("ticks-are-not-kept", "You answered %d. Unlike records, ticks are not stored, so missed ticks cannot be "+
				"replayed. That is why a handler should check the current time instead of counting ticks.", MadeUpFor)
		}
	})
}

var lastSerial int

// newTicket returns a ticket with the next serial number. It sets Serial through JSON so that the grader also compiles
// with older exercise files, whose Ticket has no Serial field.
func newTicket(car string, minutes int) Ticket {
	lastSerial++
	ticket := Ticket{Car: car, Minutes: minutes}
	if err := json.Unmarshal([]byte(fmt.Sprintf(`{"Serial": %d}`, lastSerial)), &ticket); err != nil {
		panic(err)
	}
	return ticket
}

// parking holds a test cluster that runs the Parking module.
type parking struct {
	t *grade.T
	c *Cluster
}

func launch(t *grade.T) *parking {
	p := &parking{t, t.Cluster()}
	t.NoError("the module launches", p.c.Launch(t.Context(), Parking, Launch{Tasks: tasks, Threads: 1}))
	return p
}

// park buys one ticket for each argument. The ticket of cars[i] is valid for minutes[i] minutes.
func (p *parking) park(minutes ...int) {
	for i, m := range minutes {
		_, err := p.c.Depot("Parking", "*tickets").Append(p.t.Context(), newTicket(cars[i], m))
		p.t.NoError("tickets can be appended", err)
	}
}

// fines advances the clock, and returns each car's number of fines.
func (p *parking) fines(after time.Duration) []int {
	p.t.Pass(after)
	out := make([]int, len(cars))
	for i, car := range cars {
		got, err := p.c.PState("Parking", "$$fines").SelectOne(p.t.Context(), Key(car))
		p.t.NoError("$$fines can be read", err)
		n, _ := got.(int64)
		out[i] = int(n)
	}
	return out
}

// The right method advances the clock, and then reports whether the PStates are correct. Car i should have want[i]
// fines. The "when" argument is a label for failure messages.
func (p *parking) right(after time.Duration, when string, want ...int) bool {
	var got []int
	ticks := p.t.Span(func() { got = p.fines(after) })
	p.t.Check("fines", func(k *grade.C) {
		for i, car := range cars {
			if got[i] == want[i] {
				continue
			}
			k.During(ticks) // the diagnosis can run more ticks
			k.About("Parking", "$$fines", i%tasks, car)
			if w, fact := writeOnWrongTask(p.t, "$$fines", car); fact != "" && got[i] < want[i] {
				k.FailAt(w.At, w.Event, "fine-elsewhere", "%s", fact)
			} else {
				k.Fail(p.diagnose(i, got, want), "The car %q must have %s %s.", car, many(want[i]), when)
			}
			k.Equal(got[i], want[i], "")
			return
		}
	})
	return Equal(got, want) && p.t.Spread(tasks, "$$until", "$$fines") && p.left(want)
}

// The later method checks that a ticket's time runs from its purchase, and not from the module's launch.
func (p *parking) later() (ok bool) {
	p.t.Pass(10 * time.Minute)
	p.park(5)
	early := p.fines(3 * time.Minute)[0]
	late := p.fines(4 * time.Minute)[0]
	p.t.Check("a ticket's duration is measured from its purchase time", func(k *grade.C) {
		if ok = early == 0 && late == 1; ok {
			return
		}
		k.About("Parking", "$$fines", 0, cars[0])
		k.Fail("time-of-launch", "A 5-minute ticket was bought for %q ten minutes after launch. The car had %s after 3 "+
			"minutes and %s after 7 minutes. Expected no fines after 3 minutes and 1 fine after 7 minutes.",
			cars[0], many(early), many(late))
	})
	return ok
}

// deadline checks the timing of fines. One ticket expires 1 ms before a tick, and another expires 1 ms after the tick.
func (p *parking) deadline() (ok bool) {
	const ms = time.Millisecond
	const missed = "The ticket for %q expired 1 ms %s a tick. One minute later, the car had %s instead of 1."
	p.t.Pass(time.Minute - ms)
	p.park(2)
	p.t.Pass(2 * ms)
	_, err := p.c.Depot("Parking", "*tickets").Append(p.t.Context(), newTicket(cars[1], 2))
	p.t.NoError("tickets can be appended", err)
	early := p.fines(2*time.Minute - ms)[1]
	var first int
	firstMinute := p.t.Span(func() { first = p.fines(time.Minute - ms)[0] })
	second := p.fines(2 * ms)[1]
	p.t.Check("a car is fined by the first tick after its ticket expires", func(k *grade.C) {
		switch {
		case early != 0:
			k.About("Parking", "$$fines", 1, cars[1])
			k.Fail("fined-at-the-last-moment", "The car %q already had a fine 1 ms before its ticket expired.", cars[1])
		case first != 1:
			k.During(firstMinute)
			k.About("Parking", "$$fines", 0, cars[0])
			k.Fail("tick-missed", missed, cars[0], "before", many(first))
		case second != 1:
			k.About("Parking", "$$fines", 1, cars[1])
			k.Fail("tick-missed", missed, cars[1], "after", many(second))
		default:
			ok = true
		}
	})
	return ok
}

// renewed checks that a car's new ticket replaces its unexpired old ticket.
func (p *parking) renewed() bool {
	p.park(2)
	p.t.Pass(90 * time.Second)
	p.park(5)
	got := []int{p.fines(4 * time.Minute)[0], p.fines(3 * time.Minute)[0]}
	p.t.Check("a new ticket replaces the old one", func(k *grade.C) {
		k.About("Parking", "$$fines", 0, cars[0])
		k.Equal(got, L{0, 1}, "A car got a 5-minute ticket before its old ticket expired. These are its fines 4 and 7 "+
			"minutes later.")
	})
	return Equal(got, L{0, 1})
}

// The survives method checks that an expired ticket leads to exactly one fine, even if a fault interrupts a tick.
func (p *parking) survives() {
	p.t.WithoutFaults(func() {
		p.t.Pass(30 * time.Second)
		p.park(0)
	})
	p.t.Pass(time.Minute)
	p.t.WithoutFaults(func() {
		got := p.fines(3 * time.Minute)[0]
		p.t.Check("a car is fined once after any single fault", func(k *grade.C) {
			k.About("Parking", "$$fines", 0, cars[0])
			until, err := p.c.PState("Parking", "$$until").SelectOne(p.t.Context(), Key(cars[0]))
			if k.NoError(err); got == 0 && until != nil {
				k.Fail("not-caught-up", "The ticket for %q expired, and a fault interrupted the next tick. Three ticks later, "+
					"the car is still in $$until and has no fine. A tick must also fine the cars that earlier ticks missed.",
					cars[0])
			} else if got > 1 && p.t.Reran() {
				k.Fail("ticket-rerun", "One ticket for %q expired, but the car has %s after a record was processed again.",
					cars[0], many(got))
			} else if got != 1 {
				k.Fail("fine-not-atomic", "One ticket for %q expired, but the car has %s after a fault.", cars[0], many(got))
			}
		})
	})
}

func many(fines int) string {
	switch fines {
	case 0:
		return "no fines"
	case 1:
		return "1 fine"
	}
	return fmt.Sprint(fines, " fines")
}

// The left method checks that $$until holds exactly the cars that have not been fined.
func (p *parking) left(fines []int) bool {
	ok := true
	until := make([]any, tasks)
	copy(until, p.t.Partitions("Parking", "$$until"))
	p.t.Check("$$until contains exactly the valid tickets whenever the fines are correct", func(k *grade.C) {
		for i, car := range cars {
			there, _ := until[i%tasks].(map[any]any)
			end, in := there[car]
			if ok = in == (fines[i] == 0); ok {
				continue
			}
			k.About("Parking", "$$until", i%tasks, car)
			switch {
			case !in:
				k.Fail("all-taken-out", "The car %q has a valid ticket, but is not in $$until on its task.", car)
			case end == nil:
				k.Fail("nil-is-there", "The car %q was fined but is still in $$until, with the value nil.", car)
			default:
				k.Fail("still-there", "The car %q was fined but is still in $$until.", car)
			}
			return
		}
	})
	return ok
}

// diagnose returns the code of the finding for cars[i], which is the first car with a wrong number of fines.
func (p *parking) diagnose(i int, got, want []int) string {
	given := len(writesToKey(p.t, "$$fines", cars[i]))
	removed := slices.ContainsFunc(writesToKey(p.t, "$$until", cars[i]), func(w grade.Write) bool { return w.New == nil })
	switch {
	case slices.Max(want) == 0:
		return p.tooEarly()
	case want[i] == 0:
		return "fined-who-may-stand"
	case got[i] > want[i] && given <= want[i]:
		return "another-step"
	case got[i] > want[i]:
		return "fined-every-minute"
	case got[0] > 0 && got[1] == 0 && p.everywhere(0) == 0:
		return "cars-on-task-0"
	case got[i] == 1 && want[i] == 2:
		return "second-fine"
	case removed && given == 0:
		return "removed-without-a-fine"
	case slices.Max(got) > 0:
		return "some-cars-only"
	case given > 0:
		return "" // the trace shows what was written
	}
	return p.nobody()
}

// tooEarly returns the code for a module that has issued a fine before any ticket expired.
func (p *parking) tooEarly() string {
	late := launch(p.t)
	late.park(0, 1_000_000)
	switch fines := late.fines(2 * time.Minute); {
	case fines[0] == 0:
		return "fines-who-has-paid"
	case fines[1] == 0:
		return "fined-before-the-end"
	}
	return "fined-too-early"
}

// nobody returns the code for a module that has issued no fines by the expected time.
func (p *parking) nobody() string {
	before := len(p.t.Hops())
	if p.fines(2 * time.Hour)[0] > 0 {
		if p.everywhere(before) < 60*tasks {
			return "ticks-too-seldom"
		}
		return "fined-late"
	}
	// Check whether the learner uses the launch time as the current time. Park cars whose tickets expired five minutes
	// before the launch: even a module with that mistake would fine them.
	late := launch(p.t)
	late.park(-5, -5, -5, -5, -5, -5, -5, -5)
	binds := len(p.t.Binds())
	if late.fines(2 * time.Minute)[0] > 0 {
		return "time-stands-still"
	}
	seen := map[any]bool{}
	for _, b := range p.t.Binds()[binds:] {
		for _, v := range b.Values {
			if s, ok := v.(string); ok {
				seen[s] = true
			}
		}
	}
	// Each task has two cars. If the tick handler saw only one of them, the handler stopped halfway.
	one := false
	for i := range tasks {
		one = one || seen[cars[i]] != seen[cars[i+tasks]]
	}
	switch {
	case one:
		return "tick-fails"
	case len(p.t.Writes("$$fines")) > 0:
		return "" // the trace shows what was written
	case len(seen) > 0:
		return "none-goes-on"
	case p.everywhere(0) > 0:
		return "no-cars-taken"
	}
	return "nobody-is-fined"
}

// The everywhere method counts the hops made by AllPartition. Its argument is the number of hops to skip at the start
// of the journal.
func (p *parking) everywhere(before int) int {
	n := 0
	for _, h := range p.t.Hops()[before:] {
		if h.Why == "AllPartition" {
			n++
		}
	}
	return n
}

// manyCars checks that a single tick handles many expired tickets on one task. Some of the tickets expired long ago, as
// they would after an outage.
func manyCars(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Parking, Launch{Tasks: 1, Threads: 1}))
	t.Pass(20 * time.Second)
	const year = 365 * 24 * 60
	tickets := []Ticket{newTicket("", 0), newTicket("expired an hour ago", -60), newTicket("expired a year ago", -year)}
	for i, car := range lookalikes {
		tickets = append(tickets, newTicket(car, i%2*year))
	}
	for i := range plenty {
		tickets = append(tickets, newTicket(fmt.Sprint("car ", i), 0))
	}
	tickets = slices.DeleteFunc(tickets, func(ticket Ticket) bool { return t.Omits(ticket) })
	for _, ticket := range tickets {
		feed(t, c.Depot("Parking", "*tickets"), ticket)
	}
	t.Pass(time.Minute)
	m := comparison{t, "one tick fines every car whose ticket has expired",
		"A tick found over 100 expired tickets. Some had expired long before, as after an outage."}
	for _, ticket := range tickets {
		fines, err := c.PState("Parking", "$$fines").SelectOne(t.Context(), Key(ticket.Car), NilToVal(0))
		t.NoError("$$fines can be read", err)
		until, err := c.PState("Parking", "$$until").SelectOne(t.Context(), Key(ticket.Car))
		t.NoError("$$until can be read", err)
		want := M{"fines": 1, "in $$until": false}
		if ticket.Minutes > 0 {
			want = M{"fines": 0, "in $$until": true}
		}
		m.equal(M{"fines": fines, "in $$until": until != nil}, want, "The result for the car %q is wrong.", ticket.Car)
	}
	if !slices.ContainsFunc(tickets, func(ticket Ticket) bool { return ticket.Car == "ann" }) {
		return
	}
	for range 11 {
		feed(t, c.Depot("Parking", "*tickets"), newTicket("ann", 0))
		t.Pass(time.Minute)
	}
	m.after = "Twelve tickets of one car expired, one after the other."
	m.stored(c.PState("Parking", "$$fines"), "$$fines", "ann", 12)
}

// betweenTicks checks that only the once-a-minute tick issues fines. A car whose ticket has expired must have no fine
// before the first tick.
func betweenTicks(t *grade.T) {
	p := launch(t)
	p.park(0)
	got := p.fines(59 * time.Second)[0]
	t.Check("cars are checked once a minute", func(k *grade.C) {
		if got != 0 {
			k.About("Parking", "$$fines", 0, cars[0])
			k.Fail("ticks-too-often", "The car %q was fined less than a minute after the launch, before the first tick was "+
				"due.", cars[0])
		}
	})
}

// renewedDuringTick checks that a tick does not remove a renewed ticket. It slows the network, and buys new tickets
// while a tick is still processing the expired ones.
func renewedDuringTick(t *grade.T) {
	p := launch(t)
	t.Pass(30 * time.Second)
	p.park(make([]int, len(cars))...)
	t.Slow(2 * time.Second)
	t.Pass(30 * time.Second)
	for _, car := range cars {
		t.Pass(500 * time.Millisecond)
		p.c.Depot("Parking", "*tickets").AppendAsync(t.Context(), newTicket(car, 60))
	}
	t.Pass(30 * time.Second)
	t.Slow(0)
	for _, car := range cars {
		until, err := p.c.PState("Parking", "$$until").SelectOne(t.Context(), Key(car))
		t.NoError("$$until can be read", err)
		t.Check("a tick does not remove a new ticket", func(k *grade.C) {
			if until == nil {
				k.Fail("new-ticket-removed", "The car %q got a new 60-minute ticket while a tick was in progress, but it is "+
					"not in $$until. Other events can run at every hop.", car)
			}
		})
		if until == nil {
			return
		}
	}
}

var remedies = []grade.Advice{
	{Code: "fine-not-atomic", Text: "Read the ticket, remove it and add the fine in one event."},
	{Code: "nil-is-there", Text: "Use None to remove the entry."},
	{Code: "fined-every-minute", Text: "The number of fines was written more than once for one ticket."},
	{Code: "cars-on-task-0", Text: "A tick starts on task 0. Use AllPartition() to send it to all tasks."},
	{Code: "removed-without-a-fine", Text: "The car's ticket was removed from $$until, but no fine was written."},
	{Code: "fined-late", Text: "The fine came later."},
	{Code: "ticks-too-seldom", Text: "The fine came later. Every task must check its cars once a minute."},
	{Code: "time-stands-still", Text: "Your code does fine a car whose ticket expired before the launch."},
	{Code: "ticks-too-often", Text: "Keep the interval of *tick at one minute, and fine cars only in its Source."},
}
