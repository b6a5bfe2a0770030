package dataflow

// A partitioner to a mirror chooses the partition that later selects and appends use. The planner may repartition rows
// between any two statements, which would lose that choice. This file prevents that by grouping the partitioner and
// those later statements into a single statement.

// groupMirrorHops wraps each partitioner to a mirror in a Do, together with the selects and appends
// that depend on it.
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

// mirrorTarget returns the mirrored module that s partitions to, or "" if s is not such a partitioner.
func (r *rowsOf) mirrorTarget(s Stmt) string {
	a, _ := s.(*Call)
	o, ok := opOf(a).(PartitionOp)
	if !ok {
		return ""
	}
	of, _ := r.c.names.Object(o.Of + o.PState)
	return of.Mirror
}

// usesPartition reports whether s reads from or appends to the current partition of one of module's
// mirrors.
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
	of, _ := r.c.names.Object(name)
	return of.Mirror == module && !of.Global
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
