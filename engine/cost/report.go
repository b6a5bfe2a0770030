package cost

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Counts holds the costs of an operation. Every field is an average per operation, except LongestEvent and
// SerialHops, which are maximums.
type Counts struct {
	// Hops are messages between different tasks, and BytesSent is the size of the values in them.
	Hops      float64 `json:"hops"`
	BytesSent float64 `json:"bytes_sent"`
	// Tasks is the number of distinct tasks that do some of the work.
	Tasks        float64 `json:"tasks"`
	RowsRead     float64 `json:"rows_read"`
	BytesRead    float64 `json:"bytes_read"`
	RowsWritten  float64 `json:"rows_written"`
	BytesWritten float64 `json:"bytes_written"`
	// LongestEvent is the maximum number of row reads and writes in a single event.
	LongestEvent float64 `json:"longest_event"`
	// SerialHops is the maximum number of hops in sequence, which determines the latency. It is 0 in a Line.
	SerialHops float64 `json:"serial_hops"`
	// RowsRetained is the number of rows created minus the number deleted. It can be negative only in a Line.
	RowsRetained float64 `json:"rows_retained"`
	// Seeks is the number of lookups and scans. RowsInSequence is the part of RowsRead that the scans return.
	Seeks          float64 `json:"seeks"`
	RowsInSequence float64 `json:"rows_in_sequence"`
	// Requests is the number of appends, selects and queries that a call makes. It is counted only in a brief.
	Requests float64 `json:"requests,omitempty"`
}

// Without returns c minus the hops, rows and bytes of background work.
func (c Counts) Without(background Counts) Counts {
	b := background
	c.Hops, c.BytesSent = max(0, c.Hops-b.Hops), max(0, c.BytesSent-b.BytesSent)
	c.RowsRead, c.BytesRead = max(0, c.RowsRead-b.RowsRead), max(0, c.BytesRead-b.BytesRead)
	c.Seeks, c.RowsInSequence = max(0, c.Seeks-b.Seeks), max(0, c.RowsInSequence-b.RowsInSequence)
	c.RowsWritten, c.BytesWritten = max(0, c.RowsWritten-b.RowsWritten), max(0, c.BytesWritten-b.BytesWritten)
	return c
}

// Line is one statement's share of an operation's cost. The number of tasks is not counted per statement, so
// Counts.Tasks is always 0.
type Line struct {
	// At is the statement's source position. It is empty for a client's select, except in a brief.
	At     string `json:"at"`
	PState string `json:"pstate,omitempty"`
	Counts
	// Event is the ID of the journal entry for the statement's most expensive event. It is 0 if the run has no journal.
	Event int64 `json:"event,omitempty"`
}

// Operation holds the costs of one kind of work, such as processing a type of record or answering a query.
type Operation struct {
	Module string `json:"module"`
	// Name labels the operation, such as "query total" or "select $$counts". For processing a record, it is the depot
	// name followed by the record type, such as "*events Post".
	Name  string `json:"name"`
	Count int    `json:"count"`
	Counts
	Lines []Line `json:"lines"`

	// Noun is the word for this operation in messages, for example "record". This field and the following ones are set
	// only for an exercise.
	Noun   string  `json:"noun,omitempty"`
	Growth *Growth `json:"growth,omitempty"`
	// Idle marks the ticks of a module that has no work to do. A design without ticks has no such operation.
	Idle bool `json:"idle,omitempty"`
	// Reference and ReferenceGrowth hold the Counts and the Growth of the same operation in the exercise's reference
	// solution.
	Reference       *Counts `json:"reference,omitempty"`
	ReferenceGrowth *Growth `json:"reference_growth,omitempty"`
}

