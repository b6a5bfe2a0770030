package grade

import (
	"iter"
	"slices"
)

// Overlap makes the calls, the last two of them at the same time on two web servers. One of these stops at each of its
// points: between two requests, or while it waits for an append. The other then runs to its end, or to each of its own
// points. The results must be those of making the two calls in one order or the other.
func (q Requirement) Overlap(calls ...Invocation) {
	before, pair := q.splitOffPair("Overlap", calls)
	q.overlap(before, pair[0], pair[1])
	if pair[0].String() != pair[1].String() {
		q.overlap(before, pair[1], pair[0])
	}
}

func (q Requirement) splitOffPair(method string, calls []Invocation) (before, pair []Invocation) {
	if len(calls) < 2 {
		q.t.stop("the grader failed: " + method + " needs at least two calls")
	}
	return calls[:len(calls)-2], calls[len(calls)-2:]
}

// maxOverlapPoints limits the points of each overlapping call, because every pair of them takes a run.
const maxOverlapPoints = 8

func (q Requirement) overlap(before []Invocation, first, second Invocation) {
	// The first point precedes the first request. Stopping there would not make the calls overlap, so for the second call,
	// j == 1 means that it does not stop.
	for i, firstPoints := 2, 2; i <= min(firstPoints, maxOverlapPoints); i++ {
		for j, secondPoints := 1, 1; j <= min(secondPoints, maxOverlapPoints); j++ {
			q.t.Separately(q.scenario(func(r *briefRun) {
				r.sendAll(before)
				firstPoints, secondPoints = 0, 0
				stopsFirst := func(point) bool {
					firstPoints++
					return firstPoints == i
				}
				stopsSecond := func(point) bool {
					secondPoints++
					return secondPoints == j && j > 1
				}
				r.interleave(first, second, stopsFirst, stopsSecond, nil)
			}))
		}
	}
}

// Overtake makes the calls, the last but one of them twice at the same time. The last call begins as soon as one of the
// two has returned. Each hop is delayed in one run, so the last call can overtake the other one's record.
//
// If the module has tick depots, the last call also overtakes the work of a tick that follows the other calls.
func (q Requirement) Overtake(calls ...Invocation) {
	before, pair := q.splitOffPair("Overtake", calls)
	repeated, last := pair[0], pair[1]
	isInFlight := func(p point) bool { return p.inFlight }
	q.t.Explore("delay", 1, q.scenario(func(r *briefRun) {
		r.t.WithoutFaults(func() { r.sendAll(before) })
		r.interleave(repeated, repeated, isInFlight, isInFlight, &last)
	}))
	q.overtakeTick(calls[:len(calls)-1], last)
}

// overtakeTick makes the last call right after a tick. Each hop of that tick is delayed in one run.
func (q Requirement) overtakeTick(before []Invocation, last Invocation) {
	periods := q.brief.tickPeriods()
	if len(periods) == 0 {
		return
	}
	q.t.Explore("delay", 1, q.scenario(func(r *briefRun) {
		r.t.WithoutFaults(func() {
			r.sendAll(before)
			r.settle()
		})
		r.t.sims[len(r.t.sims)-1].Skip(slices.Max(periods).Milliseconds())
		r.facts = append(r.facts, "A tick came just before "+last.String()+".")
		r.obstacle = "a call overtook the work of a tick"
		r.t.WithoutFaults(func() {
			r.send(last)
			r.compareAll()
			r.outlastTicks()
		})
	}))
}

// interleave runs first until it stops, second until it stops, the rest of first, and the rest of second. Each stops at
// most once. If next is not nil, that call precedes the rest of second, which must be a repetition of first.
// The calls run as coroutines, which keeps their order deterministic.
func (r *briefRun) interleave(first, second Invocation, stopsFirst, stopsSecond func(point) bool, next *Invocation) {
	a, b := r.prepare(first, r.pool[0]), r.prepare(second, &webServer{})
	secondIsDone := false
	resume, stop := iter.Pull(func(pause func(struct{}) bool) {
		hasStopped := false
		b.interrupt = func(p point) error {
			if stopsSecond(p) && !hasStopped {
				hasStopped = true
				b.died = !pause(struct{}{})
			}
			return nil
		}
		r.calls = append(r.calls, b)
		b.run()
		secondIsDone = true
	})
	defer stop()
	a.interrupt = func(p point) error {
		if stopsFirst(p) && r.overlapping == nil {
			r.interrupted, r.overlapping, r.obstacle = p, b, "two of its calls overlapped"
			resume()
		}
		return nil
	}
	r.calls = append(r.calls, a)
	a.run()
	if r.overlapping == nil { // first did not stop, so second has not begun
		r.judge(a)
		return
	}
	var overtaking *call
	if next != nil && !secondIsDone {
		overtaking = r.begin(*next)
		r.facts = append(r.facts, "Before "+r.nameOf(b)+" had returned, another web server made "+r.nameOf(overtaking)+".")
	}
	resume()
	r.judge(a, b)
	if overtaking != nil {
		r.judge(overtaking)
	}
	r.compareCurrent()
	r.sendAll([]Invocation{first, second})
}
