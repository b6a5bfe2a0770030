package review

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// pair is two related records, and the calls that precede them.
type pair struct {
	before []*call
	a, b   *call
	// overwrites is set if b changes data after a, as opposed to being refused.
	overwrites bool
	// orders caches the replays of a then b, and of b then a.
	orders [2]*replay
}

// partners is the number of later records that a record races against. schedules is the number of runs for each pair.
const partners, schedules = 3, 4

// pairs pairs each record with itself, and with the next records that access the same data.
// Beyond the limit of partners, it adds each combination of routes that no pair has yet.
func (r *reviewer) pairs() (out []*pair) {
	combined, partners := map[[2]string]bool{}, r.budget(partners)
	for i, a := range r.trace {
		if !a.isAppend() || a.copy > 0 || r.base.of(a).failure != nil {
			continue
		}
		before := r.before(a)
		add := func(b *call, original *outcome) {
			if r.base.of(a).moves() || original.moves() || usesOp[dataflow.YieldOp](r.code) {
				out = append(out, &pair{
					before: slices.Clip(before), a: a, b: b.atTime(a.millis),
					overwrites: slices.ContainsFunc(original.entries, changes),
				})
			}
		}
		add(r.twin(a), r.base.of(a))
		all, alike := 0, 0
		for _, b := range r.trace[i+1:] {
			if b.copy > 0 || b.isSetup() {
				break
			}
			switch o := r.base.of(b); {
			case !b.isAppend() || o.failure != nil:
			case slices.ContainsFunc(r.keysOf(b), func(v any) bool { return r.generated[v] && r.introducedBy[v].id >= a.id }):
			case !r.conflict(r.base.of(a), o):
				before = append(before, b.atTime(a.millis)) // a later partner may depend on it
			case all < partners || alike < partners && a.shape() == b.shape() || !combined[[2]string{r.route(a), r.route(b)}]:
				combined[[2]string{r.route(a), r.route(b)}] = true
				if all++; a.shape() == b.shape() {
					alike++
				}
				add(b, o)
			}
		}
	}
	return inTurns(out, func(p *pair) string {
		original := r.trace[slices.IndexFunc(r.trace, func(c *call) bool { return c.id == p.b.id })]
		return fmt.Sprint(r.route(p.a), r.route(original), p.b.copy)
	})
}

// moves reports whether the record's processing has several steps, between which another record can run.
func (o *outcome) moves() bool { return o.has(journal.Hop) || o.has(journal.Phase) }

// conflict reports whether one call writes a key of a PState that the other accesses.
func (r *reviewer) conflict(a, b *outcome) bool {
	for _, x := range a.accesses[:min(len(a.accesses), maxCompared)] {
		for _, y := range b.accesses[:min(len(b.accesses), maxCompared)] {
			if (x.Write || y.Write) && sameData(x, y) && !slices.Contains(r.counters, pstateOf(x)) {
				return true
			}
		}
	}
	return false
}

// maxCompared limits the accesses of a call that are compared with each other.
const maxCompared = 300

func (p *pair) inOrder(i int) []*call { return [][]*call{{p.a, p.b}, {p.b, p.a}}[i%2] }

func (r *reviewer) order(p *pair, i int) *replay {
	if p.orders[i] == nil {
		p.orders[i] = r.run(serial(p.before, p.inOrder(i)))
	}
	return p.orders[i]
}

// anomalies returns the differences from the order a, b in those PStates that match neither serial order.
func (r *reviewer) anomalies(p *pair, got *replay) []difference {
	diffs := r.compare(got.final, r.order(p, 0).final)
	if len(diffs) == 0 || got.err != nil || r.order(p, 0).err != nil || r.order(p, 1).err != nil {
		return nil
	}
	others := r.compare(got.final, r.order(p, 1).final)
	diffs = filter(diffs, func(d difference) bool { return slices.Contains(objectsOf(others), d.object) })
	// A value that neither order produces makes the best example.
	inBoth := func(d difference) bool {
		return slices.ContainsFunc(others, func(o difference) bool { return o.cell == d.cell })
	}
	if slices.ContainsFunc(diffs, inBoth) {
		return filter(diffs, inBoth)
	}
	return diffs
}

func listOfPairs(pairs []*pair) string {
	var first []*call
	for _, p := range pairs {
		first = append(first, p.a)
	}
	return fmt.Sprintf("%s, which begin with %s", plural.Count(len(pairs), "pair"), listOf(first))
}

