package dataflow

// This file keeps a mirror partitioner in a Batch together with the statements that depend on it. A mirror partitioner
// chooses which partition of another module to access. That choice would be lost if the planner moved the rows before
// the access.

// groupMirrorHops wraps each mirror partitioner and its dependent statements in a single Do, so that the planner cannot
// separate them.
func (r *rowsOf) groupMirrorHops(ss []Stmt) []Stmt {
	var out []Stmt
	for i := 0; i < len(ss); i++ {
		module := r.mirrorTarget(ss[i])
		end := i
		for j := i + 1; module != "" && j < len(ss) && isRowLocal(ss[j]); j++ {
			if r.usesPartition(ss[j], module) {
				end = j
			}
		}
		if end == i {
			out = append(out, ss[i])
			continue
		}
		out = append(out, &Do{Body: ss[i : end+1]})
		i = end
	}
	return out
}

// mirrorTarget recognizes a partitioner that targets a mirror, which is a depot or PState of another module. It returns
// that module's name, or "" if s is any other statement.
func (r *rowsOf) mirrorTarget(s Stmt) string {
	a, _ := s.(*Call)
	o, ok := opOf(a).(PartitionOp)
	if !ok {
		return ""
	}
	obj, _ := r.c.names.Object(o.Of + o.PState)
	return obj.Mirror
}

// usesPartition reports whether s relies on an earlier partitioner to choose a partition of the given module. Appends
// and local selects do, unless their target is global and so has only one partition.
func (r *rowsOf) usesPartition(s Stmt, module string) bool {
	name := ""
	switch o := s.(*Call).Op.(type) {
	case SelectOp:
		if !o.Hop {
			name = o.PState
		}
	case AppendOp:
		name = o.Depot
	}
	obj, _ := r.c.names.Object(name)
	return obj.Mirror == module && !obj.Global
}

// isRowLocal reports whether s processes a single row without moving it to another task.
func isRowLocal(s Stmt) bool {
	a, _ := s.(*Call)
	if a == nil || len(a.Streams) > 0 {
		return false
	}
	switch a.Op.(type) {
	case PartitionOp, AggOp, CompoundOp, LimitOp, TransformOp, SubBatchOp, MaterializeOp, Frag:
		return false
	}
	return true
}
