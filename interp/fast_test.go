package interp_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/progen"
)

func lookup[T any](t *testing.T, p *interp.Program, name string) T {
	t.Helper()
	v, ok := p.Lookup(name)
	if !ok {
		t.Fatalf("the program has no %s", name)
	}
	return v.Interface().(T)
}

const fastProgram = `package main

import (
	"fmt"
	"strings"
)

type order struct {
	id    string
	cents []int64
}

var (
	last  = order{"a", []int64{3, 4}}
	rates = map[string]float64{"a": 0.5}
)

func (o *order) total() (sum int64) {
	for _, c := range o.cents {
		sum += c
	}
	return sum
}

func price(v any) float64 {
	if id, ok := v.(string); ok && strings.HasPrefix(id, last.id) {
		return float64(last.total()) * rates[id]
	}
	return 0
}

func adder(n int) func(int) int { return func(x int) int { return x + n } }

var Price, AddTwo = price, adder(2)

func describe(f func(int) string, n int) string {
	own := []int{n, n + 1}
	return fmt.Sprint(f(n), own)
}

func recursive(n int) int {
	if n == 0 {
		return 0
	}
	return recursive(n - 1)
}

func callsRecursive() int { return recursive(1) }

func receives(c chan int) int { return <-c }

func defers() { defer fmt.Println() }
`

func TestFastPathIsTaken(t *testing.T) {
	p := mustLoad(t, fastProgram, interp.LoadOptions{})
	want := []string{"callsRecursive", "defers", "receives", "recursive"}
	if got := p.OnYaegi(); !slices.Equal(got, want) {
		t.Errorf("these functions run on yaegi: %v, want %v", got, want)
	}
	price, addTwo := lookup[func(any) float64](t, p, "Price"), lookup[func(int) int](t, p, "AddTwo")
	if price("a") != 3.5 || price(1) != 0 || addTwo(1) != 3 {
		t.Errorf("got %v, %v and %v", price("a"), price(1), addTwo(1))
	}
	// Take the lowest allocation count of many calls. Under the race detector, sync.Pool drops pooled call frames at
	// random, so some calls have to allocate a new frame.
	allocs := make([]float64, 200)
	for i := range allocs {
		allocs[i] = testing.AllocsPerRun(1, func() { price("a"); addTwo(1) })
	}
	if n := slices.Min(allocs); n > 0 {
		t.Errorf("two calls allocate %v times", n)
	}
}

// TestFastCallsOverlap checks that concurrent calls, and nested calls through a callback, have separate variables.
func TestFastCallsOverlap(t *testing.T) {
	describe := lookup[func(func(int) string, int) string](t, mustLoad(t, fastProgram, interp.LoadOptions{}), "describe")
	var wg sync.WaitGroup
	for g := range 4 {
		wg.Go(func() {
			for n := g * 1000; n < g*1000+500; n++ {
				got := describe(func(n int) string { return describe(func(int) string { return "" }, -n) }, n)
				if want := fmt.Sprintf("[%d %d][%d %d]", -n, 1-n, n, n+1); got != want {
					t.Errorf("got %s, want %s", got, want)
					return
				}
			}
		})
	}
	wg.Wait()
}

// stopper is an io.Writer that interrupts a session when the program prints. It saves the stack trace of that write.
type stopper struct {
	session *interp.Session
	stack   string
}

func (s *stopper) Write(b []byte) (int, error) {
	s.stack = string(debug.Stack())
	s.session.Stop()
	return len(b), nil
}

func TestFastLoopIsInterrupted(t *testing.T) {
	out := &stopper{}
	out.session = interp.NewSession(interp.LoadOptions{Stdout: out})
	problems, err := out.session.Run("in", "func spin() {\n\tfmt.Println()\n\tfor {\n\t}\n}\nspin()", func(interp.Typed) {})
	var p *interp.Panic
	if len(problems) > 0 || !errors.As(err, &p) || p.Message != "stopped" || !slices.Contains(p.Stack, "spin") {
		t.Errorf("got %v and %#v, want spin to be stopped", problems, err)
	}
	if _, caller, _ := strings.Cut(out.stack, "reflect.Value.Call"); !fastCaller.MatchString(caller) {
		t.Errorf("spin does not take the fast path:\n%s", out.stack)
	}
}

// fastCaller matches a stack trace whose top function was called from package fast.
var fastCaller = regexp.MustCompile(`^.*\n.*\n.*/internal/fast\.`)

// runCases calls each function in the program's Cases variable, and returns one outcome per call. An outcome describes
// the return value or panic, and the last statement that ran (o.Mark). onYaegi lists the functions that run on the
// yaegi interpreter instead of the fast path.
func runCases(t *testing.T, c *interp.Checked, o interp.LoadOptions) (outcomes []string, onYaegi []string) {
	t.Helper()
	o.Mark = new(int64)
	p, err := c.Load(o)
	if err != nil {
		t.Fatal(err)
	}
	for _, call := range lookup[[]func() string](t, p, "Cases") {
		outcome := func() (s string) {
			defer func() {
				if r := recover(); r != nil {
					e := p.Explain(r)
					s = fmt.Sprintf("%v in %v, value %q", e, e.Stack, fmt.Sprint(e.Value))
				}
			}()
			return call()
		}()
		outcomes = append(outcomes, fmt.Sprintf("%s (mark %d)", outcome, *o.Mark))
	}
	return outcomes, p.OnYaegi()
}

