package review

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// raceCheck compares overlapping records with their serial orders.
type raceCheck struct{ *reviewer }

// pair is two related records, and the calls that precede them.
type pair struct {
	before []*replay.Call
	a, b   *replay.Call
	// overwrites is set if b changes data after a, as opposed to being refused.
	overwrites bool
	// orders caches the replays of a then b, and of b then a.
	orders [2]*replay.Replay
}

// partners is the number of later records that a record races against. schedules is the number of runs for each pair.
const partners, schedules = 3, 4

// pairs pairs each record with itself, and with the next records that access the same data.
// Beyond the limit of partners, it adds each combination of trails that no pair has yet.
func (r raceCheck) pairs() (out []*pair) {
	combined, partners := map[[2]string]bool{}, r.Budget(partners)
	for i, a := range r.Trace {
		if !a.IsAppend() || a.Copy > 0 || r.Base.Of(a).Failure != nil {
			continue
		}
		before := r.Before(a)
		add := func(b *replay.Call, original *replay.Outcome) {
			if r.Base.Of(a).Moves() || original.Moves() || replay.UsesOp[dataflow.YieldOp](r.Code) {
				out = append(out, &pair{
					before: slices.Clip(before), a: a, b: b.AtTime(a.Millis),
					overwrites: slices.ContainsFunc(original.Entries, replay.Changes),
				})
			}
		}
		add(r.Twin(a), r.Base.Of(a))
		all, alike := 0, 0
		for _, b := range r.Trace[i+1:] {
			if b.Copy > 0 || b.IsSetup() {
				break
			}
			switch o := r.Base.Of(b); {
			case !b.IsAppend() || o.Failure != nil:
			case slices.ContainsFunc(r.KeysOf(b), func(v any) bool { return r.Generated[v] && r.IntroducedBy[v].ID >= a.ID }):
			case !r.Conflict(r.Base.Of(a), o):
				before = append(before, b.AtTime(a.Millis)) // a later partner may depend on it
			case all < partners || alike < partners && a.Shape() == b.Shape() || !combined[[2]string{r.Trail(a), r.Trail(b)}]:
				combined[[2]string{r.Trail(a), r.Trail(b)}] = true
				all++
				if a.Shape() == b.Shape() {
					alike++
				}
				add(b, o)
			}
		}
	}
	return lists.InTurns(out, func(p *pair) string {
		original := r.Trace[slices.IndexFunc(r.Trace, func(c *replay.Call) bool { return c.ID == p.b.ID })]
		return fmt.Sprint(r.Trail(p.a), r.Trail(original), p.b.Copy)
	})
}

func (p *pair) inOrder(i int) []*replay.Call { return [][]*replay.Call{{p.a, p.b}, {p.b, p.a}}[i%2] }

func (r raceCheck) order(p *pair, i int) *replay.Replay {
	if p.orders[i] == nil {
		p.orders[i] = r.Run(replay.Serial(p.before, p.inOrder(i)))
	}
	return p.orders[i]
}

// anomalies returns the differences from the order a, b in those PStates that match neither serial order.
func (r raceCheck) anomalies(p *pair, got *replay.Replay) []replay.Difference {
	diffs := r.compare(got.Final, r.order(p, 0).Final)
	if len(diffs) == 0 || got.Err != nil || r.order(p, 0).Err != nil || r.order(p, 1).Err != nil {
		return nil
	}
	others := r.compare(got.Final, r.order(p, 1).Final)
	diffs = lists.Filter(diffs, func(d replay.Difference) bool {
		return slices.Contains(replay.ObjectsOf(others), d.Object)
	})
	// A value that neither order produces makes the best example.
	inBoth := func(d replay.Difference) bool {
		return slices.ContainsFunc(others, func(o replay.Difference) bool { return o.Cell == d.Cell })
	}
	if slices.ContainsFunc(diffs, inBoth) {
		return lists.Filter(diffs, inBoth)
	}
	return diffs
}

func listOfPairs(pairs []*pair) string {
	var first []*replay.Call
	for _, p := range pairs {
		first = append(first, p.a)
	}
	return fmt.Sprintf("%s, which begin with %s", plural.Count(len(pairs), "pair"), listOf(first))
}

