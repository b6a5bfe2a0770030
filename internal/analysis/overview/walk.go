package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// otherRecords stands for the record types that reach the Default of a SubSource.
const otherRecords = "other records"

// flow is the longest path to a statement. If ended is set, no path arrives.
type flow struct {
	Hops
	ended bool
}

func (f flow) or(o flow) flow {
	switch {
	case f.ended:
		return o
	case o.ended:
		return f
	}
	return flow{Hops: f.max(o.Hops)}
}

// walker fills in the summary of one source, query, operation or loop.
type walker struct {
	*analyzer
	*summary
	self       *dataflow.Def
	recordType string
	anchors    map[string]flow
	// aliases has the PStates that a variable can hold. stored has the variables that were read from a PState.
	aliases map[string][]string
	stored  map[string]bool
	// skipped is a partitioner that takes no hop.
	skipped *dataflow.Call
	// continued is the longest path to a Continue.
	continued Hops
	// In a batch, start is where each Gen begins, and joined is the longest of the earlier sources.
	start, joined flow
}

func (a *analyzer) newWalker() *walker {
	return &walker{
		analyzer: a, summary: &summary{},
		anchors: map[string]flow{}, aliases: map[string][]string{}, stored: map[string]bool{},
	}
}

func (w *walker) block(f flow, body []dataflow.Stmt) flow {
	for _, s := range body {
		f = w.statement(f, s)
	}
	return f
}

func (w *walker) statement(f flow, s dataflow.Stmt) flow {
	switch s := s.(type) {
	case *dataflow.Call:
		return w.call(f, s)
	case *dataflow.Do:
		return w.block(f, s.Body)
	case *dataflow.If:
		f = w.arguments(f, s.Cond)
		return w.block(f, s.Then).or(w.block(f, s.Else))
	case *dataflow.Cond:
		out := flow{ended: true}
		for _, c := range s.Cases {
			f = w.arguments(f, c.Cond)
			out = out.or(w.block(f, c.Body))
		}
		if s.HasDefault {
			out = out.or(w.block(f, s.Default))
		}
		return out
	case *dataflow.SubSource:
		return w.subSource(w.arguments(f, s.Val), s)
	case *dataflow.Loop:
		return w.loop(w.arguments(f, s.Inits...), s)
	case *dataflow.ShadowIf:
		return w.arguments(f, s.Val)
	case *dataflow.Local:
		w.locals[s.Var] = s.Def
	case *dataflow.Atomic:
		w.block(f, s.Body)
	case *dataflow.Anchor:
		w.anchors[s.Name] = f
	case *dataflow.Hook:
		return w.anchors[s.Name]
	case *dataflow.Branch:
		w.block(w.anchors[s.Name], s.Body)
	case *dataflow.Unify:
		f = flow{ended: true}
		for _, name := range s.Names {
			f = f.or(w.anchors[name])
		}
	case *dataflow.Batch:
		w.batch(f, s.Body) // the next statement runs on the task that started the batch
	case *dataflow.Gen:
		w.joined = w.joined.or(f)
		return w.start
	case *dataflow.GroupBy:
		return w.block(w.hop(w.arguments(f.or(w.joined), s.Keys...)), s.Body)
	}
	return f
}

func (w *walker) batch(f flow, body []dataflow.Stmt) flow {
	start, joined := w.start, w.joined
	w.start, w.joined = f, f
	f = w.block(f, body).or(w.joined)
	w.start, w.joined = start, joined
	return f
}

// subSource attributes each branch to its record type. A nested SubSource, or one on a stored value, does not choose
// among the records of the depot.
func (w *walker) subSource(f flow, s *dataflow.SubSource) flow {
	outer, out := w.recordType, flow{ended: true}
	subject, _ := s.Val.(dataflow.Var)
	branch := func(recordType string, body []dataflow.Stmt) {
		if (outer == "" || outer == otherRecords) && !w.stored[string(subject)] {
			w.recordType = recordType
		}
		w.longest.raise(w.recordType, f.Hops)
		out = out.or(w.block(f, body))
	}
	for _, on := range s.Cases {
		branch(on.Type[strings.LastIndexByte(on.Type, '.')+1:], on.Body)
	}
	if s.HasDefault {
		branch(otherRecords, s.Default)
	}
	w.recordType = outer
	return out
}

func (w *walker) loop(f flow, s *dataflow.Loop) flow {
	for i, name := range s.Vars {
		w.alias(name, s.Inits[i])
	}
	body := w.newWalker()
	body.self, body.aliases, body.stored = w.self, w.aliases, w.stored
	body.block(flow{}, s.Body)
	if body.continued.N > 0 {
		body.repeat()
	}
	w.include(f, body.summary, nil, nil)
	for _, stream := range body.emits.keys {
		if stream != "" { // only Emit belongs to the loop
			w.emits.raise(stream, f.plus(body.emits.hops[stream]))
		}
	}
	return flow{Hops: f.plus(body.emits.hops[""])}
}

func (w *walker) hop(f flow) flow {
	f.N++
	w.longest.raise(w.recordType, f.Hops)
	return f
}

// arguments follows the calls that are nested in arguments. A function that is passed on counts as called.
func (w *walker) arguments(f flow, args ...any) flow {
	for _, arg := range args {
		switch a := arg.(type) {
		case *dataflow.Call:
			f = w.call(f, a)
		case *dataflow.Template:
			f = w.arguments(f, a.Items...)
		case dataflow.Const:
			if d, ok := a.V.(*dataflow.Def); ok {
				w.invoke(f, d, args)
			}
		case dataflow.Var:
			if d := w.locals[string(a)]; d != nil {
				w.invoke(f, d, args)
			}
		}
	}
	return f
}

