package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// declarations describes the parts of a module that do not shape its data, so that an update can list their changes. It
// is stored with the metadata, so changing one of its strings makes the next update report a difference.
type declarations struct {
	// Of holds the properties of each declaration, by its name in a plan.
	Of map[string]properties `json:"of"`
	// Repartitioned holds the depots whose records were placed by more than one partitioner.
	Repartitioned map[string]bool `json:"repartitioned,omitempty"`
}

// properties maps the name of a property to its value. The name is "" if the declaration has only one.
type properties map[string]string

const (
	partitionerProperty    = "partitioner"
	keyPartitionerProperty = "key partitioner"
	migrationProperty      = "migration"
	// anyFunction is the value, or the argument, of a property that is a function and cannot be compared.
	anyFunction = "a function"
	none        = "none"
)

func choose(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

// declaredInProgram describes what a compiled program contains.
func declaredInProgram(p *task.Program) map[string]properties {
	of := map[string]properties{}
	mirror := func(name string, m task.Mirror) {
		of["mirror "+name] = properties{"": m.Object + " of module " + m.Module}
	}
	for _, d := range p.Depots {
		switch {
		case d.Mirror != nil:
			mirror(d.Name, *d.Mirror)
		case d.Every > 0:
			of[d.Name] = properties{"tick interval": d.Every.String()}
		case d.Disallow:
			of[d.Name] = properties{partitionerProperty: "Disallow"}
		case d.By == "HashBy" || d.By == "PartitionBy":
			of[d.Name] = properties{partitionerProperty: d.By + "(" + anyFunction + ")"}
		default:
			of[d.Name] = properties{partitionerProperty: d.By}
		}
	}
	for _, s := range p.PStates {
		if s.Mirror != nil {
			mirror(s.Name, *s.Mirror)
			continue
		}
		of[s.Name] = properties{
			"owner":                topologyName(p, s.Owner),
			"visibility":           choose(s.Private, "private", "public"),
			keyPartitionerProperty: choose(s.KeyPartitioner != nil, anyFunction, none),
		}
	}
	for _, m := range p.QueryMirrors {
		mirror(m.Name, m.Mirror)
	}
	for _, q := range p.Queries {
		of["query "+q.Name] = properties{"number of arguments": fmt.Sprint(q.Program.Inputs())}
	}
	return of
}

// declare describes a module. p is its compiled form.
func declare(m *Module, p *task.Program) *declarations {
	out := &declarations{Of: declaredInProgram(p), Repartitioned: map[string]bool{}}
	of := out.Of
	for _, d := range m.Depots {
		if op, ok := d.PartitionOrigin.(dataflow.Builtin); ok && d.By == "HashBy" {
			of[d.Name][partitionerProperty] = "HashBy(ops." + op.Name + ")"
		}
		of[d.Name][migrationProperty] = none
		if d.Migration != nil {
			of[d.Name][migrationProperty] = fmt.Sprintf("%q", d.Migration.ID)
		}
	}
	for _, s := range p.PStates {
		if s.Mirror == nil {
			of[s.Name]["initial value"] = valueText(s.Initial)
		}
	}
	eachSource(p, func(topology, _ int, s *task.Source) {
		of[sourceName(p, topology, s)] = properties{
			"StartFrom":    startText(s.Start),
			"Retry":        [...]string{"Individual", "AllAfter", "NoRetry"}[s.Retry],
			"AckReturnAgg": choose(s.AckAgg != nil, anyFunction, none),
		}
	})
	for _, g := range m.Globals {
		of["task global "+g.Name] = properties{"OnTick period": choose(g.Tick != nil, g.Every.String(), none)}
	}
	for _, o := range m.Options {
		of[OptionObject(o.Target, o.Name)] = properties{"": fmt.Sprint(o.Value)}
	}
	for _, name := range m.Secrets {
		of["secret "+name] = properties{}
	}
	return out
}

// OptionObject returns the Change.Object of a dynamic option.
func OptionObject(target, name string) string {
	return "option " + name + choose(target == "", "", " of "+target)
}

// topologyName returns the name that a stream or microbatch topology has in the metadata and in a plan.
func topologyName(p *task.Program, i int) string {
	return choose(i < len(p.Streams), "topology ", "microbatch ") + p.Topology(i).Name
}

func sourceName(p *task.Program, topology int, s *task.Source) string {
	return topologyName(p, topology) + " source " + p.Depots[s.Depot].Name + choose(s.ID == "", "", " id "+s.ID)
}

// eachSource visits the sources of all topologies. n is the index of s within its topology.
func eachSource(p *task.Program, visit func(topology, n int, s *task.Source)) {
	for i, t := range p.Streams {
		for n := range t.Sources {
			visit(i, n, &t.Sources[n])
		}
	}
	for i, t := range p.Microbatches {
		for n := range t.Sources {
			visit(len(p.Streams)+i, n, &t.Sources[n])
		}
	}
}

func startText(s task.Start) string {
	switch s.From {
	case task.FromBeginning:
		return "Beginning"
	case task.FromRecordsAgo:
		return fmt.Sprint(s.N, " records ago")
	case task.FromMillisAgo:
		return fmt.Sprint(time.Duration(s.N)*time.Millisecond, " ago")
	case task.FromAfter:
		return "after " + time.UnixMilli(s.N).UTC().Format(time.RFC3339Nano)
	}
	return "End"
}

// valueText prints a value. A long value is shortened, and identified by a hash.
func valueText(v any) string {
	text := value.String(v)
	if brief := value.Brief(v); brief != text {
		return fmt.Sprintf("%s (hash %x)", brief, xxhash.Sum64String(text))
	}
	return text
}

// inherit keeps the history of the depots, and the descriptions of the stored objects that a launch omits.
func (d *declarations) inherit(old *declarations, num *numbers) {
	if old == nil {
		return
	}
	maps.Copy(d.Repartitioned, old.Repartitioned)
	for name, was := range old.Of {
		if _, stored := num.objects[name]; stored && isObject(name) && d.Of[name] == nil {
			d.Of[name] = was
		} else if now := d.Of[name][partitionerProperty]; now != was[partitionerProperty] && now != "" {
			d.Repartitioned[name] = true
		}
	}
}

// declarationChanges lists the differences between the declarations of two versions. It omits the depots, PStates and
// topologies that are added or deleted, because evolution.changes lists them.
func (u *evolution) declarationChanges() (out []Change) {
	old, now := u.old.declared, u.num.declared
	if old == nil {
		return []Change{u.confirmed.Unverified("module "+u.m.Name, "earlier release", "last ran on a release that did not "+
			"describe its partitioners, tick intervals, owners, privacy, mirrors, sources, options, initial values, task "+
			"globals and secrets, so these cannot be compared")}
	}
	names := slices.AppendSeq(slices.Collect(maps.Keys(old.Of)), maps.Keys(now.Of))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		was, is := old.Of[name], now.Of[name]
		topology, _, isSource := strings.Cut(name, " source *")
		_, existed := u.old.objects[topology]
		switch {
		case was != nil && is != nil:
			out = append(out, propertyChanges(name, was, is)...)
		case isObject(name), strings.HasPrefix(name, "query "), isSource && !(existed && u.num.used[topology]):
		case is == nil:
			out = append(out, Change{Action: ActionDelete, Object: name, Detail: was[""]})
		default:
			out = append(out, Change{Action: ActionAdd, Object: name, Detail: is[""]})
		}
	}
	return out
}

func propertyChanges(object string, was, now properties) (out []Change) {
	for _, p := range slices.Sorted(maps.Keys(now)) {
		// A migration that starts has a line of its own.
		if cmp.Or(was[p], now[p]) == now[p] || p == migrationProperty && now[p] != none {
			continue
		}
		detail := strings.TrimSpace(p+" "+was[p]) + " becomes " + now[p]
		if p == "StartFrom" {
			detail += ", which has no effect, because the source has already started"
		}
		out = append(out, Change{Action: ActionChange, Object: object, Detail: detail})
	}
	return out
}
