package cost

import (
	"math/big"
	"sync"
)

// Meter adds up the costs of one cluster. Its methods may be called from any goroutine.
type Meter struct {
	// AfterEvent, if set, is called on the task's thread after each event. Set it only while no event is running.
	AfterEvent func(task int)

	mu     sync.Mutex
	groups []*group
	// operations holds the operations that may incur more costs, by ID. Meter.Name adds them, and Meter.Find looks them
	// up.
	operations map[any]*Instance
	// queryCallers maps a query ID to a queue of the operations that have invoked the query. Claim uses the queue to
	// decide which operation pays for the query.
	queryCallers map[any][]*Instance
	pinned       *Instance
	load         map[origin]originLoad
	spent        int64
	turn         turn
	// coordination has the positions that were passed to Event.Coordinate.
	coordination map[string]bool
	// requestAt is the latest argument of Request.
	requestAt string
}

// group holds the totals of all operations with the same module and name.
type group struct {
	module, name string
	count        int
	tasks        int
	maxRows      int
	maxChain     int
	lines        map[site]*tally
}

func (g *group) add(s site, t *tally) {
	if g.lines[s] == nil {
		g.lines[s] = &tally{}
	}
	g.lines[s].add(t)
}

// site identifies a statement by its source position and by the PState that it accesses, if any.
type site struct{ at, object string }

// tally holds the accumulated costs of one statement.
type tally struct {
	hops, bytesSent           int
	rowsRead, bytesRead       int
	seeks, rowsInSequence     int
	rowsWritten, bytesWritten int
	rowsAdded, requests       int
	// maxRows is the most rows accessed in a single event.
	//
	// maxWork is the most work done in a single event, plus 1 so that 0 means "no event yet".
	maxRows, maxWork int
	// event is the journal ID of the event with the highest load.
	event int64
}

func (t *tally) rows() int { return t.rowsRead + t.rowsWritten }

// work returns the statement's load in abstract units. Each hop, row and kilobyte counts as one unit.
func (t *tally) work() int { return t.hops + t.rows() + (t.bytesRead+t.bytesWritten)/1000 }

func (t *tally) add(o *tally) {
	t.hops, t.bytesSent = t.hops+o.hops, t.bytesSent+o.bytesSent
	t.rowsRead, t.bytesRead = t.rowsRead+o.rowsRead, t.bytesRead+o.bytesRead
	t.rowsWritten, t.bytesWritten = t.rowsWritten+o.rowsWritten, t.bytesWritten+o.bytesWritten
	t.seeks, t.rowsInSequence = t.seeks+o.seeks, t.rowsInSequence+o.rowsInSequence
	t.rowsAdded, t.requests = t.rowsAdded+o.rowsAdded, t.requests+o.requests
	t.maxRows = max(t.maxRows, o.maxRows)
	if o.maxWork > t.maxWork {
		t.maxWork, t.event = o.maxWork, o.event
	}
}

// origin identifies where an event starts: on which task, and at which source or partitioner in the code.
type origin struct {
	module string
	task   int
	at     string
}

// originLoad summarizes the events that share an origin. It holds their total work and the latest event's journal ID.
type originLoad struct{ work, event int64 }

// Instance is one execution of a measured operation, such as an append or a query.
type Instance struct {
	group  *group
	pinned bool
	// tasks maps a module's name to a bit set of the tasks that have done work for the operation.
	tasks map[string]*big.Int
}

// NewMeter returns a meter that has counted nothing.
func NewMeter() *Meter {
	m := &Meter{coordination: map[string]bool{}}
	m.Reset()
	return m
}

// Reset discards the counts. Operations that are still in progress are no longer counted.
func (m *Meter) Reset() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.groups, m.pinned, m.load = nil, nil, map[origin]originLoad{}
	m.operations, m.queryCallers = map[any]*Instance{}, map[any][]*Instance{}
}

// Spent returns the total work since the meter was created. Reset does not change it.
func (m *Meter) Spent() int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.spent
}

// Start begins measuring the cost of the named operation. The report counts this measurement as n executions of the
// operation.
func (m *Meter) Start(module, name string, n int) *Instance {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pinned != nil {
		return m.pinned
	}
	return m.start(module, name, n)
}

func (m *Meter) start(module, name string, n int) *Instance {
	var g *group
	for _, known := range m.groups {
		if known.module == module && known.name == name {
			g = known
		}
	}
	if g == nil {
		g = &group{module: module, name: name, lines: map[site]*tally{}}
		m.groups = append(m.groups, g)
	}
	g.count += n
	return &Instance{group: g, tasks: map[string]*big.Int{}}
}

// Pin runs f, and charges all work that starts during the call to a single operation, labeled with module and name.
//
// Work in every topology and module is included, so that differently structured implementations can be compared.
// Calls can nest.
func (m *Meter) Pin(module, name string, f func()) {
	m.mu.Lock()
	outer := m.pinned
	m.pinned = m.start(module, name, 1)
	m.pinned.pinned = true
	m.mu.Unlock()
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.pinned = outer
	}()
	f()
}

// Name registers op under an ID, so that Find can look it up. The ID must be comparable.
func (m *Meter) Name(id any, op *Instance) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.operations[id] = op
}

// Find returns the operation that Meter.Name has registered under id, or nil.
func (m *Meter) Find(id any) *Instance {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.operations[id]
}

// Claim returns the operation that invoked the query with the given id, and so must pay for that query.
//
// Each invocation recorded by Event.Invoke can be claimed once, oldest first. Claim returns nil if none is left.
func (m *Meter) Claim(id any) *Instance {
	m.mu.Lock()
	defer m.mu.Unlock()
	waiting := m.queryCallers[id]
	if len(waiting) == 0 {
		return nil
	}
	m.queryCallers[id] = waiting[1:]
	return waiting[0]
}

// add counts an event that has ended.
func (m *Meter) add(e *Event) {
	if m.AfterEvent != nil {
		m.AfterEvent(e.task)
	}
	work, rows, seeks := e.arrivals, 0, 0
	for _, t := range e.lines {
		t.maxRows, t.maxWork, t.event = t.rows(), t.work()+1, e.entry
		work, rows, seeks = work+t.work(), rows+t.rows(), seeks+t.seeks
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.spent += int64(work + 1)
	// Skip an event that belongs to no operation or did no work, such as an event that only coordinates a batch block.
	if e.op == nil || work+seeks == 0 {
		return
	}
	g := e.op.group
	if !e.op.pinned {
		g.count += e.records
	}
	g.maxRows = max(g.maxRows, rows)
	g.maxChain = max(g.maxChain, m.turn.extend(e))
	for s, t := range e.lines {
		g.add(s, t)
	}
	visited := e.op.tasks[e.module]
	if visited == nil {
		visited = new(big.Int)
		e.op.tasks[e.module] = visited
	}
	if visited.Bit(e.task) == 0 {
		visited.SetBit(visited, e.task, 1)
		g.tasks++
	}
	m.load[e.origin] = originLoad{m.load[e.origin].work + int64(work), e.entry}
	if last := (origin{e.module, e.tasks - 1, ""}); m.load[last] == (originLoad{}) {
		// Add an empty entry for the highest-numbered task, so that the report can infer the task count from m.load
		// even if that task is idle.
		m.load[last] = originLoad{}
	}
}
