package review

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

type callKind int

const (
	launchCall callKind = iota
	updateCall
	optionCall
	appendCall
	tickCall
	selectCall
	queryCall
)

// object identifies a depot, a PState or a query.
type object struct{ module, name string }

// isNamed reports whether name is the object's name, alone or after its module.
func (o object) isNamed(name string) bool { return name == o.name || name == o.module+"/"+o.name }

// call is one step of a trace: a call that Main made, or a tick.
type call struct {
	kind callKind
	object
	// id and copy seed the call's random values. copy is 0 for Main's own calls.
	id, copy int
	// position, if not 0, replaces id as the seed. It is the call's place in a generated input, which story describes.
	position int
	story    string
	at       string
	millis   int64
	// args holds the record, the arguments of the query, the select's PKey if it has one, or an option's name and value.
	args []any
	path *path.Compiled
	// result is what Main received.
	result []any
	// acked is set if Main waited for the append's full acknowledgement before its next call.
	acked bool
	// busy is set if a tick led to a write.
	busy bool
	// version is the number of updates so far, and microbatches that of the microbatches that have read records.
	version, microbatches int
	// def is the module of a launch or an update. deleted are the objects that an update deletes.
	def     *engine.Module
	tasks   int
	deleted []string
}

// anyVersion is the version of a call that does not come from Main.
const anyVersion = -1

func (c *call) isAppend() bool { return c.kind == appendCall }
func (c *call) isTick() bool   { return c.kind == tickCall }
func (c *call) isRead() bool   { return c.kind == selectCall || c.kind == queryCall }
func (c *call) isWrite() bool  { return c.isAppend() || c.isTick() }
func (c *call) isSetup() bool  { return c.def != nil || c.kind == optionCall }

// isOriginal reports whether the call is an append of Main, as opposed to a copy.
func (c *call) isOriginal() bool { return c.isAppend() && c.copy == 0 }

// String describes the call in a sentence.
func (c *call) String() string { return c.format(show) }

// identity is equal for calls with the same target and arguments.
func (c *call) identity() string { return c.module + c.name + c.format(value.String) }

func (c *call) format(show func(any) string) string {
	var args []string
	for _, a := range c.args {
		args = append(args, show(a))
	}
	switch c.kind {
	case appendCall:
		return args[0]
	case tickCall:
		return "a tick of " + c.name
	case selectCall:
		text := fmt.Sprintf("the select of %s from %s", value.Cut(path.String(c.path.Nav()), 200), c.name)
		if len(args) > 0 {
			text += " with PKey(" + args[0] + ")"
		}
		return text
	case queryCall:
		return fmt.Sprintf("the query %s(%s)", c.name, strings.Join(args, ", "))
	case updateCall:
		return "the update of " + c.module
	}
	return "the launch of " + c.module
}

func show(v any) string { return value.Cut(value.String(v), 120) }

// shape is equal for calls of the same sort, such as the records of one type in one depot.
func (c *call) shape() string {
	parts := []string{c.module, c.name}
	switch c.kind {
	case selectCall:
		for _, n := range c.path.Nav() {
			parts = append(parts, n.Name, fmt.Sprint(len(n.Args)))
		}
	case appendCall:
		fields, _ := c.args[0].(*value.Map)
		if r, ok := c.args[0].(*value.Record); ok {
			parts, fields = append(parts, r.TypeName()), r.Map()
		}
		for field, v := range cmp.Or(fields, value.EmptyMap).All() {
			if s, ok := v.(string); ok && selectorField.MatchString(value.Text(field)) {
				parts = append(parts, s)
			}
		}
	}
	return strings.Join(parts, " ")
}

// rewritten returns a copy of the call in which f has replaced each scalar argument.
func (c *call) rewritten(f func(field string, v any) any) *call {
	out := *c
	out.args = nil
	for _, a := range c.args {
		out.args = append(out.args, mapScalars("", a, f))
	}
	if c.path != nil {
		nav, _ := path.MapArgs(c.path.Nav(), func(a any) (any, error) { return mapScalars("", a, f), nil })
		if p, err := path.Compile(nav); err == nil {
			out.path = p
		}
	}
	return &out
}

// scalars visits each scalar argument, with the name of the field that holds it.
func (c *call) scalars(visit func(field string, v any)) {
	c.rewritten(func(field string, v any) any { visit(field, v); return v })
}

// atTime returns a copy of the call that happens at another time.
func (c *call) atTime(millis int64) *call {
	out := *c
	out.millis = millis
	return &out
}

// mapScalars replaces the Strings, Longs and UUIDs in v, except for the keys of maps.
func mapScalars(field string, v any, f func(field string, v any) any) any {
	each := func(elems []any) []any {
		for i, e := range elems {
			if field == "" && value.KindOf(v) == value.KindList { // a tuple
				elems[i] = mapScalars(tupleField(i), e, f)
			} else {
				elems[i] = mapScalars(field, e, f)
			}
		}
		return elems
	}
	switch x := v.(type) {
	case *value.Record:
		var fields []any
		for i, name := range x.Type().Fields {
			fields = append(fields, mapScalars(name, x.At(i), f))
		}
		return value.NewRecord(x.Type(), fields...)
	case *value.Map:
		var pairs []any
		for k, e := range x.All() {
			name, _ := k.(string)
			pairs = append(pairs, k, mapScalars(name, e, f))
		}
		return value.MapOf(pairs...)
	case *value.List:
		return value.NewList(each(slices.Collect(x.All()))...)
	case *value.Set:
		return value.NewSet(each(slices.Collect(x.All()))...)
	}
	if k := value.KindOf(v); k == value.KindString || k == value.KindLong || k == value.KindUUID {
		return f(field, v)
	}
	return v
}

// tupleField names an element of a list that is not in a field. Later elements are taken for a collection.
func tupleField(i int) string { return "element " + strconv.Itoa(min(i, maxFields)) }

// scalarsOf returns the Strings, Longs and UUIDs in some values, including the keys of outermost maps.
func scalarsOf(values ...any) (out []any) {
	for _, v := range values {
		if m, ok := v.(*value.Map); ok {
			for k := range m.All() {
				out = append(out, scalarsOf(k)...)
			}
		}
		mapScalars("", v, func(_ string, s any) any { out = append(out, s); return s })
	}
	return out
}

func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !keep(x) })
}

// withoutReads returns the calls that can change the state or bind a generated value.
func (r *reviewer) withoutReads(calls []*call) []*call {
	return filter(calls, func(c *call) bool { return !c.isRead() || r.generates[c.id] })
}

// inTurns orders a list so that the first item of each group comes first, then the second of each, and so on.
func inTurns[T any](list []T, group func(T) string) []T {
	var rounds [][]T
	seen := map[string]int{}
	for _, x := range list {
		g := group(x)
		if seen[g] == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[seen[g]] = append(rounds[seen[g]], x)
		seen[g]++
	}
	return slices.Concat(rounds...)
}

// firstOfEach returns the first n items of each group, in their order.
func firstOfEach[T any](list []T, n int, group func(T) string) []T {
	seen := map[string]int{}
	return filter(list, func(x T) bool {
		g := group(x)
		seen[g]++
		return seen[g] <= n
	})
}
