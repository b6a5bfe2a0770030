package batch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// The tests write blocks in a small language, with one statement per line:
//
//	*k *v = rows([a 1] [b 2])          a source with these rows
//	Gen()                              other statements have their DSL names too
//	*w = plus(*v *v)                   an operation of ops, below
//	*n = Count()                       an aggregator of aggs, below
//	GroupBy(*k) *n = Count(), *s = Sum(*v)
//	*a *b = SubBatch(*x *y) {          its statements follow, up to }
//	Branch(<a>) {
//
// Numbers are Longs, and all other literals are strings.

// ops holds the test operations, each of which returns the rows to emit. An operation receives its arguments, the
// current task and the number of tasks.
var ops = map[string]func(args []any, at, n int) [][]any{
	"inc":  func(a []any, _, _ int) [][]any { return [][]any{{a[0].(int64) + 1}} },
	"plus": func(a []any, _, _ int) [][]any { return [][]any{{a[0].(int64) + a[1].(int64)}} },
	"pair": func(a []any, _, _ int) [][]any { return [][]any{{value.NewList(a...)}} },
	// or0 replaces nil with 0.
	"or0": func(a []any, _, _ int) [][]any {
		if a[0] == nil {
			return [][]any{{int64(0)}}
		}
		return [][]any{a}
	},
	"isNil": func(a []any, _, _ int) [][]any { return emitIf(a[0] == nil) },
	"odd":   func(a []any, _, _ int) [][]any { return emitIf(a[0].(int64)%2 != 0) },
	"small": func(a []any, _, _ int) [][]any { return emitIf(a[0].(int64) < 3) },
	"twice": func(a []any, _, _ int) [][]any { return [][]any{{a[0]}, {a[0].(int64) + 10}} },
	// The "stored" operation imitates a read of partitioned data. It returns key*10 on the task that owns the key, and
	// -1 on any other task.
	"stored": func(a []any, at, n int) [][]any {
		if value.TaskOf(a[0], n) != at {
			return [][]any{{int64(-1)}}
		}
		return [][]any{{a[0].(int64) * 10}}
	},
	"five": func([]any, int, int) [][]any { return [][]any{{int64(5)}} },
	"task": func(_ []any, at, _ int) [][]any { return [][]any{{int64(at)}} },
	"see":  func([]any, int, int) [][]any { return [][]any{{}} },
}

func emitIf(ok bool) [][]any {
	if ok {
		return [][]any{{}}
	}
	return nil
}

// hops maps the name of each partitioner to its Reach, which says how it distributes rows across tasks.
var hops = map[string]Reach{
	"HashPartition": Some, "GlobalPartition": One, "AllPartition": All, "ShufflePartition": Any,
}

// fold is a simple Aggregator for tests.
type fold struct {
	combiner      bool
	start         any
	step, combine func(a, b any) (any, error)
	finish        func(a any) any
}

func (f fold) Start(*path.Env) (any, error) { return f.start, nil }

func (f fold) Step(_ *path.Env, acc any, args []any) (any, error) {
	if len(args) == 0 {
		return f.step(acc, nil)
	}
	return f.step(acc, args[0])
}

func (f fold) Combine(_ *path.Env, a, b any) (any, error) { return f.combine(a, b) }

func (f fold) Finish(_ *path.Env, acc any) (any, error) {
	if f.finish == nil {
		return acc, nil
	}
	return f.finish(acc), nil
}

func plus(a, b any) (any, error) { return a.(int64) + b.(int64), nil }

func larger(a, b any) (any, error) {
	if a == nil || value.Compare(a, b) < 0 {
		return b, nil
	}
	return a, nil
}

var aggs = map[string]fold{
	"Count": {combiner: true, start: int64(0), combine: plus, step: func(a, _ any) (any, error) { return plus(a, int64(1)) }},
	"Sum":   {combiner: true, start: int64(0), combine: plus, step: plus},
	"Max":   {combiner: true, combine: larger, step: larger},
	// Bag collects all values into a sorted list.
	"Bag": {combiner: true, start: value.EmptyList,
		step: func(a, b any) (any, error) { return a.(*value.List).Append(b), nil },
		combine: func(a, b any) (any, error) {
			return a.(*value.List).Append(b.(*value.List).Elems()...), nil
		},
		finish: func(a any) any {
			return value.NewList(slices.SortedFunc(slices.Values(a.(*value.List).Elems()), value.Compare)...)
		}},
	// Squares is an accumulator: it cannot merge partial results.
	"Squares": {start: int64(0), step: func(a, b any) (any, error) {
		n, _ := b.(int64)
		return plus(a, n*n)
	}},
}

