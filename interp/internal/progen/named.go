package progen

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Named returns the source of a random program that tests named types. The program declares slice, map, pointer,
// channel, function, array and struct types, which may be recursive. It builds values of these types with many kinds of
// expressions, and prints each value's dynamic type and contents.
func Named(name string, seed uint64) string {
	g := &namedGen{gen: &gen{Rand: rand.New(rand.NewPCG(seed, 3))}, interned: map[string]*shape{}}
	g.p("package %s\n", name)
	g.p("%s", namedPrelude)
	g.declareTypes()
	g.p("func Main() {")
	for i := range 12 + g.IntN(6) {
		g.p("safe(%d, func() {", i)
		g.emitScenario(pick(g.gen, g.declared))
		g.p("})")
	}
	g.p("}\n")
	for _, t := range g.all {
		g.p("func text%d(x %s, depth int) string {\n%s\n}\n", t.id, t.text, t.formatterBody())
	}
	return g.b.String()
}

const namedPrelude = `import (
	"fmt"
	"maps"
	"slices"
)

var _, _ = slices.Clone[[]int], maps.Clone[map[int]int]

type Namer interface{ Name() string }

type Word string

func (w Word) Name() string { return string(w) }

func safe(scene int, f func()) {
	defer func() {
		if r := recover(); r != nil {
			fmt.Println("panics:", r)
		}
	}()
	fmt.Print(scene, ": ")
	f()
}

func same[T any](x T) T { return x }

func first[T any](xs ...T) T { return xs[0] }

func pushed[S ~[]E, E any](s S, e E) S { return append(s, e) }

func filled[C ~chan E, E any](e E) C {
	c := make(C, 2)
	c <- e
	return c
}

func is[T any](x any) bool {
	_, ok := x.(T)
	return ok
}
`

// shape describes a type in the generated program.
type shape struct {
	id   int
	text string
	// form is a template for the underlying type, such as "[]E", where E is the element type. It is empty for a basic
	// or interface type.
	form  string
	elem  *shape
	under *shape // the underlying type of a declared type
	twin  string // another declared type with the same underlying type
}

// These are the forms of composite types, where E is the element type. A recursive type must refer to itself through
// one of the indirectForms, such as a pointer or slice.
const (
	sliceForm   = "[]E"
	mapForm     = "map[string]E"
	pointerForm = "*E"
	chanForm    = "chan E"
	recvForm    = "<-chan E"
	funcForm    = "func(E) E"
	arrayForm   = "[1]E"
	structForm  = "struct{ F E }"
)

var (
	indirectForms = []string{sliceForm, sliceForm, mapForm, pointerForm, chanForm, chanForm, recvForm, funcForm}
	allForms      = append([]string{arrayForm, structForm}, indirectForms...)
)

// isInline reports whether t stores its element inline, as an array or a struct does.
func (t *shape) isInline() bool { return t.form == arrayForm || t.form == structForm }

type namedGen struct {
	*gen
	declared []*shape
	all      []*shape
	interned map[string]*shape
}

func (g *namedGen) intern(text, form string, elem *shape) *shape {
	if g.interned[text] == nil {
		g.interned[text] = &shape{id: len(g.all), text: text, form: form, elem: elem}
		g.all = append(g.all, g.interned[text])
	}
	return g.interned[text]
}

func (g *namedGen) composite(form string, elem *shape) *shape {
	text := elem.text
	if strings.HasPrefix(text, "<-") {
		text = "(" + text + ")"
	}
	return g.intern(strings.ReplaceAll(form, "E", text), form, elem)
}