// checkRaces sends two records concurrently, and compares the result with both serial orders.
func (r raceCheck) checkRaces(pairs []*pair) {
	reported := map[string]bool{}
	for i, p := range pairs {
		if r.exhausted(maxWorkPerFaultCheck) {
			r.ranOut("The budget for races ran out before %s.", listOfPairs(pairs[i:]))
			return
		}
		shapes := p.a.Shape() + p.b.Shape()
		for n := 0; n < r.Budget(schedules) && !reported[shapes]; n++ {
			s := replay.Scenario{Play: func(run *replay.Replay) {
				run.Reach(p.before)
				run.Together(p.inOrder(n)...)
				run.SaveState()
			}}
			if n >= 2 {
				s.Schedule = uint64(i*schedules + n%schedules + n/schedules<<20)
			}
			observed := r.observe(&s)
			got := r.Run(s)
			r.nominate(observed, p.before, p.inOrder(n)...)
			sameAcks := func(want *replay.Replay) bool {
				return want.Err != nil || r.Mask.Equal(got.Of(p.a).Leaves(), want.Of(p.a).Leaves()) &&
					r.Mask.Equal(got.Of(p.b).Leaves(), want.Of(p.b).Leaves())
			}
			switch diffs := r.anomalies(p, got); {
			case got.Err != nil || got.Current.Failure != nil:
			case len(diffs) > 0 || len(r.unreliable) == 0 && !sameAcks(r.order(p, 0)) && !sameAcks(r.order(p, 1)):
				reported[shapes] = r.explainRace(p, r.Run(s.WithTrace()), p.inOrder(n)[0], diffs, nil)
			case n%2 == 0 || r.unordered(p):
				r.checkOrder(p, got)
			}
		}
	}
}

