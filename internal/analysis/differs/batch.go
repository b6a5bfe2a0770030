package differs

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// tail is the end of a branch in a batch.
type tail struct {
	at dataflow.Pos
	// subject describes the branch in a warning. It is "" if the branch has no statement.
	subject string
	// anchors name this point, and binds are the variables that the branch binds.
	anchors, binds []string
}

// branches finds the ends of a batch's branches. The compiler has already checked that the sources of Gen are joined.
type branches struct {
	tails      []tail
	attached   map[string]bool
	aggregated bool
}

// batch checks the body of a batch, and describes its output variables.
func (c *checker) batch(f flow, body []dataflow.Stmt, outs ...string) (results []fact) {
	f.joined = map[string]bool{}
	end := c.block(f, body)
	for _, name := range outs {
		results = append(results, c.variable(end, name, ""))
	}
	b := branches{attached: map[string]bool{}}
	b.follow(tail{}, body)
	for _, t := range b.tails {
		if t.subject != "" && !slices.ContainsFunc(t.anchors, func(name string) bool { return b.attached[name] }) &&
			!slices.ContainsFunc(t.binds, func(name string) bool { return f.joined[name] }) {
			c.warn(strayBranch, t.at, t.subject)
		}
	}
	return results
}

// follow returns the end of the current branch after body, and records the branches that body leaves.
func (b *branches) follow(end tail, body []dataflow.Stmt) tail {
	for _, s := range body {
		if b.aggregated = b.aggregated || startsAggregation(s); b.aggregated {
			break
		}
		switch s := s.(type) {
		case *dataflow.Do:
			end = b.follow(end, s.Body)
		case *dataflow.Anchor:
			end.anchors = append(end.anchors, s.Name)
		case *dataflow.Hook:
			b.attached[s.Name], b.tails, end = true, append(b.tails, end), tail{}
		case *dataflow.Branch:
			b.attached[s.Name] = true
			side := b.follow(tail{}, s.Body)
			b.tails = append(b.tails, side)
		case *dataflow.Unify:
			for _, name := range s.Names {
				b.attached[name] = true
			}
			b.tails, end = append(b.tails, end), tail{}
		default:
			end = tail{dataflow.PosOf(s), "The branch that ends here", nil, end.binds}
			end.include(s)
			if call, ok := s.(*dataflow.Call); ok {
				for _, out := range call.Streams {
					if out.Anchor != "" {
						b.tails = append(b.tails, tail{call.At, "The branch " + out.Anchor, []string{out.Anchor}, bound(out.Outs)})
					}
				}
				if len(call.Streams) > 0 && len(call.Outs) == 0 {
					end = tail{}
				}
			}
		}
	}
	return end
}

func startsAggregation(s dataflow.Stmt) bool {
	switch s := s.(type) {
	case *dataflow.GroupBy:
		return true
	case *dataflow.Call:
		switch s.Op.(type) {
		case dataflow.AggOp, dataflow.CompoundOp, dataflow.LimitOp:
			return true
		}
	}
	return false
}

func bound(binds []dataflow.Bind) (names []string) {
	for _, b := range binds {
		names = append(append(names, b.Var), bound(b.Elems)...)
		for _, k := range b.Keys {
			names = append(names, bound([]dataflow.Bind{k.Bind})...)
		}
	}
	return names
}

// include adds the anchors and variables that statements define, including those inside conditionals.
func (t *tail) include(body ...dataflow.Stmt) {
	for _, s := range body {
		var inner []dataflow.Stmt
		switch s := s.(type) {
		case *dataflow.Anchor:
			t.anchors = append(t.anchors, s.Name)
		case *dataflow.Call:
			t.binds = append(t.binds, bound(s.Outs)...)
		case *dataflow.Loop:
			t.binds = append(t.binds, bound(s.Outs)...)
		case *dataflow.Do:
			inner = s.Body
		case *dataflow.If:
			inner = slices.Concat(s.Then, s.Else)
		case *dataflow.Cond:
			for _, c := range s.Cases {
				inner = append(inner, c.Body...)
			}
			inner = append(inner, s.Default...)
		case *dataflow.SubSource:
			for _, c := range s.Cases {
				inner = append(inner, c.Body...)
			}
			inner = append(inner, s.Default...)
		}
		t.include(inner...)
	}
}
