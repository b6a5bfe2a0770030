package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// migrationRecords holds what later versions and releases must know to continue the declared migrations as they began.
type migrationRecords struct {
	// Originals holds the result of recordtype.Migration.TakesOriginal, by object and parameter. The records that justify
	// it disappear as the migration runs.
	Originals map[string]bool `json:"originals,omitempty"`
	// Results holds the forms that a migration has produced in earlier versions, by object and ID.
	Results map[string][]*recordtype.Catalog `json:"results,omitempty"`
	// Inputs holds the form that the result type of a migration had before it began, by object, ID and type.
	Inputs map[string]*recordtype.Catalog `json:"inputs,omitempty"`
	// RoutesUnconverted holds depot.Definition.RoutesUnconverted, by depot.
	RoutesUnconverted map[string]bool `json:"routes_unconverted,omitempty"`
	// TakesMap holds the result of recordtype.Migration.TakesMap, by object and ID. A migration has no entry while it
	// passes structs to a map parameter, because v0.12.0 or earlier began it.
	TakesMap map[string]bool `json:"takes_map,omitempty"`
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
	u.recordPastMigrations()
	u.recordShapesBefore()
	old, next := &u.old.types, &u.num.types
	next.Originals, next.Results, next.Inputs = dormant(u, old.Originals), dormant(u, old.Results), dormant(u, old.Inputs)
	next.TakesMap, next.RoutesUnconverted = dormant(u, old.TakesMap), map[string]bool{}
	for _, p := range u.prog.PStates {
		if p.Mirror == nil {
			p.ReplaceMigrations(func(m *recordtype.Migration) *recordtype.Migration {
				return u.restricted(p.Name, m).ForStored(u.input(p.Name, m), false)
			})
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
		if m.Records != nil {
			appended := u.restricted(d.Name, m.Records)
			m.Records = appended.ForStored(u.input(d.Name, m.Records), true)
			m.Fn, m.Stored = appended.Apply, m.Records.Apply
		}
	}
}

// dormant returns the records of the migrations that may return, because a launch omits their object or because their
// successor may be reverted.
func dormant[V any](u *evolution, records map[string]V) map[string]V {
	out := map[string]V{}
	for key, record := range records {
		object, _, _ := strings.Cut(key, " ")
		if u.old.shapes[object] != nil && !u.num.used[object] || u.num.types.Before[object] != nil {
			out[key] = record
		}
	}
	return out
}

// input records and returns a migration's entry in migrationRecords.Inputs. It is nil if an earlier release began the
// migration, or if the rows are a mix of converted and unconverted ones.
func (u *evolution) input(object string, m *recordtype.Migration) (input *recordtype.Catalog) {
	key := object + " " + m.ID() + " " + m.Produces()
	_, missed := u.old.types.Missed[object]
	if begun := u.begunIn(object, m.ID()); begun != nil {
		input = begun.types.Inputs[key]
	} else if !missed && u.evolved[object].Abandoned == nil {
		input = m.Result(cmp.Or(u.old.types.catalogOf(object), &recordtype.Catalog{}))
	}
	u.num.types.Inputs[key] = input
	return input
}

// restricted returns a migration that skips the records that it must not convert.
func (u *evolution) restricted(object string, m *recordtype.Migration) *recordtype.Migration {
	m = u.selectingMaps(object, m)
	if m.Takes() == "" {
		return m
	}
	old := cmp.Or(u.old.types.catalogOf(object), &recordtype.Catalog{})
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
	}
	u.num.types.Results[id] = results
	if !original && results == nil {
		return m
	}
	return m.With(original, results)
}

// checkMigrations notes the migrations that lose or mix data, and returns the refusals of those that would not visit
// all rows. A worker does not check this, because an earlier release may have accepted its version.
func (u *evolution) checkMigrations() (refused error) {
	for _, object := range slices.Sorted(maps.Keys(u.evolved)) {
		e := u.evolved[object]
		// A migration that has failed cannot finish, and another one may be the only way back.
		failed := u.old.progress.Failed[u.old.objects[object]]
		if _, missed := u.old.types.Missed[object]; missed {
			continue
		}
		if !failed {
			refused = pstate.Join(refused, pstate.Join(e.Ineffective...))
		}
		for _, key := range e.Dropped {
			u.checkDroppedKey(object, key)
		}
		for _, id := range e.Abandoned {
			state, advice := "unfinished", "Let the previous version run until Migrations reports that it is done. "
			if failed {
				state, advice = "failed", ""
			}
			advice += pstate.FailedMigrationAdvice(id, u.old.shapeBefore(object) != nil)
			visited := plural.Count(int(u.old.progress.Visited[u.old.objects[object]]), "row")
			w := u.confirmed.Warning(object, abandonedPrefix+id, fmt.Sprintf("replaces the %s migration %q. "+
				"The rows that it has not reached keep their old form, so the new function receives both converted and "+
				"unconverted values%s. %s", state, id, choose(u.old.outdated, "", " (it has passed "+visited+")"), advice))
			switch {
			case w.Action != ActionWarn:
			case failed && u.num.hasMigration(object, pstate.UndoID(id)): // an undo expects only converted values
				refused = pstate.Join(refused, &UpdateError{Object: object, Was: "being migrated", Do: "the undo " + w.Detail})
				continue
			case !slices.Contains(u.abandoned, object): // even after a failure: the running version may have a fix
				u.abandoned = append(u.abandoned, object)
			}
			u.note(w.refused())
		}
	}
	return refused
}

// checkDroppedKey refuses a migration whose parameter has no field for a fixed key. One that merely continues, with
// the same types, gets a warning.
func (u *evolution) checkDroppedKey(object, key string) {
	begins := generationOf(u.num.shapes[object]) > generationOf(u.old.shapes[object])
	edited := u.unfinished[object] && u.old.types.Catalog != nil && !u.old.types.Catalog.Equal(u.catalog)
	global, _ := u.num.shapes[object].Get("global")
	sample, _ := u.sampleOf(task.Sample{Object: object}, global == true) // after an error, it is incomplete
	w := u.confirmed.Warning(object, "key "+key, fmt.Sprintf("would lose the values of the key %q, because the struct "+
		"that its migration takes has no field with that key, and the PState has %s: add the field, or a tag `rama:\"KEY\"`",
		key, describeSize(sample)))
	w.KeepsData = isEmpty(sample)
	u.note(w.DamagesIf(!w.KeepsData && (begins || edited)))
}

// checkIdempotence refuses a new depot migration that changes its own result, because new records pass through it too.
func (u *evolution) checkIdempotence(c conversion) {
	i := slices.IndexFunc(u.prog.Depots, func(d task.Depot) bool { return d.Name == c.object })
	if i < 0 || !c.Begins || u.prog.Depots[i].Migration.Undoes {
		return
	}
	convert := u.prog.Depots[i].Migration.Fn
	once, _, _ := u.sampleRecords(&u.prog.Depots[i], spreadRecords) // after an error, there is nothing to test
	if t := tryOn(convert, once); t.Changed+t.Dropped > 0 {
		w := u.confirmed.Warning(c.object, "non-idempotent migration "+c.ID, fmt.Sprintf("has a migration %q that changes "+
			"%d of %s again after converting them. New records also pass through the function, so make it return those "+
			"that have the new form unchanged", c.ID, t.Changed+t.Dropped, plural.Count(len(once), "sampled record")))
		u.note(w.DamagesIf(true))
	}
}
