package browse

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// An Object is a depot or a PState.
type Object struct {
	Name             string
	Partitions       int
	IsDepot, Private bool
	Schema           *pstate.Schema // nil if it is unknown
	// Keyed is set if each partition is a map. Clients choose the partition by a key's hash if Hashed is set.
	Keyed, Hashed bool
}

// SchemaAt returns the schema of the value under some keys, or nil if it is unknown.
func (o Object) SchemaAt(keys []any) *pstate.Schema {
	s := o.Schema
	for _, key := range keys {
		s = pstate.Child(s, key)
	}
	return s
}

// MayHaveKey reports whether a client could find v among the top-level keys of a PState.
func (o Object) MayHaveKey(v any) bool {
	return o.Keyed && !o.Private && allows(keyClass(o, Place{}), value.KindOf(v))
}

// ObjectsOf returns a module's depots and PStates, except for mirrors and tick depots, which store no data.
func ObjectsOf(p *task.Program) (all []Object) {
	for _, d := range p.Depots {
		if d.Mirror == nil && d.Every == 0 {
			all = append(all, Object{Name: d.Name, Partitions: p.Partitions(d.Global), IsDepot: true})
		}
	}
	for _, s := range p.PStates {
		if s.Mirror == nil {
			all = append(all, Object{
				Name: s.Name, Partitions: p.Partitions(s.Global), Private: s.Private, Schema: s.Schema,
				Keyed:  s.Schema.Kind != pstate.ClassSchema || s.Schema.Class == value.KindMap,
				Hashed: !s.Routed && s.KeyPartitioner == nil,
			})
		}
	}
	return all
}

// SourcesOf returns the value of Reader.Sources for a module.
func SourcesOf(p *task.Program) map[string][]string {
	var topologies [][]task.Source
	for _, t := range p.Streams {
		topologies = append(topologies, t.Sources)
	}
	for _, t := range p.Microbatches {
		topologies = append(topologies, t.Sources)
	}
	depots := map[string][]string{}
	for _, s := range p.PStates {
		if s.Mirror != nil {
			continue
		}
		for _, source := range topologies[s.Owner] {
			if d := p.Depots[source.Depot]; d.Every == 0 && !slices.Contains(depots[s.Name], d.Name) {
				depots[s.Name] = append(depots[s.Name], d.Name)
			}
		}
	}
	return depots
}

// A Source reads the partitions of one module. Its methods are called concurrently.
type Source interface {
	Select(ctx context.Context, pstate string, partition int, p *path.Compiled) ([]any, error)
	// Locate returns the task that clients ask for a key of a PState that is not Hashed, or NoTask if that is unknown.
	Locate(ctx context.Context, pstate string, key any) (int, error)
	Offsets(ctx context.Context, depot string, partition int) (task.Offsets, error)
	Records(ctx context.Context, depot string, partition int, from, to int64) ([]Record, error)
	// RecordPage is like Records, but limited in size. It covers the offsets before next, and may omit dropped records.
	RecordPage(ctx context.Context, depot string, partition int, from, to int64) (_ []Record, next int64, _ error)
	Partitions(ctx context.Context, depot string) (int, error)
}

// OfModule returns a Reader for a running module.
func OfModule(c *engine.Router, p *task.Program, t *Timeouts) *Reader {
	return &Reader{Objects: ObjectsOf(p), Source: routerSource{c, p}, Timeouts: t}
}

// Unreachable returns a Reader for the same objects, none of whose tasks answers.
func (r *Reader) Unreachable() *Reader {
	return &Reader{Objects: r.Objects, Sources: r.Sources, Version: r.Version, Timeouts: &Timeouts{}}
}

type routerSource struct {
	c *engine.Router
	p *task.Program
}

func (s routerSource) Select(ctx context.Context, name string, n int, p *path.Compiled) ([]any, error) {
	return s.c.SelectOn(ctx, s.p.Name, name, n, p)
}

