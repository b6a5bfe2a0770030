package progen

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Methods generates a random program to test that library code can call interpreted methods, such as String and
// MarshalJSON. The program passes its values to libraries both directly and nested in interfaces, fields, slices, maps
// and pointers.
func Methods(name string, seed uint64) string {
	g := &methodGen{gen: &gen{Rand: rand.New(rand.NewPCG(seed, 2))}}
	g.p("package %s\n", name)
	g.p("%s", methodsPrelude)
	for i := range 4 + g.IntN(4) {
		g.declareType(i)
	}
	g.declareAsk()
	g.p("func Main() {")
	g.indent++
	for i, t := range g.types {
		g.p("v%d := %s", i, g.value(t, 2))
		g.p("_ = v%d", i)
	}
	for range 14 + g.IntN(10) {
		g.emitScenario()
	}
	g.indent--
	g.p("}")
	return g.b.String()
}

const methodsPrelude = `import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sort"
	"strings"
	"time"
)

var address = regexp.MustCompile("0x[0-9a-f]{5,}|\\b[0-9a-f]{6,}\\b")

var _, _, _ = json.Valid, errors.New, sort.Ints

var out = func(s string) { fmt.Println(address.ReplaceAllString(s, "PTR")) }

func show(format string, args ...any) { out(fmt.Sprintf(format, args...)) }

func line(args ...any) { out(strings.TrimSpace(fmt.Sprintln(args...))) }

func text(x any) {
	b, err := json.Marshal(x)
	show("%s %v", b, err)
}

func read(s string, into any) {
	err := json.Unmarshal([]byte(s), into)
	show("%+v %v", into, err)
}

func safe(f func()) {
	defer func() {
		if r := recover(); r != nil {
			line("panics:", r)
		}
	}()
	f()
}

type Sized interface{ Size() int }

type Speaker interface {
	Sized
	fmt.Stringer
}

type holder struct {
	Any    any
	any    any
	Str    fmt.Stringer
	Err    error ` + "`json:\",omitempty\"`" + `
	Sized  Sized
	hidden time.Duration
}

type pair[T any] struct {
	First, second T
}

type box[T any] []T

func (b box[T]) String() string { return fmt.Sprintf("box of %d %T", len(b), b) }

type Tree []Tree

func (t Tree) Size() (n int) {
	for _, s := range t {
		n += 1 + s.Size()
	}
	return n
}

func (t Tree) Error() string { return fmt.Sprint("tree of ", t.Size()) }

var sentinel = errors.New("sentinel")

`

// methodGen holds the state of the program generator [Methods].
type methodGen struct {
	*gen
	types []methodType
}

type methodType struct {
	name, underlying string
	fields           []variable // empty unless the type is a struct
	valueMethods     map[string]bool
	ptrMethods       map[string]bool
}

var underlyingTypes = []string{"int", "string", "float64", "bool", "uint8", "[]string", "[]int", "[]byte",
	"map[string]int", "[2]int", "func() string", "struct", "struct", "struct", "struct"}

// declareType writes the declarations of a type and some of its methods.
func (g *methodGen) declareType(i int) {
	t := methodType{name: fmt.Sprintf("T%d", i), underlying: pick(g.gen, underlyingTypes),
		valueMethods: map[string]bool{}, ptrMethods: map[string]bool{}}
	if i > 0 && g.chance(20) {
		t.underlying = pick(g.gen, g.types).underlying // reuse the underlying type of an earlier type
		if t.underlying == "struct" {
			t.underlying = "[]int"
		}
	}
	if t.underlying == "struct" {
		g.declareStruct(&t)
	} else {
		g.p("type %s %s\n", t.name, t.underlying)
	}
	for _, m := range methodTemplates {
		if !g.chance(m.percent) || t.valueMethods[m.name] || t.ptrMethods[m.name] {
			continue
		}
		if m.under != "" && !strings.HasPrefix(t.underlying, m.under) {
			continue
		}
		recv := t.name
		into := t.valueMethods
		if m.pointer || g.chance(30) {
			recv, into = "*"+t.name, t.ptrMethods
		}
		into[m.name] = true
		elems := "x"
		if recv != t.name {
			elems = "(*x)"
		}
		text := strings.ReplaceAll(strings.ReplaceAll(m.text, "ELEMS", elems), "TYPE", t.name)
		g.lines("func (x "+recv+") "+text, "")
	}
	g.types = append(g.types, t)
}

