package clojure

import (
	"errors"
	goflag "flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

var (
	compositions = goflag.Int("compositions", 0, "the number of expressions that TestCompositions evaluates in Clojure")
	seed         = goflag.Uint64("seed", 1, "the seed of TestCompositions")
)

// sample is an expression with its result here.
type sample struct {
	arg    any
	result any
	fails  bool
	size   int
}

func constantSample(v any) sample { return sample{arg: dataflow.Const{V: v}, result: v} }

func leaves() (out []sample) {
	type l = []any
	type m = map[any]any
	item := func(name any, count int64) any {
		return value.NewRecord(value.RecordTypeOf("main.Item", "name", "count"), name, count)
	}
	for _, v := range (l{
		nil, true, false, 0, 0, 1, 1, 2, 3, -1, -7, 40, 64, 1700000000123, math.MaxInt64, 1<<53 + 1,
		0.0, 1.0, 0.1, 2.5, -2.5, 1e6, 1e-5, 2e23, 123456.789,
		"", "a", "b", "name", "count", "a,b,,", ",", ".", "$1", " Straße\u00a0ΟΣ İ ", "😀\uff21a", "\uff21", "a\r\n\nb\n\n",
		"\"\\\x1f\u200b", "12", "+5", "١", "1.5e3", "1_0", "2d", " 1", "0x1p2", "1e999", "true", "2024-02-29", "2023-02-29",
		"2024-01-02T03:04:05.678+01:00", "1-1-1-1-1", "018f0000000070008000000000000001",
		uuid.MustParse("018f0000-0000-7000-8000-000000000001"), uuid.MustParse("f18f0000-0000-4000-8000-000000000001"),
		l{}, l{3, 1, 2, 1}, l{"b", "a"}, l{"name"}, l{0, "a"}, l{1, 1.0, nil, "a", false}, l{l{2}, l{1, 5}},
		l{l{"a", 1}, l{"name", 2}}, l{m{"a": 2}, m{"a": 1}}, l{item("b", 1), item("a", 2)},
		value.SetLit{}, value.SetLit{10, 2, 33, -4}, value.SetLit{"b", "a", "name"}, value.SetLit{m{"a": 1}, l{1}},
		m{}, m{"a": 1}, m{"b": 2, "a": nil, "two words": 3}, m{2: "x", 1: "y"}, m{"a": m{"b": l{1}}}, m{"name": "x"},
		item("a", 1),
	}) {
		converted, err := value.From(v)
		if err != nil {
			panic(err)
		}
		out = append(out, constantSample(converted))
	}
	return out
}

// composer builds expressions from constants and from the expressions that it has built before.
type composer struct {
	*rand.Rand
	leaves, built []sample
}

// Besides operations, a composer uses these forms.
var otherForms = []string{"Or", "IfExpr", "L", "Set", "M"}

func (c *composer) operands(n int) (args, values []any, size int) {
	for range n {
		from := c.leaves
		if len(c.built) > 0 && c.IntN(3) > 0 {
			from = c.built
		}
		s := from[c.IntN(len(from))]
		if len(values) > 0 && c.IntN(8) == 0 { // equal values are too rare otherwise
			s = constantSample(values[0])
		}
		args, values, size = append(args, s.arg), append(values, s.result), size+s.size
	}
	return args, values, size + 1
}

// try returns a call of the named operation, or false if the random arguments have the wrong types.
func (c *composer) try(name string) (s sample, ok bool) {
	o, n := op.Get(name), 4
	if o != nil {
		n = o.Min + c.IntN(3)
		if o.Max >= 0 {
			n = min(n, o.Max)
		}
	}
	args, vs, size := c.operands(n)
	choose := func(yes, no any) any {
		if value.Truthy(vs[0]) {
			return yes
		}
		return no
	}
	s.size = size
	switch name {
	case "Or":
		s.arg, s.result = &dataflow.Call{Op: dataflow.OrOp{}, Args: args[:2]}, choose(vs[0], vs[1])
	case "IfExpr":
		s.arg, s.result = &dataflow.Call{Op: dataflow.IfOp{}, Args: args[:3]}, choose(vs[1], vs[2])
	case "L":
		s.arg, s.result = &dataflow.Template{Kind: value.KindList, Items: args[:2]}, value.NewList(vs[:2]...)
	case "Set":
		s.arg, s.result = &dataflow.Template{Kind: value.KindSet, Items: args[:2]}, value.NewSet(vs[:2]...)
	case "M":
		s.arg, s.result = &dataflow.Template{Kind: value.KindMap, Items: args}, value.MapOf(vs...)
		return s, !value.Equal(vs[0], vs[2]) // the DSL does not define which entry wins
	default:
		isLarge := func(v any) bool { n, _ := v.(int64); return n > 100 || n < -100 }
		if (name == "Repeat" || name == "RangeList") && slices.ContainsFunc(vs, isLarge) {
			return s, false
		}
		if name == "IsA" {
			classes := strings.Fields("String Long Double Bool UUID List Map Object")
			i := c.IntN(2)
			vs[i] = op.Class(classes[c.IntN(len(classes))])
			args[i] = dataflow.Const{V: vs[i]}
		}
		result, err := o.Call(vs)
		s.arg, s.result, s.fails = &dataflow.Call{Op: dataflow.Builtin{Op: o}, Args: args}, result, err != nil
		// The exported code says that it may accept wrong types. Errors that depend on values must be kept.
		dependsOnValue := errors.Is(err, op.ErrDivByZero) || errors.Is(err, op.ErrOverflow) ||
			err != nil && errcode.Of(err).Code == errcode.OutOfRange
		if err != nil {
			return s, dependsOnValue && c.IntN(5) == 0
		}
	}
	return s, !strings.Contains(value.String(s.result), "NaN")
}

func (c *composer) compose(name string) sample {
	for {
		s, ok := c.try(name)
		if !ok {
			continue
		}
		_, isBool := s.result.(bool)
		isUseful := !s.fails && !isBool && s.result != nil && name != "Hash" && name != "TaskOf" && name != "Pow"
		if isUseful && s.size < 7 && len(value.String(s.result)) < 200 {
			c.built = append(c.built, s)
		}
		return s
	}
}

// plain prints a value as the function of that name in compare.clj returns it.
func plain(v any) string {
	join := func(vs []any) (text string) {
		for _, v := range vs {
			text += plain(v) + " "
		}
		return text
	}
	switch v := v.(type) {
	case *value.List:
		return "[" + join(v.Elems()) + "]"
	case *value.Set:
		return fmt.Sprintf("[:set %d #{%s}]", v.Len(), join(slices.Collect(v.All())))
	case *value.Map:
		var items []any
		for k, e := range v.All() {
			items = append(items, k, e)
		}
		return fmt.Sprintf("[:map %d {%s}]", v.Len(), join(items))
	case *value.Record:
		return "[:record [" + join([]any{v.At(0), v.At(1)}) + "]]"
	}
	return new(translator).constant(v, &shape{}).text
}

// TestCompositions evaluates random compositions of all pure operations here and, exported, in Clojure. The results
// must be equal unless the export has flagged the expression.
func TestCompositions(t *testing.T) {
	if *compositions == 0 {
		t.Skip("needs Clojure; run with -compositions 5000")
	}
	names := slices.DeleteFunc(op.Names(), func(name string) bool { return op.Get(name).Emits() || op.Get(name).Here != nil })
	names = append(names, otherForms...)
	c := &composer{Rand: rand.New(rand.NewPCG(*seed, 0)), leaves: leaves()}
	// The choice between keywords and strings matters only where keys meet, so every other expression has few keys.
	keyed := &composer{Rand: c.Rand, leaves: slices.DeleteFunc(leaves(), func(s sample) bool {
		return !regexp.MustCompile(`^[01]$|"(a|name)"`).MatchString(value.String(s.result))
	})}
	keyedNames := append(strings.Fields(`Get GetIn Assoc AssocIn Dissoc SelectKeys MapKeys MapVals Merge Conj ToMap ZipMap
		Frequencies Eq Contains IndexOf SortBy Distinct Flatten First Last Nth Concat ToSet Union Disj Prepend Zip`), otherForms...)
	cases := []string{"[1 (get (sort [1]) 0)]"} // shows that the comparison can fail
	flagged := 0
	for i := 0; len(cases) <= *compositions; i++ {
		var s sample
		if i%2 == 0 {
			s = c.compose(names[i/2%len(names)])
		} else {
			s = keyed.compose(keyedNames[i/2%len(keyedNames)])
		}
		var f *form
		infer(nil, nil, func(t *translator) {
			t.exact = true
			t.enter(nil)
			f = t.argument(s.arg, t.place())
		})
		switch {
		case len(f.allNotes()) > 0:
			flagged++
		case s.fails:
			cases = append(cases, "[:error "+f.flat()+"]")
		default:
			cases = append(cases, "["+plain(s.result)+" "+f.flat()+"]")
		}
	}
	t.Logf("%d expressions are compared, and %d more were flagged", *compositions, flagged)
	if flagged > *compositions/10 {
		t.Error("so many flags tell a user nothing")
	}
	cmd := exec.CommandContext(t.Context(), "clojure", "testdata/compare.clj")
	cmd.Env, cmd.Stdin = append(cmd.Environ(), "LC_ALL=C.UTF-8"), strings.NewReader(strings.Join(cases, "\n"))
	out, err := cmd.CombinedOutput()
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	if err != nil || lines[0] != "0 nil nil" || lines[len(lines)-1] != fmt.Sprint("evaluated ", len(cases)) {
		t.Fatalf("clojure: %v\n%s", err, out)
	}
	for _, line := range lines[1 : len(lines)-1] {
		number, got, _ := strings.Cut(line, " ")
		n, _ := strconv.Atoi(number)
		t.Errorf("[want code] is %s, but Clojure returned %s", cases[n], got)
	}
}

// A map that is merged with a record needs keywords, also if the record has passed through Flatten.
func TestFlattenKeepsRecordsWhole(t *testing.T) {
	call := func(name string, args ...any) any {
		return &dataflow.Call{Op: dataflow.Builtin{Op: op.Get(name)}, Args: args}
	}
	item := value.NewRecord(value.RecordTypeOf("main.Item", "name"), "a")
	inner := value.NewList(item)
	for _, items := range [][]any{{item}, {inner}, {item, inner}, {value.NewList(inner)}} {
		first := call("First", call("Flatten", dataflow.Const{V: value.NewList(items...)}))
		merged := call("Merge", call("Dissoc", first, call("Str")), dataflow.Const{V: value.MapOf("name", "b")})
		var f *form
		infer(nil, nil, func(t *translator) {
			t.enter(nil)
			f = t.argument(merged, t.place())
		})
		if !strings.Contains(f.flat(), `{:name "b"}`) {
			t.Errorf("got %s", f.flat())
		}
	}
}
