package batch

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// aggregate joins all branches and feeds their rows to the aggregators. Later statements see only
// the aggregators' results.
func (b *body) aggregate(aggs []*Stmt) {
	if b.agg != nil {
		b.allowedAfterAgg(aggs[0])
		return
	}
	b.reactivate(neededBy(aggs, nil))
	br := b.joinAll(aggs[0])
	for _, a := range aggs {
		for _, v := range a.Binds {
			if !b.isBound(v) {
				b.unboundReasons[v] = "it is the result of " + a.Text + ", and a Batch can aggregate only once; " +
					"move everything up to and including " + a.Text +
					" into SubBatch(Vars(...), ...) and aggregate its output"
			}
		}
	}
	for _, a := range aggs {
		b.resolveVars(a, union(a.Keys, a.Needs))
	}
	last := len(br.pendingHops) - 1
	hopIsLast := last >= 0 && br.pendingHops[last].hop == b.finalHop
	keys, byGroupKeys := b.aggregationKeys(aggs, hopIsLast)
	total := b.addBuffer(&Buffer{Kind: Total, Tables: groupIntoTables(aggs)})
	if !byGroupKeys {
		total.Final = b.finalHop
	}
	colocated := b.singleTask || byGroupKeys && br.partitionedBy != nil && isSubset(br.partitionedBy, keys)
	switch {
	case !colocated && allCombine(aggs) && (byGroupKeys || hopIsLast && !b.finalHop.Local):
		var hop *Stmt
		if !byGroupKeys {
			hop, br.pendingHops = b.finalHop, br.pendingHops[:last]
		}
		b.dropOverriddenHops(br)
		b.twoPhase(br, total, hop, keys)
	case byGroupKeys && !colocated:
		b.dropOverriddenHops(br)
		br.end = b.addNode(&Node{Kind: Go, Vars: keys, From: []*Node{br.end}, inScope: br.end.inScope})
		b.collect(br.end, total)
	default:
		if byGroupKeys {
			b.dropOverriddenHops(br)
		}
		b.flushHops(br)
		b.collect(br.end, total)
	}
	b.continueFromTotal(br, total, aggs)
	if byGroupKeys {
		b.current.partitionedBy = keys
		if colocated {
			b.current.partitionedBy = br.partitionedBy
		}
	}
}

// dropOverriddenHops drops the partitioners in br.pendingHops. They would be wasted, because the caller is about to
// repartition the rows.
//
// Broadcasts (AllPartition) are kept and added to the graph. They duplicate rows, so dropping them would change the
// result.
func (b *body) dropOverriddenHops(br *branch) {
	br.pendingHops = slices.DeleteFunc(br.pendingHops, func(w pendingHop) bool { return w.hop.Reach != All })
	b.flushHops(br)
}

// aggregationKeys decides how rows get to the task that aggregates them. If byGroupKeys is true, the rows are hashed by
// the returned GroupBy keys. Otherwise they go wherever the block's last partitioner sends them.
//
// hopIsLast is true if that partitioner comes directly before the aggregators.
func (b *body) aggregationKeys(aggs []*Stmt, hopIsLast bool) (keys []string, byGroupKeys bool) {
	if b.singleTask {
		return nil, false
	}
	var group, other, multiRow *Stmt
	for _, a := range aggs {
		if a.Kind == GroupBy {
			group = a
		} else if other == nil {
			other = a
		}
		if a.Kind != GroupBy && !a.Rows {
			continue
		}
		if multiRow != nil {
			b.errorf(a, "%s and %s both emit multiple rows, and a Batch allows only one such aggregator: put each aggregator "+
				"in its own SubBatch. The outer Batch then joins the two results on the variables that they "+
				"share", a.Text, multiRow.Text)
		}
		multiRow = a
	}
	switch {
	case group != nil && b.finalHop != nil && b.finalHop.colocates(group.Keys, b.outer, hopIsLast):
		return nil, false
	case group == nil && b.finalHop != nil:
		return nil, false
	case other == nil:
		return group.Keys, true
	case b.finalHop != nil:
		b.errorf(group, "%s sends the rows of a group to different tasks, so %s would emit that group more than once: use "+
			"HashPartition(%q) before the aggregators", b.finalHop.Text, group.Text, strings.Join(group.Keys, " "))
	case len(other.Keys) == 1:
		b.reject(other, errcode.NoPartitioner.Errorf(
			"%s needs a partitioner before it: add HashPartition(%q) to send each row to the task that owns its key",
			other.Text, other.Keys[0]))
	default:
		b.reject(other, errcode.NoPartitioner.Errorf(
			"%s needs a partitioner between the last input and the aggregators: add GlobalPartition() for a single result "+
				"over all rows, or HashPartition(...) for one result per task", other.Text))
	}
	return nil, false
}

