// Package overview summarizes a module on one screen: a diagram of its depots, topologies, PStates and queries, and a
// table of the record types and queries that use each PState.
//
// It reads the module's definition and runs nothing. A count of hops is therefore an upper bound: it is the number of
// partitioners on the longest path, although a partitioner can select the task that the event is already on.
package overview

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// Module is the overview of a module.
type Module struct {
	Name, At string
	Groups   []Group
	// Objects has a row for each PState, and for each depot that the module appends to.
	Objects []Object
	// Totals lists the record types and queries that hop, with the hops of their longest paths.
	Totals []User
}

// Group is one row of the diagram: a topology with its inputs and outputs, or objects that have no topology.
type Group struct {
	Name string
	// Kind is "stream", "microbatch", "mirror", or "" for a group without a name.
	Kind   string
	Depots []string
	// Outputs are the topology's PStates, and the depots that it appends to. Queries read those PStates.
	Outputs, Queries []string
}

// Object is a PState or a depot, with the code that uses it.
type Object struct {
	Name             string
	Writers, Readers []User
}

// User is a record type, a query, or a depot, which stands for all of its records. Hops precede its access.
type User struct {
	Name string
	Hops Hops
}

// Hops is a number of hops. Repeats means that a loop or a recursion can add more.
type Hops struct {
	N       int
	Repeats bool
}

func (h Hops) plus(o Hops) Hops { return Hops{h.N + o.N, h.Repeats || o.Repeats} }
func (h Hops) max(o Hops) Hops  { return Hops{max(h.N, o.N), h.Repeats || o.Repeats} }

// String returns a count such as "2", or "2+" if the hops repeat.
func (h Hops) String() string {
	if h.Repeats {
		return strconv.Itoa(h.N) + "+"
	}
	return strconv.Itoa(h.N)
}

// Of returns the overview of a module that compiles.
func Of(m *engine.Module) *Module {
	b := &builder{
		Module: &Module{Name: m.Name, At: string(m.At)}, analyzer: newAnalyzer(m),
		rows: map[string]int{}, owners: map[string]int{}, byDepot: map[string]*summary{},
	}
	for _, t := range m.Streams {
		b.addTopology(t, "stream")
	}
	for _, t := range m.Microbatches {
		b.addTopology(t, "microbatch")
	}
	b.addMirrors(m)
	var unread Group
	for _, d := range m.Depots {
		if b.byDepot[d.Name] == nil {
			unread.Depots = append(unread.Depots, d.Name)
		}
	}
	b.addRecordTypes()
	for _, q := range m.Queries {
		if !b.addQuery(q) {
			unread.Queries = append(unread.Queries, q.Name)
		}
	}
	// Keep the two lists in separate groups, because they are not connected.
	if unread.Depots != nil {
		b.Groups = append(b.Groups, Group{Depots: unread.Depots})
	}
	if unread.Queries != nil {
		b.Groups = append(b.Groups, Group{Queries: unread.Queries})
	}
	return b.Module
}

type builder struct {
	*Module
	*analyzer
	// rows and owners map the name of an object to its index in Objects, and of a PState to its index in Groups.
	rows, owners map[string]int
	// byDepot combines the sources of each depot in depots.
	depots  []string
	byDepot map[string]*summary
}

func (b *builder) addObject(name string) {
	if _, ok := b.rows[name]; !ok {
		b.rows[name] = len(b.Objects)
		b.Objects = append(b.Objects, Object{Name: name})
	}
}

// addPState adds a PState to the last group.
func (b *builder) addPState(name string) {
	last := len(b.Groups) - 1
	b.addObject(name)
	b.owners[name] = last
	b.Groups[last].Outputs = append(b.Groups[last].Outputs, name)
}

func (b *builder) addTopology(t *engine.Topology, kind string) {
	b.Groups = append(b.Groups, Group{Name: t.Name, Kind: kind})
	g := &b.Groups[len(b.Groups)-1]
	for _, p := range t.PStates {
		b.addPState(p.Name)
	}
	listed := map[access]bool{}
	isNew := func(depot string, kind accessKind) bool {
		was := listed[access{object: depot, kind: kind}]
		listed[access{object: depot, kind: kind}] = true
		return !was
	}
	for _, source := range t.Sources {
		if isNew(source.Depot, reads) {
			g.Depots = append(g.Depots, source.Depot)
		}
		s := b.summarize(source.Body)
		for _, a := range s.accesses.keys {
			if a.kind == appends && isNew(a.object, appends) {
				g.Outputs = append(g.Outputs, a.object)
				b.addObject(a.object)
			}
		}
		if b.byDepot[source.Depot] == nil {
			b.depots = append(b.depots, source.Depot)
			b.byDepot[source.Depot] = &summary{}
		}
		b.byDepot[source.Depot].merge(s)
	}
}

// addMirrors adds a group for each module whose PStates are mirrored.
func (b *builder) addMirrors(m *engine.Module) {
	mirrors := slices.Clone(m.Mirrors)
	slices.SortStableFunc(mirrors, func(x, y engine.Mirror) int { return cmp.Compare(x.Module, y.Module) })
	module := ""
	for _, mirror := range mirrors {
		if !isPState(mirror.Name) {
			continue
		}
		if mirror.Module != module {
			module = mirror.Module
			b.Groups = append(b.Groups, Group{Name: module, Kind: "mirror"})
		}
		b.addPState(mirror.Name)
	}
}

func (b *builder) addRecordTypes() {
	depotsOfType := map[string]int{}
	for _, s := range b.byDepot {
		for _, recordType := range s.longest.keys {
			depotsOfType[recordType]++
		}
	}
	for _, depot := range b.depots {
		b.addUsers(b.byDepot[depot], func(recordType string) string {
			switch {
			case recordType == "":
				return depot
			case depotsOfType[recordType] > 1:
				return recordType + " in " + depot
			}
			return recordType
		})
	}
}

// addQuery adds a query to the groups whose PStates it reads, and reports whether there is one.
func (b *builder) addQuery(q *engine.Query) (readsPState bool) {
	var s summary
	// A client sends the query straight to the task of a leading partitioner.
	whole := b.query(q, true)
	for _, a := range whole.accesses.keys {
		s.accesses.raise(access{object: a.object, kind: a.kind}, whole.accesses.hops[a])
	}
	s.longest.raise("", whole.mostHops())
	b.addUsers(&s, func(string) string { return q.Name })
	for _, a := range s.accesses.keys {
		owner, ok := b.owners[a.object]
		if !ok {
			continue
		}
		readsPState = true
		g := &b.Groups[owner]
		if n := len(g.Queries); n == 0 || g.Queries[n-1] != q.Name {
			g.Queries = append(g.Queries, q.Name)
		}
	}
	return readsPState
}

// addUsers enters a summary in the table. It skips the objects that have no row, such as temporary PStates.
func (b *builder) addUsers(s *summary, nameOf func(recordType string) string) {
	for _, a := range s.accesses.keys {
		row, ok := b.rows[a.object]
		if !ok {
			continue
		}
		list := &b.Objects[row].Writers
		if a.kind == reads {
			list = &b.Objects[row].Readers
		}
		*list = append(*list, User{nameOf(a.recordType), s.accesses.hops[a]})
	}
	for _, recordType := range s.longest.keys {
		if h := s.longest.hops[recordType]; h.N > 0 {
			b.Totals = append(b.Totals, User{nameOf(recordType), h})
		}
	}
}