func (g *methodGen) declareStruct(t *methodType) {
	g.p("type %s struct {", t.name)
	for j := range 1 + g.IntN(4) {
		ft := pick(g.gen, []string{"int", "string", "any", "fmt.Stringer", "error", "time.Duration", "Sized", "[]any",
			"map[string]any", "*int", "holder", "[]Sized", "map[string]error", "box[int]"})
		if len(g.types) > 0 && g.chance(60) {
			ft = pick(g.gen, []string{"", "", "[]", "map[string]", "*", "[1]"}) + pick(g.gen, g.types).name
		}
		name := pick(g.gen, []string{"F", "F", "f"}) + fmt.Sprint(j)
		tag := pick(g.gen, []string{"", "", "", " `json:\"j" + fmt.Sprint(j) + "\"`", " `json:\",omitempty\"`"})
		t.fields = append(t.fields, variable{name, ft, true})
		g.p("\t%s %s%s", name, ft, tag)
	}
	if len(g.types) > 0 && g.chance(40) {
		e := pick(g.gen, g.types)
		ptr := ""
		if g.chance(30) {
			ptr = "*"
		}
		t.fields = append(t.fields, variable{e.name, ptr + e.name, true})
		g.p("\t%s%s", ptr, e.name)
	}
	if g.chance(20) {
		in := pick(g.gen, []string{"Sized", "error", "fmt.Stringer"})
		t.fields = append(t.fields, variable{strings.TrimPrefix(in, "fmt."), in, true})
		g.p("\t%s", in)
	}
	g.p("}\n")
}

// Each generated type gets a random subset of these methods.
var methodTemplates = []struct {
	name, under, text string
	percent           int
	pointer           bool
}{
	{"Size", "", "Size() int { return len(\"TYPE\") }", 60, false},
	{"String", "", `String() string { return fmt.Sprintf("TYPE says %T", x) }`, 40, false},
	{"Error", "", `Error() string { return "TYPE fails" }`, 30, false},
	{"GoString", "", `GoString() string { return "new(TYPE)" }`, 15, false},
	{"Format", "", `Format(s fmt.State, verb rune) { fmt.Fprintf(s, "<TYPE %c %v>", verb, s.Flag('+')) }`, 10, false},
	{"Format", "", `Format(sep string) string { return sep + "TYPE" }`, 10, false},
	{"MarshalJSON", "", `MarshalJSON() ([]byte, error) { return []byte("{\"TYPE\":true}"), nil }`, 20, false},
	{"MarshalText", "", `MarshalText() ([]byte, error) { return []byte("text of TYPE"), nil }`, 20, false},
	{"UnmarshalJSON", "", `UnmarshalJSON(b []byte) error { line("TYPE reads", string(b)); return nil }`, 20, true},
	{"UnmarshalText", "", `UnmarshalText(b []byte) error { line("TYPE reads text", string(b)); return nil }`, 15, true},
	{"Unwrap", "", "Unwrap() error { return sentinel }", 20, false},
	{"Unwrap", "", "Unwrap() []error { return []error{io.EOF, sentinel} }", 10, false},
	{"Is", "", "Is(err error) bool { return err == io.ErrUnexpectedEOF }", 15, false},
	{"Read", "", "Read(b []byte) (int, error) { return copy(b, \"TYPE\"), io.EOF }", 20, false},
	{"WriteTo", "", `WriteTo(w io.Writer) (int64, error) {
	n, err := io.WriteString(w, "to TYPE")
	return int64(n), err
}`, 20, false},
	{"Write", "", `Write(b []byte) (int, error) { line("TYPE writes", string(b)); return len(b), nil }`, 20, false},
	{"WriteString", "", `WriteString(s string) (int, error) { line("TYPE writes text", s); return len(s), nil }`,
		10, false},
	{"Scan", "", `Scan(s fmt.ScanState, verb rune) error {
	b, err := s.Token(true, nil)
	line("TYPE scans", string(b))
	return err
}`, 15, true},
	{"Len", "[]", "Len() int { return len(ELEMS) }", 60, false},
	{"Less", "[]", "Less(i, j int) bool { return ELEMS[i] < ELEMS[j] }", 60, false},
	{"Swap", "[]", "Swap(i, j int) { ELEMS[i], ELEMS[j] = ELEMS[j], ELEMS[i] }", 60, false},
}

// value returns an expression of type t.
func (g *methodGen) value(t methodType, depth int) string {
	switch t.underlying {
	case "int", "uint8":
		return fmt.Sprintf("%s(%d)", t.name, g.IntN(9))
	case "float64":
		return fmt.Sprintf("%s(%d.5)", t.name, g.IntN(9))
	case "string":
		return fmt.Sprintf("%s(%q)", t.name, pick(g.gen, []string{"", "b", "ab c"}))
	case "bool":
		return t.name + "(true)"
	case "[]string":
		return pick(g.gen, []string{t.name + `{"b", "a"}`, t.name + "(nil)"})
	case "[]int", "[]byte", "[2]int":
		return t.name + "{2, 1}"
	case "map[string]int":
		return t.name + `{"k": 1}`
	case "func() string":
		return pick(g.gen, []string{t.name + `(func() string { return "f" })`, t.name + "(nil)"})
	}
	var es []string
	for _, f := range t.fields {
		if v := g.valueOf(f.typ, depth-1); v != "" && g.chance(85) {
			es = append(es, f.name+": "+v)
		}
	}
	return t.name + "{" + strings.Join(es, ", ") + "}"
}

