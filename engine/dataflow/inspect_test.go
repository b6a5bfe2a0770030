package dataflow

import "testing"

func TestInspectVisitsPointerOperations(t *testing.T) {
	for _, op := range []Callee{EmitOp{}, &GoFunc{}, &GoOp{}, &Def{}} {
		visited := false
		Inspect(&Call{Op: op}, func(part any) {
			_, isOperation := part.(Callee)
			visited = visited || isOperation
		})
		if !visited {
			t.Errorf("Inspect skips %T", op)
		}
	}
}
