package dataflow

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Query is a compiled query topology. A query runs as a Batch, and emits a single result on the task where it started.
type Query struct {
	prog *prog
	// lead is the compiled partitioner that chooses the query's first task (see leadingPartitioner). It is nil if the
	// query can start on any task.
	lead      *prog
	leadHop   *nHop
	numInputs int
}

// QueryOp invokes a query topology and emits its result.
type QueryOp struct{ Name string }

// resultOp returns a query's result. The compiler adds it to the end of every query.
type resultOp struct{}

func (QueryOp) callee()  {}
func (resultOp) callee() {}

// nResult is the compiled statement that returns a query's result.
type nResult struct {
	at Pos
	x  expr
}

// nQuery is a compiled statement that invokes a query topology.
type nQuery struct {
	at     Pos
	object Object
	args   []expr
	site   *point
}

// Temp identifies a temporary PState. Such a PState holds one in-memory value per task, and lasts for one query or
// microbatch. A query has a single Temp, with ID 0. A microbatch uses Temps to pass results from one Batch to the next.
type Temp struct {
	Name string
	ID   uint64
}

// String returns the Temp's name.
func (t Temp) String() string { return t.Name }

// Query compiles the body of a query topology.
func (u *Unit) Query(
	name string, at Pos, names Names, params []Bind, resultVar string, body []Stmt, trace bool,
) (*Query, error) {
	observeCompiled(body, trace)
	q := &Query{numInputs: len(params)}
	newProg := func() (*prog, *checker) {
		p := &prog{name: name, at: at, traced: trace}
		c := &checker{names: names, trace: trace, prog: p, vars: scope{}, out: &block{}}
		p.in = c.bindAll(at, params)
		return p, c
	}
	var c *checker
	q.prog, c = newProg()
	if len(c.errs) > 0 {
		return nil, Join(c.errs...)
	}
	c.traced(at, params)
	body = flattenDo(body)
	if a := leadingPartitioner(body, c); a != nil {
		lead, lc := newProg()
		if q.leadHop = lc.compileHop(a, a.Op.(PartitionOp)); len(lc.errs) == 0 && q.leadHop != nil && len(lc.out.nodes) == 0 {
			q.lead, body = lead, body[1:]
		}
	}
	c.checkEndsAtOrigin(at, body)
	if q.lead == nil {
		c.warnUnpartitionedRead(body)
	}
	temp := "$$" + name + "$$"
	q.prog.in = append(q.prog.in, c.bind(at, Bind{Var: temp}))
	if !isVar(resultVar) {
		c.failf(at, "a query's result variable must start with *: write %q instead of %q", "*"+resultVar, resultVar)
		resultVar = "*" + resultVar
	}
	result := &Call{At: at, Op: resultOp{}, Args: []any{Var(resultVar)}}
	q.prog.body = c.body(c.out, []Stmt{&Batch{At: at, Body: append(slices.Clone(body), result)}})
	if len(c.errs) > 0 {
		return nil, Join(c.errs...)
	}
	q.prog.plan()
	q.prog.build()
	u.add(q.prog)
	return q, nil
}

// flattenDo replaces each Do with its body, recursively.
func flattenDo(ss []Stmt) []Stmt {
	var out []Stmt
	for _, s := range ss {
		if do, ok := s.(*Do); ok {
			out = append(out, flattenDo(do.Body)...)
		} else {
			out = append(out, s)
		}
	}
	return out
}

// leadingPartitioner returns the partitioner at the start of a query's body, so that a client can send the query
// straight to the right task. The partitioner must select a single task, using only the query's inputs. If there is no
// such partitioner, the result is nil.
func leadingPartitioner(body []Stmt, c *checker) *Call {
	if len(body) == 0 {
		return nil
	}
	a, _ := body[0].(*Call)
	o, ok := opOf(a).(PartitionOp)
	if !ok || !o.Kind.CanLeadQuery() {
		return nil
	}
	if object, known := c.names.Object(o.Of + o.PState); known && object.Mirror != "" || c.needsTask(a) {
		return nil
	}
	return a
}

// CanLeadQuery reports whether a client can evaluate this kind of partitioner at the start of a query.
func (p Partitioner) CanLeadQuery() bool {
	return p == PartHash || p == PartGlobal || p == PartDirect || p == PartPath
}

// needsTask reports whether a partitioner's arguments use something that only a task has: its number, clock, random
// numbers, output, PStates or task globals.
func (c *checker) needsTask(a *Call) (needs bool) {
	isObject := func(name string) bool {
		_, known := c.names.Object(name)
		_, shadowed := c.vars[name]
		return known && !shadowed && IsVar(name)
	}
	Inspect(a, func(part any) {
		switch part := part.(type) {
		case Builtin:
			needs = needs || part.Here != nil && part.Op != invokeOp && part.Name != "NumTasks"
		case SelectOp:
			needs = needs || isObject(part.PState)
		case Var:
			needs = needs || isObject(string(part))
		}
	})
	return needs
}

// checkEndsAtOrigin checks that a query's last partitioner is OriginPartition.
func (c *checker) checkEndsAtOrigin(at Pos, body []Stmt) {
	last := PartYield
	for _, s := range body {
		a, _ := s.(*Call)
		if o, ok := opOf(a).(PartitionOp); ok {
			last, at = o.Kind, a.At
		}
	}
	if last != PartOrigin {
		c.reject(at, errcode.NoOrigin.Errorf(
			"the last partitioner of a query must be OriginPartition(), which returns to the task where the query started: "+
				"add it after the other partitioners and before any aggregators"))
	}
}

