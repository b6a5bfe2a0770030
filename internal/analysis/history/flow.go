package history

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// This file merges a Code's log with the journal, in one pass over both.

// flow says for which row and in which execution of its statement each entry was recorded.
type flow struct {
	origins map[*journal.Entry]origin
	// unrecorded has an entry for each execution that the journal omits. It is a Bind, or the Append of a DepotAppend.
	// Its ID is that of the entry before it.
	unrecorded map[*trail][]*journal.Entry
	// appends has those of them that are stored in a depot.
	appends map[location]*journal.Entry
}

// These are values of Why for an unrecorded Bind.
const (
	whyAggregated = "aggregated" // an aggregator has bound Names to Vals
	whyWroteTemp  = "wrote"      // the temporary PState Text has changed from Old to Vals[0]
)

type origin struct {
	row *row
	// statement is nil if it is unknown.
	statement *execution
	// order increases with each entry, including the unrecorded ones.
	order int
}

// An execution is one run of a statement. One without an id is the start of a row, or a path outside any statement.
type execution struct {
	id    any
	at    string
	row   *row
	calls []*goCall
	// found has the number of calls at each value that a select has reached.
	found []int
	// callees has its calls of dataflow functions.
	callees []*row
	// iterations counts those that a Continue has run after a partitioner.
	iterations int
	// entries are those of the journal. Without any, own represents the execution.
	entries []*journal.Entry
	own     *journal.Entry
}

// cursor is the point that a run has reached. isRunning is false between the start of an event and its first statement.
type cursor struct {
	*execution
	isRunning bool
}

// An openScope has the cursor to restore at its end.
type openScope struct {
	scope dataflow.Scope
	outer cursor
}

type flowReader struct {
	*chain
	cursor
	stack []openScope
	// resumes is where the next event continues. latest is the last statement that started, and failed the last one
	// whose Go function failed. loose collects the calls outside any statement.
	resumes, latest, failed, loose *execution
	// anchor is the running event's latest entry that has a trail, or nil.
	anchor *journal.Entry
	hops   map[int64]*execution
	// invoked has the start of each query that dataflow has invoked.
	invoked map[location]*execution
	fans    map[fanKey]*fan
	// sent has the entries of DepotAppend statements whose records are not stored yet.
	sent map[sentKey][]*journal.Entry
}

type sentKey struct {
	event int64
	depot string
}

func (c *chain) readFlow(log []observation) {
	c.flow = flow{
		make(map[*journal.Entry]origin, c.Until), map[*trail][]*journal.Entry{}, map[location]*journal.Entry{},
	}
	r := flowReader{
		chain: c, cursor: cursor{execution: &execution{}}, resumes: &execution{}, hops: map[int64]*execution{},
		invoked: map[location]*execution{}, fans: map[fanKey]*fan{}, sent: map[sentKey][]*journal.Entry{},
	}
	for id := range c.Until + 1 {
		if id > 0 && c.Entry(id).ID == id { // see mergeRefills
			r.entry(c.Entry(id))
		}
		for ; len(log) > 0 && int64(log[0].after) <= id; log = log[1:] {
			r.observe(log[0])
		}
	}
	for t, entries := range c.unrecorded {
		c.unrecorded[t] = slices.DeleteFunc(entries, func(e *journal.Entry) bool {
			return e.Vals == nil && len(c.origins[e].statement.entries) > 0
		})
	}
}

// followAggregators puts the aggregator that computed a query's result on the chain, if the chain has a row of that
// query. Without one, the statement that stopped the rows matters more.
func (c *chain) followAggregators() {
	isRowOnChain := func(e *journal.Entry) bool { return e.Kind == journal.Row && c.relevance[e] > 0 }
	for _, id := range c.Results {
		answer, r := c.Entry(id), c.trail(id)
		if answer.Kind != journal.Answer || r == nil || !slices.ContainsFunc(r.entries, isRowOnChain) {
			continue
		}
		for _, e := range slices.Backward(c.unrecorded[r]) {
			if e.Why == whyAggregated && hasAny(e.Vals, []any{answer.New}) {
				c.relevance[e] = 1
				break
			}
		}
	}
}

// originOf also accepts a copy of an entry.
func (c *chain) originOf(e *journal.Entry) origin {
	if o, ok := c.origins[e]; ok {
		return o
	}
	return c.origins[c.Entry(e.ID)]
}

func (r *flowReader) observe(o observation) {
	switch o.kind {
	case started:
		r.cursor = cursor{&execution{id: o.of, at: string(o.at), row: r.row}, true}
		r.latest = r.execution
	case evaluated:
		r.evaluate(o.of.(evaluation))
	case aggregated:
		if e := r.ownEntry(); e != nil {
			a := o.of.(aggregation)
			e.Why, e.Names, e.Vals = whyAggregated, a.names, a.vals
		}
	case wroteTemp:
		if e := r.ownEntry(); e != nil {
			w := o.of.(tempWrite)
			e.Why, e.Text, e.Old, e.Vals = whyWroteTemp, w.name, w.old, []any{w.now}
		}
	case called:
		r.call(o.of.(*goCall))
	case reached:
		r.execution.found = append(r.execution.found, len(r.calls))
	case entered:
		r.stack = append(r.stack, openScope{o.scope, r.cursor})
		if o.scope != dataflow.EventScope {
			r.cursor = cursor{&execution{row: r.newRow(o)}, true}
		} else if len(r.stack) == 1 {
			r.cursor, r.loose = cursor{execution: r.resumes}, nil
		}
	case left:
		for i, open := range slices.Backward(r.stack) { // a panic leaves scopes open
			if open.scope == o.scope {
				r.cursor, r.stack = open.outer, r.stack[:i]
				break
			}
		}
	}
}

