package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/lineage"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file describes a module to package lineage, and turns the findings into refusals and warnings.

func (n *numbers) identify(name string) lineage.Object {
	return lineage.Object{Name: name, ID: fmt.Sprint(n.objects[name])}
}

// findFeeds sets u.depots and u.feeds.
func (u *evolution) findFeeds(peer peers) {
	for _, d := range u.prog.Depots {
		o := u.num.identify(d.Name)
		if m := d.Mirror; m != nil {
			o = lineage.Object{Name: m.Object, Module: m.Module}
			if p, err := peer(m.Module); err == nil { // the compiler has just found it
				o.ID = fmt.Sprint(p.ID)
			}
		}
		u.depots = append(u.depots, o)
	}
	topologies := slices.Concat(u.m.Streams, u.m.Microbatches)
	eachSource(u.prog, func(topology, n int, s *task.Source) {
		written := writtenNames(topologies[topology].Sources[n].Body)
		add := func(name string, target lineage.Object) {
			if written[name] && u.prog.Depots[s.Depot].Every == 0 {
				link := lineage.Link{Depot: u.depots[s.Depot], Target: target}
				u.feeds = append(u.feeds, lineage.Feed{Link: link, Source: s.Object})
			}
		}
		for _, p := range u.prog.PStates {
			if p.Mirror == nil && p.Owner == topology {
				add(p.Name, u.num.identify(p.Name))
			}
		}
		for i, d := range u.prog.Depots {
			add(d.Name, u.depots[i])
		}
	})
}

// writtenNames returns the depots and PStates that statements may write to.
func writtenNames(body []dataflow.Stmt) map[string]bool {
	names := map[string]bool{}
	dataflow.Inspect(body, func(part any) {
		switch part := part.(type) {
		case dataflow.TransformOp:
			names[part.PState] = true
		case dataflow.ClearOp:
			names[part.PState] = true
		case dataflow.AppendOp:
			names[part.Depot] = true
		case dataflow.Var:
			if strings.HasPrefix(string(part), "$$") { // an argument of an operation
				names[string(part)] = true
			}
		}
	})
	return names
}

// oldHistory returns the history of the stored data. Data of v0.6.0 and earlier has none, so it then assumes that the
// existing targets of the new version have received the same depots from the beginning.
func (u *evolution) oldHistory() *lineage.History {
	if u.old.history != nil {
		return u.old.history
	}
	h := &lineage.History{}
	for _, f := range u.feeds {
		if f.Target.Module == "" && u.old.shapes[f.Target.Name] == nil {
			continue
		}
		owner := ""
		if u.old.declared != nil {
			owner = u.old.declared.Of[f.Target.Name]["owner"]
		}
		moved := owner != "" && owner != u.num.declared.Of[f.Target.Name]["owner"]
		for _, name := range u.old.names() {
			topology, depot, _ := strings.Cut(name, " source ")
			reads := depot == f.Depot.Name || strings.HasPrefix(depot, f.Depot.Name+" id ")
			if f.Depot.Module != "" {
				reads = strings.HasSuffix(depot, f.Depot.Name+" of module "+f.Depot.ID)
			}
			source := u.old.objects[name]
			preceded := moved || f.Source >= u.old.next && !u.num.used[name]
			if reads && (owner == "" || owner == topology) && (source == f.Source || preceded) {
				h.Feeds = append(h.Feeds, lineage.Feed{Link: f.Link, Source: source, Bound: lineage.AtMost})
			}
		}
	}
	return h
}

// updateData implements lineage.Data.
type updateData struct {
	*storedProgress
	u *evolution
	// mirrored holds the offsets of other modules' depots. ask supplies the missing ones, unless it is nil.
	mirrored map[lineage.Object][]task.Offsets
	ask      *Router
	// running is set if the old version continues after the plan, and stale if it has done so.
	running, stale bool
	// assumed is set by assumeProgress, and launch for a launch on a data directory.
	assumed, launch bool
}

// Declares implements lineage.Data.
func (d *updateData) Declares(o lineage.Object) bool { return o.Module != "" || d.u.num.used[o.Name] }