// compareWithYaegi checks that all functions of a program take the fast path, and behave as they do on the yaegi
// interpreter. It returns the outcome of each of the program's Cases, as text.
func compareWithYaegi(t *testing.T, name, text string) []string {
	t.Helper()
	c := mustCheck(t, text)
	got, onYaegi := runCases(t, c, interp.LoadOptions{})
	if len(onYaegi) > 0 {
		t.Errorf("%s: these functions do not take the fast path: %v", name, onYaegi)
	}
	want, _ := runCases(t, c, interp.LoadOptions{}.Slow())
	if d := difference(strings.Join(got, "\n"), strings.Join(want, "\n")); d != "" {
		t.Fatalf("%s: the outcomes of Cases differ in %s\n%s", name, d, text)
	}
	return got
}

func TestFastPathAgreesWithYaegi(t *testing.T) {
	for i := range uint64(suite.Few(t, 4, suite.Size(12, 300))) {
		// Remove the generated Main function, because it calls recover. The test program should resemble a typical
		// module, which never calls recover.
		text, _, _ := strings.Cut(progen.Functions("main", *seed+i), "func Main()")
		compareWithYaegi(t, fmt.Sprint("seed ", *seed+i), text)
	}
}

// TestFastPathKeepsValuesApart checks that values do not overwrite each other when the fast path reuses call frames. It
// also checks the order of evaluation. The randomly generated test programs cover neither.
func TestFastPathKeepsValuesApart(t *testing.T) {
	got := compareWithYaegi(t, "cases", `package main

import (
	"fmt"
	"strconv"
	"strings"
)

type pair struct{ a, b [2]int }

func boxed(n int) any { var p pair; p.a[0] = n; return p }

func sliced(n int) []int { var p pair; p.b[1] = n; return p.b[:] }

func pointer(n int) *int { var p pair; p.a[1] = n; return &p.a[1] }

func fresh() (p pair, n int) { p.a[0]++; n++; return }

type counter struct{ n int }

func (c *counter) String() string { c.n++; return strconv.Itoa(c.n) }

var Cases = []func() string{
	func() string { x, y := boxed(1), boxed(2); return fmt.Sprint(x, y) },
	func() string { x, y := sliced(1), sliced(2); return fmt.Sprint(x, y) },
	func() string { x, y := pointer(1), pointer(2); return fmt.Sprint(*x, *y) },
	func() string { fresh(); return fmt.Sprint(fresh()) },
	func() string { c := &counter{}; return fmt.Sprintln(c.n, fmt.Sprint(c)) },
	func() string { var b strings.Builder; b.WriteString("x"); return b.String() },
	func() string { var err error; return err.Error() },
	func() string { var f func() string; return f() },
	func() string { var m map[int]int; m[1]++; return "" },
}
`)
	for i, want := range []string{"{[1 0] [0 0]} {[2 0] [0 0]}", "[0 1] [0 2]", "1 2", "{[1 0] [0 0]} 1", "1 1", "x (",
		"main.go:30:33: nil pointer", "main.go:31:39: nil pointer", "main.go:32:37: assignment to entry in nil map"} {
		if !strings.Contains(got[i], want) {
			t.Errorf("case %d: got %s, want %s", i+1, got[i], want)
		}
	}
}

// TestFastFunctionsKeepTheirTypes checks that the interpreter's fast path does not change a function's Go type. This
// matters because dataflow recognizes functions by their type.
func TestFastFunctionsKeepTheirTypes(t *testing.T) {
	samples := map[string]any{"any": "s", "string": "s", "int": -3, "int64": int64(1) << 40, "float64": -0.5, "bool": true}
	text, count := "package main\n", 0
	var args [][]reflect.Value
	for a, x := range samples {
		for b, y := range samples {
			text += fmt.Sprintf("func f%d(a %s, b %s) (%s, error) { return b, nil }\n", count, a, b, b)
			text += fmt.Sprintf("func f%d(a %s, b %s) %s { return a }\n", count+1, a, b, a)
			args, count = append(args, []reflect.Value{reflect.ValueOf(x), reflect.ValueOf(y)}), count+2
		}
	}
	c := mustCheck(t, text)
	fast, err := c.Load(interp.LoadOptions{})
	if err != nil {
		t.Fatal(err)
	}
	slow, err := c.Load(interp.LoadOptions{}.Slow())
	if err != nil {
		t.Fatal(err)
	}
	for i := range count {
		f, _ := fast.Lookup(fmt.Sprint("f", i))
		s, _ := slow.Lookup(fmt.Sprint("f", i))
		got, want := f.Call(args[i/2])[0].Interface(), args[i/2][1-i%2].Interface()
		if f.Type() != s.Type() || got != want {
			t.Errorf("a %v has type %v and returns %v, want %v", s.Type(), f.Type(), got, want)
		}
	}
}

// TestCorpusWithoutFastPath runs the programs in testdata/corpus on the yaegi interpreter alone. Normally, most of this
// code takes the fast path. But any function may fall back to yaegi, so yaegi must support the same constructs.
func TestCorpusWithoutFastPath(t *testing.T) {
	suite.OnlyLong(t)
	for _, name := range programs(t, corpus) {
		files := []interp.File{{Name: filepath.Base(name), Text: readFile(t, name)}}
		c, problems := interp.Check(files, interp.CheckOptions{})
		if len(problems) > 0 {
			continue // TestCorpus covers the programs that are rejected
		}
		var out lockedBuffer
		p, err := c.Load(interp.LoadOptions{Stdout: &out}.Slow())
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		main, err := p.Main()
		if err == nil {
			err = main(context.Background())
		}
		if d := storedDifference(out.String(), string(readFile(t, strings.TrimSuffix(name, ".go")+".out"))); d != "" || err != nil {
			t.Errorf("%s: %v %s", name, err, d)
		}
	}
}