func (r *flowReader) evaluate(v evaluation) {
	e := r.ownEntry()
	if e == nil {
		return
	}
	e.Why, e.Vals = v.statement, append(e.Vals, v.value)
	for w := range r.row.outward(parentOf) {
		if w.fan.scope == dataflow.CallScope {
			w.result = v.value
			break
		}
	}
	if v.statement == "DepotAppend" {
		key := sentKey{e.Event, r.code.at(e.At).target}
		r.sent[key] = append(r.sent[key], e)
	}
}

func (r *flowReader) call(call *goCall) {
	x := r.execution
	if !r.isRunning {
		if r.loose == nil || len(r.loose.entries) > 0 {
			r.loose = &execution{}
		}
		x = r.loose
	}
	x.calls = append(x.calls, call)
	r.ownEntry()
	if call.results == nil {
		r.failed = x
	}
}

// ownEntry returns the unrecorded entry of the running statement, or nil outside any trail.
func (r *flowReader) ownEntry() *journal.Entry {
	if !r.isRunning || r.id == nil || r.anchor == nil {
		return nil
	}
	if a := r.anchor; r.own == nil {
		r.own = &journal.Entry{ID: a.ID, Kind: journal.Bind, At: r.execution.at, Event: cmp.Or(a.Event, a.ID)}
		r.origins[r.own] = origin{r.row, r.execution, len(r.origins)}
		r.unrecorded[r.trail(a.ID)] = append(r.unrecorded[r.trail(a.ID)], r.own)
	}
	return r.own
}

func (r *flowReader) entry(e *journal.Entry) {
	o := origin{order: len(r.origins)}
	switch e.Kind {
	case journal.Print, journal.Replica:
		return
	case journal.Event, journal.Run, journal.Read:
		r.begin(e)
	case journal.Ask:
		if caller := r.hops[e.Cause]; caller != nil {
			f := r.fan(fanKey{r.trail(e.ID), e.Topology}, dataflow.CallScope, "")
			r.invoked[location{e.Module, e.Topology, e.Task, int64(e.To)}] = &execution{row: f.add(caller, caller)}
		}
	case journal.Append:
		r.stored(e)
	case journal.Error: // it is recorded after its event has ended
		if x := cmp.Or(r.failed, r.latest); x != nil {
			o.row, o.statement = x.row, r.failed
			for w := range x.row.outward(causeOf) {
				w.fan.isOpen = true
			}
		}
		r.failed = nil
	default:
		o.row, o.statement = r.row, r.statementOf(e)
		if e.Kind == journal.Hop && e.Event != 0 {
			r.hops[e.ID] = r.execution
		}
	}
	if o.statement != nil {
		o.statement.entries = append(o.statement.entries, e)
	}
	if o.statement != r.loose {
		r.loose = nil
	}
	r.origins[e] = o
	switch isInEvent := e.Event != 0 || e.Kind == journal.Event || e.Kind == journal.Run; {
	case isInEvent && r.trail(e.ID) != nil:
		r.anchor = e
	case len(r.stack) == 0 || e.Kind == journal.Bind:
		r.anchor = nil
	}
}

// begin starts an event, or a record of a microbatch.
func (r *flowReader) begin(e *journal.Entry) {
	r.resumes, r.latest, r.failed = &execution{}, nil, nil
	switch {
	case e.Kind == journal.Read:
		r.cursor = cursor{execution: r.resumes}
	case r.hops[e.Cause] != nil:
		r.resumes = r.hops[e.Cause]
	case e.Offset < 0:
		r.resumes = cmp.Or(r.invoked[location{e.Module, e.Topology, e.Partition, int64(e.To)}], r.resumes)
	}
}

// statementOf returns the execution that has recorded an entry, or nil.
func (r *flowReader) statementOf(e *journal.Entry) *execution {
	isAccess := e.Kind == journal.Write || e.Kind == journal.Unchanged || e.Kind == journal.Select
	switch {
	case !r.isRunning && isAccess:
		return r.loose
	case !r.isRunning:
		return nil
	case r.execution.at == e.At:
		return r.execution
	case r.id == nil && r.row.parent.at == e.At && (r.row.fan.scope == dataflow.EmitScope || r.row.number == 1):
		return r.row.parent // the entry binds what that statement has emitted
	}
	return nil
}

// stored completes the entry of the DepotAppend that has sent a record, if any.
func (r *flowReader) stored(e *journal.Entry) {
	if e.Cause == 0 {
		return
	}
	key := sentKey{e.Cause, e.Object}
	queue := r.sent[key]
	i := slices.IndexFunc(queue, func(s *journal.Entry) bool { return hasAny(s.Vals, []any{e.New}) })
	if i < 0 {
		return
	}
	s := queue[i]
	s.Kind, s.Module, s.Object, s.Task, s.New = journal.Append, e.Module, e.Object, e.Task, e.New
	copy(queue[1:], queue[:i])
	r.appends[locationOf(e)], r.sent[key] = s, queue[1:]
}