// Stale implements lineage.Data.
func (d *updateData) Stale() bool { return d.stale }

// data describes the data for u. mirrored is task.Env.Offsets, or nil.
func (u *evolution) data(mirrored map[int][]task.Offsets, ask *Router) *updateData {
	d := &updateData{storedProgress: &u.old.progress, u: u, mirrored: map[lineage.Object][]task.Offsets{}, ask: ask}
	for i, offsets := range mirrored {
		d.mirrored[u.depots[i]] = offsets
	}
	return d
}

func (d *updateData) offsets(depot lineage.Object) map[int]task.Offsets {
	if depot.Module == "" {
		if object, ok := d.u.old.objects[depot.Name]; ok && d.u.old.identify(depot.Name) == depot {
			return d.Depots[object]
		}
		return nil
	}
	if _, ok := d.mirrored[depot]; !ok && d.ask != nil {
		// The module of a removed mirror may no longer exist.
		d.mirrored[depot], _ = askOldVersion(func(ctx context.Context) ([]task.Offsets, error) {
			if p, err := d.ask.program(depot.Module); err != nil || fmt.Sprint(p.ID) != depot.ID {
				return nil, err
			}
			return d.ask.offsetsOf(ctx, depot.Module, depot.Name)
		})
	}
	return maps.Collect(slices.All(d.mirrored[depot]))
}

// Appended implements lineage.Data.
func (d *updateData) Appended(depot lineage.Object) lineage.Records {
	out := lineage.Records{}
	for partition, at := range d.offsets(depot) {
		out[partition] = []topology.Span{{To: at.End}}
	}
	return out
}

// Keeps implements lineage.Data.
func (d *updateData) Keeps(o lineage.Object) bool {
	return o.Module != "" || d.u.num.shapes[o.Name] != nil && d.u.num.identify(o.Name) == o
}

// Start implements lineage.Data.
func (d *updateData) Start(f lineage.Feed) (out lineage.Start) {
	var source *task.Source
	eachSource(d.u.prog, func(_, _ int, s *task.Source) {
		if s.Object == f.Source {
			source = s
		}
	})
	isNew, limit := f.Source >= d.u.old.next, d.u.prog.Depots[source.Depot].Options.MaxEntries
	out.Rebuilds = isNew && source.Start.From == task.FromBeginning
	out.Ignored = !isNew && source.Start.From == task.FromBeginning && isPState(f.Target.Name) &&
		d.u.old.shapes[f.Target.Name] == nil
	skipped := lineage.Records{}
	for partition, at := range d.offsets(f.Depot) {
		first := at.Start
		switch from := source.Start.From; {
		case !isNew:
		case from == task.FromEnd:
			first = at.End
		case from == task.FromRecordsAgo:
			first = max(first, at.End-source.Start.N)
		case from != task.FromBeginning:
			out.Inexact = true
		case limit > 0 && f.Depot.Module == "":
			first = max(first, at.End-limit)
		}
		skipped[partition] = []topology.Span{{To: first}}
	}
	out.Skipped = skipped.Union(d.Passed(f.Source))
	return out
}

// record sets the history of the new version.
func (u *evolution) record(data *updateData) *lineage.Update {
	update := u.oldHistory().Update(u.feeds, data)
	// A worker that restarts has already recorded where its mirrors began.
	if local := u.old.local; local != nil && local.history != nil {
		for i, f := range update.Next.Feeds {
			if j := slices.IndexFunc(local.history.Feeds, f.Same); j >= 0 && f.Depot.Module != "" {
				update.Next.Feeds[i] = local.history.Feeds[j]
			}
		}
	}
	num := *u.num // a ProgramCache shares it
	num.history, u.num = &update.Next, &num
	return update
}