func (g *namedGen) declareTypes() {
	for i := range 3 + g.IntN(3) {
		g.declared = append(g.declared, g.intern(fmt.Sprint("T", i), pick(g.gen, allForms), nil))
	}
	for _, t := range g.declared {
		switch g.IntN(5) {
		case 0, 1:
			t.elem = t
		case 2, 3:
			t.elem = pick(g.gen, g.declared)
		default:
			t.elem = g.intern(pick(g.gen, []string{"int", "string", "any", "Namer", "Namer"}), "", nil)
		}
		if g.chance(30) {
			t.elem = g.composite(pick(g.gen, allForms), t.elem)
		}
		if t.isInline() && t.elem.isInline() {
			t.elem = g.composite(pick(g.gen, indirectForms), t.elem)
		}
		t.under, t.twin = g.composite(t.form, t.elem), t.text+"Twin"
		g.p("type %s %s\n\ntype %s %s\n", t.text, t.under.text, t.twin, t.under.text)
		if t.form != pointerForm && g.chance(50) {
			g.p("func (x %s) Name() string { return text%d(x, 1) }\n", t.text, t.id)
		}
	}
}

// formatterBody generates the body of a function that formats a value x of type t. The generated function formats
// nested values only down to a limited depth.
func (t *shape) formatterBody() string {
	if t.form == "" {
		return "return fmt.Sprint(x)"
	}
	body := map[string]string{
		sliceForm:   "s := \"[\"\nfor _, e := range x {\ns += TEXT(e, depth-1) + \",\"\n}\nreturn s + \"]\"",
		mapForm:     `return fmt.Sprint("map", len(x), ":", TEXT(x["k"], depth-1))`,
		pointerForm: `return "&" + TEXT(*x, depth-1)`,
		chanForm: "if len(x) == 0 {\nreturn fmt.Sprint(\"chan\", cap(x))\n}\n" +
			"e := <-x\nx <- e\nreturn \"chan \" + TEXT(e, depth-1)",
		recvForm:   `return fmt.Sprint("recv", len(x), cap(x))`,
		funcForm:   "var e " + t.elem.text + "\nreturn \"func \" + TEXT(x(e), depth-1)",
		arrayForm:  `return "array " + TEXT(x[0], depth)`,
		structForm: `return "struct " + TEXT(x.F, depth)`,
	}[t.form]
	if !t.isInline() {
		body = "if x == nil {\nreturn \"nil\"\n}\nif depth == 0 {\nreturn \"...\"\n}\n" + body
	}
	return strings.ReplaceAll(body, "TEXT", fmt.Sprint("text", t.elem.id))
}

// emitScenario generates one test scenario: statements that store a value of type t in an interface, and print the
// dynamic type and value.
func (g *namedGen) emitScenario(t *shape) {
	declared := t
	if g.chance(25) {
		t = t.under
	}
	if g.chance(25) {
		t = g.composite(pick(g.gen, allForms), t)
	}
	g.p("%s", g.expand(t, 3, pick(g.gen, []string{
		"var v any = $V",
		"v := []any{$V}[0]",
		"x := $V\nv := any(x)",
		"var x $T = $A\nv := any(x)",
		"var x $T\nfunc() { x = $A }()\nv := any(*&x)",
		"var v any\nfor _, x := range []$T{$A} {\nv = x\n}",
		"c := make(chan $T, 1)\nc <- $A\nx, _ := <-c\nv := any(x)",
		"c := make(chan $T, 1)\nc <- $A\nclose(c)\nvar v any\nfor x := range c {\nv = x\n}",
		"c := make(chan $T, 1)\nvar v any\nselect {\ncase c <- $A:\n}\nselect {\ncase v = <-c:\n}",
		"m := map[int]$T{}\nm[1] = $A\nx, _ := m[1]\nv := any(x)",
		"x, _ := func() ($T, int) { return $A, 1 }()\nv := any(x)",
	})))
	g.p("fmt.Printf(\"%%T %%s\", v, text%d(v.(%s), 3))", t.id, t.text)
	g.p("fmt.Print(\" \", is[%s](v), is[%s](v), is[%s](v))", declared.text, declared.under.text, declared.twin)
	g.lines("if n, ok := v.(Namer); ok {", `fmt.Print(" ", n.Name())`, "}", "fmt.Println()")
}

