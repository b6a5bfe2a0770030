package progen

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Functions generates a random test program with small functions f0, f1, and so on. They resemble the Go functions in a
// module's dataflow. The program's Cases variable lists calls of these functions with extreme arguments. The program's
// last declaration is Main, which prints the results.
//
// Each generated statement has at most one operation that can panic. If there were two, Go would not define which one
// panics first.
func Functions(name string, seed uint64) string {
	g := &funcGen{gen: &gen{Rand: rand.New(rand.NewPCG(seed, 4))}}
	others := []string{"int8", "int16", "int32", "uint", "uint8", "uint16", "uint32", "uint64", "level"}
	g.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	g.ints = append([]string{"int", "int64"}, others[:2]...)
	g.basics = append([]string{"float32", "float64", "string", "bool", "any"}, g.ints...)
	g.p("package %s\n%s", name, functionsPrelude)
	for _, t := range g.basics {
		g.p("var %sValues = []%s{%s}", t, t, extremes(t))
	}
	for i := range 5 {
		g.define(fmt.Sprint("f", i))
	}
	g.open("var Cases = []func() string{")
	for _, f := range g.funcs {
		for range 8 {
			g.p("func() string { return fmt.Sprintln(%s) + state },", g.callOf(f, g.extreme))
		}
	}
	for _, t := range g.ints {
		g.emitOperatorCase(t, "int64", "a + b", "a - b", "a * b", "a / (b | 1)", "a % (b | 1)", "a &^ b", "-a", "^a",
			"a << uint8(b)", "a >> uint64(b)", "int8(a)", "uint16(a)")
	}
	for _, t := range []string{"float32", "float64"} {
		g.emitOperatorCase(t, "float64", "a + b", "a - b", "a * b", "a / b", "-a", "float32(a)")
	}
	g.shut()
	g.p("%s", functionsMain)
	return g.b.String()
}

const functionsPrelude = `
import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

var _, _, _ = errors.New, strconv.Itoa, strings.ToUpper

type level int16

type item struct {
	N    int64
	name string
	At   [2]float64
}

func (i item) twice() int64 { return i.N * 2 }

func (i *item) add(n int64) { i.N += n }

var state string
`

const functionsMain = `
func Main() {
	for _, c := range Cases {
		func() {
			defer func() {
				if r := recover(); r != nil {
					fmt.Println("panic:", r)
				}
			}()
			fmt.Println(c())
		}()
	}
}`

// extremes returns eight values of type t as comma-separated Go expressions. They include the type's edge cases.
func extremes(t string) string {
	switch t {
	case "float32", "float64":
		return strings.ReplaceAll("0, T(math.Copysign(0, -1)), 1.5, -0.1, 3e38, 7, T(math.NaN()), T(math.Inf(1))", "T", t)
	case "string":
		return `"", "a", "b", "ab", "Hello, world", "né\xff", "42", " a b "`
	case "bool":
		return "true, false, true, false, true, false, true, false"
	case "any":
		return `nil, int64(3), "a", 2.5, 3, level(3), item{N: 3}, []any{1}`
	case "level":
		t = "int16"
	}
	limit := strings.ToUpper(t[:1]) + t[1:]
	if t[0] == 'u' {
		return fmt.Sprintf("0, 1, 2, 3, 7, 64, math.Max%s / 2 + 1, math.Max%[1]s", limit)
	}
	return fmt.Sprintf("0, 1, -1, 2, 7, 64, math.Min%s, math.Max%[1]s", limit)
}

// funcGen generates functions that have one variable of each basic type. The variables are named after their types:
// vint, vstring, and so on.
type funcGen struct {
	*gen
	current fn
}

// emitOperatorCase generates a test case that applies all comparisons and the given operations to each pair of extreme
// values of type t.
//
// The results are printed as wideType, to expose overflow bugs. For example, in an int8, 127 + 1 must wrap around to
// -128. Printing it as an int64 reveals a wrong result of 128.
func (g *funcGen) emitOperatorCase(t, wideType string, operations ...string) {
	g.open("func() (s string) {")
	g.p("for _, a := range %sValues { for _, b := range %[1]sValues {", t)
	g.p("s += fmt.Sprintln(%s(%s), a == b, a != b, a < b, a <= b, a > b, a >= b)",
		wideType, strings.Join(operations, "), "+wideType+"("))
	g.lines("} }", "return s")
	g.pop()
	g.indent--
	g.p("},")
}

func (g *funcGen) extreme(t string) string { return fmt.Sprintf("%sValues[%d]", t, g.IntN(8)) }

