package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
)

// This file checks what a migration does to the Maps and the structs of an object that may hold both.

// checkMigratedMaps reports the Maps that a struct would misread, unless a sample shows that their migration converts
// them.
func (u *evolution) checkMigratedMaps(c conversion) {
	var unresolved []recordtype.Problem
	for _, p := range u.report.expected[c.object] {
		if p.Node != c.Node {
			continue
		}
		sample, _ := u.inputOf(c) // after an error, the problem stays unresolved
		affected := slices.DeleteFunc(sample.Values, func(v any) bool { return !p.Affects(v) })
		outcomes := convertAll(c.Convert, affected)
		remains := slices.ContainsFunc(outcomes, func(o outcome) bool { return o.err == nil && p.Affects(o.after) })
		if remains || len(affected) == 0 || len(outcomes) < len(affected) {
			p.Damages = p.Damages && remains
			unresolved = append(unresolved, p.Problem)
		}
	}
	unresolved = slices.CompactFunc(unresolved, func(a, b recordtype.Problem) bool { return a.Change == b.Change })
	u.findings = append(u.findings, doubts(c.object, unresolved)...)
}

// skippedStructs and a migration's ID form the name of the confirmation that a map parameter is not meant for structs.
const skippedStructs = "skipped structs of migration "

// selectingMaps records the parameter of a migration in migrationRecords.TakesMap. It returns the migration unchanged,
// unless an earlier release has begun to pass structs to its map parameter.
func (u *evolution) selectingMaps(object string, m *recordtype.Migration) *recordtype.Migration {
	key, name := object+" "+m.ID(), skippedStructs+m.ID()
	if begun := u.begunIn(object, m.ID()); begun != nil && m.TakesMap() {
		if _, recorded := begun.types.TakesMap[key]; !recorded && !slices.Contains(u.m.Confirmed[object], name) {
			return m.WithStructs(recordtype.Confirmation(object, name))
		}
	}
	u.num.types.TakesMap[key] = m.TakesMap()
	return m
}

// checkSkippedStructs refuses a new map parameter that may be meant for the stored structs too.
func (u *evolution) checkSkippedStructs(c conversion, m *recordtype.Migration) {
	key := c.object + " " + m.ID()
	stored := map[string]bool{}
	for f := range u.old.types.held[c.object] {
		if f.Node == c.Node && f.Role == recordtype.Value && !f.OfMap() {
			stored[f.Record.Short()] = true
		}
	}
	isNew := u.num.types.TakesMap[key] && (c.Begins || !u.old.types.TakesMap[key])
	if len(stored) == 0 || !isNew || slices.Contains(u.abandoned, c.object) { // the awaited migration may remove them
		return
	}
	names := strings.Join(slices.Sorted(maps.Keys(stored)), ", ")
	sample, _ := u.inputOf(c) // after an error, it is incomplete
	skipped := slices.DeleteFunc(slices.Clone(sample.Values), func(v any) bool { return !m.HasStructForMap(v) })
	var seen recordtype.Tracker
	for _, v := range sample.Values {
		seen.Note(0, recordtype.Value, v)
	}
	seen.Drain(func(f recordtype.Fact) { delete(stored, f.Record.Short()) })
	// The facts do not show whether a struct is a whole value, or lies inside a Map that the function receives.
	insideMaps := len(skipped) == 0 && len(stored) == 0
	unaffected := sample.Complete && tryOn(m.WithStructs(key).Apply, skipped).Unchanged == len(skipped)
	if !c.Nested && (insideMaps || unaffected) {
		return
	}
	amount := choose(len(skipped) == 0, "", fmt.Sprintf(", %d of %s", len(skipped), describeSample(sample)))
	w := u.confirmed.Warning(c.object, skippedStructs+m.ID(), fmt.Sprintf("would keep its structs (%s) unconverted%s, "+
		"because the function of migration %q takes a map, which selects only Maps. If it is meant for the structs too, "+
		"write any in place of the map; they then arrive as *Record. If it is meant only for Maps, skipping them is right",
		names, amount, m.ID()))
	u.note(w.refused())
}