func (w *walker) path(f flow, navs []path.Nav) flow {
	_, _ = path.MapArgs(navs, func(arg any) (any, error) { // the function returns no error
		f = w.arguments(f, arg)
		return arg, nil
	})
	return f
}

func (w *walker) call(f flow, c *dataflow.Call) flow {
	f = w.arguments(f, c.Args...)
	var emits map[string]Hops // of an operation
	switch o := c.Op.(type) {
	case dataflow.PartitionOp:
		if w.moves(f, c, o) {
			f = w.hop(f)
		}
	case dataflow.SelectOp:
		f = w.path(f, o.Path)
		if o.Hop && isPState(o.PState) {
			f = w.hop(f)
		}
		w.access(w.recordType, o.PState, reads, f.Hops)
		for _, out := range c.Outs {
			w.stored[out.Var] = isPState(o.PState)
		}
	case dataflow.TransformOp:
		f = w.path(f.or(w.joined), o.Path)
		for _, leaf := range o.Leaves {
			f = w.arguments(f, leaf.Args...)
		}
		w.access(w.recordType, o.PState, writes, f.Hops)
	case dataflow.ClearOp:
		w.access(w.recordType, o.PState, writes, f.Hops)
	case dataflow.AppendOp:
		w.access(w.recordType, o.Depot, appends, f.Hops)
	case dataflow.AggOp, dataflow.LimitOp:
		f = f.or(w.joined)
	case dataflow.CompoundOp:
		f = w.path(f.or(w.joined), o.Path)
	case dataflow.SubBatchOp:
		f = w.batch(f, o.Body)
	case dataflow.QueryOp:
		if q := w.queries[o.Name]; q != nil { // the query of another module is not known
			s := w.query(q, false)
			w.include(f, s, nil, nil)
			f.Hops = f.plus(s.mostHops())
		}
	case *dataflow.Def:
		emits = w.invoke(f, o, c.Args)
	case dataflow.Self:
		emits = w.invoke(f, w.self, c.Args)
	case dataflow.Frag:
		emits = w.invoke(f, w.locals[o.Var], c.Args)
	case dataflow.EmitOp:
		w.emits.raise(o.Stream, f.Hops)
	case dataflow.ContinueOp:
		w.continued, f.ended = w.continued.max(f.Hops), true
	case dataflow.ThrowOp:
		f.ended = true
	}
	for _, out := range c.Outs {
		w.alias(out.Var, c)
	}
	after := flow{f.plus(emits[""]), f.ended}
	for _, s := range c.Streams {
		if branch := (flow{Hops: f.plus(emits[s.Label])}); s.Anchor != "" {
			w.anchors[s.Anchor] = branch
		} else {
			after = branch
		}
	}
	return after
}

// moves reports whether a partitioner can select another task.
func (w *walker) moves(f flow, c *dataflow.Call, o dataflow.PartitionOp) bool {
	if c == w.skipped || o.Kind == dataflow.PartOrigin && f.or(w.joined).N == 0 {
		return false
	}
	if o.Kind == dataflow.PartDirect && len(c.Args) == 1 {
		if task, ok := c.Args[0].(*dataflow.Call); ok {
			builtin, ok := task.Op.(dataflow.Builtin)
			return !ok || builtin.Name != "CurrentTaskID"
		}
	}
	return true
}

// invoke includes the summary of an operation, and returns the hops of its emits. d is nil if it is not known.
func (w *walker) invoke(f flow, d *dataflow.Def, args []any) map[string]Hops {
	if d == nil {
		return nil
	}
	s := w.operation(d)
	w.include(f, s, d.In, args)
	return s.emits.hops
}

// include adds a body that starts at f. A PState that is one of params stands for the corresponding argument.
func (w *walker) include(f flow, s *summary, params []dataflow.Bind, args []any) {
	for _, a := range s.accesses.keys {
		objects := []string{a.object}
		i := slices.IndexFunc(params, func(b dataflow.Bind) bool { return b.Var == a.object })
		if i >= 0 && i < len(args) {
			objects = w.pstatesIn(args[i])
		}
		for _, object := range objects {
			w.access(cmp.Or(w.recordType, a.recordType), object, a.kind, f.plus(s.accesses.hops[a]))
		}
	}
	for _, recordType := range s.longest.keys {
		w.longest.raise(cmp.Or(w.recordType, recordType), f.plus(s.longest.hops[recordType]))
	}
}

func (w *walker) access(recordType, name string, kind accessKind, h Hops) {
	for _, object := range w.resolve(name) {
		w.accesses.raise(access{recordType, object, kind}, h)
	}
}

func (w *walker) resolve(name string) []string {
	if objects := w.aliases[name]; objects != nil {
		return objects
	}
	return []string{name}
}

// alias notes that a variable can hold the PStates in an expression, as after Let("$$a").Out("$$b").
func (w *walker) alias(name string, expression any) {
	if isPState(name) {
		objects := slices.Concat(w.aliases[name], w.pstatesIn(expression)) // each branch can bind another one
		slices.Sort(objects)
		w.aliases[name] = slices.Compact(objects)
	}
}

func (w *walker) pstatesIn(expression any) (names []string) {
	switch e := expression.(type) {
	case dataflow.Var:
		if isPState(string(e)) {
			return w.resolve(string(e))
		}
	case *dataflow.Call:
		for _, arg := range e.Args {
			names = append(names, w.pstatesIn(arg)...)
		}
	}
	return names
}