func (g *funcGen) callOf(f fn, argument func(t string) string) string {
	var args []string
	for _, t := range f.params {
		args = append(args, argument(t))
	}
	return f.name + "(" + strings.Join(args, ", ") + ")"
}

func (g *funcGen) define(name string) {
	f := fn{name: name, result: pick(g.gen, g.basics)}
	var header, all []string
	for _, i := range g.Perm(len(g.basics))[:1+g.IntN(3)] {
		f.params, header = append(f.params, g.basics[i]), append(header, "v"+g.basics[i]+" "+g.basics[i])
	}
	if g.chance(30) {
		f.result += ", error"
	}
	g.current = f
	g.open("func %s(%s) (%s) {", name, strings.Join(header, ", "), f.result)
	for _, t := range g.basics {
		if all = append(all, "v"+t); !slices.Contains(f.params, t) {
			g.p("v%s := %s", t, g.extreme(t))
		}
	}
	g.lines(`it, p := item{N: vint64, name: vstring}, &item{N: 1}`, `list := []int64{vint64, 2, 3}`,
		`counts, fields := map[string]int64{"a": 1}, map[any]any{"a": vany, 3: "three"}`)
	g.statements(4+g.IntN(5), 2, false)
	g.p("state = fmt.Sprintln(%s, it, p, list, counts, len(fields))", strings.Join(all, ", "))
	g.emitReturn()
	g.shut()
	g.funcs = append(g.funcs, f)
}

func (g *funcGen) emitReturn() {
	if t, fails := strings.CutSuffix(g.current.result, ", error"); fails {
		g.template("return <" + t + ">, " + pick(g.gen, []string{"nil", "errors.New(<string>)", `fmt.Errorf("%v", <any>)`}))
	} else {
		g.template("return <" + t + ">")
	}
}

// These templates generate random code. INT and FLOAT are replaced by a random integer and floating-point type, and <T>
// by a random expression of type T. For example, "vINT += <INT>" can become "vint64 += <int64>", and then "vint64 +=
// int64(it.twice())".
var (
	safeStatements = []string{
		"vINT = <INT>", "vINT += <INT>", "vINT++", "vINT--", "vINT <<= uint8(<INT>)", "vFLOAT = <FLOAT>",
		"vFLOAT /= <FLOAT>", "vstring = <string>", "vbool = <bool>", "vany = <any>", "it.N = <int64>",
		"it.At[1] = <float64>", "it.add(<int64>)", "list = append(list, <int64>)", "list[0] = <int64>",
		"counts[<string>] += <int64>", "delete(counts, <string>)", "vint64, vbool = counts[<string>]",
		"vany, vbool = fields[<string>]", "vINT, vbool = vany.(INT)", "it, vbool = vany.(item)",
		"vint64, it.N = it.N, vint64", "vint, _ = strconv.Atoi(<string>)", "func() { vINT ^= <INT> }()",
		"if <bool> { p = nil }", "for _, n := range counts { it.N ^= n }", "copy(list, list[1:])",
		"for i, r := range <string> { vint += i * int(r) }",
		"switch x := vany.(type) { case int64: vint64 += x; case string: vstring = x; case nil, level: vint++ }",
	}
	riskyStatements = []string{
		"vINT /= <INT>", "vINT = <INT> % <INT>", "vint64 = <int64> >> <INT>", "vINT = <INT> << vint",
		"vint64 = list[vint]", "vint = int(vstring[vint])", "vstring = vstring[vint:]", "list = list[:vint|1]",
		"vINT = vany.(INT)", "vstring = p.name", "p.add(<int64>)", "vbool = vany == <any>", "vany = fields[vany]",
		"if <bool> { panic(<string>) }",
	}
	expressions = map[string][]string{
		"INT": {
			"(<INT> + <INT>)", "(<INT> - <INT>)", "(<INT> * <INT>)", "(<INT> / (<INT> | 1))", "(<INT> % (<INT> | 1))",
			"(<INT> & <INT>)", "(<INT> | <INT>)", "(<INT> ^ <INT>)", "(<INT> &^ <INT>)", "(-<INT>)", "(^<INT>)",
			"(<INT> >> uint8(<int>))", "(<INT> << 3)", "(<INT> * 100)", "INT(<OTHER>)", "INT(len(<string>))",
			"INT(it.twice())", "INT(counts[<string>])", "max(<INT>, <INT>)", "INT(float64(<OTHER> & 63) * 1.5)",
		},
		"FLOAT": {
			"(<FLOAT> + <FLOAT>)", "(<FLOAT> - <FLOAT>)", "FLOAT(<FLOAT> * <FLOAT>)", "(<FLOAT> / <FLOAT>)", "(-<FLOAT>)",
			"FLOAT(<INT>)", "FLOAT(<float32>)", "FLOAT(<float64>)", "FLOAT(math.Floor(<float64>))", "FLOAT(it.At[1])",
			"min(<FLOAT>, <FLOAT>)",
		},
		"string": {
			`(<string> + "a")`, "(<string> + it.name)", "strings.ToUpper(<string>)", "strconv.Itoa(<int>)",
			"strings.TrimPrefix(<string>, <string>)", "fmt.Sprint(<INT>, <FLOAT>)", `fmt.Sprintf("%T", <any>)`,
			"string(rune(<INT>))", "string([]byte(<string>))", `strings.Join(strings.Fields(<string>), "-")`,
		},
		"bool": {
			"(<INT> CMP <INT>)", "(<INT> CMP <INT>)", "(<FLOAT> CMP <FLOAT>)", "(<string> CMP <string>)",
			"(<bool> && <bool>)", "(<bool> || <bool>)", "(!<bool>)", "(<bool> == <bool>)", "(<any> == nil)",
			"(p != nil && p.N > 0)", "strings.Contains(<string>, <string>)", "(vany == any(<INT>))",
		},
		"any": {"any(<INT>)", "any(<FLOAT>)", "any(<string>)", "any(<bool>)", "any(it)", "fields[<string>]"},
	}
)

