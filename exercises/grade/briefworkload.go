package grade

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

// LaunchBrief is like Launch, for a scenario that uses Call.
func (w *Workload) LaunchBrief(b *Brief, sizeUnit string) {
	w.t.requireValid(b)
	w.caller, w.model, w.server = w.t.newCaller(), b.Model(), &webServer{}
	w.cluster, w.awaits = w.caller.cluster, true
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
	w.waited += w.t.Await(read.function.Lag, func() (isCorrect bool) {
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
