package rama

import (
	"cmp"
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Run checks statements and runs them at once, outside of any module.
func Run(body ...Stmt) error {
	at, h := dataflow.Pos(cmp.Or(string(here()), runenv.Where())), outside()
	d := &dataflow.Def{Body: nodes("Run", 0, body)}
	if h.journal == nil {
		return runenv.Built(d, dataflow.Run(h, at, d.Body, false))
	}
	h.run = h.journal.Add(journal.Entry{Kind: journal.Run, At: string(at)})
	err := runenv.Built(d, dataflow.Run(h, at, d.Body, true))
	if err != nil {
		for _, m := range dataflow.Mistakes(err) {
			h.journal.Add(journal.Entry{Kind: journal.Error, Event: h.run, At: m.At, Text: m.Text})
		}
	}
	return err
}

// alone is the host of what runs outside of any module: there are no tasks and no PStates. What
// happens is told to the journal, where there is one.
type alone struct {
	journal *journal.Recorder
	run     int64 // the entry of Run, 0 for a function that is called from Go
}

var _ dataflow.Host = alone{}

func outside() alone { return alone{journal: runenv.Get().Journal} }

func (alone) TaskID() int          { return 0 }
func (alone) NumTasks() int        { return 1 }
func (alone) NowMillis() int64     { return runenv.NowMillis() }
func (alone) NewUUID() any         { return uuid.Must(uuid.NewV7()) }
func (alone) TopologyKind() string { return "" }
func (alone) Microbatch() int64    { return 0 }

func (alone) Select(dataflow.Ref, *path.Compiled, *path.Env, func(any) error) error {
	return errAlone
}
func (alone) SelectOne(dataflow.Ref, *path.Compiled, *path.Env) (any, error) { return nil, errAlone }
func (alone) SelectPaged(
	dataflow.Pos, dataflow.Ref, *path.Compiled, *path.Env, *dataflow.Message,
) error {
	return errAlone
}
func (alone) Async(dataflow.Pos, func(context.Context) (any, error), *dataflow.Message) error {
	return errAlone
}
func (alone) Overtime() bool                                                        { return false }
func (alone) Transform(dataflow.Pos, dataflow.Ref, *path.Compiled, *path.Env) error { return errAlone }
func (alone) Clear(dataflow.Pos, dataflow.Ref) error                                { return errAlone }
func (alone) TaskOf(dataflow.Ref, any) (int, error)                                 { return 0, errAlone }
func (alone) Partitions(dataflow.Object) (int, error)                               { return 0, errAlone }
func (alone) PartitionOf(dataflow.Object, any) (int, bool, error)                   { return 0, false, errAlone }
func (alone) TaskGlobal(dataflow.Object) any                                        { return nil }
func (alone) HopToKey(dataflow.Pos, dataflow.Object, dataflow.Why, *dataflow.Message, func(int)) error {
	return errAlone
}
func (alone) DepotAppend(
	dataflow.Pos, dataflow.Object, int, any, dataflow.AckLevel, *dataflow.Message,
) error {
	return errAlone
}
func (alone) SelectMirror(dataflow.Pos, dataflow.Object, int, *path.Compiled, *dataflow.Message) error {
	return errAlone
}
func (alone) Records(dataflow.Pos, dataflow.Handle, *dataflow.Message) error {
	return errAlone
}
func (alone) Origin() int                    { return 0 }
func (alone) Result(dataflow.Pos, any) error { return errAlone }
func (alone) Temp(uint64) dataflow.State     { return nil }
func (alone) TempID() uint64                 { return 0 }
func (alone) InvokeQuery(dataflow.Pos, dataflow.Object, []any, *dataflow.Message) error {
	return errAlone
}
func (alone) Batch(dataflow.Pos, *dataflow.Block, []any, *dataflow.Message) error {
	return errAlone
}
func (alone) Put(dataflow.Pos, *dataflow.Block, int, int, []any) error     { return errAlone }
func (alone) Shuffle() int                                                 { return 0 }
func (alone) Hop(dataflow.Pos, int, dataflow.Why, *dataflow.Message) error { return errAlone }
func (alone) AckReturn(dataflow.Pos, any) error                            { return errAlone }

// Bound implements dataflow.Host.
func (a alone) Bound(at dataflow.Pos, names []string, vals []any) {
	a.journal.Add(journal.Entry{Kind: journal.Bind, Event: a.run, At: string(at), Names: names, Vals: vals})
}

// ObservesDecisions implements dataflow.DecisionObserver.
func (a alone) ObservesDecisions() bool { return a.journal.TellsSteps() }

// Decided implements dataflow.DecisionObserver.
func (a alone) Decided(e journal.Entry) {
	e.Event, e.To = a.run, 0
	a.journal.Add(e)
}

// Print implements dataflow.Host.
func (a alone) Print(at dataflow.Pos, text string) {
	a.journal.Add(journal.Entry{Kind: journal.Print, Event: a.run, At: string(at), Text: text})
	fmt.Fprint(runenv.Stdout, text)
}

var errAlone = fmt.Errorf("this code runs outside a module, so there is no task")