func (g *funcGen) statements(n, depth int, inLoop bool) {
	for range n {
		switch k := g.IntN(20); {
		case k < 2 && depth > 0:
			g.compound("if <bool> {", depth, inLoop)
			g.compound("} else {", depth, inLoop)
			g.p("}")
		case k < 4 && depth > 0:
			g.compound(pick(g.gen, []string{"for i := 0; i < 3; i++ {", "for range 2 {", "for range list[:1] {"}), depth, true)
			g.p("}")
		case k < 5 && depth > 0:
			g.compound("switch <int> & 3 {\ncase 0, 1:", depth, inLoop)
			g.compound(pick(g.gen, []string{"", "fallthrough\n"})+"default:", depth, inLoop)
			g.p("}")
		case k < 7 && inLoop:
			g.template("if <bool> { " + pick(g.gen, []string{"break", "continue"}) + " }")
		case k < 7 && len(g.funcs) > 0:
			f := pick(g.gen, g.funcs)
			g.template("v" + strings.Replace(f.result, "error", "_", 1) + " = " +
				g.callOf(f, func(t string) string { return "<" + t + ">" }))
		case k < 8 && depth < 2:
			g.emitReturn()
		case k < 10:
			g.template(pick(g.gen, riskyStatements))
		default:
			g.template(pick(g.gen, safeStatements))
		}
	}
}

func (g *funcGen) compound(head string, depth int, inLoop bool) {
	g.template(head)
	g.indent++
	g.statements(1+g.IntN(2), depth-1, inLoop)
	g.indent--
}

func (g *funcGen) template(text string) { g.p("%s", g.expand(text, "", 2)) }

// expand fills in the placeholders of a code template. INT becomes a random integer type, and FLOAT a random
// floating-point type. The argument t can fix one of these choices: if t is "float32", FLOAT becomes float32.
func (g *funcGen) expand(text, t string, depth int) string {
	integer, float := pick(g.gen, g.ints), pick(g.gen, []string{"float32", "float64"})
	if slices.Contains(g.ints, t) {
		integer = t
	} else if strings.HasPrefix(t, "float") {
		float = t
	}
	text = strings.NewReplacer("INT", integer, "FLOAT", float, "OTHER", pick(g.gen, g.ints),
		"CMP", pick(g.gen, []string{"==", "!=", "<", "<=", ">", ">="})).Replace(text)
	for _, t := range g.basics {
		for strings.Contains(text, "<"+t+">") {
			text = strings.Replace(text, "<"+t+">", g.expression(t, depth), 1)
		}
	}
	return text
}

func (g *funcGen) expression(t string, depth int) string {
	if depth == 0 || g.chance(25) {
		return pick(g.gen, []string{"v" + t, "v" + t, g.extreme(t)})
	}
	class := t
	if slices.Contains(g.ints, t) {
		class = "INT"
	} else if strings.HasPrefix(t, "float") {
		class = "FLOAT"
	}
	return g.expand(pick(g.gen, expressions[class]), t, depth-1)
}
