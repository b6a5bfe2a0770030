package grade

import (
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// A Requirement is a check of a brief. Its methods are kinds of scenarios, which make calls on new clusters. They
// compare the result of each call with the model, and then those of the brief's reads. The first difference stops the
// grader.
type Requirement struct {
	t           *T
	brief       *Brief
	check, code string
	// fact, if not empty, is a sentence for the finding of every scenario.
	fact string
}

// Require returns a check of a brief. code is that of the finding for a wrong result.
func (t *T) Require(b *Brief, check, code string) Requirement {
	t.requireValid(b)
	t.checkClient(b)
	return Requirement{t: t, brief: b, check: check, code: code}
}

// scenario returns the function that runs f on a new cluster, and finally compares all reads.
func (q Requirement) scenario(f func(r *briefRun)) func(t *T) {
	return func(t *T) {
		r := q.start(t)
		f(r)
		r.compareAll()
		t.NoError(q.check, nil)
	}
}

// Play makes the calls one after another, and compares all reads after each. A failure is shown with as few of the
// calls as it needs.
//
// If the learner has package variables, Play repeats the calls on several web servers. A difference then has the code
// "state-in-memory".
func (q Requirement) Play(calls ...Invocation) {
	t, last := q.t, &briefRun{}
	t.requireValid(q.brief, calls...)
	play := func(calls []Invocation, arrange func(r *briefRun)) func(t *T) {
		return q.scenario(func(r *briefRun) {
			last = r
			arrange(r)
			for _, in := range calls {
				r.played++
				r.send(in)
				r.compareAll()
			}
			r.outlastTicks()
		})
	}
	require := func(arrange func(r *briefRun)) {
		want := t.try(play(calls, arrange))
		if want.Status == "" {
			return
		}
		spent := 0
		needed := sched.Shorten(calls[:last.played], func(with []Invocation) bool {
			spent += last.runs
			return t.ctx.Err() == nil && spent < maxShorteningCalls && t.try(play(with, arrange)).Code == want.Code
		})
		t.searchFaults("stop", sched.Search{}, play(needed, arrange))
	}
	require(func(*briefRun) {})
	if len(t.sims) == 0 { // the panes show this run after a pass
		q.scenario(func(r *briefRun) {
			for _, in := range calls {
				r.send(in)
				r.settle()
			}
		})(t)
	}
	t.NoError(q.check, nil)
	var variables []string
	for _, v := range answer.serverVariables {
		variables = append(variables, v.name)
	}
	if len(variables) == 0 || t.memory.isBrief() {
		return
	}
	for _, servers := range []int{aServerForEachCall, 2} {
		separating := func(names []string) func(r *briefRun) {
			return func(r *briefRun) { r.useServers(servers, names) }
		}
		if t.try(play(calls, separating(variables))).Status == "" {
			continue
		}
		culprits := narrowSuspects(variables, func(others []string) bool {
			return t.try(play(calls, separating(others))).Status == ""
		})
		require(func(r *briefRun) {
			r.useServers(servers, variables)
			r.inMemory = culprits
		})
	}
}

// maxShorteningCalls limits the calls, including reads, that Play makes to shorten a failure.
const maxShorteningCalls = 20_000

// try runs a scenario without affecting the verdict, and returns its first failed check, or the zero Check.
func (t *T) try(scenario func(t *T)) (failed Check) {
	x := &exploration{parent: t, ctx: t.ctx, scenario: scenario}
	sched.Search{Seed: t.seed}.Run(t.ctx, func(tr *sched.Trial) error {
		run := x.runOnce(tr, false)
		if run.trial.abortReason != "" {
			t.stop(run.trial.abortReason)
		}
		failed = firstFailure(run.checks)
		return nil
	})
	return failed
}

// RepeatLater makes the calls, lets time pass, and repeats each of them.
func (q Requirement) RepeatLater(after time.Duration, calls ...Invocation) {
	q.t.Separately(q.scenario(func(r *briefRun) {
		r.sendAll(calls)
		r.compareAll()
		r.facts = append(r.facts, fmt.Sprintf("After %s, %s passed.", r.nameOf(r.calls[len(r.calls)-1]), inWords(after)))
		r.obstacle = inWords(after) + " passed between its calls"
		r.t.sims[len(r.t.sims)-1].Skip(after.Milliseconds())
		r.outlastTicks()
		r.sendAll(calls)
	}))
}

func inWords(d time.Duration) string {
	if days := int(d.Hours() / 24); days > 1 {
		return fmt.Sprint(days, " days")
	}
	return d.String()
}

// InOneMicrobatch makes the calls while the microbatch topologies are paused, so that their records share a microbatch.
func (q Requirement) InOneMicrobatch(calls ...Invocation) {
	q.t.Separately(q.scenario(func(r *briefRun) {
		r.facts = append(r.facts, "The microbatch topologies were paused during these calls, so their records shared one "+
			"microbatch.")
		r.t.Together(r.cluster, q.brief.Module, func() { r.sendAll(calls) })
	}))
}

// WithFaults makes the calls once for each way to inject one of the faults, as [T.Explore] does. A call that returns an
// error is repeated.
func (q Requirement) WithFaults(faults string, calls ...Invocation) {
	q.t.Explore(faults, 1, q.scenario(func(r *briefRun) {
		r.disturbed = r.t.Faults() != ""
		r.sendAll(calls)
		if periods := q.brief.tickPeriods(); len(periods) > 0 { // the work of the next tick gets faults too
			r.settle()
			r.t.Pass(min(slices.Max(periods), q.brief.longestLag()))
		}
	}))
}

// atEach runs a scenario with n = 1, 2 and so on, for as long as it reports that it has an nth point.
func (q Requirement) atEach(scenario func(r *briefRun, n int) (reached bool)) {
	for n, reached := 1, true; reached && n <= maxPoints; n++ {
		reached = false // a check of the module's memory skips the scenario
		q.t.Separately(q.scenario(func(r *briefRun) { reached = scenario(r, n) }))
	}
}

// maxPoints limits the runs of a scenario whose functions poll. Those of other functions have far fewer points.
const maxPoints = 50

// FailRequests makes the calls once for each of their requests, and lets that request fail. An append that waits
// for a full ack also fails after it has been sent. In further runs, the next requests of the same call fail too. If
// the function returns an error, the call is repeated.
func (q Requirement) FailRequests(calls ...Invocation) {
	for _, failures := range []int{1, outageRequests} {
		q.atEach(func(r *briefRun, n int) bool {
			left := failures
			r.observers = []*webServer{{}} // so that these reads do not refresh a cache
			r.interrupt = func(p point) error {
				n--
				inOutage := n < 0 && p.call == r.interrupted.call && left > 0
				if n != 0 && !inOutage {
					return nil
				}
				left--
				r.disturbed, r.interrupted, r.obstacle = true, p, "the grader made a request fail"
				return errConnection
			}
			r.sendAll(calls)
			return n <= 0
		})
	}
}

// outageRequests is more than the attempts of a typical retry loop.
const outageRequests = 6

// Abandon lets each of the calls end without a result, in every way: its web server dies between two requests, or an
// event of its record fails before it begins. Nobody repeats that call, so it may take effect later or never, but not
// in part.
func (q Requirement) Abandon(calls ...Invocation) {
	q.atEach(func(r *briefRun, n int) bool {
		r.interrupt = func(p point) error {
			if p.inFlight || len(p.call.requests) == 1 {
				return nil
			}
			n--
			if n == 0 {
				p.call.died, r.interrupted, r.obstacle = true, p, "a web server died in it"
			}
			return nil
		}
		r.sendAll(calls)
		return n <= 0
	})
	for failing := range calls {
		q.atEach(func(r *briefRun, n int) (reached bool) {
			for i, in := range calls {
				if i == failing {
					reached = r.failEvent(in, n)
				} else {
					r.send(in)
				}
			}
			return reached
		})
	}
}

// aServerForEachCall is the argument of useServers for servers that each handle only one call.
const aServerForEachCall = 0

// useServers sends the calls to n web servers in turn, and each of the brief's reads to all of them. Only the named
// variables are separate on each server.
func (r *briefRun) useServers(n int, names []string) {
	r.pool = nil
	for range n {
		r.pool = append(r.pool, &webServer{})
	}
	r.servers.isShared = func(name string) bool { return !slices.Contains(names, name) }
	r.obstacle = "its calls ran on several web servers"
}
