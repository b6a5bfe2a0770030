package engine_test

import (
	"context"
	"errors"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// modules holds the modules that the test scripts can launch. Each module reads the depot "*in" and keeps counts in the
// PState "$$n".
var modules = map[string]func(*Setup, *Topologies){
	// The module "Local" counts each record on the task that stored it.
	"Local": countingModule(),
	// The module "Hop" moves each record to task 1 and counts it there.
	"Hop": countingModule(DirectPartition(1)),
	// The module "Quiet" returns a value from a LocalOp, but only for the record "loud".
	"Quiet": func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		topologies.Stream("t").Source("*in", "*k", DirectPartition(1),
			LocalOp("%answer", nil, AckReturn("*k")),
			If(ops.Eq("*k", "loud"), Invoke("%answer")))
	},
	// The module "Door" fails all records until it receives the record "open".
	"Door": countingModule(
		LocalSelect("$$n", Key("open")).Out("*open"),
		If(And(ops.NotEq("*k", "open"), ops.IsNil("*open")), Throw("the door is closed"))),
	// The module "Call" sends each record to task 1, and calls an Async function there. The function fails for the
	// record "bad".
	"Call": countingModule(DirectPartition(1), Async(func(_ context.Context, k string) (string, error) {
		if k == "bad" {
			return "", errors.New("refused")
		}
		return k, nil
	}, "*k").Out("*answer")),
	// The module "Once" counts each record on task 1, and never retries a failed record.
	"Once": func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("t")
		s.DeclarePState("$$n", MapSchema(String, Long))
		s.SourceWith(SourceOptions{Depot: "*in", Retry: NoRetry}, "*k", DirectPartition(1), count)
	},
	// The module "Mirror" counts the records in the depot of the module "Local". The topology's source has an
	// AckReturnAgg that always fails.
	"Mirror": func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*in", "Local", "*in")
		s := topologies.Stream("t")
		s.DeclarePState("$$n", MapSchema(String, Long))
		s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning, AckReturnAgg: func(_, _ any) (any, error) {
			return nil, errors.New("no")
		}}, "*k", AckReturn(1), AckReturn(2), count)
	},
}

var count = LocalTransform("$$n", Key("*k"), NilToVal(0), Term(ops.Inc))

func countingModule(before ...Stmt) func(*Setup, *Topologies) {
	return func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("t")
		s.DeclarePState("$$n", MapSchema(String, Long))
		s.Source("*in", "*k", append(before[:len(before):len(before)], count, AckReturn(ops.CurrentTaskID()))...)
	}
}
