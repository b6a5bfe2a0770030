package tui

import (
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// mostSpoken is how many places, and how many entries, are said where two futures differ.
const mostSpoken = 8

// fault lets something go wrong at the entry here, and says what came of it.
func (p *plain) fault(args []string) error {
	switch {
	case p.repeat == nil:
		p.say(`Faults cannot be injected into this run. Type "run" to run Main, then inject the fault into the new run.`)
		return nil
	case p.repeat.Chances == nil && !p.inOrder():
		return nil
	case len(args) == 0:
		p.faults()
		return nil
	}
	for _, c := range faultChoices {
		if string(c.kind) != strings.ToLower(args[0]) {
			continue
		}
		f, ok := p.repeat.chance(p.travel.whole, p.travel.here(), c.kind)
		if !ok {
			p.say("%s%s", c.impossible, nextChance(p.repeat, p.travel, c.kind))
			return nil
		}
		p.say(`Rerunning with the fault "%s".`, f)
		was := Ran{Output: p.printed, Journal: p.travel.whole, Again: p.again, Repeat: p.repeat}
		both, err := was.future(p.ctx, f, p.travel.n)
		if err != nil {
			p.say("The rerun failed: %v", err)
			return nil
		}
		p.futures, p.side = both, wasSide
		p.tellFutures(both)
		return nil
	}
	p.say(`Unknown fault %q. Use "stop", "lose", "double" or "delay".`, args[0])
	return nil
}

// inOrder makes a run on real threads again event by event, and reports whether that could be done.
func (p *plain) inOrder() bool {
	p.say("Rerunning as a simulation, so that the run is reproducible.")
	ran, err := p.repeat.Under(p.ctx, "")
	if err != nil {
		p.say("The rerun failed: %v", err)
		return false
	}
	at := story(ran.Journal).like(p.travel.whole, p.travel.n)
	p.goOnIn(ran, at)
	if len(p.repeat.Chances) == 0 {
		p.say("No fault can be injected: the simulated run stores nothing and has no hops between tasks.")
		return false
	}
	return true
}

// goOnIn goes on in another run of the same program, at an entry.
func (p *plain) goOnIn(ran Ran, at int) {
	both, side := p.futures, p.side
	p.record(ran.Journal, p.source, ran.printed())
	p.again, p.repeat, p.futures, p.side = ran.Again, ran.Repeat, both, side
	p.travel.goTo(at)
	p.here()
}

// faults says what can go wrong here.
func (p *plain) faults() {
	said := map[string]bool{}
	for _, c := range faultChoices {
		if f, ok := p.repeat.chance(p.travel.whole, p.travel.here(), c.kind); ok {
			p.say("fault %s: %s. To reproduce: %s", c.kind, c.does, p.repeat.command(p.repeat.with(f)))
		} else if !said[c.impossible] {
			said[c.impossible] = true
			p.say("%s%s", c.impossible, nextChance(p.repeat, p.travel, c.kind))
		}
	}
}

// tellFutures says where two futures differ.
func (p *plain) tellFutures(f *futures) {
	for _, s := range f.outcome {
		p.say("%s", s)
	}
	for i, at := range f.places {
		if i == mostSpoken {
			p.say("And %s in the PStates.", plural.Count(len(f.places)-i, "more difference"))
			break
		}
		where := at.pstate
		if at.path != "" {
			where += " at " + at.path
		}
		p.say("Final state of %s on task %d: %s in the original run, and %s in the new run "+
			"(%s).", where, at.task, orNothing(at.of[wasSide]),
			orNothing(at.of[isSide]), f.head())
	}
	p.say("Entries that occur in only one run:")
	told := 0
	for _, r := range f.rows {
		for side, n := range r.of {
			if n == 0 || r.of[1-side] != 0 {
				continue
			}
			if told++; told <= mostSpoken {
				e := f.of[side][n-1]
				p.say("  %s, entry %d, %s: %s", [2]string{"without the fault", f.head()}[side], n, e.Kind, f.of[side].describe(e))
			}
		}
	}
	switch {
	case told == 0:
		p.say("  none.")
	case told > mostSpoken:
		p.say("  and %d more.", told-mostSpoken)
	}
	p.say(`Type "future" to step through the new run (%s). To reproduce that run: %s`, f.head(), f.command)
}

// future goes through the other of two futures, from where they part.
func (p *plain) future([]string) error {
	if p.futures == nil {
		p.say(`There is no other run to switch to. Type "fault" to inject a fault first.`)
		return nil
	}
	p.side = 1 - p.side
	p.say("This is the run %s.", [2]string{"without the fault", p.futures.head()}[p.side])
	p.goOnIn(p.futures.ran[p.side], min(p.futures.at, len(p.futures.of[p.side])))
	return nil
}

// nextChance says where the next place is for a fault.
func nextChance(r *Repeat, t *travel, kind sched.FaultKind) string {
	say, n := " Try entry ", r.next(t.n, kind)
	if n == 0 {
		say, n = " Go back to entry ", r.next(0, kind)
	}
	if n == 0 {
		return " This fault cannot be injected at any other entry in this run."
	}
	return say + strconv.Itoa(n) + " (" + t.whole[n-1].Kind.String() + ")."
}
