package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// program says how the statements of a run depend on each other.
type program struct {
	statements map[string]*statement
	paths      []returnedPath
}

// statement describes the dataflow at one position. The expansions of a macro share one statement.
type statement struct {
	// uses are the variables that it reads.
	uses []string
	// after has the statements that can run before it, and the conditionals around it.
	after map[string]bool
	// target is the PState or depot that it writes, or ack.
	target string
	// computes is set if it has an operation or a navigator that does more than look up a value.
	computes bool
	// body has the positions of the statements in the functions that it calls.
	body []string
	// branches is set if its path can treat values in different ways, so that not all of them meet the same functions.
	branches bool
	// isPartitioner is set for HashPartition and the like.
	isPartitioner bool
}

// ack is the target of an AckReturn.
const ack = "ack"

func (c *Code) program() program {
	p := program{map[string]*statement{}, c.paths}
	for _, body := range c.bodies {
		walker{p, map[string][]string{}, map[*dataflow.Def]bool{}}.block(body, nil)
	}
	return p
}

// at returns the statement at a position. It is empty for a source's binding, and for code that was not observed.
func (p program) at(position string) *statement {
	if s := p.statements[position]; s != nil {
		return s
	}
	return &statement{}
}

// walker indexes the statements of one source or query.
type walker struct {
	program
	anchors map[string][]string
	entered map[*dataflow.Def]bool
}

// block indexes statements that follow those in before, and returns the ones that precede its end.
func (w walker) block(body []dataflow.Stmt, before []string) []string {
	for _, s := range body {
		outer := slices.Clip(before)
		// A clause decides whether its body runs, but not whether the statements after it do.
		clause := func(body []dataflow.Stmt, conditions ...string) {
			for _, at := range w.block(body, slices.Concat(outer, conditions)) {
				if !slices.Contains(conditions, at) && !slices.Contains(before, at) {
					before = append(slices.Clip(before), at)
				}
			}
		}
		switch s := s.(type) {
		case *dataflow.Call:
			before = w.call(s, outer)
		case *dataflow.If:
			at := w.add(s.At, outer, s.Cond)
			clause(s.Then, at)
			clause(s.Else, at)
		case *dataflow.Cond:
			tests := []string{w.add(s.At, outer), w.add(s.DefaultAt, outer)}
			for _, c := range s.Cases {
				tests = append(tests, w.add(c.At, outer, c.Cond))
			}
			for _, c := range s.Cases {
				clause(c.Body, tests...)
			}
			clause(s.Default, tests...)
		case *dataflow.SubSource:
			at := w.add(s.At, outer, s.Val)
			for _, c := range s.Cases {
				clause(c.Body, at, w.add(c.At, outer, s.Val))
			}
			clause(s.Default, at)
		case *dataflow.Loop:
			before = w.block(s.Body, append(outer, w.add(s.At, outer, s.Inits)))
			w.at(string(s.At)).body = before[min(len(outer)+1, len(before)):]
		case *dataflow.ShadowIf:
			before = append(outer, w.add(s.At, outer, s.Var, s.Pred, s.Val))
		case *dataflow.Local:
			w.block(s.Def.Body, outer)
		case *dataflow.Do:
			before = w.block(s.Body, outer)
		case *dataflow.Atomic:
			before = w.block(s.Body, outer)
		case *dataflow.Batch:
			end := w.block(s.Body, outer)
			if savesRows(s) { // otherwise, the statements after it do not depend on its rows
				before = end
			}
		case *dataflow.GroupBy:
			before = w.block(s.Body, append(outer, w.add(s.At, outer, s.Keys)))
		case *dataflow.Anchor:
			w.anchors[s.Name] = outer
		case *dataflow.Hook:
			before = w.anchors[s.Name]
		case *dataflow.Branch:
			w.block(s.Body, w.anchors[s.Name])
		case *dataflow.Unify:
			for _, name := range s.Names {
				before = slices.Concat(before, w.anchors[name])
			}
			slices.Sort(before)
			before = slices.Compact(before)
		}
	}
	return before
}

// savesRows reports whether a Batch has a temporary PState as an output, as Materialize does.
func savesRows(b *dataflow.Batch) (saves bool) {
	dataflow.Inspect(b.Body, func(part any) {
		if c, ok := part.(*dataflow.Call); ok && len(c.Outs) == 1 && strings.HasPrefix(c.Outs[0].Var, "$$") {
			saves = true
		}
	})
	return saves
}

func (w walker) call(c *dataflow.Call, before []string) []string {
	var body []dataflow.Stmt
	var operation any = c.Op
	target := ""
	switch op := c.Op.(type) {
	case dataflow.TransformOp:
		target = op.PState
	case dataflow.AppendOp:
		target = op.Depot
	case dataflow.AckReturnOp:
		target = ack
	case dataflow.SubBatchOp:
		body, operation = op.Body, op.Vars
	case *dataflow.Def:
		operation = nil
		if !w.entered[op] { // it may be recursive
			body, w.entered[op] = op.Body, true
		}
	}
	inside := w.block(body, before)
	at := w.add(c.At, inside, operation, c.Args)
	s := w.statements[at]
	s.target = cmp.Or(target, s.target)
	_, s.isPartitioner = c.Op.(dataflow.PartitionOp)
	if len(inside) > len(before) {
		s.body = inside[len(before):]
	}
	after := append(slices.Clip(inside), at)
	for _, stream := range c.Streams {
		w.anchors[stream.Anchor] = after
	}
	return after
}

// lookups are the navigators that only follow keys or store a value.
var lookups = []string{"Key", "Must", "NilToVal", "Stay", "All", "TermVal", "NoneElem", "AfterElem"}

// add indexes the statement with some pieces of syntax, and returns its position.
func (w walker) add(position dataflow.Pos, before []string, syntax ...any) string {
	at := string(position)
	if w.statements[at] == nil {
		w.statements[at] = &statement{after: map[string]bool{}}
	}
	s := w.statements[at]
	for _, other := range before {
		s.after[other] = true
	}
	isLogic := func(n path.Nav) bool { return !slices.Contains(lookups, n.Name) }
	dataflow.Inspect(syntax, func(part any) {
		if _, isCompound := part.(dataflow.CompoundOp); isCompound {
			s.branches = true
		}
		switch part := part.(type) {
		case dataflow.Var, string:
			s.branches = s.branches || path.DefOf(fmt.Sprint(part)).Has(path.Forks)
			if name := fmt.Sprint(part); strings.HasPrefix(name, "*") && !slices.Contains(s.uses, name) {
				s.uses = append(s.uses, name)
			}
		case *dataflow.Call, *dataflow.GoFunc, dataflow.Builtin, dataflow.AggOp, dataflow.LimitOp, dataflow.CompoundOp,
			dataflow.MakeOp:
			s.computes = true
		case dataflow.SelectOp:
			s.computes = s.computes || slices.ContainsFunc(part.Path, isLogic)
		case dataflow.TransformOp:
			s.computes = s.computes || slices.ContainsFunc(part.Path, isLogic)
		}
	})
	return at
}
