// Package clojure prints modules, dataflow, paths and schemas in the syntax of Rama's Clojure API.
//
// [Translate] returns a reading aid, and [Export] a project with tests. The output is valid Clojure, but has never been
// run on Rama. A Go function becomes a stub, go-NAME, and a name without a known equivalent becomes no-equivalent/NAME.
// Operations that Clojure lacks or computes differently are defined in prelude.clj.
//
// The translator reads the data structures that the DSL builds, not the Go source. Macros and Go loops have therefore
// already been expanded. The definitions must have compiled without errors.
package clojure

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Line is a line of Clojure.
type Line struct {
	Text string
	// At is the position of the Go statement that begins on this line, or "".
	At string `json:",omitempty"`
	// todos name the code on this line that the user has to write, and warnings the differences to check.
	todos, warnings []string
}

// Named is a path or schema that a program declares at package level.
type Named struct {
	Name string
	// Value is a []path.Nav or a *pstate.Schema.
	Value any
}

// SourceFunc finds the source of a Go function.
type SourceFunc func(fn any) (interp.FuncSource, bool)

// Translate translates definitions to Clojure. Each definition is an *engine.Module, a *dataflow.Def or a Named.
// remarks maps Go positions to comments for the forms at those positions. The remarks at "" go into the opening
// comment.
func Translate(definitions []any, sourceOf SourceFunc, remarks map[string][]string) []Line {
	return infer(sourceOf, remarks, func(t *translator) { t.translate(definitions) }).lines()
}

// infer runs a translation until its result is final, and returns the translator of the last pass.
func infer(find SourceFunc, remarks map[string][]string, pass func(t *translator)) *translator {
	sources := map[reflect.Value]interp.FuncSource{}
	sourceOf := func(fn any) (interp.FuncSource, bool) {
		src, ok := sources[reflect.ValueOf(fn)]
		if !ok {
			if src, ok = find(fn); ok {
				sources[reflect.ValueOf(fn)] = src
			}
		}
		return src, ok
	}
	known := &inference{
		shared: map[any]*shape{}, initial: map[object]any{}, types: map[string]*value.RecordType{},
		keyUses: map[string]traits{},
	}
	// A form can depend on code that follows it, so translate repeatedly until a pass learns nothing new.
	var t *translator
	for range maxPasses {
		before := known.summary()
		t = &translator{
			inference: known, sourceOf: sourceOf, remarks: remarks, defined: map[any]string{}, taken: reservedNames(),
			noted: map[note]bool{}, modules: map[string]bool{}, suffixes: map[string]int{},
		}
		pass(t)
		if known.summary() == before {
			break
		}
	}
	return t
}

func (t *translator) lines() []Line {
	return slices.Concat(t.header(), section(t.records), t.placeholders, t.body)
}

const (
	maxPasses = 12
	namespace = "workshop"
)

func (t *translator) translate(definitions []any) {
	// A package-level path is assumed to navigate the schema above it, or else the first schema.
	data := t.place()
	for _, d := range slices.Backward(definitions) {
		switch d := d.(type) {
		case *engine.Module:
			t.modules[d.Name] = true
			for _, p := range pstatesOf(d) {
				t.declare(t.sharedShape(object{d.Name, p.Name}).mark(sorted), p.Schema)
			}
		case Named:
			if schema, ok := d.Value.(*pstate.Schema); ok {
				data = t.sharedShape(schema).mark(sorted)
				t.declare(data, schema)
			}
		}
	}
	for _, d := range definitions {
		switch d := d.(type) {
		case *engine.Module:
			t.emit(t.module(d))
		case *dataflow.Def:
			t.def(d)
		case Named:
			if schema, ok := d.Value.(*pstate.Schema); ok {
				data = t.sharedShape(schema)
			}
			t.named(d, data)
		}
	}
}

// translator collects the top-level Clojure forms. It emits each definition just before the first form that uses it.
type translator struct {
	// expectsRecordKeys is set while translating the result of a select that visits the keys of a record.
	expectsRecordKeys bool

	sourceOf SourceFunc
	remarks  map[string][]string
	// exact is set for a project. A reading aid prefers Clojure's own functions where the inferred types allow them, and
	// notes a general difference only once.
	exact bool

	*inference
	visited int // the number of places so far

	records, placeholders, body []Line
	defined                     map[any]string // the symbol of each definition that has been emitted
	taken                       map[string]bool
	suffixes                    map[string]int // how often each name has been found taken
	stubs                       []stub
	leftOut                     []string // see Project.LeftOut
	unknown                     []string // Go names that have no equivalent in Rama
	noted                       map[note]bool
	modules                     map[string]bool // the names of the modules being translated

	scope
}

// scope is the state of the translation of one top-level form.
type scope struct {
	curModule *engine.Module // the module being translated, or nil outside a module
	// hoisted collects the local function definitions to print above the current dataflow statement. It is nil outside
	// dataflow code.
	hoisted   *[]*form
	locals    int // the number of hoisted functions so far
	generator *generator
	inClient  bool // the form is part of a test

	topologyKind string // "Topologies.Stream" or "Topologies.Microbatch" in a source, and otherwise ""
	vars         variables
	unbound      map[string]*shape // variables that are read before they are bound, as a Batch allows
	anchors      map[string]variables
	// The shapes of the innermost function, of the innermost loop, and of whichever of them Emit refers to.
	self, loop, emitter *shape
	ignored             int // the number of variables generated for ignored values
}