// checkRaces sends two records concurrently, and compares the result with both serial orders.
func (r *reviewer) checkRaces(pairs []*pair) {
	reported := map[string]bool{}
	for i, p := range pairs {
		if r.exhausted(maxWorkPerFaultCheck) {
			r.ranOut("The budget for races ran out before %s.", listOfPairs(pairs[i:]))
			return
		}
		shapes := p.a.shape() + p.b.shape()
		for n := 0; n < r.budget(schedules) && !reported[shapes]; n++ {
			s := scenario{checked: true, play: func(run *replay) {
				run.reach(p.before)
				run.together(p.inOrder(n)...)
				run.saveState()
			}}
			if n >= 2 {
				s.schedule = uint64(i*schedules + n%schedules + n/schedules<<20)
			}
			got := r.run(s)
			r.nominate(got, p.before, p.inOrder(n)...)
			sameAcks := func(want *replay) bool {
				return want.err != nil || r.mask.equal(got.of(p.a).leaves(), want.of(p.a).leaves()) &&
					r.mask.equal(got.of(p.b).leaves(), want.of(p.b).leaves())
			}
			switch diffs := r.anomalies(p, got); {
			case got.err != nil || got.current.failure != nil:
			case len(diffs) > 0 || len(r.unreliable) == 0 && !sameAcks(r.order(p, 0)) && !sameAcks(r.order(p, 1)):
				reported[shapes] = r.explainRace(p, r.run(s.withTrace()), p.inOrder(n)[0], diffs, nil)
			case n%2 == 0 || r.unordered(p):
				r.checkOrder(p, got)
			}
		}
	}
}

// staleRead finds a record that reads a key in one event and writes it in a later one, while another event writes it.
// If there is none, it settles for any read of a key that another event changes afterwards.
func (r *reviewer) staleRead(p *pair, accesses []task.Access) (read, write task.Access, sameRecord, ok bool) {
	accesses = accesses[:min(len(accesses), maxCompared)]
	for i, a := range accesses {
		later := filter(accesses[i:], func(w task.Access) bool { return w.Write && sameData(a, w) })
		if a.Write || len(later) == 0 || later[0].Event == a.Event || slices.Contains(r.counters, pstateOf(a)) {
			continue
		}
		contested := true
		for _, o := range r.base.outcomes {
			j := slices.IndexFunc(o.accesses, func(x task.Access) bool { return x.At == a.At })
			if o.id != p.a.id && o.id != p.b.id || j < 0 {
				continue
			}
			own := filter(o.accesses[j:], func(w task.Access) bool { return w.Write && sameData(o.accesses[j], w) })
			if len(own) > 0 && own[0].Event != o.accesses[j].Event {
				if len(later) > len(own) {
					return a, own[0], true, true
				}
				contested = false // only this record writes the key
			}
		}
		if !ok && contested {
			read, write, ok = a, later[0], true
		}
	}
	return read, write, false, ok
}

var number = regexp.MustCompile(`-?\d+`)

// explainRace reports a result that matches neither order, and returns whether that is an error. It ignores the
// PStates in accepted.
func (r *reviewer) explainRace(p *pair, got *replay, first *call, diffs []difference, accepted []object) bool {
	want := r.run(r.order(p, 0).withTrace())
	entries, accesses := got.since(first)
	accesses = filter(accesses, func(a task.Access) bool { return !slices.Contains(accepted, pstateOf(a)) })
	var blamed object
	f := Finding{
		Code: Race, Level: Advice, Lesson: "ask-first",
		Text: fmt.Sprintf("When %s and %s are processed concurrently, ", p.a, p.b),
		Remedy: "Check and write in the same event, on the task that owns the key, with no partitioner in between. " +
			"If several tasks must agree, let one of them decide, and send its decision to the others.",
		Replay: r.replayOf("concurrently", got.scenario, "one after the other", want.scenario),
	}
	structural := false
	if len(diffs) > 0 {
		wantEntries, _ := want.since(p.a)
		s := r.suspects(diffs, entries, wantEntries)[0]
		f.At, f.Text, blamed = s.at, f.Text+s.difference.String(), s.object
		structural = slices.ContainsFunc(diffs, func(d difference) bool {
			return number.ReplaceAllString(showLeaves(d.got), "") != number.ReplaceAllString(showLeaves(d.want), "")
		})
	} else {
		f.Text += fmt.Sprintf("the appends return %s and %s instead of %s and %s", got.of(p.a).answer(),
			got.of(p.b).answer(), want.of(p.a).answer(), want.of(p.b).answer())
		for _, e := range entries {
			if e.Kind == journal.AckReturn {
				f.At = e.At
			}
		}
	}
	f.Text += ". Neither order of the two records gives that result."
	read, write, sameRecord, stale := r.staleRead(p, accesses)
	if stale {
		f.Text += fmt.Sprintf(" The select at %s reads %s, and a later event changes it at %s.", lineOf(read.At),
			leaf{object: pstateOf(read), path: read.Keys}.place(), lineOf(write.At))
	}
	if sameRecord {
		f.At, blamed = write.At, pstateOf(write)
	} else if r.choosesRandomly() {
		r.gap(f.At, "Concurrent records gave another result than either serial order, but the module's random choices "+
			"can explain that.")
		return false
	}
	// Stream topologies have no transactions, so many sound designs expose intermediate states: a balance between the
	// two halves of a transfer, or an order that is cancelled before it is acknowledged. A microbatch may group
	// its records on purpose.
	if sameRecord || p.a.shape() == p.b.shape() && (stale || structural && r.streams(p.a)) {
		f.Level = Error
	} else if r.report.Errors() > 0 {
		return false
	}
	if !r.add(f) {
		return f.Level == Error
	}
	diffs = filter(diffs, func(d difference) bool { return d.object != blamed })
	return len(diffs) > 0 && r.explainRace(p, got, first, diffs, append(accepted, blamed))
}

