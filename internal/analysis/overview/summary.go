package overview

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

type accessKind int

const (
	reads accessKind = iota
	writes
	appends
)

// access is a use of a PState or a depot. recordType is "" outside the branches of a SubSource.
type access struct {
	recordType, object string
	kind               accessKind
}

// maxima keeps the most hops for each key, and the order in which the keys first appeared.
type maxima[K comparable] struct {
	keys []K
	hops map[K]Hops
}

func (m *maxima[K]) raise(key K, h Hops) {
	old, ok := m.hops[key]
	if !ok {
		m.keys = append(m.keys, key)
	}
	if m.hops == nil {
		m.hops = map[K]Hops{}
	}
	m.hops[key] = old.max(h)
}

func (m *maxima[K]) repeat() {
	for key, h := range m.hops {
		m.hops[key] = Hops{h.N, true}
	}
}

// summary describes a body of dataflow, with hops that count from its start. An operation is summarized once, however
// often it is called, which keeps the time linear in the size of the module.
type summary struct {
	accesses maxima[access]
	// longest is keyed by record type, and emits by output stream.
	longest, emits maxima[string]
	// recursive is set if the body calls itself.
	recursive bool
}

func (s *summary) mostHops() (most Hops) {
	for _, h := range s.longest.hops {
		most = most.max(h)
	}
	return most
}

// merge adds another body that starts at the same point.
func (s *summary) merge(o *summary) {
	for _, a := range o.accesses.keys {
		s.accesses.raise(a, o.accesses.hops[a])
	}
	for _, recordType := range o.longest.keys {
		s.longest.raise(recordType, o.longest.hops[recordType])
	}
}

// repeat notes that the body can run again after it has hopped.
func (s *summary) repeat() {
	s.accesses.repeat()
	s.longest.repeat()
	s.emits.repeat()
}

// analyzer summarizes the dataflow of one module.
type analyzer struct {
	queries map[string]*engine.Query
	// summaries is keyed by *dataflow.Def or *engine.Query. active has those that are not finished.
	summaries map[any]*summary
	active    map[*summary]bool
	// locals has the latest LocalFn or LocalOp of each variable.
	locals map[string]*dataflow.Def
}

func newAnalyzer(m *engine.Module) *analyzer {
	a := &analyzer{
		queries: map[string]*engine.Query{}, summaries: map[any]*summary{}, active: map[*summary]bool{},
		locals: map[string]*dataflow.Def{},
	}
	for _, q := range m.Queries {
		a.queries[q.Name] = q
	}
	return a
}

func (a *analyzer) summarize(body []dataflow.Stmt) *summary {
	w := a.newWalker()
	w.block(flow{}, body)
	return w.summary
}

// cached summarizes a body on the first call for its key. A recursive call gets an empty summary.
func (a *analyzer) cached(key any, walk func(w *walker)) *summary {
	if s := a.summaries[key]; a.active[s] {
		s.recursive = true
		return &summary{}
	} else if s != nil {
		return s
	}
	w := a.newWalker()
	a.summaries[key], a.active[w.summary] = w.summary, true
	walk(w)
	delete(a.active, w.summary)
	if w.recursive && w.mostHops().N > 0 {
		w.repeat()
	}
	return w.summary
}

func (a *analyzer) operation(d *dataflow.Def) *summary {
	return a.cached(d, func(w *walker) {
		w.self = d
		w.block(flow{}, d.Body)
	})
}

// query summarizes a query. If a client invokes it, a leading partitioner takes no hop.
func (a *analyzer) query(q *engine.Query, fromClient bool) *summary {
	if !fromClient {
		return a.cached(q, func(w *walker) { w.batch(flow{}, q.Body) })
	}
	w := a.newWalker()
	w.skipped = leadingPartitioner(q.Body)
	w.batch(flow{}, q.Body)
	return w.summary
}

// leadingPartitioner returns the first statement, if it is a partitioner that a client can evaluate.
func leadingPartitioner(body []dataflow.Stmt) *dataflow.Call {
	if len(body) == 0 {
		return nil
	}
	switch first := body[0].(type) {
	case *dataflow.Do:
		return leadingPartitioner(first.Body)
	case *dataflow.Call:
		if o, ok := first.Op.(dataflow.PartitionOp); ok && o.Kind.CanLeadQuery() {
			return first
		}
	}
	return nil
}

func isPState(name string) bool { return strings.HasPrefix(name, "$$") }
