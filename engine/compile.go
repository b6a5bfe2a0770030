package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// compile checks a module and makes it ready to run. All mistakes are reported together. peer finds the
// modules that are mirrored; without it mirrors are taken on trust.
func compile(m *Module, l Launch, num *numbers, peer peers, trace bool) (*task.Program, error) {
	c := &compiler{m: m, trace: trace, num: num, peer: peer, unknown: map[string]bool{}, prog: &task.Program{
		Name: m.Name, ID: num.id, Tasks: l.Tasks, Threads: l.Threads,
	}}
	c.errs = append(c.errs, m.Errs...)
	c.depots()
	c.pstates()
	c.globals()
	c.mirrors()
	c.compileTopologies()
	c.queries()
	c.options()
	if len(c.errs) > 0 {
		return nil, fmt.Errorf("module %s: %w", m.Name, dataflow.Join(c.errs...))
	}
	return c.prog, nil
}

type compiler struct {
	m     *Module
	num   *numbers
	peer  peers
	trace bool
	prog  *task.Program
	seen  map[string]bool // the names that begin with *
	// unknown are the modules that are mirrored and could not be looked into.
	unknown map[string]bool
	errs    []error
}

func (c *compiler) failf(at dataflow.Pos, format string, args ...any) {
	c.errs = append(c.errs, dataflow.Rejected(at, fmt.Errorf(format, args...)))
}

// name checks the name of an object. It returns the one that is meant, under which the rest of the module finds it.
func (c *compiler) name(at dataflow.Pos, what, sigil, name string, seen map[string]bool) string {
	meant := name
	if strings.TrimLeft(name, "*$%") == "" {
		c.failf(at, "the name of a %s cannot be only a prefix: use a name such as %q", what, sigil+"name")
	} else if !strings.HasPrefix(name, sigil) {
		meant = sigil + strings.TrimLeft(name, "*$%")
		reason := errcode.BadName.About(name).Errorf("a %s name must start with %s: write %q", what, sigil, meant)
		c.errs = append(c.errs, dataflow.Rejected(at, reason))
	} else if seen[name] {
		c.failf(at, "%s is declared twice", name)
	}
	seen[meant] = true
	return meant
}

func (c *compiler) depots() {
	c.seen = map[string]bool{}
	for i := range c.m.Depots {
		d := &c.m.Depots[i]
		def := d.Definition
		if d.Migration != nil { // what becomes of it is the program's, and the module may be launched elsewhere, too
			own := *d.Migration
			def.Migration = &own
		}
		def.Name = c.name(d.At, "depot", "*", d.Name, c.seen)
		if m := d.Migration; m != nil && m.Err != nil {
			c.failf(d.At, "invalid migration for %s: %v", d.Name, m.Err)
		}
		c.prog.Depots = append(c.prog.Depots, task.Depot{
			Definition: &def, Object: c.num.object(d.Name),
		})
	}
}

func (c *compiler) pstates() {
	seen := map[string]bool{}
	for i, s := range c.topologies() {
		for _, p := range s.PStates {
			def := p.Definition
			def.Name = c.name(p.At, "PState", "$$", p.Name, seen)
			if err := def.Prepare(); err != nil {
				c.failf(p.At, "%v", err)
			}
			c.prog.PStates = append(c.prog.PStates, task.PState{
				Definition: &def, Object: c.num.object(p.Name), Owner: i,
			})
		}
	}
}

// topologies are those of the module in the order of their numbers.
func (c *compiler) topologies() []*Topology {
	return append(c.m.Streams[:len(c.m.Streams):len(c.m.Streams)], c.m.Microbatches...)
}

