package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// migrationRecords holds what later versions and releases must know to continue the declared migrations as they began.
type migrationRecords struct {
	// Originals holds the result of recordtype.Migration.TakesOriginal, by object and parameter. The records that justify
	// it disappear as the migration runs.
	Originals map[string]bool `json:"originals,omitempty"`
	// Results holds the forms that a migration has produced in earlier versions, by object and ID.
	Results map[string][]*recordtype.Catalog `json:"results,omitempty"`
	// RoutesUnconverted holds depot.Definition.RoutesUnconverted, by depot.
	RoutesUnconverted map[string]bool `json:"routes_unconverted,omitempty"`
	// Past holds the latest maxPastMigrations that each object no longer declares, oldest first.
	Past map[string][]migrationName `json:"past,omitempty"`
	// Before holds the encoded shape that each object had before its unfinished migration.
	Before map[string][]byte `json:"before,omitempty"`
}

func (n *numbers) hasMigration(object, id string) bool {
	ofDepot, _ := n.shapes[object].Get("migration")
	return ofDepot == any(id) || pstate.HasMigration(n.shapes[object], id)
}

// begunIn returns the metadata of the latest version that has run a migration, or nil if the migration is new. A worker
// that restarts repeats its update, so only its own store shows that.
func (u *evolution) begunIn(object, id string) *numbers {
	for _, n := range []*numbers{u.old.local, u.old} {
		if n != nil && n.hasMigration(object, id) {
			return n
		}
	}
	return nil
}

// continueMigrations applies the migrationRecords to the new version, and extends them.
func (u *evolution) continueMigrations() {
	u.num.types.migrationRecords = migrationRecords{
		Originals: map[string]bool{}, Results: map[string][]*recordtype.Catalog{}, RoutesUnconverted: map[string]bool{},
	}
	u.recordPastMigrations()
	u.recordShapesBefore()
	for _, p := range u.prog.PStates {
		if p.Mirror == nil {
			p.ReplaceMigrations(func(m *recordtype.Migration) *recordtype.Migration { return u.restricted(p.Name, m) })
		}
	}
	for _, d := range u.prog.Depots {
		m := d.Migration
		if m == nil {
			continue
		}
		// v0.5.0 and earlier stored no declarations.
		if n := u.begunIn(d.Name, m.ID); n != nil && (n.declared == nil || n.types.RoutesUnconverted[d.Name]) {
			d.RoutesUnconverted, u.num.types.RoutesUnconverted[d.Name] = true, true
		}
		if next := u.restricted(d.Name, m.Records); next != m.Records {
			m.Records, m.Fn = next, next.Restrict(m.Fn)
		}
	}
}

// restricted returns a migration that skips the records of its result type that it must not convert. m may be nil.
func (u *evolution) restricted(object string, m *recordtype.Migration) *recordtype.Migration {
	if m == nil || m.Takes() == "" {
		return m
	}
	old := cmp.Or(u.old.types.Omitted[object], u.old.types.Catalog, &recordtype.Catalog{})
	parameter, id := object+" "+m.Takes(), object+" "+m.ID()
	begun := u.begunIn(object, m.ID())
	original, decided := cmp.Or(begun, u.old).types.Originals[parameter]
	if !decided && (begun == nil || begun.declared != nil) { // until v0.5.0, no parameter was an original
		original = m.TakesOriginal(object, u.old.types.held[object], old, u.catalog)
	}
	u.num.types.Originals[parameter] = original

	var results []*recordtype.Catalog
	_, sameParameter := u.old.types.Originals[parameter]
	if u.old.hasMigration(object, m.ID()) && (sameParameter || u.old.declared == nil) {
		results = slices.Clone(u.old.types.Results[id])
		if was := m.Result(old); was != nil && !was.Equal(m.Result(u.catalog)) && !slices.ContainsFunc(results, was.Equal) {
			results = append(results, was)
		}
		u.num.types.Results[id] = results
	}
	if !original && results == nil {
		return m
	}
	return m.With(original, results)
}

// checkMigrations returns the refusals of migrations that would not visit all rows. A worker does not check this,
// because an earlier release may have accepted its version.
func (u *evolution) checkMigrations() (ineffective, abandoning error) {
	for _, object := range slices.Sorted(maps.Keys(u.evolved)) {
		e := u.evolved[object]
		// A migration that has failed cannot finish, and another one may be the only way back.
		failed := u.old.progress.Failed[u.old.objects[object]]
		if _, missed := u.old.types.Missed[object]; missed {
			continue
		}
		if !failed {
			ineffective = pstate.Join(ineffective, pstate.Join(e.Ineffective...))
		}
		for _, id := range e.Abandoned {
			const effect = "the new function would receive both converted and unconverted values"
			change := "unfinished migration " + id
			switch {
			case slices.Contains(u.m.Confirmed[object], change):
				u.note(ActionConfirm, object, false, fmt.Sprintf("replaces the unfinished migration %q", id))
			case failed:
				u.note(ActionWarn, object, false, fmt.Sprintf("replaces the failed migration %q, so %s", id, effect))
			default:
				abandoning = pstate.Join(abandoning, &UpdateError{
					Object: object, Was: fmt.Sprintf("being migrated (migration %q)", id),
					Do: fmt.Sprintf("the migration has not finished, and a new ID would abandon it, so %s. Wait until it is "+
						"done, or keep its ID to fix its function. If the new function handles both, add "+
						"setup.ConfirmTypeChange(%q, %q)", effect, object, change),
				})
			}
		}
	}
	return ineffective, abandoning
}

// checkMigratedMaps warns of the Maps that a struct would misread, unless a sample shows that their depot's migration
// converts them.
func (u *evolution) checkMigratedMaps(sample depotSampler) {
	records := func(partitions map[int][]any) []any { return slices.Concat(slices.Collect(maps.Values(partitions))...) }
	for i := range u.prog.Depots {
		d := &u.prog.Depots[i]
		if len(u.report.expected[d.Name]) == 0 {
			continue
		}
		stored, err := sample(d, sampledRecords)
		before := records(stored)
		converted, err := u.migratedSample(d, func(*task.Depot, int) (map[int][]any, error) { return stored, err })
		var unresolved []recordtype.Problem
		for _, p := range u.report.expected[d.Name] {
			if err != nil || !slices.ContainsFunc(before, p.Affects) || slices.ContainsFunc(records(converted), p.Affects) {
				unresolved = append(unresolved, p.Problem)
			}
		}
		unresolved = slices.CompactFunc(unresolved, func(a, b recordtype.Problem) bool { return a.Change == b.Change })
		u.findings = appendErrors(u.findings, ActionWarn, updateErrors(d.Name, unresolved))
	}
}

// awaitMigrations waits while the migrations of a module make progress.
func (c *Cluster) awaitMigrations(ctx context.Context, module string, old *numbers) {
	const interval, maxIdlePolls = 10 * time.Millisecond, 300
	var last []Migrating
	for idle := 0; idle < maxIdlePolls; idle++ {
		all, _ := c.pendingMigrations(ctx, module, old) // after an error, the update finds them unfinished
		if !slices.ContainsFunc(all, func(m Migrating) bool { return m.Done < m.Tasks && m.Err == "" }) {
			return
		}
		if !slices.Equal(all, last) {
			last, idle = all, 0
		}
		if c.sched.RealTime() { // a simulation runs during each poll
			time.Sleep(interval)
		}
	}
}
