package rama

import (
	"cmp"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// tested is the journal writer of a TestPState. In the journal, the TestPState appears as a module with one task and
// one PState.
type tested struct {
	journal *journal.Recorder
	module  string
	// pendingWrites buffers a transform's journal entries until the transform ends. They must wait because the first
	// entry lists every step that the transform took.
	pendingWrites *[]journal.Entry
	// at is the position of the entries.
	at string
}

// testObject is the PState's name in the journal.
const testObject = "$$test"

func newTested() tested {
	env := runenv.Get()
	if !env.Tests {
		return tested{}
	}
	t := tested{journal: env.Journal}
	if t.journal != nil {
		t.pendingWrites = &[]journal.Entry{}
		t.module = fmt.Sprintf("TestPState %d", runenv.NextTest())
		t.atCaller().add(journal.Entry{Kind: journal.Launch, To: 1, Partition: 1, Vals: []any{testObject}})
	}
	return t
}

// atCaller returns a writer for the access that is about to start. Afterward, the position of an interpreted program
// can be in a function that the path has called.
func (t tested) atCaller() tested {
	if t.journal != nil {
		t.at = cmp.Or(string(here()), runenv.Where())
	}
	return t
}

func (t tested) add(e journal.Entry) {
	if t.journal == nil {
		return
	}
	e.Module, e.At, e.Millis = t.module, t.at, runenv.NowMillis()
	t.journal.Add(e)
}

func (t tested) wrote(w pstate.Write) {
	e := task.Wrote(w)
	e.Object = testObject
	*t.pendingWrites = append(*t.pendingWrites, e)
}

// env returns an environment for running a path. If the journal records the steps of paths, the environment collects
// them in its Steps field.
func (t tested) env() *path.Env {
	e := pathEnv()
	if t.journal.TellsSteps() {
		e.Steps = &path.Steps{}
	}
	return e
}

// transformed adds the writes of a finished transform to the journal. It attaches steps, the trace of the transform's
// path, to the first entry.
func (t tested) transformed(steps *path.Steps, succeeded bool) {
	if t.journal == nil {
		return
	}
	writes := *t.pendingWrites
	*t.pendingWrites = nil
	if len(writes) == 0 && steps != nil {
		writes = []journal.Entry{{Kind: journal.Unchanged, Object: testObject}}
	}
	if steps != nil && !succeeded {
		writes[0].Why = journal.WhyFailed
	}
	for i, e := range writes {
		if i == 0 {
			e.Steps = steps.All()
		}
		t.add(e)
	}
}

func (t tested) read(c *path.Compiled, got []any, steps *path.Steps, err error) {
	if err != nil {
		t.add(journal.Entry{Kind: journal.Error, Text: err.Error()})
		return
	}
	t.add(journal.Entry{
		Kind: journal.Select, Object: testObject, Text: path.String(c.Nav()), Vals: got, Steps: steps.All(),
	})
}

// The ended method adds the outcome of a transform to the journal: a Discard entry if err is not nil, and a Commit
// entry otherwise.
func (t tested) ended(err error) {
	if err != nil {
		t.add(journal.Entry{Kind: journal.Discard, Names: []string{testObject}, Text: err.Error()})
		return
	}
	t.add(journal.Entry{Kind: journal.Commit, Names: []string{testObject}})
}
