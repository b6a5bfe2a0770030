package cost

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// Event counts the costs of one event on its task thread. When the event ends, End passes the counts to the Meter.
type Event struct {
	origin
	meter *Meter
	op    *Instance
	tasks int
	entry int64

	lines             map[site]*tally
	statement         *statement
	arrivals, records int
	// rowsAndHops counts the event's row accesses and hops so far; see Overtime.
	rowsAndHops int
	sentTo      map[int]bool
	// step is what the event adds to a chain of hops: 1 if it hops, and 2 if it waits for a response.
	step int
}

// statement tracks the PState rows that one execution of a dataflow statement accesses, so that each row is counted
// only once.
type statement struct {
	at   string
	rows map[row]access
	open bool
}

type row struct{ object, key string }

// access records how a statement has accessed a row.
type access struct {
	written bool
	// bytes is the size of the last write to the row.
	bytes int
}

// Place says where an event runs.
type Place struct {
	Module      string
	Task, Tasks int
	// At is the position, in the module's code, of the Source or partitioner statement that starts the event.
	At string
	// Entry is the ID of the event's journal entry, or 0 if it has none.
	Entry int64
}

// Begin starts counting the costs of an event that belongs to op. If op is nil, the event adds only to the meter's
// grand total (see Meter.Spent).
func (m *Meter) Begin(op *Instance, p Place) *Event {
	return &Event{
		origin: origin{p.Module, p.Task, p.At}, meter: m, op: op, tasks: p.Tasks, entry: p.Entry,
		lines: map[site]*tally{}, statement: &statement{at: p.At},
	}
}

// SetEntry sets the ID of the event's journal entry. Use it if the ID was unknown when Begin was called. For example, a
// client's select is journaled only when it ends.
func (e *Event) SetEntry(id int64) { e.entry = id }

// End passes the counts to the meter.
func (e *Event) End() { e.meter.add(e) }

// Arrive counts n inputs (records, messages or rows) that the event has received. Each input is one unit of work for
// the event's task.
func (e *Event) Arrive(n int) {
	e.meter.mu.Lock()
	defer e.meter.mu.Unlock()
	if !e.meter.coordination[e.at] {
		e.arrivals += n
	}
}

// Coordinate takes the place of Hop for a message that only starts a batch block on another task. Neither the message
// nor its arrival is counted.
func (e *Event) Coordinate(at string) {
	e.meter.mu.Lock()
	defer e.meter.mu.Unlock()
	e.meter.coordination[at] = at != ""
}

// Records counts n depot records that the event processes for a microbatch. Each record counts as one operation.
func (e *Event) Records(n int) {
	e.arrivals += n
	e.records += n
}

// Enter starts charging PState reads and writes to the statement at the given source position. Call leave when the
// statement ends.
//
// Calls can nest, and leave switches back to the enclosing statement. If there is none, the finished statement is
// charged until the next Enter, because its results may be read lazily.
func (e *Event) Enter(at string) (leave func()) {
	outer, s := e.statement, &statement{at: at, open: true}
	e.statement = s
	return func() {
		if s.open = false; outer.open {
			e.statement = outer
		}
	}
}

func (e *Event) tallyFor(at, object string) *tally {
	t := e.lines[site{at, object}]
	if t == nil {
		t = &tally{}
		e.lines[site{at, object}] = t
	}
	return t
}

// touch marks row r as accessed by the current statement. It returns what the statement has done to r so far, and
// whether it had accessed r before.
func (e *Event) touch(r row) (access, bool) {
	s := e.statement
	if s.rows == nil {
		s.rows = map[row]access{}
	}
	a, seen := s.rows[r]
	s.rows[r] = a
	return a, seen
}

// Read counts the lookup of a PState row, which is a seek. The size function returns the row's encoded size, or 0 if
// the row does not exist.
func (e *Event) Read(object, key string, size func() int) {
	if t := e.read(object, key, size); t != nil {
		t.seeks++
	}
}

// Scan counts the seek with which a scan starts.
func (e *Event) Scan(object string) { e.tallyFor(e.statement.at, object).seeks++ }

// Next is like Read, for a row that a scan reads in sequence.
func (e *Event) Next(object, key string, size func() int) {
	if t := e.read(object, key, size); t != nil {
		t.rowsInSequence++
	}
}

// read counts a row, and returns its statement's tally. It returns nil if the statement has accessed the row before.
func (e *Event) read(object, key string, size func() int) *tally {
	if _, seen := e.touch(row{object, key}); seen {
		return nil
	}
	t := e.tallyFor(e.statement.at, object)
	t.rowsRead++
	t.bytesRead += size()
	e.rowsAndHops++
	return t
}

// Write records the cost of changing or deleting one PState row. added is the change in the number of stored rows.
func (e *Event) Write(object, key string, size, added int) {
	a, _ := e.touch(row{object, key})
	t := e.tallyFor(e.statement.at, object)
	if !a.written {
		t.rowsWritten++
		e.rowsAndHops++
	}
	t.bytesWritten += size - a.bytes
	t.rowsAdded += added
	e.statement.rows[row{object, key}] = access{true, size}
}

// Hop counts one message to another task, and the size of the values that the message carries.
func (e *Event) Hop(at string, values ...any) {
	t := e.tallyFor(at, "")
	t.hops++
	e.step = max(e.step, 1)
	t.bytesSent += Size(values...)
	e.rowsAndHops++
}

// Call counts a request to another task and its response.
func (e *Event) Call(at string, args ...any) {
	e.Hop(at, args...)
	e.Hop(at)
	e.step = 2
}

// Send counts a row that a batch block sends to another task. Within one event, all rows for the same destination
// travel in one message. So only the first row counts as a hop, and later rows just add bytes.
func (e *Event) Send(at string, task int, values []any) {
	if e.sentTo[task] {
		e.tallyFor(at, "").bytesSent += Size(values...)
		return
	}
	if e.sentTo == nil {
		e.sentTo = map[int]bool{}
	}
	e.sentTo[task] = true
	e.Hop(at, values...)
}

// Invoke records that this event has started a query, so that the query's costs count toward the event's operation. The
// query looks up that operation by passing id to Meter.Claim.
func (e *Event) Invoke(id any) {
	e.meter.mu.Lock()
	defer e.meter.mu.Unlock()
	e.meter.queryCallers[id] = append(e.meter.queryCallers[id], e.op)
}

// YieldAfter is an event's work limit, counted in row accesses plus hops. While costs are being measured,
// YieldIfOvertime uses this limit instead of a time limit.
const YieldAfter = 100

// Overtime reports whether the event has done so much work that it should yield. While costs are measured,
// YieldIfOvertime uses this instead of the clock, so that every run measures the same costs.
func (e *Event) Overtime() bool { return e.rowsAndHops >= YieldAfter }

// Size returns the encoded size of values. A function or a reference has no encoding, and counts as 0.
func Size(values ...any) (n int) {
	for _, v := range values {
		n += encodedSize(v)
	}
	return n
}

func encodedSize(v any) (n int) {
	// The encoder panics on values such as functions. Count their size as 0.
	defer func() { _ = recover() }()
	return len(value.AppendBody(nil, v))
}
