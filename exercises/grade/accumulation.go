package grade

import (
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

// This file measures what a short workload does not show: the cost of idle ticks, and the use of Go memory.

// skip moves the clock forward. Each timer that becomes due fires once.
func (w *Workload) skip(d time.Duration) {
	w.measuresTicks = true
	w.t.sims[0].Skip(d.Milliseconds())
	w.settle()
}

// tickPeriods returns the intervals of the module's tick depots in ascending order.
func (w *Workload) tickPeriods() []time.Duration {
	def, err := ramabridge.Module(w.module)
	w.check(err)
	return tickPeriodsOf(def)
}

func tickPeriodsOf(def *engine.Module) (periods []time.Duration) {
	for _, d := range def.Depots {
		if d.Every > 0 {
			periods = append(periods, d.Every)
		}
	}
	slices.Sort(periods)
	return periods
}

// wholeTicks rounds d up to a duration that contains the same ticks whenever it starts. It ignores a tick depot that is
// so much slower than the fastest one that waiting for it would exhaust maxWork.
func (w *Workload) wholeTicks(d time.Duration) time.Duration {
	const maxTicks = 60
	periods := w.tickPeriods()
	if len(periods) == 0 {
		return d
	}
	cycle := periods[0]
	for _, period := range periods[1:] {
		for multiple := cycle; multiple <= maxTicks*periods[0]; multiple += cycle {
			if multiple%period == 0 {
				cycle = multiple
				break
			}
		}
	}
	return (d + cycle - 1).Truncate(cycle)
}

// IdleTick is the operation for a tick that has nothing to do. A brief can name it in a [Limit], which then applies
// only to designs with a tick depot.
const IdleTick string = "idle tick"

// probeIdleTicks measures a tick of all tick depots while the stored items are new, and again when they are a day old.
func (w *Workload) probeIdleTicks() {
	periods := w.tickPeriods()
	if len(periods) == 0 {
		return
	}
	period := slices.Max(periods)
	probe := func(name string) {
		const maxRounds = 16
		var op cost.Operation
		w.skip(period)
		// Ticks that delete rows are not idle yet: they are working through a backlog.
		for range maxRounds {
			op = w.probe(name, name, func(int) { w.skip(period) })
			if !slices.ContainsFunc(op.Lines, func(l cost.Line) bool { return l.RowsRetained < 0 }) {
				break
			}
		}
		op.Idle = true
		w.report.Operations = append(w.report.Operations, op)
	}
	probe(IdleTick)
	w.skip(24 * time.Hour)
	probe("idle tick a day later")
}

func (w *Workload) eachGlobal(f func(module, name string, v any)) {
	w.t.sims[0].EachThread(func(th *task.Thread) { th.EachGlobal(f) })
}

// watchSharing starts looking for memory that several tasks modify.
func (w *Workload) watchSharing() {
	for _, v := range slices.Concat(answer.variables, answer.locals) {
		w.sharing.Variable(v.name, v.at, v.value)
	}
	w.eachGlobal(func(module, name string, v any) { w.sharing.TaskGlobal(module, name, answer.globals[name], v) })
	w.meters[0].AfterEvent = w.sharing.AfterEvent
}

func sharingNote(c *snapshot.Conflict) cost.Note {
	return cost.Note{Code: cost.SharedState, At: c.At, Text: c.String() + " " + snapshot.SharingRemedy}
}

const (
	// oneTask is the run for Workload.Caches. On one task, a cache receives every key.
	oneTask cost.Run = "one-task"
	// Caches adds cacheStep keys at a time, until the memory stops growing or there are maxCachedKeys.
	cacheStep, maxCachedKeys = 500, 12_000
)

// Caches examines the task globals of a module that may cache the results of a read. store appends the records for key
// number i, and read reads that key. The report gets a note if the memory keeps growing ("memory-grows"), or if a full
// cache does not admit a new hot key ("cache-full").
//
// Call Caches directly after Launch. It takes effect in an additional run on one task, and ends that run.
func (w *Workload) Caches(store, read func(i int)) {
	w.eachGlobal(func(string, string, any) { w.hasCache = true })
	if w.run != oneTask {
		return
	}
	w.Size = 0
	add := func(n int) {
		first := w.Size
		w.Size += n
		w.Load(n, func(i int) { store(first + i) })
		for i := range n {
			read(first + i)
		}
	}
	hotKeyRows := func() float64 {
		add(1)
		for range 100 { // a cache may admit only keys that are read often
			read(w.Size - 1)
		}
		return w.probe("hot key", "", func(int) { read(w.Size - 1) }).RowsRead
	}
	var name string
	largest := func() (size int) {
		w.eachGlobal(func(_, global string, v any) {
			if n := snapshot.Of(v).Len(); n > size {
				name, size = global, n
			}
		})
		return size
	}
	note := func(code, format string, args ...any) {
		w.report.Notes = []cost.Note{{Code: code, At: answer.globals[name], Text: fmt.Sprintf(format, args...)}}
	}
	rowsAtFirst, size, growing := hotKeyRows(), largest(), true
	for growing && w.Size < maxCachedKeys {
		before := size
		add(min(cacheStep, maxCachedKeys-w.Size))
		size = largest()
		growing = size-before >= cacheStep/4
	}
	keys := w.Size
	w.skip(24 * time.Hour) // entries may expire
	switch rows := hotKeyRows(); {
	case growing && largest() >= size:
		note(cost.MemoryGrows, "The task global %s was still growing after reads of %d different %s on one task, and "+
			"was no smaller a day later. Without a limit, it eventually exhausts the worker's memory. Limit its size, and "+
			"evict entries when it is full.", name, keys, w.sizeUnit)
	case rowsAtFirst == 0 && rows >= 1:
		note(cost.CacheFull, "At first, repeated reads of one key needed no PState. After reads of %d different %s, the "+
			"task global %s had stopped growing, and every read of a new hot key needed %s. A full cache must evict "+
			"entries, or a key that becomes popular later overloads its task.", keys, w.sizeUnit, name,
			cost.RowsRead.Amount(rows))
	}
	w.t.stop("")
}
