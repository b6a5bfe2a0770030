// Package differs finds code that works here, but that Rama rejects or runs differently.
//
// It reads the definitions that the DSL builds, and runs nothing. docs/to-rama.md lists the rules and their sources.
package differs

import (
	"fmt"
	"reflect"
	"regexp"
	"runtime"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Code identifies a Warning among the findings of a review and the notes of a cost report.
const Code = "differs-from-rama"

// Warning is one place to which a Rule applies.
type Warning struct {
	*Rule
	At, Text string
}

// Message returns the difference and its remedy.
func (w Warning) Message() string { return w.Text + " " + w.Remedy }

// Options supply what the definitions do not show. Each field is optional.
type Options struct {
	// IsLiteral reports whether a Go function is a function literal.
	IsLiteral func(fn any) bool
	// Example returns a record of a depot or the arguments of a query, from which the types of variables are inferred.
	Example func(module, name string) []any
}

var literalName = regexp.MustCompile(`\.func\d+(\.\d+)*$`)

// IsCompiledLiteral is the Options.IsLiteral of a compiled program.
func IsCompiledLiteral(fn any) bool {
	return literalName.MatchString(runtime.FuncForPC(reflect.ValueOf(fn).Pointer()).Name())
}

// Check returns the warnings for definitions, each of which is an *engine.Module, a *dataflow.Def or a ClientRead.
func Check(o Options, definitions ...any) []Warning {
	c := &checker{Options: o, warned: map[Warning]bool{}, holdsLists: map[*pstate.Schema]bool{}}
	for _, d := range definitions {
		c.pstates, c.inStream, c.summaries = map[string]*pstate.Schema{}, false, map[invocation]exits{}
		c.mirrors = map[string]bool{}
		switch d := d.(type) {
		case *engine.Module:
			c.module(d, definitions)
		case *dataflow.Def:
			c.invoke(d, nil, nil, flow{})
		case ClientRead:
			c.navigate(access{at: d.At}, fact{schema: d.Schema, stored: true}, d.Path)
			if d.Proxy && isWholeMap(d.Schema, d.Path) {
				c.warn(wholeMapProxy, d.At)
			}
		}
	}
	for _, r := range c.orderedReads {
		if c.holdsLists[r.keys] {
			c.warn(ListKeyRange, r.at, r.navigator)
		}
	}
	return c.warnings
}

// ClientRead is a client's select from a PState, or its proxy.
type ClientRead struct {
	At     dataflow.Pos
	Schema *pstate.Schema
	Path   []path.Nav
	Proxy  bool
}

type checker struct {
	Options
	warnings  []Warning
	warned    map[Warning]bool // the warnings without their texts
	pstates   map[string]*pstate.Schema
	mirrors   map[string]bool
	inStream  bool
	summaries map[invocation]exits
	active    []*activation
	scope
	// holdsLists marks the parts of schemas, such as Object keys, to which a list is written. The write can follow the
	// reads that it affects, so orderedReads are checked last.
	holdsLists   map[*pstate.Schema]bool
	orderedReads []orderedRead
}

// orderedRead is a navigator that depends on the order of stored keys.
type orderedRead struct {
	at        dataflow.Pos
	navigator string
	keys      *pstate.Schema
}

func (c *checker) warn(r *Rule, at dataflow.Pos, args ...any) {
	if place := (Warning{Rule: r, At: string(at)}); !c.warned[place] {
		c.warned[place] = true
		c.warnings = append(c.warnings, Warning{r, string(at), fmt.Sprintf(r.format, args...)})
	}
}

func (c *checker) module(m *engine.Module, definitions []any) {
	for _, d := range m.Depots {
		fn, ok := d.PartitionOrigin.(*dataflow.GoFunc)
		if ok && d.By == "HashBy" && c.IsLiteral != nil && c.IsLiteral(fn.Func()) {
			c.warn(literalInHashBy, d.At, d.Name)
		}
	}
	for _, p := range pstatesOf(m) {
		if c.pstates[p.Name] = p.Schema; slices.ContainsFunc(children(p.Schema), hasPlainParent) {
			c.warn(PlainParent, p.At, p.Name)
		}
		if hasListWithoutSize(p.Schema) {
			c.warn(ListWithoutSize, p.At, p.Name)
		}
	}
	for _, mirror := range m.Mirrors {
		c.mirrors[mirror.Name] = true
		for _, d := range definitions {
			if other, ok := d.(*engine.Module); ok && other.Name == mirror.Module {
				for _, p := range pstatesOf(other) {
					if p.Name == mirror.Object {
						c.pstates[mirror.Name] = p.Schema
					}
				}
			}
		}
	}
	start := func(name string, in ...dataflow.Bind) flow {
		var inputs []fact
		if c.Example != nil {
			for _, v := range c.Example(m.Name, name) {
				inputs = append(inputs, fact{schema: schemaOf(v)})
			}
		}
		c.scope = newScope()
		return flow{}.bind(in, inputs)
	}
	for i, t := range slices.Concat(m.Streams, m.Microbatches) {
		c.inStream = i < len(m.Streams)
		for _, s := range t.Sources {
			if s.Retry == task.NoRetry && s.Start.From != task.FromEnd {
				c.warn(startWithoutRetry, s.At, s.Depot)
			}
			c.block(start(s.Depot, s.In), s.Body)
		}
	}
	c.inStream = false
	for _, q := range m.Queries {
		c.batch(start(q.Name, q.In...), q.Body, q.Out)
	}
}

func pstatesOf(m *engine.Module) (out []*engine.PState) {
	for _, t := range slices.Concat(m.Streams, m.Microbatches) {
		out = append(out, t.PStates...)
	}
	return out
}