// Balance is the distribution of work over the tasks of one module. One unit of work is a record, a sent or received
// message, a row access, or a kilobyte read or written.
type Balance struct {
	TaskLoad         []int64 `json:"task_load"`
	BusiestTask      int     `json:"busiest_task"`
	BusiestTaskShare float64 `json:"busiest_task_share"`
	// BusiestAt is the source position of the statement that sends the most work to the busiest task.
	//
	// BusiestEvent is the journal ID of a sample event started by that statement.
	BusiestAt    string `json:"busiest_at,omitempty"`
	BusiestEvent int64  `json:"busiest_event,omitempty"`
}

// Speedup returns the maximum speedup over running on a single task. It is the total work divided by the work of the
// busiest task.
func (b Balance) Speedup() float64 {
	if b.BusiestTaskShare == 0 {
		return 0
	}
	return 1 / b.BusiestTaskShare
}

// Report is the cost of a run, or of an answer to an exercise.
type Report struct {
	Operations []Operation `json:"operations"`
	// Balance shows how evenly the work is spread across tasks. It covers only the module that did the most work.
	Balance
	// SmallLoad is set if there were too few operations to draw a conclusion from Balance.
	SmallLoad bool   `json:"small_load,omitempty"`
	Notes     []Note `json:"notes"`
	// If a program uses several clusters, the fields above describe the first one, and OtherClusters the rest.
	OtherClusters []*Report `json:"other_clusters,omitempty"`

	// Scale and the following fields are set only for an exercise.
	Scale            *Scale   `json:"scale,omitempty"`
	ReferenceBalance *Balance `json:"reference_balance,omitempty"`
	// Savings describes where the learner's answer is cheaper than the reference solution, with one sentence per
	// operation.
	Savings []string `json:"savings,omitempty"`
	// Flows outlines the module of a brief. Each flow is a list of stages: depots, a topology, its outputs and queries.
	Flows [][]string `json:"flows,omitempty"`
}

// Operation returns the operation with the given name, or nil if there is none.
func (r *Report) Operation(name string) *Operation {
	if i := slices.IndexFunc(r.Operations, func(o Operation) bool { return o.Name == name }); i >= 0 {
		return &r.Operations[i]
	}
	return nil
}

// minBalanceOperations is the smallest load whose balance is reported. A few keys are never spread evenly.
const minBalanceOperations = 50

// Summarize reports the totals of the given meters, each of which belongs to one cluster. Clusters that did no work are
// omitted. The report lists operations in the order of their first occurrence.
func Summarize(meters ...*Meter) *Report {
	var reports []*Report
	for _, m := range meters {
		if r := m.report(); len(r.Operations) > 0 {
			reports = append(reports, r)
		}
	}
	if len(reports) == 0 {
		return NewMeter().report()
	}
	reports[0].OtherClusters = append(reports[0].OtherClusters, reports[1:]...)
	return reports[0]
}

// Clusters returns the report of each cluster, starting with r itself.
func (r *Report) Clusters() []*Report { return append([]*Report{r}, r.OtherClusters...) }

func (m *Meter) report() *Report {
	module, operations := m.busiestModule(), 0
	r := &Report{Operations: []Operation{}, Notes: []Note{}, Balance: m.Balance(module)}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, g := range m.groups {
		if g.count > 0 || len(g.lines) > 0 { // omit microbatch sources that had no records
			r.Operations = append(r.Operations, g.means())
		}
		if g.module == module {
			operations += g.count
		}
	}
	r.SmallLoad = len(r.TaskLoad) > 1 && operations < r.neededOperations()
	return r
}

func (b Balance) neededOperations() int { return max(minBalanceOperations, len(b.TaskLoad)) }

func (g *group) means() Operation {
	n := float64(max(g.count, 1))
	op := Operation{Module: g.module, Name: g.name, Count: g.count, Lines: []Line{}}
	var total tally
	for s, t := range g.lines {
		total.add(t)
		op.Lines = append(op.Lines, Line{s.at, s.object, t.means(n), t.event})
	}
	slices.SortFunc(op.Lines, func(a, b Line) int {
		return cmp.Or(comparePositions(a.At, b.At), cmp.Compare(a.PState, b.PState))
	})
	op.Counts = total.means(n)
	op.Tasks, op.LongestEvent = float64(g.tasks)/n, float64(g.maxRows)
	op.SerialHops, op.RowsRetained = float64(g.maxChain), max(0, op.RowsRetained)
	return op
}