// expand replaces the placeholders in a code template for type t.
//
// The type placeholders are $T (t itself), $U (the underlying type), $W (another named type with the same underlying
// type) and $E (the element type).
//
// The value placeholders are $V (a value of type t), $A (a value assignable to t) and $X (an element).
func (g *namedGen) expand(t *shape, depth int, template string) string {
	parts := strings.Split(template, "$")
	for i, part := range parts[1:] {
		var s string
		switch part[0] {
		case 'T':
			s = "(" + t.text + ")"
		// $L is for composite literals, where Go does not allow parentheses around the type.
		case 'L':
			s = t.text
		case 'U':
			s = "(" + t.under.text + ")"
		case 'W':
			s = t.twin
		case 'E':
			s = "(" + t.elem.text + ")"
		case 'V':
			s = g.value(t, depth-1)
		case 'A':
			s = g.assignable(t, depth-1)
		case 'X':
			s = g.assignable(t.elem, depth-1)
		}
		parts[i+1] = s + part[1:]
	}
	return strings.Join(parts, "")
}

func (g *namedGen) assignable(t *shape, depth int) string {
	if t.under != nil && g.chance(30) {
		t = t.under
	}
	return g.value(t, depth)
}

// constructors maps each kind of composite type to templates for expressions of that type. See namedGen.expand for the
// placeholders.
var constructors = map[string][]string{
	sliceForm: {
		"($L{$X, $X})", "($L{1: $X})", "make($T, 1)", "append($V, $X)", "append($V, $X)", "append($V, $X, $X)",
		"append($V, $A...)", "$V[:]", "append($V, $X, $X)[1:]", "([]$T{{$X}})[0][:1:1]", "slices.Clone($V)",
		"pushed[$T, $E]($V, $X)",
	},
	mapForm:     {`($L{"k": $X})`, "($L{})", "make($T)", "make($T, 2)", "maps.Clone($V)"},
	pointerForm: {"$T(new($E))", "$T(new($E($X)))", "$T(&([]$E{$X})[0])"},
	chanForm:    {"make($T)", "make($T, 3)", "filled[$T, $E]($X)"},
	recvForm:    {"make($T, 1)", "$T(make(chan $E, 2))", "$T(filled[chan $E, $E]($X))"},
	funcForm:    {"$T(func($E) $E { return $X })", "$T(same[$E])"},
	arrayForm:   {"($L{$X})"},
	structForm:  {"($L{$X})"},
}

// identityExprs lists templates for expressions that return their operand unchanged, for example by sending it through
// a channel. They work for any type.
var identityExprs = []string{
	"same($V)", "same[$T]($A)", "first($V)", "first[$T]($A, $A)", "$T($A)", "(*new($V))", "any($V).($T)",
	"(<-filled[chan $T, $T]($A))", "([]$T{$A})[0]", "append([]$T{}, $A)[0]", "(map[int]$T{1: $A})[1]",
	"(struct{ f $T }{$A}).f", "func() $T { return $A }()", "func(xs ...$T) $T { return xs[0] }($A)",
}

// value returns an expression whose static type is t.
func (g *namedGen) value(t *shape, depth int) string {
	switch {
	case t.text == "int":
		return fmt.Sprint(g.IntN(9))
	case t.form == "":
		return fmt.Sprintf("%s(Word(\"w%d\"))", t.text, g.IntN(9))
	case depth < 0 && !t.isInline():
		return g.expand(t, depth, pick(g.gen, []string{"$T(nil)", "(*new($T))"}))
	case depth > 0 && t.under != nil && g.chance(15):
		return g.expand(t, depth, pick(g.gen, []string{"$T($W($V))", "$T($U($V))"}))
	case depth > 0 && g.chance(35):
		return g.expand(t, depth, pick(g.gen, identityExprs))
	}
	return g.expand(t, depth, pick(g.gen, constructors[t.form]))
}