// enter starts a scope without variables.
func (t *translator) enter(m *engine.Module) {
	self := &shape{}
	t.scope = scope{
		curModule: m, vars: variables{}, unbound: map[string]*shape{}, anchors: map[string]variables{},
		self: self, loop: self, emitter: self,
	}
}

const disclaimer = `the Go code in the syntax of Rama's Clojure API.
It was not run on Rama, and may need changes to compile there.
Clients and go- functions must use each key in the form shown here:
as a :keyword or as a "string".`

const preludeRemark = `ws/NAME is ops.NAME, where Clojure's function could give another
result. "explain --clojure-project DIR" writes its definition.`

const projectCaveats = `An argument of the wrong type, which is an error in Go, may be
accepted here. NaN is compared by Clojure's rules.`

func (t *translator) header() []Line {
	lines := comment("A reading aid: " + disclaimer)
	uses := func(ns string) bool {
		return slices.ContainsFunc(t.body, func(l Line) bool { return strings.Contains(l.Text, ns+"/") })
	}
	if t.exact {
		lines = comment("An export of " + disclaimer + "\n" + projectCaveats)
	} else if uses(preludeAlias) {
		lines = append(lines, comment(preludeRemark)...)
	}
	if len(t.unknown) > 0 {
		lines = append(lines, comment("\n"+missingNamespace+" marks a name that has no known equivalent in Rama:")...)
	}
	for _, name := range t.unknown {
		if e := lessons.EntryOf(name); e != nil && strings.HasPrefix(e.Clojure, "(") {
			name += " " + strings.ReplaceAll(e.Clojure, "`", "")
		}
		lines = append(lines, comment("  "+name)...)
	}
	for _, text := range t.remarks[""] {
		lines = slices.Concat(lines, comment(""), wrappedComment(text, 0))
	}
	requires := forms(atom(":require"),
		vector(t.name("rama"), atom(":refer :all")), vector(atom("com.rpl.rama.path"), atom(":refer :all")))
	for _, pkg := range []string{"aggs", "ops"} {
		requires = append(requires, vector(t.name(pkg), atom(":as"), atom(pkg)))
	}
	for _, ns := range []string{"clojure.math", "clojure.set", "clojure.string"} {
		if uses(ns) {
			requires = append(requires, vector(atom(ns)))
		}
	}
	if uses(preludeAlias) {
		requires = append(requires, vector(atom(namespace+".prelude"), atom(":as"), atom(preludeAlias)))
	}
	ns := block(forms(atom("ns"), atom(namespace)), block(requires[:1], requires[1:]...))
	return append(lines, section(t.render(ns))...)
}

// section prepends a blank line to lines, unless lines is empty.
func section(lines []Line) []Line {
	if len(lines) == 0 {
		return nil
	}
	return append([]Line{{}}, lines...)
}

func (t *translator) render(f *form) []Line {
	p := printer{noted: t.noted, repeatsNotes: t.exact}
	p.print(f, 0)
	p.newLine(0)
	return p.lines
}

func (t *translator) emit(f *form) { t.body = append(t.body, section(t.render(f))...) }

// define emits a top-level Clojure definition, once per key, and returns its symbol. The symbol is based on name, with
// a suffix such as "-2" if the name is taken.
func (t *translator) define(key any, name string, emit func(sym *form)) *form {
	if sym, ok := t.defined[key]; ok {
		return atom(sym)
	}
	sym := symbol(name)
	for t.taken[sym] {
		t.suffixes[name]++
		sym = fmt.Sprintf("%s-%d", symbol(name), t.suffixes[name]+1)
	}
	t.defined[key], t.taken[sym] = sym, true
	outer := t.scope
	t.enter(outer.curModule)
	emit(atom(sym))
	t.scope = outer
	return atom(sym)
}

// def returns the Clojure symbol that names the RamaFn or RamaOp d. The first call for d also emits its definition.
func (t *translator) def(d *dataflow.Def) *form {
	return t.define(d, d.Name, func(sym *form) {
		kind := "RamaOp"
		if d.Fn {
			kind = "RamaFn"
		}
		params, body := t.functionBody(d)
		t.emit(withPos(d.At, block(forms(t.name(kind), sym, params), body...)))
	})
}

// functionBody translates the parameters and statements of d.
func (t *translator) functionBody(d *dataflow.Def) (params *form, body []*form) {
	self, emitter := t.self, t.emitter
	t.self, t.emitter = t.sharedShape(d), t.sharedShape(d)
	b := t.branch(func() *form { return vector(t.bindings(d.In, t.self.inputs())...) }, d.Body)
	t.self, t.emitter = self, emitter
	return b.forms[0], b.forms[1:]
}

func (t *translator) named(n Named, data *shape) {
	t.define(n.Name, n.Name, func(sym *form) {
		var v *form
		switch d := n.Value.(type) {
		case []path.Nav:
			v = t.path(d, &cursor{at: data})
		case *pstate.Schema:
			v = t.schema(d, data)
		}
		t.emit(block(forms(atom("def"), sym), v))
	})
}

type recordKey string

// record returns the Clojure symbol that names the record type r. The first call for a type also emits the type's
// definition.
func (t *translator) record(r *value.RecordType) *form {
	t.recordShape(r)
	return t.define(recordKey(r.Name), r.Short(), func(sym *form) {
		fields := vector()
		for _, f := range r.Fields {
			fields.add(atom(symbol(f)))
			if symbol(f) != f {
				fields.withNote(noteEscapedKey)
			}
		}
		t.records = append(t.records, t.render(list(atom("defrecord"), sym, fields))...)
	})
}

func withPos(at dataflow.Pos, f *form) *form {
	f.at = string(at)
	return f
}