// ref holds what the tests need in order to run a statement, such as its rows or its operation. A Stmt lacks these
// details, because the planner does not use them.
type ref struct {
	rows [][]any
	op   string
	// calls are the aggregators of an Agg or GroupBy.
	calls []call
}

type call struct{ agg, arg, out string }

// program is a parsed test block. body is the planner's input, and refs holds the details needed to run each statement.
type program struct {
	body []*Stmt
	refs map[*Stmt]ref
}

func parse(text string) program {
	p := program{refs: map[*Stmt]ref{}}
	lines := strings.Split(strings.TrimSpace(text), "\n")
	p.body = p.stmts(&lines, "")
	return p
}

func (p program) stmts(lines *[]string, at string) []*Stmt {
	var out []*Stmt
	for n := 1; len(*lines) > 0; n++ {
		line := strings.TrimSpace((*lines)[0])
		*lines = (*lines)[1:]
		if line == "}" {
			break
		}
		s := p.stmt(line)
		s.At = fmt.Sprint(at, n)
		if strings.HasSuffix(line, "{") {
			s.Body = p.stmts(lines, s.At+".")
		}
		out = append(out, s)
	}
	return out
}

func (p program) stmt(line string) *Stmt {
	s := &Stmt{}
	rest := line
	if before, after, ok := strings.Cut(line, " = "); ok && !strings.Contains(before, "(") {
		s.Binds, rest = strings.Fields(before), after
	}
	name, args, _ := strings.Cut(rest, "(")
	args, tail, _ := strings.Cut(args, ")")
	vars := strings.Fields(args)
	r := ref{op: name}
	s.Text = name
	reach, hop := hops[name]
	agg, isAgg := aggs[name]
	switch {
	case name == "rows":
		s.Kind = Source
		r.rows = parseRows(rest[len("rows(") : len(rest)-1])
	case name == "Gen":
		s.Kind = Gen
	case name == "SubBatch":
		s.Kind, s.Outs = Source, vars
	case hop:
		s.Kind, s.Reach, s.Needs = Hop, reach, vars
		if name == "HashPartition" && len(vars) == 1 {
			s.By = vars[0]
		}
	case isAgg:
		s.Kind, s.Needs, s.Combines = Agg, vars, agg.combiner
		r.calls = []call{{name, strings.Join(vars, ""), s.Binds[0]}}
	case name == "GroupBy":
		s.Kind, s.Keys, s.Combines = GroupBy, vars, true
		for _, part := range strings.Split(tail, ",") {
			a := p.stmt(strings.TrimSpace(part))
			r.calls = append(r.calls, p.refs[a].calls...)
			s.Binds, s.Needs = append(s.Binds, a.Binds...), union(s.Needs, a.Needs)
			s.Combines = s.Combines && a.Combines
		}
	case slices.Contains([]string{"Anchor", "Hook", "Branch", "Unify"}, name):
		s.Kind = map[string]Kind{"Anchor": Anchor, "Hook": Hook, "Branch": Branch, "Unify": Unify}[name]
		s.Places = vars
	default:
		if ops[name] == nil {
			panic("there is no " + line)
		}
		s.Needs, s.Local = vars, name == "stored" || name == "task"
	}
	p.refs[s] = r
	return s
}

func parseRows(text string) [][]any {
	var rows [][]any
	for _, r := range strings.Split(text, "[") {
		if r = strings.TrimRight(r, "] "); r == "" {
			continue
		}
		var row []any
		for _, f := range strings.Fields(r) {
			v, err := value.Parse(f)
			if err != nil {
				v = f
			}
			row = append(row, v)
		}
		rows = append(rows, row)
	}
	return rows
}

// row maps each variable of a block to its value.
type row map[string]any

func (r row) vals(vars []string) []any {
	out := make([]any, len(vars))
	for i, v := range vars {
		out[i] = r[v]
	}
	return out
}

func (r row) with(vars []string, vals []any) row {
	out := row{}
	for k, v := range r {
		out[k] = v
	}
	for i, v := range vars {
		out[v] = vals[i]
	}
	return out
}

// formatValues formats the arguments of a see() statement.
func formatValues(vals []any) string {
	var out []string
	for _, v := range vals {
		out = append(out, value.String(v))
	}
	return strings.Join(out, " ")
}

func sortedTexts(all []string) []string {
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return all
}