func (g *methodGen) valueOf(t string, depth int) string {
	for _, prefix := range []string{"[]", "[1]", "map[string]", "*"} {
		rest, ok := strings.CutPrefix(t, prefix)
		if !ok {
			continue
		}
		switch v := g.valueOf(rest, depth); {
		case v == "":
			return ""
		case prefix == "*" && strings.HasSuffix(v, "}") && strings.HasPrefix(v, rest+"{"):
			return "&" + v
		case prefix == "*":
			return "new(" + v + ")"
		case prefix == "map[string]":
			return t + `{"m": ` + v + "}"
		default:
			return t + "{" + v + "}"
		}
	}
	switch t {
	case "int":
		return fmt.Sprint(g.IntN(5))
	case "string":
		return `"s"`
	case "time.Duration":
		return "time.Duration(1500)"
	case "any":
		return g.anyValue(depth)
	case "fmt.Stringer":
		return g.valueWithMethod(depth, "String")
	case "error":
		return g.valueWithMethod(depth, "Error")
	case "Sized":
		return g.valueWithMethod(depth, "Size")
	case "box[int]":
		return "box[int]{1, 2}"
	case "holder":
		return "holder{Any: " + g.anyValue(depth) + ", any: time.Second, hidden: time.Second}"
	}
	if mt, ok := g.named(t); ok {
		if depth <= 0 && mt.underlying == "struct" {
			return t + "{}"
		}
		return g.value(mt, depth)
	}
	return ""
}

func (g *methodGen) named(name string) (methodType, bool) {
	for _, t := range g.types {
		if t.name == name {
			return t, true
		}
	}
	return methodType{}, false
}

// anyValue returns an expression of a random type.
func (g *methodGen) anyValue(depth int) string {
	if len(g.types) == 0 || g.chance(20) {
		return pick(g.gen, []string{"1", `"x"`, "nil", "time.Second", "[]int{1}", "sentinel", "box[string]{}",
			"Tree{{}, {{}}}", "[]Sized{Tree{}, nil}", "map[Sized]bool{nil: true}", "[]any{Tree{}}", "&Tree{{}}",
			"struct{ a, B any }{Tree{}, Tree{}}"})
	}
	if t := pick(g.gen, g.types); depth > 0 && g.chance(10) {
		return fmt.Sprintf("struct { %[1]s; X int }{%[2]s, 1}", t.name, g.value(t, depth-1))
	}
	t := pick(g.gen, g.types)
	return g.valueOf(pick(g.gen, []string{"", "", "", "[]", "map[string]", "*", "[1]"})+t.name, depth)
}

// valueWithMethod returns an expression whose type has the given method, or "" if no type has it.
func (g *methodGen) valueWithMethod(depth int, method string) string {
	for _, i := range g.Perm(len(g.types)) {
		switch t := g.types[i]; {
		case t.valueMethods[method]:
			return g.valueOf(t.name, depth)
		case t.ptrMethods[method]:
			return g.valueOf("*"+t.name, depth)
		}
	}
	return ""
}

// declareAsk generates a function named "ask". That function prints its argument's dynamic type, and the interfaces
// that the type implements.
func (g *methodGen) declareAsk() {
	g.p("func ask(x any) {")
	g.p("\tswitch t := x.(type) {")
	for _, t := range g.types {
		g.p("\tcase %s:\n\t\tshow(\"is a %s %%v\", t)", t.name, t.name)
		g.p("\tcase []%s:\n\t\tshow(\"%%d of %s\", len(t))", t.name, t.name)
		g.p("\tcase *%s:\n\t\tshow(\"points to %%v\", *t)", t.name)
	}
	g.p("\tcase Speaker:\n\t\tline(\"speaker\", t.Size(), t.String())")
	g.p("\tdefault:\n\t\tshow(\"another %%T\", t)\n\t}")
	for _, i := range []string{"Sized", "Speaker", "error", "fmt.Stringer", "fmt.Formatter", "io.Reader", "io.Writer",
		"io.WriterTo", "sort.Interface", "json.Marshaler",
		"interface{ Unwrap() error }", "interface{ Format(string) string }"} {
		g.p("\tif _, ok := x.(%s); ok {\n\t\tline(%q)\n\t}", i, i)
	}
	g.p("}\n")
}