func (c *compiler) compileTopologies() {
	seen := map[string]bool{}
	for i, s := range c.topologies() {
		switch {
		case s.Name == "":
			c.failf(s.At, "a topology needs a name")
		case seen[s.Name]:
			c.failf(s.At, "a topology named %q is already declared: topology names must be unique", s.Name)
		}
		seen[s.Name] = true
		micro := i >= len(c.m.Streams)
		out := compiled{kind: "topology "}
		if micro {
			out.kind = "microbatch " // whose progress looks different
		}
		out.Topology = task.Topology{Name: s.Name, Object: c.num.object(out.kind + s.Name), Unit: dataflow.NewUnit()}
		for _, src := range s.Sources {
			c.source(&out, i, src)
		}
		if micro {
			c.prog.Microbatches = append(c.prog.Microbatches, task.Microbatch{Topology: out.Topology, Sources: out.sources})
		} else {
			c.prog.Streams = append(c.prog.Streams, task.Stream{Topology: out.Topology, Sources: out.sources})
		}
	}
}

func (c *compiler) queries() {
	var names []string
	for _, s := range c.topologies() {
		names = append(names, s.Name)
	}
	for i, q := range c.m.Queries {
		if slices.Contains(names, q.Name) || q.Name == "" {
			c.failf(q.At, "invalid query topology name %q: topology names must be unique and not empty", q.Name)
		}
		names = append(names, q.Name)
		out := task.Query{Topology: task.Topology{
			Name: q.Name, Object: c.num.object("query " + q.Name), Unit: dataflow.NewUnit(),
		}}
		var err error
		out.Program, err = out.Unit.Query(q.Name, q.At, moduleNames{c, len(c.topologies()) + i}, q.In, q.Out, q.Body, c.trace)
		if err != nil {
			c.errs = append(c.errs, err)
		}
		c.prog.Queries = append(c.prog.Queries, out)
	}
}

// compiled is a topology that is being compiled; kind is what the names of its numbers begin with.
type compiled struct {
	task.Topology
	kind    string
	sources []task.Source
}

func (c *compiler) source(out *compiled, owner int, src Source) {
	depot := -1
	var names []string
	for i, d := range c.prog.Depots {
		names = append(names, d.Name)
		if d.Name == src.Depot {
			depot = i
		}
	}
	if depot < 0 {
		c.errs = append(c.errs, unknown(src.Depot, names, src.At, "depot", "DeclareDepot"))
	}
	object := out.kind + out.Name + " source " + src.Depot
	if src.ID != "" {
		object += " id " + src.ID
	}
	for _, o := range out.sources {
		switch {
		case o.Depot != depot:
		case o.ID == src.ID && src.ID == "":
			c.failf(src.At, "topology %s already has a source on %s: use SourceWith to give the additional source an ID, "+
				"or correct the name if you meant another depot", out.Name, src.Depot)
		case o.ID == src.ID:
			c.failf(src.At, "topology %s already has a source on %s with ID %q", out.Name, src.Depot, src.ID)
		case o.Retry == task.NoRetry || src.Retry == task.NoRetry:
			c.failf(src.At, "NoRetry cannot be used when a topology has several sources on the same depot: one source would "+
				"process records that another source skips")
		}
	}
	if depot >= 0 && c.prog.Depots[depot].Mirror != nil {
		object += c.prog.Depots[depot].Mirror.Object + c.mirrored(depot)
		switch {
		case src.Retry == task.AllAfter:
			c.failf(src.At, "a source on the mirror %s cannot use retry mode AllAfter: use Individual or NoRetry",
				src.Depot)
		case src.Start.From == task.FromMillisAgo || src.Start.From == task.FromAfter:
			c.failf(src.At, "a source on the mirror %s cannot start from a point in time: use Beginning, End or OffsetAgo(n, "+
				`"records")`,
				src.Depot)
		}
	}
	p, err := out.Unit.Source(
		out.Name, src.At, moduleNames{c, owner}, src.In, src.Body, c.trace)
	if err != nil {
		c.errs = append(c.errs, err)
	}
	written, known := handlers(src.In.Var, src.Body)
	out.sources = append(out.sources, task.Source{
		Depot: depot, Object: c.num.object(object), At: src.At, Program: p,
		ID: src.ID, Start: src.Start, Retry: src.Retry, AckAgg: src.AckAgg, Types: c.handledTypes(src, depot),
		Handlers: written, HandlersKnown: known && depot >= 0 && c.prog.Depots[depot].Migration == nil,
	})
}