// staleRead finds a record that reads a key in one event and writes it in a later one, while another event writes it.
// If there is none, it settles for any read of a key that another event changes afterwards.
func (r raceCheck) staleRead(p *pair, accesses []task.Access) (read, write task.Access, sameRecord, ok bool) {
	accesses = accesses[:min(len(accesses), replay.MaxCompared)]
	for i, a := range accesses {
		later := lists.Filter(accesses[i:], func(w task.Access) bool { return w.Write && replay.SameData(a, w) })
		if a.Write || len(later) == 0 || later[0].Event == a.Event || slices.Contains(r.Counters, replay.PStateOf(a)) {
			continue
		}
		contested := true
		for _, o := range r.Base.Outcomes {
			j := slices.IndexFunc(o.Accesses, func(x task.Access) bool { return x.At == a.At })
			if o.ID != p.a.ID && o.ID != p.b.ID || j < 0 {
				continue
			}
			own := lists.Filter(o.Accesses[j:], func(w task.Access) bool { return w.Write && replay.SameData(o.Accesses[j], w) })
			if len(own) > 0 && own[0].Event != o.Accesses[j].Event {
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
func (r raceCheck) explainRace(
	p *pair, got *replay.Replay, first *replay.Call, diffs []replay.Difference, accepted []replay.Object,
) bool {
	want := r.Run(r.order(p, 0).WithTrace())
	entries, accesses := got.Since(first)
	accesses = lists.Filter(accesses, func(a task.Access) bool { return !slices.Contains(accepted, replay.PStateOf(a)) })
	var blamed replay.Object
	f := Finding{
		Code: report.Race, Level: Advice, Lesson: "ask-first",
		Text: fmt.Sprintf("When %s and %s are processed concurrently, ", p.a, p.b),
		Remedy: "Check and write in the same event, on the task that owns the key, with no partitioner in between. " +
			"If several tasks must agree, let one of them decide, and send its decision to the others.",
		Replay: r.replayOf("concurrently", got.Scenario, "one after the other", want.Scenario),
	}
	structural := false
	if len(diffs) > 0 {
		wantEntries, _ := want.Since(p.a)
		s := r.suspects(diffs, entries, wantEntries)[0]
		f.At, f.Text, blamed = s.at, f.Text+s.Difference.String(), s.Object
		f.Place, f.About = slices.Concat(s.Got, s.Want)[0].PrintedPlace(), placeOf(s.Example())
		structural = slices.ContainsFunc(diffs, func(d replay.Difference) bool {
			return number.ReplaceAllString(replay.ShowLeaves(d.Got), "") != number.ReplaceAllString(replay.ShowLeaves(d.Want),
				"")
		})
	} else {
		gotA, wantA := replay.Answers(got.Of(p.a), want.Of(p.a))
		gotB, wantB := replay.Answers(got.Of(p.b), want.Of(p.b))
		f.Text += fmt.Sprintf("the appends return %s and %s instead of %s and %s", gotA, gotB, wantA, wantB)
		for _, e := range entries {
			if e.Kind == journal.AckReturn {
				f.At = e.At
			}
		}
	}
	f.Text += ". Neither order of the two records gives that result."
	read, write, sameRecord, stale := r.staleRead(p, accesses)
	if stale {
		leaf := replay.Leaf{Object: replay.PStateOf(read), Path: read.Keys}
		f.Place, f.About = leaf.PrintedPlace(), placeOf(leaf)
		f.Text += fmt.Sprintf(" The select at %s reads %s, and a later event changes it at %s.", report.LineOf(read.At),
			leaf.Place(), report.LineOf(write.At))
	}
	if sameRecord {
		f.At, blamed = write.At, replay.PStateOf(write)
	} else if r.ChoosesRandomly() {
		r.gap(f.At, "Concurrent records gave another result than either serial order, but the module's random choices "+
			"can explain that.")
		return false
	}
	// Stream topologies have no transactions, so many sound designs expose intermediate states: a balance between the
	// two halves of a transfer, or an order that is cancelled before it is acknowledged. A microbatch may group
	// its records on purpose.
	if sameRecord || p.a.Shape() == p.b.Shape() && (stale || structural && r.Streams(p.a)) {
		f.Level = Error
	} else if r.report.Errors() > 0 {
		return false
	}
	if !r.add(f) {
		return f.Level == Error
	}
	diffs = lists.Filter(diffs, func(d replay.Difference) bool { return d.Object != blamed })
	return len(diffs) > 0 && r.explainRace(p, got, first, diffs, append(accepted, blamed))
}

// unordered reports whether both records go to random partitions of one depot, so that either can arrive first.
func (r raceCheck) unordered(p *pair) bool {
	return p.a.Object == p.b.Object && replay.IsRandom(r.Depots[p.a.Object])
}

// checkOrder reports two records that were processed in reverse order, if nothing in Main prevents that.
func (r raceCheck) checkOrder(p *pair, got *replay.Replay) {
	depot := r.Depots[p.a.Object]
	if p.b.Copy > 0 || !p.overwrites || r.report.Errors() > 0 {
		return
	}
	diffs := r.compare(got.Final, r.order(p, 0).Final)
	if !r.unordered(p) && p.a.Acked {
		// An ack does not wait for microbatch topologies, which read their depots in no particular order.
		together := p.a.Object != p.b.Object && p.a.Microbatches == p.b.Microbatches
		diffs = lists.Filter(diffs, func(d replay.Difference) bool { return together && r.InMicrobatch(d.Object) })
	}
	if len(diffs) == 0 {
		return
	}
	entries, _ := r.Run(got.WithTrace()).Since(p.a)
	s := r.suspects(diffs, entries, nil)[0]
	r.add(Finding{
		Code: report.Race, Level: Advice, At: string(depot.At), Lesson: "depot-partitioning",
		Text: fmt.Sprintf("If a client sends %s to %s, and then %s to %s before the first is processed, the second can "+
			"overtake it. Then %s (%s).", p.a, p.a.Name, p.b, p.b.Name, s.Difference, report.LineOf(s.at)),
		Remedy: "Only the records of one depot partition keep their order. Put related records in one depot, and " +
			"partition it by their common key with HashBy.",
		Replay: r.replayOf("concurrently", got.Scenario, "one after the other", r.order(p, 0).Scenario),
	})
}

// checkOvertaking loses a hop of one record, and processes a related record before the retry.
func (r raceCheck) checkOvertaking(pairs []*pair) {
	if r.report.Errors() > 0 { // a race, or a retry that does damage on its own, would show here again
		return
	}
	if r.ChoosesRandomly() {
		r.gap("", "Late retries were not compared, because the module makes random choices.")
		return
	}
	pairs = lists.Filter(pairs, func(p *pair) bool { return r.Streams(p.a) && r.Base.Of(p.a).Has(journal.Hop) })
	reported := map[string]bool{}
	r.Work += r.Budget(maxWorkPerFaultCheck - maxWorkPerCheck) // this check gives only advice
	for i, p := range pairs {
		s := replay.Scenario{Play: func(run *replay.Replay) {
			run.Reach(p.before)
			first := run.Start(p.a)
			run.Sim.Settle()
			run.WithoutFaults(func() { run.Finish(first, run.Start(p.b)) })
			run.SaveState()
		}}
		if !reported[p.a.Shape()] && !r.search(p.a, s, []sched.FaultKind{sched.Lose}, func(got *replay.Replay) {
			if diffs := r.anomalies(p, got); len(diffs) > 0 && !reported[p.a.Shape()] {
				reported[p.a.Shape()] = r.explainOvertaking(p, r.Run(got.WithTrace()), diffs)
			}
		}) {
			r.ranOut("The budget for late retries ran out before %s.", listOfPairs(pairs[i:]))
			return
		}
	}
}

// explainOvertaking reports a late retry, and returns false if comments accept all that it affects.
func (r raceCheck) explainOvertaking(p *pair, got *replay.Replay, diffs []replay.Difference) bool {
	want := r.Run(r.order(p, 0).WithTrace())
	gotEntries, _ := got.Since(p.a)
	wantEntries, _ := want.Since(p.a)
	all := r.suspects(diffs, gotEntries, wantEntries)
	all = withoutSuspects(all, lists.Filter(all, func(s suspect) bool { return r.excused[s.at] }))
	return len(all) > 0 && !r.add(Finding{
		Code: report.Overtaken, Level: Advice, At: all[0].at, Lesson: "ask-first",
		Text: fmt.Sprintf("After %s, %s waits for its retry. If %s is processed meanwhile, %s. Neither order of the two "+
			"records gives that result.%s", got.DescribeFault(), p.a, p.b, all[0].Difference, alsoAffected(all)),
		Remedy: "Store each record's decision under its ID, so that a retry repeats it. If the records share a depot " +
			"partition, the retry mode AllAfter keeps them in order.",
		Replay: r.replayOf("with a late retry", got.Scenario, "one after the other", want.Scenario),
	})
}