// emitScenario generates one test scenario: a statement that uses a random value.
func (g *methodGen) emitScenario() {
	x := fmt.Sprintf("v%d", g.IntN(len(g.types)))
	if g.chance(40) {
		x = "any(" + g.anyValue(2) + ")"
	} else if g.chance(25) {
		x = "&" + x
	}
	g.p("safe(func() {")
	switch g.IntN(17) {
	case 14:
		t := pick(g.gen, g.types)
		kind := pick(g.gen, []string{"[]", "map[string]", "*", "[1]", "[]*"})
		g.p("\tread(%q, new(%s))", pick(g.gen, []string{`[{"F0":1}]`, `["a",2]`, `{"a":"x"}`, `{"F0":{"F0":3}}`,
			"[null]"}), kind+t.name)
	case 15:
		g.p("\tif s, ok := any(%s).(fmt.Stringer); ok {\n\t\tf := s.String\n\t\tline(f(), fmt.Stringer.String(s))\n\t}", x)
		g.p("\tif s, ok := any(%s).(Sized); ok {\n\t\tline(s.Size(), Sized.Size(s), s)\n\t}", x)
	case 16:
		t := pick(g.gen, g.types)
		if t.underlying != "struct" && !strings.HasPrefix(t.underlying, "[]") &&
			!strings.HasPrefix(t.underlying, "map") && !strings.HasPrefix(t.underlying, "func") {
			g.p("\tm := map[%s]int{%s: 1}\n\ttext(m)\n\tline(m)", t.name, g.value(t, 1))
		}
		g.p("\tr := io.LimitReader(strings.NewReader(fmt.Sprint(%s)), 9)", x)
		g.p("\tb, err := io.ReadAll(io.MultiReader(strings.NewReader(\"a\"), r))")
		g.p("\tshow(\"%%d %%v\", len(b) > 0, err)")
	case 0, 1:
		g.p("\tline(%s, %s, []any{%s})", x, g.anyValue(2), x)
	case 2, 3, 4:
		g.p("\tshow(%q, %s)", pick(g.gen, []string{"%v", "%+v", "%#v", "%T", "%s", "%q", "%6v|", "%d",
			"%x", "%t", "%+d", "% x"}), x)
	case 5, 6:
		g.p("\ttext(%s)", pick(g.gen, []string{x, "[]any{" + x + "}", "map[string]any{\"k\": " + x + "}",
			"holder{Any: " + x + ", any: 1}"}))
	case 7:
		t := pick(g.gen, g.types)
		g.p("\tread(%q, new(%s))", pick(g.gen, []string{`{"F0":1}`, "[2]", `"x"`, "3", `{"F0":{"F1":"y"}}`, "null",
			"true"}), t.name)
	case 8:
		g.p("\task(%s)", x)
	case 9:
		if e := g.valueWithMethod(2, "Error"); e != "" {
			t := pick(g.gen, g.types)
			g.p("\terr := fmt.Errorf(\"more: %%w\", %s)", e)
			g.p("\tline(err, errors.Is(err, sentinel), errors.Is(err, io.ErrUnexpectedEOF))")
			g.p("\tline(errors.Is(errors.Join(err, nil), io.EOF))")
			g.p("\tvar s Sized\n\tline(errors.As(err, &s), s)")
			if t.valueMethods["Error"] {
				g.p("\tvar e %s\n\tline(errors.As(err, &e), e)", t.name)
			} else if t.ptrMethods["Error"] {
				g.p("\tvar e *%s\n\tline(errors.As(err, &e), e != nil)", t.name)
			}
		}
	case 10:
		y := g.anyValue(2)
		g.p("\tvar a, b any = %s, %s\n\tline(a == b, a == a, map[any]int{a: 1}[b])", x, y)
	case 11:
		g.p("\tvar sb strings.Builder\n\tif r, ok := any(%s).(io.Reader); ok {\n\t\tn, err := io.Copy(&sb, r)\n"+
			"\t\tline(n, err, sb.String())\n\t}", x)
		g.p("\tif w, ok := any(%s).(io.Writer); ok {\n\t\tio.WriteString(w, \"s\")\n\t\tfmt.Fprint(w, %s)\n\t}", x, x)
	case 12:
		g.p("\tif s, ok := any(%s).(sort.Interface); ok {\n\t\tsort.Sort(s)\n\t\tshow(\"%%v\", %s)\n\t}", x, x)
		g.p("\tn, err := fmt.Sscan(\"12 b\", new(%s))\n\tline(n, err)", pick(g.gen, g.types).name)
	default:
		t := pick(g.gen, g.types)
		g.p("\tshow(\"%%v %%+v %%T\", pair[%[1]s]{First: v%[2]s}, []pair[%[1]s]{{}}, pair[%[1]s]{})", t.name, t.name[1:])
	}
	g.p("})")
}