func (t *tally) means(n float64) Counts {
	return Counts{
		Hops: float64(t.hops) / n, BytesSent: float64(t.bytesSent) / n,
		RowsRead: float64(t.rowsRead) / n, BytesRead: float64(t.bytesRead) / n,
		RowsWritten: float64(t.rowsWritten) / n, BytesWritten: float64(t.bytesWritten) / n,
		LongestEvent: float64(t.maxRows), RowsRetained: float64(t.rowsAdded) / n,
		Seeks: float64(t.seeks) / n, RowsInSequence: float64(t.rowsInSequence) / n,
		Requests: float64(t.requests) / n,
	}
}

// comparePositions orders positions of the form file:line:column.
func comparePositions(a, b string) int {
	return slices.CompareFunc(strings.Split(a, ":"), strings.Split(b, ":"), func(a, b string) int {
		x, _ := strconv.Atoi(a)
		y, _ := strconv.Atoi(b)
		return cmp.Or(cmp.Compare(x, y), cmp.Compare(a, b))
	})
}

// busiestModule returns the module with the most work.
func (m *Meter) busiestModule() (busiest string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	totals := map[string]int64{}
	for o, s := range m.load {
		totals[o.module] += s.work
	}
	for _, module := range slices.Sorted(maps.Keys(totals)) {
		if totals[module] > totals[busiest] {
			busiest = module
		}
	}
	return busiest
}

// Balance returns the distribution of a module's work over its tasks. TaskLoad is empty if the module did no work.
func (m *Meter) Balance(module string) Balance {
	m.mu.Lock()
	defer m.mu.Unlock()
	var origins []origin
	var total int64
	for o, s := range m.load {
		if o.module == module {
			origins, total = append(origins, o), total+s.work
		}
	}
	slices.SortFunc(origins, func(a, b origin) int {
		return cmp.Or(cmp.Compare(a.task, b.task), comparePositions(a.at, b.at))
	})
	b := Balance{TaskLoad: []int64{}}
	if total == 0 {
		return b
	}
	b.TaskLoad = make([]int64, origins[len(origins)-1].task+1)
	for _, o := range origins {
		b.TaskLoad[o.task] += m.load[o].work
	}
	b.BusiestTask = slices.Index(b.TaskLoad, slices.Max(b.TaskLoad))
	b.BusiestTaskShare = float64(b.TaskLoad[b.BusiestTask]) / float64(total)
	var maxWork int64
	for _, o := range origins {
		if s := m.load[o]; o.task == b.BusiestTask && s.work > maxWork {
			maxWork, b.BusiestAt, b.BusiestEvent = s.work, o.at, s.event
		}
	}
	return b
}

// Bottleneck is like Balance, but BusiestAt names a source or partitioner that sends nearly all of its work, and at
// least minWork, to the busiest task. It is empty if there is none.
func (m *Meter) Bottleneck(module string, minWork int64) Balance {
	b := m.Balance(module)
	m.mu.Lock()
	defer m.mu.Unlock()
	totals := map[string]int64{}
	for o, s := range m.load {
		if o.module == module {
			totals[o.at] += s.work
		}
	}
	b.BusiestAt, b.BusiestEvent = "", 0
	for _, at := range slices.SortedFunc(maps.Keys(totals), comparePositions) {
		if s := m.load[origin{module, b.BusiestTask, at}]; s.work >= minWork && 4*s.work >= 3*totals[at] {
			minWork, b.BusiestAt, b.BusiestEvent = s.work+1, at, s.event
		}
	}
	return b
}
