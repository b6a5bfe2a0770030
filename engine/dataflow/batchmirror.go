package dataflow

// This file handles mirror partitioners in a Batch. A mirror partitioner chooses a partition of another module, for use
// by the selects and appends that follow. Repartitioning the rows would lose that choice. The partitioner, selects and
// appends are therefore wrapped in one statement, which the planner cannot split.

// groupMirrorHops wraps each mirror partitioner in a Do statement. The Do also contains the following select and append
// statements that use the chosen partition.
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

// mirrorTarget checks whether s is a partitioner that selects a partition of a mirror (another module's depot or
// PState). If so, it returns the name of that other module. Otherwise it returns "".
func (r *rowsOf) mirrorTarget(s Stmt) string {
	a, _ := s.(*Call)
	o, ok := opOf(a).(PartitionOp)
	if !ok {
		return ""
	}
	obj, _ := r.c.names.Object(o.Of + o.PState)
	return obj.Mirror
}

// usesPartition reports whether s accesses a partition of the given mirrored module that an earlier partitioner must
// choose. Two statements do so: an append to one of the module's depots, and a local select on one of its PStates. The
// result is false if that depot or PState is global.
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
