package history

import (
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/golines"
)

// Code records what a journal lacks to explain a value: the statements, the rows for which they ran, and their calls of
// Go functions. It must observe the run from before its modules are launched. Most runs are never explained, so it only
// appends to a log.
type Code struct {
	// Recorded returns the number of entries in the journal so far.
	Recorded func() int
	// Lines, if not nil, records the statements of the Go functions.
	Lines *golines.Recorder
	// NoLines, if not empty, says why Lines is nil although the functions are interpreted.
	NoLines string

	mu     sync.Mutex
	bodies [][]dataflow.Stmt
	log    []observation
	// paths has the last paths that the program's functions have returned.
	paths []returnedPath
	// lines counts the recorded statements of Go functions.
	lines int
	// running counts the Go functions that have not returned, and async those of them that Async has called.
	running, async int
}

var _ dataflow.FlowObserver = (*Code)(nil)

// Limits of one run.
const maxObservations, maxGoLines = 5 * journal.DefaultLimit, 30_000

// An observation is a call of one of Code's methods.
type observation struct {
	kind  observationKind
	scope dataflow.Scope
	// time is golines.Recorder.Now, for an emit by a Go function.
	time int32
	// after is the ID of the latest entry of the journal.
	after int
	at    dataflow.Pos
	// of is the ID of a statement or scope, an evaluation, an aggregation, a tempWrite, or a *goCall.
	of any
}

type observationKind uint8

const (
	started observationKind = iota
	evaluated
	aggregated
	wroteTemp
	called
	reached
	entered
	left
)

type evaluation struct {
	statement string
	value     any
}

type aggregation struct {
	names []string
	vals  []any
}

type tempWrite struct {
	name     string
	old, now any
}

type returnedPath struct {
	at         string
	navigators any
}

type goCall struct {
	fn *dataflow.GoFunc
	// results is nil if the call failed, and lines if its statements were not recorded.
	args, results []any
	lines         *golines.Recording
}

// add reports whether the log had room.
func (c *Code) add(o observation) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.log) == maxObservations {
		return false
	}
	if o.kind == entered && c.running > 0 && c.Lines != nil {
		o.time = int32(c.Lines.Now())
	}
	o.after = c.Recorded()
	c.log = append(c.log, o)
	return true
}

// covers reports whether the log is complete up to an entry.
func (c *Code) covers(id int64) bool {
	return len(c.log) < maxObservations || int64(c.log[len(c.log)-1].after) >= id
}

// Compiled implements dataflow.FlowObserver.
func (c *Code) Compiled(body []dataflow.Stmt) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.bodies = append(c.bodies, body)
}

// Started implements dataflow.FlowObserver.
func (c *Code) Started(id any, at dataflow.Pos) { c.add(observation{kind: started, of: id, at: at}) }

// Evaluated implements dataflow.FlowObserver.
func (c *Code) Evaluated(statement string, v any) {
	c.add(observation{kind: evaluated, of: evaluation{statement, v}})
}

// Aggregated implements dataflow.FlowObserver.
func (c *Code) Aggregated(names []string, vals []any) {
	c.add(observation{kind: aggregated, of: aggregation{names, vals}})
}

// WroteTemp implements dataflow.FlowObserver.
func (c *Code) WroteTemp(name string, old, now any) {
	c.add(observation{kind: wroteTemp, of: tempWrite{name, old, now}})
}

// Found implements dataflow.FlowObserver.
func (c *Code) Found() { c.add(observation{kind: reached}) }

// Entered implements dataflow.FlowObserver.
func (c *Code) Entered(scope dataflow.Scope, id any, at dataflow.Pos) {
	c.add(observation{kind: entered, scope: scope, of: id, at: at})
}

// Left implements dataflow.FlowObserver.
func (c *Code) Left(scope dataflow.Scope) { c.add(observation{kind: left, scope: scope}) }

// Called implements dataflow.Observer.
func (c *Code) Called(fn *dataflow.GoFunc, args []any) (returned func(results []any)) {
	call, counter := &goCall{fn: fn, args: slices.Clone(args)}, &c.running
	if fn.TakesContext() { // it runs beside the events, so no other function's lines can be told from its own
		counter = &c.async
	} else if !c.add(observation{kind: called, of: call}) {
		return func([]any) {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	*counter++
	if c.Lines != nil && c.async == 0 {
		call.lines = c.Lines.Begin(maxGoLines - c.lines)
	}
	return func(results []any) {
		c.mu.Lock()
		defer c.mu.Unlock()
		*counter--
		call.results = slices.Clone(results)
		if call.lines != nil {
			c.lines += c.Lines.End()
		} else if c.NoLines != "" {
			call.lines = &golines.Recording{Gap: c.NoLines}
		}
	}
}

// PathReturned records that the return statement at a position has built a path, which is a slice of navigators.
func (c *Code) PathReturned(at string, navigators any) {
	const kept = 100
	c.mu.Lock()
	defer c.mu.Unlock()
	c.paths = append(c.paths[max(0, len(c.paths)-kept):], returnedPath{at, navigators})
}