// findingTexts holds the message for each kind of finding. The arguments are the records and their depot.
var findingTexts = map[lineage.Kind]string{
	lineage.Repeated: "would receive %s of %s again, so a record can count twice: keep the previous topology " +
		"and source, or rebuild the data in a PState that has a new name",
	lineage.Dropped: "would miss %s of %s that its previous source has not processed: if that source still " +
		"exists, keep it, or stop its input until it has no backlog. Otherwise, rebuild the data under a new name",
	lineage.Trimmed: "would miss %s of %s, because the depot is trimmed: keep the existing data and migrate it, if you " +
		"need those records",
	lineage.Recreated: "would miss %s of an earlier depot %s, which was deleted: keep the existing data and migrate it, " +
		"if you need those records",
	lineage.Replaced: "would miss %s of %s that the omitted or deleted data reflects: to include them, declare it " +
		"in a new topology that has StartFrom: Beginning",
	lineage.Resumed: "would miss %s of %s, because StartFrom: Beginning has no effect on a source that has already " +
		"started: to include them, declare it in a new topology",
}

// checkFeeds records the history, and sets u.overlapsAndGaps.
func (u *evolution) checkFeeds(data *updateData) {
	update := u.record(data)
	u.overlapsAndGaps = nil
	for _, f := range update.Findings() {
		u.overlapsAndGaps = append(u.overlapsAndGaps, u.feedChange(f, data))
	}
}

// recordsOf is part of the Change.Name of each finding.
const recordsOf = " records of "

// MiscountsRecords reports whether c is about records that a kept object would miss or receive twice.
func (c Change) MiscountsRecords() bool { return c.Damage && strings.Contains(c.Name, recordsOf) }

// feedChange returns the refusal or the warning for a finding.
func (u *evolution) feedChange(f lineage.Finding, data *updateData) Change {
	// The count is one of offsets, and a migration may have left tombstones at some of them. The migrations of a
	// mirrored or deleted depot are unknown.
	shape := u.num.shapes[f.Depot.Name]
	if f.Depot.Module != "" || f.Kind == lineage.Recreated || generationOf(shape) > 0 || shape.Has("migration") ||
		u.num.types.Past[f.Depot.Name] != nil {
		f.Bound |= lineage.AtMost
	}
	records := f.Bound.String() + plural.Count(f.Count, "record")
	note := choose(data.running, ". The count can change until the running version stops", "")
	if data.assumed {
		records, note = "an unknown number of records", ""
	}
	detail := fmt.Sprintf(findingTexts[f.Kind], records, f.Depot) + note
	name := choose(f.Kind == lineage.Repeated, "repeated", "missed") + recordsOf + f.Depot.String()
	w := u.confirmed.OneTimeWarning(f.Target.String(), name, detail)
	switch f.Kind {
	case lineage.Resumed:
		w.KeepsData = true
	case lineage.Trimmed, lineage.Recreated: // an incomplete rebuild loses data only if it replaces the original
		w.KeepsData = !u.removesTargetOf(f.Depot)
	}
	return w.DamagesIf(!w.KeepsData)
}

// removesTargetOf reports whether the new version lacks an object that has received the records of a depot.
func (u *evolution) removesTargetOf(depot lineage.Object) bool {
	return slices.ContainsFunc(u.oldHistory().Links(), func(l lineage.Link) bool {
		return l.Depot.String() == depot.String() && l.Target.Module == "" && u.old.shapes[l.Target.Name] != nil &&
			!u.num.used[l.Target.Name]
	})
}

// assumeProgress replaces offsets that are outdated or missing, as they are for a module that is down. It assumes that
// every depot has records and that no source has a backlog, so that an update that would repeat or miss them still
// gets its refusal.
func (d *updateData) assumeProgress() {
	depots := map[int]map[int]task.Offsets{}
	for name, object := range d.u.old.objects {
		if strings.HasPrefix(name, "*") {
			depots[object] = map[int]task.Offsets{}
			maps.Copy(depots[object], d.Depots[object])
			first := depots[object][0]
			first.End++ // one more record stands for all that the metadata lacks
			depots[object][0] = first
		}
	}
	d.Depots, d.Sources, d.assumed = depots, map[int]map[int]task.Position{}, true
	for _, f := range d.u.oldHistory().Feeds {
		d.Sources[f.Source] = map[int]task.Position{}
		for partition, all := range d.Appended(f.Depot) {
			d.Sources[f.Source][partition] = task.Position{Passed: all}
		}
	}
}