// warnUnpartitionedRead warns if a query reads a PState before its first partitioner. Such a query starts on an
// arbitrary task, so it reads an arbitrary partition.
func (c *checker) warnUnpartitionedRead(body []Stmt) {
	for _, s := range body {
		a, _ := s.(*Call)
		switch o := opOf(a).(type) {
		case PartitionOp:
			return
		case SelectOp:
			obj, ok := c.names.Object(o.PState)
			if o.Hop && obj.Mirror == "" { // Select is a partitioner too
				return
			}
			if ok && obj.Kind == PStateObject && !obj.Global && obj.Mirror == "" {
				Warnf(a.At, "a query starts on an arbitrary task, so %s reads only that task's partition of %s: add "+
					"HashPartition(key) before it, or AllPartition() to read all partitions", calleeName(o), o.PState)
				return
			}
		}
	}
}

// CheckInputs checks the argument count of a call to the named query. It returns an error unless the actual count (n)
// equals the expected count (inputs).
func CheckInputs(name string, inputs, n int) error {
	if n == inputs {
		return nil
	}
	return arityError("query "+name, inputs, n)
}

// Inputs returns the number of arguments that the query takes.
func (q *Query) Inputs() int { return q.numInputs }

// Leads reports whether the query begins with a partitioner that picks a single task of this module in advance, such as
// by hashing an argument. The query then starts directly on that task.
func (q *Query) Leads() bool { return q.lead != nil }

// Start returns the task on which a query with these arguments starts. ok is false if it can start
// on any task.
func (q *Query) Start(h Host, args []any) (task int, ok bool, err error) {
	if q.lead == nil {
		return 0, false, nil
	}
	x := NewExec()
	err = x.run(h, q.leadHop.at, func() error {
		f := x.frame(q.lead)
		for i, b := range q.lead.in {
			if err := f.bind(b, args[i]); err != nil {
				return err
			}
		}
		key, err := q.leadHop.key()(f)
		if err != nil {
			return err
		}
		return f.hop(q.leadHop, key, func(t int) error {
			task = t
			return nil
		})
	})
	return task, err == nil, failAt(q.leadHop.at, err)
}

// Run starts the query on its origin task.
func (q *Query) Run(x *Exec, h Host, args []any) error {
	return x.run(h, q.prog.at, func() error {
		temp := Temp{Name: q.prog.names[q.prog.in[len(args)].slot]}
		return x.runRow(q.prog, nil, append(args[:len(args):len(args)], temp))
	})
}

// At returns the query's source position.
func (q *Query) At() Pos { return q.prog.at }

// result() compiles the last statement of a query, which emits the query's result.
func (c *checker) result(a *Call) { c.add(&nResult{a.At, c.expr(a.At, a.Args[0])}) }

// query checks a call of a query topology.
func (c *checker) query(a *Call, o QueryOp, into []binder) {
	args := c.exprs(a.At, a.Args)
	outs := c.outs(a, into)
	obj, ok := c.names.Object(o.Name)
	switch {
	case !c.names.Tasks():
		c.failf(a.At, "InvokeQuery ends the current event, which is not allowed here; %s", c.noTasks())
		return
	case !ok || obj.Kind != QueryObject:
		c.failf(a.At, "unknown query topology %s: declare it with topologies.Query, or mirror it from another module",
			o.Name)
		return
	case obj.Inputs >= 0 && obj.Inputs != len(a.Args):
		c.failf(a.At, "%v", arityError("query "+o.Name, obj.Inputs, len(a.Args)))
		return
	case len(outs) > 1:
		c.reject(a.At, errcode.TooManyOutputs.Errorf("a query returns one value, but Out binds %d", len(outs)))
		return
	}
	c.prog.async = true
	c.add(&nQuery{a.At, obj, args, c.prog.newPoint(a.At, atLeastOne(outs))})
	c.traceOuts(a)
}

func buildResult(n *nResult) step {
	x := build(n.x)
	return func(f *frame) error {
		v, err := x(f)
		if err == nil && value.KindOf(v) == value.KindNone {
			err = fmt.Errorf("a query must return a data value, but got %s", value.Describe(v))
		}
		if err == nil {
			err = value.CheckPortable(v)
		}
		if err == nil {
			err = f.x.host.Result(n.at, v)
		}
		return failAt(n.at, err)
	}
}

func buildQuery(n *nQuery, k step) step {
	return buildAway(n.at, n.args, n.site, k, func(f *frame, vs []any, m *Message) error {
		return f.x.host.InvokeQuery(n.at, n.object, vs, m)
	})
}

// TempState holds one task's value of a temporary PState (a Temp).
type TempState struct{ v any }

// Select implements State.
func (s *TempState) Select(p *path.Compiled, e *path.Env, visit func(v any) error) error {
	return p.Select(e, s.v, visit)
}

// SelectOne implements State.
func (s *TempState) SelectOne(p *path.Compiled, e *path.Env) (any, error) { return p.Get(e, s.v) }

// Transform implements State.
func (s *TempState) Transform(p *path.Compiled, e *path.Env) error {
	v, err := p.Transform(e, s.v)
	if err == nil {
		s.v = v
	}
	return err
}

// Clear implements State.
func (s *TempState) Clear(*path.Env) error {
	s.v = nil
	return nil
}

var _ State = (*TempState)(nil)
