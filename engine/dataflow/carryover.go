package dataflow

import "slices"

// CarriesOver reports whether a microbatch of this topology can leave work for the next one, as a fan-out in chunks
// does. That is the case if the topology reads a PState even without records, and a later statement writes that PState.
func (u *Unit) CarriesOver() bool { return u.carryOver.found }

// carryOver is the analysis behind Unit.CarriesOver. It visits the sources in the order in which they run.
type carryOver struct {
	handle string   // the variable that emits the records of the current source
	read   []string // the PStates that an empty microbatch has read so far
	found  bool
	// anchors records whether an empty microbatch reaches each anchor.
	anchors map[string]bool
}

func (c *carryOver) source(handle string, body []Stmt) {
	c.handle, c.anchors = handle, map[string]bool{}
	c.block(body, true)
}

// block visits statements. atStart reports whether an empty microbatch reaches their start, and the result whether it
// reaches their end.
func (c *carryOver) block(body []Stmt, atStart bool) bool {
	reached := atStart
	for _, s := range flattenDo(body) {
		switch s := s.(type) {
		case *Call:
			reached = c.call(s, reached)
		case *Gen:
			reached = atStart
		case *Anchor:
			c.anchors[s.Name] = reached
		case *Hook:
			reached = c.anchors[s.Name]
		case *Unify:
			reached = slices.ContainsFunc(s.Names, func(name string) bool { return c.anchors[name] })
		case *Branch:
			c.block(s.Body, reached || c.anchors[s.Name])
		case *Batch:
			c.block(s.Body, reached)
		case *GroupBy:
			c.block(s.Body, reached)
		case *Atomic:
			c.block(s.Body, reached)
		case *Loop:
			c.block(s.Body, reached)
		case *Local:
			c.block(s.Def.Body, reached)
		case *If:
			c.argument(s.Cond, reached)
			c.block(s.Then, reached)
			c.block(s.Else, reached)
		case *Cond:
			for _, k := range s.Cases {
				c.argument(k.Cond, reached)
				c.block(k.Body, reached)
			}
			c.block(s.Default, reached)
		case *SubSource:
			for _, k := range s.Cases {
				c.block(k.Body, reached)
			}
			c.block(s.Default, reached)
		}
	}
	return reached
}

func (c *carryOver) argument(arg any, reached bool) bool {
	switch a := arg.(type) {
	case *Call:
		return c.call(a, reached)
	case Var: // an operation that receives a PState may read and write it
		if len(a) > 0 && a[0] == '$' {
			c.reads(string(a), reached)
			c.writes(string(a))
		}
	}
	return reached
}

func (c *carryOver) call(call *Call, reached bool) bool {
	for _, a := range call.Args {
		reached = c.argument(a, reached)
	}
	switch o := call.Op.(type) {
	case Frag:
		return reached && o.Var != c.handle && IsFragmentVar(o.Var)
	case SubBatchOp:
		return c.block(o.Body, reached)
	case SelectOp:
		c.reads(o.PState, reached)
	case TransformOp:
		c.writes(o.PState)
	case ClearOp:
		c.writes(o.PState)
	}
	return reached
}

func (c *carryOver) reads(pstate string, reached bool) {
	if reached {
		c.read = append(c.read, pstate)
	}
}

func (c *carryOver) writes(pstate string) { c.found = c.found || slices.Contains(c.read, pstate) }
