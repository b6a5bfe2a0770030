package program

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// finalState collects the contents of the PStates at the end of one run of a fault search.
type finalState struct {
	mu sync.Mutex
	// rows holds the formatted values at each location: one for each task and cluster that stores the location.
	rows    map[stateLocation][]string
	latest  *sched.Sim
	readers []func()
}

type stateLocation struct{ path, module string }

// observe makes each cluster that is created with env report its PStates when it closes.
func (f *finalState) observe(env *runenv.Settings) {
	f.rows = map[stateLocation][]string{}
	scheduler, opened := env.Scheduler, env.Opened
	env.Scheduler = func(seed uint64) sched.Scheduler {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.latest = scheduler(seed).(*sched.Sim)
		return f.latest
	}
	env.Opened = func(fails func(time.Duration) []dataflow.Mistake) func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		sim, onClose := f.latest, opened(fails)
		read := sync.OnceFunc(func() { f.read(sim) })
		f.readers = append(f.readers, read)
		return func() {
			onClose()
			read()
		}
	}
}

// finish reads the clusters that the program has left open.
func (f *finalState) finish() {
	for _, read := range f.readers {
		read()
	}
}

func (f *finalState) read(sim *sched.Sim) {
	if sim == nil {
		return
	}
	// Main may not have waited for its microbatches. Finish them outside the search.
	sim.Plan = nil
	sim.AwaitRetries()
	f.mu.Lock()
	defer f.mu.Unlock()
	sim.EachThread(func(th *task.Thread) {
		// Unreadable rows are reported as missing.
		_ = th.Dump(func(def *pstate.Definition, entries []pstate.Entry) {
			for _, e := range entries {
				at, text := stateLocation{def.Name, th.Program().Name}, "present"
				for _, key := range e.Path {
					at.path += "[" + value.String(key) + "]"
				}
				if !e.InSet {
					text = value.String(e.Value)
				}
				f.rows[at] = append(f.rows[at], text)
				slices.Sort(f.rows[at])
			}
		})
	})
}

// difference describes the first location at which f differs from want. It returns "" if there is none.
func (f *finalState) difference(want *finalState) string {
	differing := slices.DeleteFunc(slices.AppendSeq(slices.Collect(maps.Keys(f.rows)), maps.Keys(want.rows)),
		func(at stateLocation) bool { return slices.Equal(f.rows[at], want.rows[at]) })
	if len(differing) == 0 {
		return ""
	}
	at := slices.MinFunc(differing, func(a, b stateLocation) int {
		return cmp.Or(cmp.Compare(a.path, b.path), cmp.Compare(a.module, b.module))
	})
	join := func(values []string) string { return cmp.Or(strings.Join(values, " and "), "missing") }
	is, wanted := brief.Printer{}.PrintedPair(join(f.rows[at]), join(want.rows[at]), value.Quoted)
	return fmt.Sprintf("%s is %s instead of %s", brief.Text(at.path, value.Quoted), is, wanted)
}
