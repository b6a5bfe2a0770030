package mutate

import (
	"go/ast"
	"slices"
	"strings"
)

// blockFuncs lists the functions and methods whose arguments include dataflow statements.
var blockFuncs = strings.Fields(`.Source .SourceWith .Query .Else If Case Default On Loop RamaFn RamaOp LocalFn LocalOp
	Do Atomic Branch Batch SubBatch GroupBy Run`)

// writeFuncs lists the statements that change a PState or a depot.
var writeFuncs = strings.Fields("LocalTransform LocalClear DepotAppend .Into Compound aggs.Compound")

func isPartitioner(name string) bool {
	return !strings.HasPrefix(name, ".") && strings.HasSuffix(strings.TrimSuffix(name, "Of"), "Partition")
}

// dropStatements creates one mutant for each partitioner, write or filter in the block, by deleting that statement.
func (s *source) dropStatements(block *ast.CallExpr) {
	for _, stmt := range block.Args {
		operator := ""
		switch name := s.callee(stmt); {
		case isPartitioner(name):
			operator = "drop-partitioner"
		case slices.Contains(writeFuncs, name), name == "AckReturn":
			operator = "drop-write"
		case name == "Filter", name == "LocalSelect": // a LocalSelect without Out acts as a filter
			operator = "remove-guard"
		default:
			continue
		}
		to := stmt.End()
		if strings.HasPrefix(s.between(to, block.End()), ",") {
			to++
		}
		s.addMutant(operator, s.abbreviate(stmt), edit{from: stmt.Pos(), to: to})
	}
}

// access records whether a statement reads or writes the PStates of its task.
type access struct{ reads, writes bool }

// accessOf reports whether stmt reads or writes PStates before its first hop. The second result is true if stmt
// contains a hop.
func (s *source) accessOf(stmt ast.Node) (a access, hops bool) {
	ast.Inspect(stmt, func(n ast.Node) bool {
		name := s.callee(n)
		if hops = hops || isPartitioner(name) || name == "Select"; !hops {
			a.reads = a.reads || name == "LocalSelect"
			a.writes = a.writes || slices.Contains(writeFuncs, name)
		}
		return !hops
	})
	return a, hops
}

// insertHops creates mutants in which two PState accesses are no longer atomic. It separates the accesses with a hop to
// the same task.
//
// In a microbatch topology, it separates only a read from a later write. Two writes would stay atomic there, because a
// microbatch commits them together.
func (s *source) insertHops(block *ast.CallExpr) {
	var before access
	var previous ast.Expr
	for _, stmt := range block.Args {
		a, hops := s.accessOf(stmt)
		splits := before.reads && a.writes || before.writes && a != access{} && !s.inMicrobatch()
		if splits {
			s.addMutant("insert-hop", "before "+s.abbreviate(stmt), edit{
				from: stmt.Pos(), to: stmt.Pos(), relatedPos: previous.Pos(),
				replacement: s.ramaPrefix + "DirectPartition(taskops.CurrentTaskID()), ",
				imports:     `; import taskops "` + ramaPath + `/ops"`,
			})
		}
		if a != (access{}) {
			before, previous = access{before.reads || a.reads, before.writes || a.writes}, stmt
		}
		if hops {
			before = access{}
		}
	}
}

// inMicrobatch reports whether the current syntax node is inside a Source call that binds a microbatch variable, such
// as "%orders".
func (s *source) inMicrobatch() bool {
	return slices.ContainsFunc(s.stack, func(n ast.Node) bool {
		if !strings.HasPrefix(s.callee(n), ".Source") {
			return false
		}
		args := n.(*ast.CallExpr).Args
		return len(args) > 1 && strings.HasPrefix(s.code(args[1]), `"%`)
	})
}
