package golines

import (
	"slices"
	"sync"
)

// Limits of one Recording. Past the first two, the rest of a loop runs unrecorded, and therefore at full speed.
const (
	maxIterations   = 100
	maxLinesInLoops = 1000
	maxLines        = 2000
)

// The reasons for a Gap.
const (
	gapLimit      = "the recording reached its limit"
	gapGoroutines = "the program uses goroutines"
)

// Recorder receives the reports of one program's probes. Set its fields before the first call of Begin.
type Recorder struct {
	Probes []Probe
	// Active points to the flag that the probes test. They report only while it is not 0.
	Active *int64
	// Alone reports whether the program runs on one goroutine. Otherwise reports could interleave, and reading an operand
	// could race with a write.
	Alone func() bool

	mu       sync.Mutex
	running  *session
	lastID   int
	operands []any // for the next report
}

// A session is a Recording in progress.
type session struct {
	*Recording
	// outer is that of a function that has called dataflow, as an emitter does, or nil.
	outer       *session
	stack       []*frame
	time, limit int
	// muted is the loop whose remaining iterations are running unrecorded, or nil.
	muted *Line
}

// A frame is a Call in progress.
type frame struct {
	*Call
	id    int
	loops []*Line
	// line is the statement that is running, or nil between statements.
	line *Line
}

// Begin records at most limit lines, until the matching call of End.
func (r *Recorder) Begin(limit int) *Recording {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running = &session{Recording: &Recording{}, outer: r.running, limit: min(limit, maxLines)}
	r.update()
	return r.running.Recording
}

// End ends the latest recording, and returns the number of its lines.
func (r *Recorder) End() (lines int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.running
	if s.muted != nil { // a jump or a panic has left the loop
		s.stop(gapLimit)
	}
	s.abandon(0)
	r.running = s.outer
	r.update()
	return s.time
}

// Now returns the Time of the latest line of the running call, or 0 if its lines are not being recorded.
func (r *Recorder) Now() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if *r.Active == 0 {
		return 0
	}
	return r.running.time
}

// update applies the limits, and turns the probes on or off.
func (r *Recorder) update() {
	var active int64
	switch s := r.running; {
	case s == nil || s.Gap != "" || s.muted != nil:
	case !r.Alone():
		s.stop(gapGoroutines)
	case s.time >= s.limit:
		s.stop(gapLimit)
	default:
		active = 1
	}
	if *r.Active != active { // other goroutines may be reading a 0
		*r.Active = active
	}
}

func (s *session) stop(gap string) {
	s.abandon(0)
	s.Gap, s.muted = gap, nil
}

// abandon keeps n frames. The loops of the others have not been seen to end.
func (s *session) abandon(n int) {
	for _, f := range s.stack[n:] {
		for _, l := range f.loops {
			l.Loop.IsOpen = true
		}
	}
	s.stack = s.stack[:n]
}

// Saw passes a variable to the next call of Reached. See Operand for the order.
func (r *Recorder) Saw(v any) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.operands = append(r.operands, v)
	return true // the interpreter needs no reflection to call a function with one result
}

// Reached handles the report of a probe in a call. For Entered, it returns the ID of the new call. For Iterated, it
// returns the iteration's number if the rest of the loop is muted; the program must then count on, and call Resume.
func (r *Recorder) Reached(call, probe int) (result int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, p, operands := r.running, &r.Probes[probe], r.operands
	r.operands = r.operands[:0]
	defer r.update()
	switch {
	case *r.Active == 0:
	case p.Kind == Spawned || !r.Alone():
		s.stop(gapGoroutines)
	case p.Kind == Entered:
		r.lastID++
		s.enter(&frame{Call: &Call{At: p.At}, id: r.lastID})
		return r.lastID
	case s.unwindTo(call):
		return s.report(p, valuesOf(p.Operands, operands))
	default:
		s.time++ // an unrecorded call also uses up the limit
	}
	return 0
}

// Resume continues the recording after count iterations of a muted loop. returns is set inside the last of them.
func (r *Recorder) Resume(count int, returns bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.running
	if s == nil || s.muted == nil {
		return
	}
	loop := s.muted.Loop
	loop.Count, s.muted = count, nil
	if returns {
		loop.Iterations = append(loop.Iterations, &Iteration{Number: count, Time: s.time + 1, IsPartial: true})
	}
	r.update()
}

// Unwinder returns a function that ends a call, which must just have been entered, and all calls inside it. No probe
// reports a panic, so deferred functions would otherwise seem to be called by the statement that panicked.
func (r *Recorder) Unwinder(call int) func() {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.running
	if s == nil || !s.unwindTo(call) {
		return nil
	}
	callers := len(s.stack) - 1
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		s.abandon(min(callers, len(s.stack)))
	}
}

func (s *session) enter(f *frame) {
	s.time++
	switch n := len(s.stack); {
	case n == 0:
		s.Calls = append(s.Calls, f.Call)
	case s.stack[n-1].line == nil: // the caller is the condition of a loop, for example
		return
	default:
		caller := s.stack[n-1].line
		caller.Calls = append(caller.Calls, f.Call)
	}
	s.stack = append(s.stack, f)
}

// unwindTo removes the frames above a call, as after a panic or in a range over a function. It reports whether the call
// exists.
func (s *session) unwindTo(call int) bool {
	for i, f := range slices.Backward(s.stack) {
		if f.id == call {
			s.abandon(i + 1)
			return true
		}
	}
	return false
}

func (s *session) report(p *Probe, values []Value) (mutedAt int) {
	f := s.stack[len(s.stack)-1]
	switch {
	case p.Kind == Started:
		s.start(f, p)
	case p.Kind == Iterated:
		return s.iterate(f, p, values)
	case f.line != nil && f.line.At == p.At:
		f.line.Outcome, f.line.Values = p.Kind, append(f.line.Values, values...)
		if p.Kind != Tested {
			f.line = nil
		}
	}
	if p.Kind == Returned || p.Kind == Left {
		s.stack = s.stack[:len(s.stack)-1]
	}
	return 0
}

func (s *session) start(f *frame, p *Probe) {
	s.time++
	f.line, f.loops = &Line{At: p.At, Outcome: Started, Time: s.time}, f.loops[:min(len(f.loops), p.Loops)]
	lines := &f.Lines
	for _, l := range f.loops {
		if n := len(l.Loop.Iterations); n > 0 {
			lines = &l.Loop.Iterations[n-1].Lines
		}
	}
	*lines = append(*lines, f.line)
	if p.IsLoop {
		f.line.Loop, f.loops = &Loop{}, append(f.loops, f.line)
	}
}

func (s *session) iterate(f *frame, p *Probe, values []Value) (mutedAt int) {
	s.time++
	if len(f.loops) <= p.Loops {
		return 0
	}
	f.line, f.loops = nil, f.loops[:p.Loops+1]
	loop := f.loops[p.Loops].Loop
	loop.Count++
	if loop.Count > maxIterations || loop.Count > 1 && s.time > maxLinesInLoops {
		s.muted = f.loops[p.Loops]
		return loop.Count
	}
	loop.Iterations = append(loop.Iterations, &Iteration{Number: loop.Count, Time: s.time, Values: values})
	return 0
}
