package replay

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// CallKind is the method that a Call invokes.
type CallKind int

const (
	LaunchCall CallKind = iota
	UpdateCall
	OptionCall
	AppendCall
	TickCall
	SelectCall
	QueryCall
)

// Object identifies a depot, a PState or a query.
type Object struct{ Module, Name string }

// IsNamed reports whether name is the object's name, alone or after its module.
func (o Object) IsNamed(name string) bool { return name == o.Name || name == o.Module+"/"+o.Name }

// Call is one step of a trace: a call that Main made, or a tick.
type Call struct {
	Kind CallKind
	Object
	// ID and Copy seed the call's random values. Copy is 0 for Main's own calls.
	ID, Copy int
	// Position, if not 0, replaces id as the seed. It is the call's place in a generated input, which story describes.
	Position int
	Story    string
	At       string
	Millis   int64
	// Args holds the record, the arguments of the query, the select's PKey if it has one, or an option's name and value.
	Args []any
	Path *path.Compiled
	// Proxy is set if the select stands for a proxy of Main.
	Proxy bool
	// Result is what Main received.
	Result []any
	// Acked is set if Main waited for the append's full acknowledgement before its next call.
	Acked bool
	// Busy is set if a tick led to a write.
	Busy bool
	// Version is the number of updates so far, and Microbatches that of the microbatches that have read records.
	Version, Microbatches int
	// Def is the module of a launch or an update. Deleted are the objects that an update deletes.
	Def     *engine.Module
	Tasks   int
	Deleted []string
	// cached is shared by the copies of an append, until they get another record.
	cached *facts
}

// AnyVersion is the version of a call that does not come from Main.
const AnyVersion = -1

// IsAppend reports whether the call sends a record.
func (c *Call) IsAppend() bool { return c.Kind == AppendCall }

// IsTick reports whether the call is a tick of a tick depot.
func (c *Call) IsTick() bool { return c.Kind == TickCall }

// IsRead reports whether the call is a select or a query.
func (c *Call) IsRead() bool { return c.Kind == SelectCall || c.Kind == QueryCall }

// IsWrite reports whether the call is an append or a tick.
func (c *Call) IsWrite() bool { return c.IsAppend() || c.IsTick() }

// IsSetup reports whether the call launches, updates or configures a module.
func (c *Call) IsSetup() bool { return c.Def != nil || c.Kind == OptionCall }

// IsOriginal reports whether the call is an append of Main, as opposed to a copy.
func (c *Call) IsOriginal() bool { return c.IsAppend() && c.Copy == 0 }

// String describes the call in a sentence.
func (c *Call) String() string {
	if c.Kind == AppendCall {
		return brief.Printer{}.Record(c.Args[0], fields.ShownWidth)
	}
	return c.format(fields.Show)
}

// Identity is equal for calls with the same target and arguments.
func (c *Call) Identity() string { return c.Module + c.Name + c.format(value.String) }

func (c *Call) format(show func(any) string) string {
	var args []string
	for _, a := range c.Args {
		args = append(args, show(a))
	}
	switch c.Kind {
	case AppendCall:
		return args[0]
	case TickCall:
		return "a tick of " + c.Name
	case SelectCall:
		text := fmt.Sprintf("the select of %s from %s", value.Cut(path.String(c.Path.Nav()), 200), c.Name)
		if len(args) > 0 {
			text += " with PKey(" + args[0] + ")"
		}
		return text
	case QueryCall:
		return fmt.Sprintf("the query %s(%s)", c.Name, strings.Join(args, ", "))
	case UpdateCall:
		return "the update of " + c.Module
	}
	return "the launch of " + c.Module
}

// Shape is equal for calls of the same sort, such as the records of one type in one depot.
func (c *Call) Shape() string {
	if c.IsAppend() {
		return c.known().shape
	}
	return c.findShape()
}

func (c *Call) findShape() string {
	parts := []string{c.Module, c.Name}
	switch c.Kind {
	case SelectCall:
		for _, n := range c.Path.Nav() {
			parts = append(parts, n.Name, fmt.Sprint(len(n.Args)))
		}
	case AppendCall:
		entries, _ := c.Args[0].(*value.Map)
		if r, ok := c.Args[0].(*value.Record); ok {
			parts, entries = append(parts, r.TypeName()), r.Map()
		}
		for field, v := range cmp.Or(entries, value.EmptyMap).All() {
			if s, ok := v.(string); ok && fields.NamesSelector(value.Text(field)) {
				parts = append(parts, s)
			}
		}
	}
	return strings.Join(parts, " ")
}

// Rewritten returns a copy of the call in which f has replaced each scalar argument.
func (c *Call) Rewritten(f func(field string, v any) any) *Call {
	out := *c
	out.Args = nil
	for _, a := range c.Args {
		out.Args = append(out.Args, fields.MapScalars("", a, f))
	}
	if c.Path != nil {
		nav, _ := path.MapArgs(c.Path.Nav(), func(a any) (any, error) { return fields.MapScalars("", a, f), nil })
		if p, err := path.Compile(nav); err == nil {
			out.Path = p
		}
	}
	return &out
}

// Scalars visits each scalar argument, with the name of the field that holds it.
func (c *Call) Scalars(visit func(field string, v any)) {
	c.Rewritten(func(field string, v any) any { visit(field, v); return v })
}

// AtTime returns a copy of the call that happens at another time.
func (c *Call) AtTime(millis int64) *Call {
	if c.IsAppend() {
		c.known() // once for all copies
	}
	out := *c
	out.Millis = millis
	return &out
}
