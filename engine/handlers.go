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