// unordered reports whether both records go to random partitions of one depot, so that either can arrive first.
func (r *reviewer) unordered(p *pair) bool {
	return p.a.object == p.b.object && isRandom(r.depots[p.a.object])
}

// checkOrder reports two records that were processed in reverse order, if nothing in Main prevents that.
func (r *reviewer) checkOrder(p *pair, got *replay) {
	depot := r.depots[p.a.object]
	if p.b.copy > 0 || !p.overwrites || r.report.Errors() > 0 {
		return
	}
	diffs := r.compare(got.final, r.order(p, 0).final)
	if !r.unordered(p) && p.a.acked {
		// An ack does not wait for microbatch topologies, which read their depots in no particular order.
		together := p.a.object != p.b.object && p.a.microbatches == p.b.microbatches
		diffs = filter(diffs, func(d difference) bool { return together && r.inMicrobatch(d.object) })
	}
	if len(diffs) == 0 {
		return
	}
	entries, _ := r.run(got.withTrace()).since(p.a)
	s := r.suspects(diffs, entries, nil)[0]
	r.add(Finding{
		Code: Race, Level: Advice, At: string(depot.At), Lesson: "depot-partitioning",
		Text: fmt.Sprintf("If a client sends %s to %s, and then %s to %s before the first is processed, the second can "+
			"overtake it. Then %s (%s).", p.a, p.a.name, p.b, p.b.name, s.difference, lineOf(s.at)),
		Remedy: "Only the records of one depot partition keep their order. Put related records in one depot, and " +
			"partition it by their common key with HashBy.",
		Replay: r.replayOf("concurrently", got.scenario, "one after the other", r.order(p, 0).scenario),
	})
}

// checkOvertaking loses a hop of one record, and processes a related record before the retry.
func (r *reviewer) checkOvertaking(pairs []*pair) {
	if r.report.Errors() > 0 { // a race, or a retry that does damage on its own, would show here again
		return
	}
	if r.choosesRandomly() {
		r.gap("", "Late retries were not compared, because the module makes random choices.")
		return
	}
	pairs = filter(pairs, func(p *pair) bool { return r.streams(p.a) && r.base.of(p.a).has(journal.Hop) })
	reported := map[string]bool{}
	r.work += r.budget(maxWorkPerFaultCheck - maxWorkPerCheck) // this check gives only advice
	for i, p := range pairs {
		s := scenario{play: func(run *replay) {
			run.reach(p.before)
			first := run.start(p.a)
			run.sim.Settle()
			run.withoutFaults(func() { run.finish(first, run.start(p.b)) })
			run.saveState()
		}}
		if !reported[p.a.shape()] && !r.search(p.a, s, []sched.FaultKind{sched.Lose}, func(got *replay) {
			if diffs := r.anomalies(p, got); len(diffs) > 0 && !reported[p.a.shape()] {
				reported[p.a.shape()] = r.explainOvertaking(p, r.run(got.withTrace()), diffs)
			}
		}) {
			r.ranOut("The budget for late retries ran out before %s.", listOfPairs(pairs[i:]))
			return
		}
	}
}

// explainOvertaking reports a late retry, and returns false if comments accept all that it affects.
func (r *reviewer) explainOvertaking(p *pair, got *replay, diffs []difference) bool {
	want := r.run(r.order(p, 0).withTrace())
	gotEntries, _ := got.since(p.a)
	wantEntries, _ := want.since(p.a)
	all := r.suspects(diffs, gotEntries, wantEntries)
	all = withoutSuspects(all, filter(all, func(s suspect) bool { return r.excused[s.at] }))
	return len(all) > 0 && !r.add(Finding{
		Code: Overtaken, Level: Advice, At: all[0].at, Lesson: "order",
		Text: fmt.Sprintf("After %s, %s waits for its retry. If %s is processed meanwhile, %s. Neither order of the two "+
			"records gives that result.%s", got.describeFault(), p.a, p.b, all[0].difference, alsoAffected(all)),
		Remedy: "Store each record's decision under its ID, so that a retry repeats it. If the records share a depot " +
			"partition, the retry mode AllAfter keeps them in order.",
		Replay: r.replayOf("with a late retry", got.scenario, "one after the other", want.scenario),
	})
}
