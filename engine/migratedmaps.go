package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A rowSampler returns the values of some rows that one structure of a PState has on a task.
type rowSampler func(ctx context.Context, p *task.PState, node, task int) ([]any, error)

// storedRows is storedSampler for PStates.
func (c *Cluster) storedRows(prog *task.Program) rowSampler {
	return func(_ context.Context, p *task.PState, node, t int) (rows []any, err error) {
		sampleEnds(c.db, append(storage.ObjectPrefix(prog.ID, t, storage.SpaceRows, p.Object), byte(node)), prog.Tasks,
			func(_, row []byte) {
				v, _ := value.Decode(row) // nil after an error
				rows = append(rows, v)
			})
		return rows, nil
	}
}

// remoteRows is remoteSampler for PStates.
func (c *Router) remoteRows(module string) rowSampler {
	return func(ctx context.Context, p *task.PState, node, t int) ([]any, error) {
		page, err := c.PStatePage(ctx, module, p.Name, t, nil)
		return p.MigratedRows(node, page.Entries), err
	}
}

// checkMigratedMaps warns of the Maps that a struct would misread, unless a sample shows that their migration converts
// them.
func (u *evolution) checkMigratedMaps(records depotSampler, rows rowSampler) {
	check := func(object string, convert func(node int, v any) (any, error), sample func(node int) ([]any, error)) {
		var unresolved []recordtype.Problem
		for _, p := range u.report.expected[object] {
			values, _ := sample(p.Node) // after an error, the problem stays unresolved
			values = slices.DeleteFunc(values, func(v any) bool { return !p.Affects(v) })
			resolved, _ := askOldVersion(func(ctx context.Context) (bool, error) { // the function may hang
				return len(values) > 0 && !slices.ContainsFunc(values[:min(len(values), sampledRecords)], func(v any) bool {
					out, err := convert(p.Node, v)
					return ctx.Err() != nil || err == nil && p.Affects(out)
				}), nil
			})
			if !resolved {
				unresolved = append(unresolved, p.Problem)
			}
		}
		unresolved = slices.CompactFunc(unresolved, func(a, b recordtype.Problem) bool { return a.Change == b.Change })
		u.findings = appendErrors(u.findings, ActionWarn, updateErrors(object, unresolved))
	}
	for _, d := range u.prog.Depots {
		check(d.Name, func(_ int, v any) (any, error) { return d.Migration.Stored(v) }, func(int) (all []any, err error) {
			partitions, err := records(&d, sampledRecords)
			for _, t := range slices.Sorted(maps.Keys(partitions)) {
				all = append(all, partitions[t]...)
			}
			return all, err
		})
	}
	for _, p := range u.prog.PStates {
		check(p.Name, p.Convert, func(node int) ([]any, error) {
			return askOldVersion(func(ctx context.Context) (all []any, err error) {
				for t := 0; t < u.prog.Partitions(p.Global) && len(all) < sampleRows && err == nil; t++ {
					var some []any
					some, err = rows(ctx, &p, node, t)
					all = append(all, some...)
				}
				return all, err
			})
		})
	}
}