// colocates reports whether the partitioner s sends all rows with equal keys to the same task.
//
// A broadcast qualifies only if it is the last statement before the aggregators (hopIsLast), because a later statement
// could emit different rows on each task.
func (s *Stmt) colocates(keys, outer []string, hopIsLast bool) bool {
	return s.Reach == One || s.Reach == All && hopIsLast || s.Reach == Some && isSubset(without(s.Needs, outer), keys)
}

// allCombine reports whether all of the aggregators support two-phase aggregation, in which partial states are computed
// separately and then merged.
func allCombine(aggs []*Stmt) bool {
	return !slices.ContainsFunc(aggs, func(a *Stmt) bool { return !a.Combines || a.Local })
}

// groupIntoTables assigns each aggregator to a Table. Aggregators with the same keys share a Table.
func groupIntoTables(aggs []*Stmt) []Table {
	var ts []Table
	for _, a := range aggs {
		i := slices.IndexFunc(ts, func(t Table) bool {
			return a.Kind == Agg && t.Aggs[0].Kind == Agg && slices.Equal(t.Keys, a.Keys)
		})
		if i < 0 {
			ts = append(ts, Table{Keys: a.Keys})
			i = len(ts) - 1
		}
		ts[i].Aggs = append(ts[i].Aggs, a)
	}
	return ts
}

// collect feeds the output rows of the given node into every table of buf.
func (b *body) collect(end *Node, buf *Buffer) {
	for i, t := range buf.Tables {
		b.addNode(&Node{Kind: Put, Buffer: buf, Side: i, Vars: t.needs(), From: []*Node{end}})
	}
}

// twoPhase plans an aggregation in which each task first aggregates its own rows. These partial results are then routed
// by the partitioner (hop), or by a hash of keys if hop is nil, and merged.
//
// The first phase also groups by the routing variables, to keep rows for different tasks apart.
func (b *body) twoPhase(br *branch, total *Buffer, hop *Stmt, keys []string) {
	for i, t := range total.Tables {
		if hop != nil {
			keys = without(hop.Needs, b.outer)
		}
		part := b.addBuffer(&Buffer{Kind: Partial, Tables: []Table{{Keys: union(keys, t.Keys), Aggs: t.Aggs}}})
		part.rows.inScope = union(part.Tables[0].Keys, []string{Parts})
		b.collect(br.end, part)
		to := &Node{Kind: Go, Vars: keys, From: []*Node{part.rows}, inScope: part.rows.inScope}
		if hop != nil {
			to.Kind, to.Stmt, to.Vars = Do, hop, nil
		}
		b.addNode(&Node{Kind: Put, Buffer: total, Side: i, Vars: union(t.Keys, []string{Parts}),
			From: []*Node{b.addNode(to)}})
	}
}

// continueFromTotal replaces all branches with a single one that reads an aggregation's results. Later statements
// therefore see only those results, not the original rows.
func (b *body) continueFromTotal(br *branch, total *Buffer, aggs []*Stmt) {
	b.agg = aggs[0]
	out := &branch{place: place{end: total.rows}}
	// Drop the old branches before calling b.bind, so that the aggregators can reuse the names of those branches'
	// nullable (**) variables.
	b.branches, b.inactive = nil, nil
	var inScope []string
	for _, a := range aggs {
		if a.Kind == GroupBy {
			inScope = union(inScope, without(a.Keys, b.outer))
		}
		inScope = b.bind(a, out, inScope, a.Binds)
	}
	out.optional, b.nullableDelayed = false, nil
	total.rows.inScope = inScope
	for _, v := range without(br.end.inScope, inScope) {
		b.unboundReasons[v] = "after " + b.agg.Text + ", only aggregator results and GroupBy keys are in scope"
	}
	if br.partitionedBy != nil && isSubset(br.partitionedBy, inScope) {
		out.partitionedBy = br.partitionedBy
	}
	b.branches, b.current, b.start, b.places = []*branch{out}, out, total.rows, map[string]place{}
}
