package engine

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// handlers returns the record types whose branch of a SubSource has statements. known is false if body can also act on
// the record, which the given variable holds, outside of those branches.
func handlers(record string, body []dataflow.Stmt) (types []string, known bool) {
	for _, stmt := range flatten(body) {
		switch s := stmt.(type) {
		case *dataflow.SubSource:
			if s.Val != any(dataflow.Var(record)) || len(flatten(s.Default)) > 0 {
				return nil, false
			}
			for _, c := range s.Cases {
				if len(flatten(c.Body)) > 0 {
					types = append(types, c.Type)
				}
			}
		case *dataflow.Call: // an operation such as ops.Println handles nothing
			if _, builtIn := s.Op.(dataflow.Builtin); !builtIn || len(s.Outs) > 0 {
				return nil, false
			}
		default:
			return nil, false
		}
	}
	return types, true
}

// selectedTypes returns the types of the branches, if body starts with a SubSource on the given variable that has no
// Default. Otherwise it returns nil.
func selectedTypes(record string, body []dataflow.Stmt) (types []string) {
	if len(body) == 0 {
		return nil
	}
	if sub, ok := body[0].(*dataflow.SubSource); ok && !sub.HasDefault && sub.Val == any(dataflow.Var(record)) {
		for _, c := range sub.Cases {
			types = append(types, c.Type)
		}
	}
	return types
}

// microbatchTypes returns the types that a microbatch source selects. known is false unless every use of its fragment
// variable is an Invoke that a SubSource follows directly.
func microbatchTypes(fragment string, body []dataflow.Stmt) (types []string, known bool) {
	body = flatten(body)
	for i, stmt := range body {
		var selected []string
		known = true
		switch s := stmt.(type) {
		case *dataflow.Gen: // the planner may join the records with another source before it runs the SubSource
			known = false
		case *dataflow.Batch:
			selected, known = microbatchTypes(fragment, s.Body)
		case *dataflow.Call:
			if s.Op == (dataflow.Frag{Var: fragment}) && len(s.Outs) == 1 && len(s.Streams) == 0 {
				selected = selectedTypes(s.Outs[0].Var, body[i+1:])
			}
		}
		if selected == nil {
			dataflow.Inspect(stmt, func(part any) { known = known && part != fragment && part != dataflow.Var(fragment) })
		}
		if !known {
			return nil, false
		}
		types = append(types, selected...)
	}
	return types, true
}

// flatten replaces each Do with its statements.
func flatten(body []dataflow.Stmt) (flat []dataflow.Stmt) {
	for _, stmt := range body {
		if do, ok := stmt.(*dataflow.Do); ok {
			flat = append(flat, flatten(do.Body)...)
		} else {
			flat = append(flat, stmt)
		}
	}
	return flat
}