// handledTypes returns task.Source.Types: the types of the SubSource branches that a record must pass before any other
// statement sees it. It returns nil if a record of another type may be seen. A migration can change the type of a
// record as it is appended.
func (c *compiler) handledTypes(src Source, depot int) []string {
	if depot < 0 || c.prog.Depots[depot].Migration != nil {
		return nil
	}
	if !dataflow.IsFragmentVar(src.In.Var) {
		return selectedTypes(src.In.Var, flatten(src.Body))
	}
	types, _ := microbatchTypes(src.In.Var, src.Body)
	return types
}

// moduleNames is what a topology's dataflow can refer to.
type moduleNames struct {
	c     *compiler
	owner int
}

// PState implements dataflow.Names.
func (n moduleNames) PState(name string) (dataflow.Ref, bool, error) {
	for i, p := range n.c.prog.PStates {
		if p.Name == name && p.Mirror != nil {
			return 0, false, fmt.Errorf("%s mirrors a PState of module %s and is read-only: to read the mirror, pass its name "+
				"directly to Select or LocalSelect", name, p.Mirror.Module)
		}
		if p.Name == name {
			return dataflow.Ref(i), p.Owner == n.owner, nil
		}
	}
	return 0, false, dataflow.ErrUnknownObject()
}

// PStates implements dataflow.Names.
func (n moduleNames) PStates() []string {
	var out []string
	for _, p := range n.c.prog.PStates {
		out = append(out, p.Name)
	}
	return out
}

// PStateKey implements dataflow.Names.
func (n moduleNames) PStateKey(name, key string, first bool) bool {
	for _, p := range n.c.prog.PStates {
		if p.Name != name {
			continue
		}
		if s := p.Schema; first && s != nil && s.Kind == pstate.MapSchema {
			return false
		}
		return p.Schema.MayHave(key)
	}
	return !first
}

// Tasks implements dataflow.Names.
func (moduleNames) Tasks() bool { return true }

// Batches implements dataflow.Names.
func (n moduleNames) Batches() bool { return !n.Acks() }

// Origin implements dataflow.Names.
func (n moduleNames) Origin() bool { return n.owner >= len(n.c.topologies()) }

// Acks implements dataflow.Names.
func (n moduleNames) Acks() bool { return n.owner < len(n.c.m.Streams) }

// unknown is the mistake of a name that nothing declares.
func unknown(name string, names []string, at dataflow.Pos, what, declare string) error {
	s := fmt.Sprintf("unknown %s %s", what, name)
	like := near.Name(name, names)
	if like != "" {
		s += fmt.Sprintf("; did you mean %s?", like)
	} else {
		s += ": declare it with " + declare
	}
	return dataflow.Rejected(at, errcode.Info{Code: errcode.UnknownObject, Name: name, Want: like}.Errorf("%s", s))
}

// check returns what is wrong with a launch, with its zero fields filled in.
func (l *Launch) check() error {
	if l.Threads == 0 {
		l.Threads = 1
	}
	if l.Workers == 0 {
		l.Workers = 1
	}
	const most, mostReplicas = 1 << 12, 9
	switch {
	case l.Tasks < 1 || l.Tasks&(l.Tasks-1) != 0 || l.Tasks > most:
		return fmt.Errorf("%w: the number of tasks must be a power of two from 1 to %d, but got %d",
			ErrParallelism, most, l.Tasks)
	case l.Threads < 1 || l.Threads > l.Tasks:
		return fmt.Errorf("%w: %d threads for %d tasks; the number of threads must be from 1 to the number of tasks",
			ErrParallelism, l.Threads, l.Tasks)
	case l.Workers < 1 || l.Workers > l.Threads:
		return fmt.Errorf("%w: the number of workers (%d) must be from 1 to the number of threads (%d)",
			ErrParallelism, l.Workers, l.Threads)
	case l.ReplicationFactor < 0 || l.ReplicationFactor > mostReplicas:
		return fmt.Errorf("%w: the replication factor must be from 1 to %d, but got %d",
			ErrParallelism, mostReplicas, l.ReplicationFactor)
	}
	return nil
}
