package grade

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

// LaunchBrief is like Launch, for a scenario that uses Call.
func (w *Workload) LaunchBrief(b *Brief, sizeUnit string) {
	w.t.requireValid(b)
	w.caller, w.model, w.server = w.t.newCaller(), b.Model(), &webServer{}
	w.cluster = w.caller.cluster
	w.Launch(b.Module, sizeUnit)
	def, err := ramabridge.Module(b.Module)
	w.check(err)
	w.report.Flows = overview.Flows(def)
}

// Call calls one of the learner's functions, and compares its result with the model, as Equal does. Within Probe, its
// requests count toward the operation. Before a read that may lag, use AwaitCall.
func (w *Workload) Call(in Invocation) {
	c := w.call(in)
	if c.fault != nil {
		w.check(errors.New(cmp.Or(c.fault.at, answer.declarations[in.function.Name]) + ": " + c.fault.text))
	} else if c.err != nil {
		w.check(fmt.Errorf("%s failed: %w", in, c.err))
	}
	if want := in.onModel(w.model); !sameResult(c.result, want) {
		what := "the result of " + in.String()
		if w.lastCall.function != nil && in.function.Lag == 0 {
			what += ", after " + w.lastCall.String() + ","
		}
		w.Equal(orEmpty(c.result), orEmpty(want), "%s", what)
	}
	w.lastCall = in
}

// AwaitCall lets time pass until a read has the correct result, for at most its lag. Within Probe, the module's work
// counts toward the operation as in Await, but the read does not.
func (w *Workload) AwaitCall(read Invocation) {
	verify := func(f func()) { w.meters[0].Pin(w.module.Name, verification, f) }
	w.t.Await(read.function.Lag, func() (isCorrect bool) {
		w.settle()
		verify(func() { isCorrect = sameResult(w.call(read).result, read.onModel(w.model)) })
		return isCorrect
	})
	verify(func() { w.Call(read) })
}

func (w *Workload) call(in Invocation) *call {
	if w.caller == nil {
		w.t.stop("the grader failed: a workload must call LaunchBrief before Call")
	}
	c := w.caller.prepare(in, w.server)
	c.run()
	w.caller.log = nil
	return c
}

// probeCall measures one operation of a brief, up to the next tick of each tick depot. It then repeats the same waits
// without the operation, as background work. Both start at the same point of the ticks' cycle, so they have the same
// ticks.
func (w *Workload) probeCall(name string, f func()) {
	pin := func(name string, f func()) { w.meters[0].Pin(w.module.Name, name, f) }
	timed := func(f func()) time.Duration {
		start := w.now()
		f()
		w.settle()
		return w.now() - start
	}
	align := func() {
		if w.t.sims[0].NowMillis()%w.tickCycle() != 0 {
			w.skipToNextCycle()
			w.settle()
		}
	}
	var beforeTicks, afterTicks time.Duration
	pin(verification, align)
	pin(name, func() {
		beforeTicks = timed(f)
		if !w.measuresTicks {
			w.skipToNextCycle()
			afterTicks = timed(func() {})
		}
	})
	pin(verification, align)
	pin(background, func() {
		if !w.measuresTicks {
			w.t.Pass(beforeTicks)
			w.skipToNextCycle()
			w.t.Pass(afterTicks)
		}
	})
}

// tickCycle returns the least common multiple of the tick periods, or 1 without any. It is in milliseconds, because a
// few cycles can exceed the range of a Duration.
func (w *Workload) tickCycle() int64 {
	cycle := big.NewInt(1)
	for _, d := range w.tickPeriods() {
		period := big.NewInt(max(1, d.Milliseconds()))
		cycle.Mul(cycle, period.Div(period, new(big.Int).GCD(nil, nil, cycle, period)))
	}
	return cycle.Int64()
}

// skipToNextCycle lets each tick depot tick once, and leaves the clock at a multiple of the tickCycle.
func (w *Workload) skipToNextCycle() {
	if sim, cycle := w.t.sims[0], w.tickCycle(); len(w.tickPeriods()) > 0 {
		sim.Skip(2*cycle - sim.NowMillis()%cycle)
	}
}
