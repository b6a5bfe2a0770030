package grade

import (
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// briefRun is one run of a scenario of a brief.
type briefRun struct {
	*caller
	requirement Requirement
	model       *possibilities
	// pool has the web servers. If it is empty, each call gets a new one.
	pool []*webServer
	// observers, if not nil, replaces the pool for the brief's reads.
	observers []*webServer
	// calls has those that a verdict shows: all but the reads that only confirmed the model.
	calls []*call
	// interrupt is for the calls of the scenario, but not for the brief's reads.
	interrupt func(p point) error
	// played counts the calls that Play has begun.
	played int
	// disturbed is set if a call may return an error.
	disturbed bool

	// The other fields say what was special about the run.
	interrupted point
	overlapping *call    // the call that ran at that point, or nil
	inMemory    []string // the variables on which a failure depends
	facts       []string // sentences for the finding
	obstacle    string   // see Labels
}

const moduleLaunches = "the module launches"

func (q Requirement) start(t *T) *briefRun {
	r := &briefRun{caller: t.newCaller(), requirement: q, model: newPossibilities(q.brief), pool: []*webServer{{}}}
	if q.fact != "" {
		r.facts = append(r.facts, q.fact)
	}
	t.WithoutFaults(func() {
		t.NoError(moduleLaunches, r.cluster.Launch(t.ctx, q.brief.Module, rama.Launch{Tasks: 4, Threads: 4}))
	})
	return r
}

// begin runs a call of the scenario on the next web server.
func (r *briefRun) begin(in Invocation) *call {
	server := &webServer{}
	if len(r.pool) > 0 {
		server = r.pool[0]
		r.pool = append(r.pool[1:], server)
	}
	c := r.prepare(in, server)
	c.interrupt, r.overtaken, r.calls = r.interrupt, nil, append(r.calls, c)
	c.run()
	return c
}

// send makes a call of the scenario, unless the task does not allow it. It compares its result, and those of the reads
// that have no lag.
func (r *briefRun) send(in Invocation) {
	if !r.model.allow(in) {
		return
	}
	if in.function.Lag > 0 {
		r.compareAll()
	}
	c := r.begin(in)
	if c.died {
		r.release()
		r.model.leaveOpen(in)
		r.pool = []*webServer{{}}
		r.compareAll()
		return
	}
	// A caller repeats a call at once, and then after the cluster has recovered.
	for attempt := 1; attempt <= 2 && r.disturbed && c.err != nil && c.fault == nil; attempt++ {
		if attempt == 2 {
			r.settle()
		}
		r.t.WithoutFaults(func() { c = r.begin(in) })
	}
	r.judge(c)
	r.compareCurrent()
}

func (r *briefRun) sendAll(calls []Invocation) {
	for _, in := range calls {
		r.send(in)
	}
}

// failEvent makes a call whose nth event fails, and reports whether it has that many. The call is not repeated.
func (r *briefRun) failEvent(in Invocation, n int) (reached bool) {
	if !r.model.allow(in) {
		return false
	}
	var c *call
	r.disturbed = r.t.Interrupted(n, func() { c = r.begin(in) })
	if r.disturbed {
		when := "between two events"
		if n == 1 {
			when = "just before an event"
		}
		r.facts = append(r.facts, "During "+r.nameOf(c)+", a machine crashed "+when+".")
		if i := slices.IndexFunc(c.requests, func(q *request) bool { return q.err != nil }); i >= 0 && c.err == nil {
			r.interrupted = point{request: c.requests[i]}
		}
	}
	if r.disturbed && c.err != nil && c.fault == nil {
		r.facts = append(r.facts, "Nobody repeated that call.")
		r.model.leaveOpen(in)
	} else {
		r.judge(c)
	}
	return r.disturbed
}

// judge compares the results of one call, or of two that have overlapped, with the model. It reports whether they have
// ruled out a possibility.
func (r *briefRun) judge(calls ...*call) (narrowed bool) {
	for _, c := range calls {
		if c.fault != nil || c.err != nil {
			r.fail(c, nil)
		}
	}
	wrong, want, narrowed := r.model.observe(calls...)
	if wrong != nil {
		r.fail(wrong, want)
	}
	return narrowed
}

// settle waits until the module has processed all records.
func (r *briefRun) settle() {
	r.release()
	r.overtaken = nil
	if a := r.refused; a != nil {
		text, _ := explain(a.err)
		a.call.fault = &finding{code: errorCode, at: a.at, text: "An append of " + a.call.String() + " failed: " + text}
		r.fail(a.call, nil)
	}
	r.t.Settle()
}

// compareCurrent compares the reads that have no lag.
func (r *briefRun) compareCurrent() { r.compareReads(func(f *Function) bool { return f.Lag == 0 }) }

// compareAll waits for the module's work, and compares all reads.
func (r *briefRun) compareAll() {
	r.settle()
	r.model.close()
	r.compareCurrent()
	if len(r.model.all) > 1 { // a result that lags must not decide between them
		r.outlastTicks()
	}
	r.compareReads(func(f *Function) bool { return f.Lag > 0 })
}

// outlastTicks lets the longest lag pass, if the module has a tick depot that could still change a result.
func (r *briefRun) outlastTicks() {
	if len(r.requirement.brief.tickPeriods()) > 0 {
		r.t.Pass(r.requirement.brief.longestLag())
		r.settle()
	}
}

func (b *Brief) tickPeriods() []time.Duration {
	def, err := ramabridge.Module(b.Module)
	if err != nil { // the launch has reported it
		return nil
	}
	return tickPeriodsOf(def)
}

func (r *briefRun) compareReads(selects func(f *Function) bool) {
	r.t.WithoutFaults(func() {
		for _, in := range r.requirement.brief.Reads(r.model.all[0].model) {
			if !selects(in.function) {
				continue
			}
			servers := r.pool
			if r.observers != nil {
				servers = r.observers
			} else if len(servers) == 0 {
				servers = []*webServer{{}}
			}
			for _, server := range servers {
				r.compareRead(in, server)
			}
		}
	})
}

// compareRead repeats a read until its result is correct, or its lag has passed.
func (r *briefRun) compareRead(in Invocation, server *webServer) {
	isCorrect := func(c *call) bool {
		matches := func(want any) bool { return sameResult(c.result, want) }
		return c.fault == nil && c.err == nil && slices.ContainsFunc(r.model.expected(in), matches)
	}
	var c *call
	logged := len(r.log)
	waited := r.t.Await(in.function.Lag, func() bool {
		if c != nil {
			r.t.Settle()
		}
		r.log, c = r.log[:logged], r.prepare(in, server)
		c.run()
		return c.fault != nil || isCorrect(c)
	})
	if a := r.overtaken; a != nil && c.fault == nil && !isCorrect(c) {
		// The append that the read has missed explains the result only if its record changes it.
		requests, again := len(r.log), r.prepare(in, server)
		r.settle()
		again.run()
		r.log, r.overtaken = r.log[:requests], nil
		if isCorrect(again) {
			r.overtaken = a
		}
	}
	c.waited, r.calls = waited, append(r.calls, c)
	if !r.judge(c) {
		r.log, r.calls = r.log[:logged], r.calls[:len(r.calls)-1]
	}
}