func (s routerSource) Locate(ctx context.Context, name string, key any) (int, error) {
	return s.c.TaskOfKey(ctx, s.p.Name, name, key)
}

func (s routerSource) Offsets(ctx context.Context, name string, n int) (task.Offsets, error) {
	module, name := s.resolve(name)
	return s.c.PartitionInfo(ctx, module, name, n)
}

func (s routerSource) Records(ctx context.Context, name string, n int, from, to int64) ([]Record, error) {
	module, name := s.resolve(name)
	return Records(ctx, s.c, module, name, n, from, to)
}

func (s routerSource) RecordPage(ctx context.Context, name string, n int, from, to int64) ([]Record, int64, error) {
	module, name := s.resolve(name)
	if from < to {
		page, err := s.c.DepotPage(ctx, module, name, n, from, to)
		if !errors.Is(err, task.ErrMigration) {
			records := make([]Record, len(page.Records))
			for i, r := range page.Records {
				records[i] = Record{Offset: r.Offset, Value: r.Value, Millis: r.Millis}
			}
			return records, page.Next, err
		}
	}
	const maxUnpaged = 50
	to = min(to, from+maxUnpaged)
	records, err := Records(ctx, s.c, module, name, n, from, to)
	return records, to, err
}

func (s routerSource) Partitions(ctx context.Context, name string) (int, error) {
	module, name := s.resolve(name)
	return s.c.DepotInfo(ctx, module, name)
}

// resolve returns the depot that stores the records of a depot or a mirror.
func (s routerSource) resolve(name string) (module, depot string) {
	for _, d := range s.p.Depots {
		if d.Name == name && d.Mirror != nil {
			return d.Mirror.Module, d.Mirror.Object
		}
	}
	return s.p.Name, name
}

// OfJournal returns a Reader for the state of a recorded module, which must not change during a read.
func OfJournal(m *journal.Module) *Reader {
	r := &Reader{Source: journalSource{m}}
	for _, name := range m.Objects() {
		o := Object{Name: name, Partitions: max(1, m.Tasks), IsDepot: m.Depots[name] != nil}
		if !o.IsDepot {
			isOther := func(v any) bool { return v != nil && value.KindOf(v) != value.KindMap }
			o.Keyed = !slices.ContainsFunc(slices.Collect(maps.Values(m.PStates[name].Tasks)), isOther)
			o.Hashed = slices.Contains(m.Hashed, any(name))
		}
		r.Objects = append(r.Objects, o)
	}
	return r
}

type journalSource struct{ *journal.Module }

func (s journalSource) Select(_ context.Context, name string, n int, p *path.Compiled) ([]any, error) {
	return selectFrom(s.PStates[name].Tasks[n], p)
}

func selectFrom(root any, p *path.Compiled) (results []any, err error) {
	err = p.Select(&path.Env{}, root, func(v any) error {
		results = append(results, v)
		return nil
	})
	return results, err
}

func (journalSource) Locate(context.Context, string, any) (int, error) { return NoTask, nil }

func (s journalSource) Partitions(context.Context, string) (int, error) { return s.Tasks, nil }

func (s journalSource) RecordPage(ctx context.Context, name string, n int, from, to int64) ([]Record, int64, error) {
	records, err := s.Records(ctx, name, n, from, to)
	return records, to, err
}

func (s journalSource) Offsets(_ context.Context, name string, n int) (o task.Offsets, err error) {
	if all := s.Depots[name].Records[n]; len(all) > 0 {
		o.Start, o.End = all[0].Offset, all[len(all)-1].Offset+1
	}
	return o, nil
}

func (s journalSource) Records(_ context.Context, name string, n int, from, to int64) (out []Record, err error) {
	all := s.Depots[name].Records[n]
	for offset := from; offset < to; offset++ {
		i, found := slices.BinarySearchFunc(all, offset, func(r journal.Record, o int64) int { return int(r.Offset - o) })
		out = append(out, Record{Offset: offset, Dropped: !found})
		if found {
			out[len(out)-1].Value = all[i].Value
		}
	}
	return out, nil
}
