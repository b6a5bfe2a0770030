package program_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// loggingProgram generates a module that logs what it executes, through testdata/oraclegrader.go.txt. Each statement
// is on its own line. In a format, # is the number of that line.
type loggingProgram struct {
	*rand.Rand
	lines []string
	// pending writes the declarations that the code so far has named.
	pending []func()
	names   int
	shape   programShape
	// panics is set if the Go functions may panic, and staysOnTask where partitioners are not allowed.
	panics, staysOnTask bool
	// function has the first line of the function around each line.
	function map[int]int
}

type programShape uint64

const (
	streamShape programShape = iota
	batchShape
	queryShape
	microbatchShape
	numShapes
)

func (g *loggingProgram) line(format string, args ...any) (number int) {
	number = len(g.lines) + 1
	g.lines = append(g.lines, strings.ReplaceAll(fmt.Sprintf(format, args...), "#", fmt.Sprint(number)))
	return number
}

func generateLoggingProgram(seed uint64) *loggingProgram {
	g := &loggingProgram{Rand: rand.New(rand.NewPCG(seed, 91)), function: map[int]int{}}
	g.shape, g.panics = programShape(seed)%numShapes, seed%3 == 0
	g.line(`package main`)
	g.line(`import ("sync"; . "%s"; "%[1]s/aggs"; "%[1]s/ops")`, "github.com/ramaworkshop/ramaworkshop/rama")
	g.line(`var (mu sync.Mutex; calls int; cache = map[int]int{}; _ = aggs.Sum)`)
	faults := g.oneOf("", "", "lose hop 1", "lose hop 3", "lose hop 6")
	if g.shape == queryShape {
		faults = ""
	}
	g.line(`const choice, faults, isQuery = %d, %q, %v`, g.IntN(1000), faults, g.shape == queryShape)
	g.line(`var App = Module("App", func(setup *Setup, topologies *Topologies) {`)
	switch g.shape {
	case streamShape:
		g.source("Stream", `Keys("*id", "*n"), Attempt()`)
		g.body("*n", 2+g.IntN(4), 2)
	case microbatchShape:
		g.source("Microbatch", `"%mb", BeginMicrobatch()`)
		g.line(`Invoke("%%mb").Out(Keys("*id", "*n")), BeginRecord(#),`)
		g.body("*n", 2+g.IntN(4), 2)
	case batchShape:
		g.source("Microbatch", `"%mb", BeginMicrobatch()`)
		for range 1 + g.IntN(2) {
			g.batch()
		}
	case queryShape:
		g.query()
	}
	g.line(`)})`)
	for i := 0; i < len(g.pending); i++ {
		g.pending[i]()
	}
	return g
}

func (g *loggingProgram) oneOf(texts ...string) string { return texts[g.IntN(len(texts))] }

func (g *loggingProgram) source(topology, start string) {
	g.line(`setup.DeclareDepot("*in", HashBy("id"))`)
	g.line(`s := topologies.%s("core")`, topology)
	g.line(`s.DeclarePState("$$p", MapSchema(Long, Long))`)
	g.line(`s.DeclarePState("$$m", MapSchema(Long, MapSchema(String, Long).Subindexed()))`)
	g.line(`s.Source("*in", %s,`, start)
}

// body computes *v from a variable, writes it, and continues with dataflow.
func (g *loggingProgram) body(from string, n, fans int) {
	g.line(`ops.Inc(%q).Out("*v"), Ran(#, " *v = %%v", "*v"),`, from)
	g.write()
	g.dataflow(n, fans)
}

func (g *loggingProgram) batch() {
	block := g.line(`Batch(`)
	g.line(`Invoke("%%mb").Out(Keys("*id", "*n")), Scope(BeginRecord(#),`)
	g.body("*n", g.IntN(3), 1)
	if g.IntN(3) == 0 {
		g.aggregate("GlobalPartition")
	} else {
		g.groupBy(block)
	}
	g.staysOnTask = true
	g.body("*t", g.IntN(3), 1)
	g.staysOnTask = false
	g.line(`)()),`)
}

func (g *loggingProgram) query() {
	block := g.line(`topologies.Query("q", In("*id", "*n", "*m"), "*result",`)
	if g.IntN(3) == 0 {
		inner := g.line(`SubBatch(Vars("*t", "*group"), Scope(Copy("*m", "*p"),`)
		g.body("*n", 1+g.IntN(3), 2)
		g.groupBy(block)
		g.line(`Copy("*p", "*group"))("*group")).Out("*u", "*group"), Scope(Copy("*group", "*p"),`)
		g.line(`Ran(%d, " *u = %%v", "*u"), Did(" *group = %%v", "*p"),`, inner)
		g.body("*u", g.IntN(2), 1)
	} else {
		g.line(`HashPartition("*id"), Scope(Copy("*m", "*p"), Ran(#, "to task ~"),`)
		g.body("*n", 1+g.IntN(4), 2)
	}
	g.aggregate("OriginPartition")
	if g.IntN(2) == 0 {
		g.line(`Begin(#), Call(%s, "*t", "*s").Out("*result"), Did(" *result = %%v", "*result"),`, g.goFunction(false, 1))
	} else {
		g.line(`Copy("*t", "*result"),`)
	}
	g.line(`)("*result"),`)
}

// aggregate ends a Scope, binds *t to the sum of all rows, and starts another Scope.
func (g *loggingProgram) aggregate(partitioner string) {
	g.line(`Ran(#+1, " *x = %%v, collected on task ~", "*v"), Copy("*v", "*x"))("*x"), %s(),`, partitioner)
	g.line(`aggs.Sum("*x").Out("*t"), Scope(Copy("*m", "*p"), Ran(#, "result: *t = %%v", "*t"),`)
}

// groupBy is like aggregate, but binds *t for each group. block is the line of the Batch or query.
func (g *loggingProgram) groupBy(block int) {
	g.line(`ops.Mod("*v", 3).Out("*k"), Ran(#, " *k = %%v", "*k"), Copy("*v", "*x"),`)
	g.line(`Ran(#, " *k = %%v, *x = %%v, collected on task ~", "*k", "*x"))("*k", "*x"), GroupBy("*k",`)
	count := g.line(`aggs.Count().Out("*c"),`)
	total := g.line(`aggs.%s("*x").Out("*t")),`, g.oneOf("Sum", "Max", "Last"))
	g.line(`Scope(Copy("*m", "*p"), Inside("row", %d),`, block)
	g.line(`Ran(%d, "result: *k = %%v, *c = %%v", "*k", "*c"),`, count)
	g.line(`Ran(%d, "result: *k = %%v, *t = %%v", "*k", "*t"),`, total)
}

func (g *loggingProgram) write() {
	if g.shape == queryShape {
		g.line(`Begin(#), WritesTemp(), LocalTransform("$$q$$", TermVal("*v")),`)
		return
	}
	g.line(`Begin(#), Did(" $$p[%%v]: wrote %%v", "*s", "*v"), LocalTransform("$$p", Key("*s"), TermVal("*v")),`)
}

// dataflow writes n statements and a write. At most fans of them, in a row, emit several times.
func (g *loggingProgram) dataflow(n, fans int) {
	const bound = `Did(" *v = %%v", "*v"),`
	for ; n > 0; n-- {
		switch kind := g.IntN(13); {
		case kind < 4 && fans > 0:
			fans--
			g.fan()
		case kind == 4:
			at := g.line(`If(ops.IsEven("*v"), Ran(#, "true, with *v = %%v", "*v"),`)
			g.dataflow(n-1, fans)
			g.line(`).Else(Ran(%d, "false, with *v = %%v", "*v"),`, at)
			g.dataflow(n/2, fans)
			g.line(`),`)
			return
		case kind == 5:
			const passes = `ops.IsPos(ops.Mod("*v", 5))`
			g.line(`Ran(#, "~%%v, with *v = %%v", %s, "*v"), Filter(%[1]s),`, passes)
		case kind == 6:
			g.hop()
		case kind == 7:
			g.line(`Atomic(`)
			g.dataflow(n/2, fans)
			g.line(`),`)
		case kind == 8 && g.shape == queryShape:
			g.line(`LocalSelect("$$q$$", NilToVal(1)).Out("*v"), Ran(#, " *v = %%v", "*v"),`)
		case kind == 8:
			g.line(`Ran(#, " $$m~"), LocalTransform("$$m", Key("*p"), TermVal(M{"k1": 2, "k2": "*v", "k3": 2})),`)
			g.line(`Begin(#), LocalTransform("$$m", Key("*p"), MapVals, Term(%s, "*s")),`, g.goFunction(false, 1))
		case kind == 9:
			g.line(`Begin(#), Call(%s, "*v", "*s"),`, g.goFunction(false, 1))
		case kind == 10:
			g.line(`Begin(#), Call(%s, "*s"), Did("~ finished"),`, g.locker())
			g.line(`Begin(#), Call(%s, "*v", "*s").Out("*v"), `+bound, g.goFunction(true, 0))
		default:
			g.line(`Begin(#), Call(%s, "*v", "*s").Out("*v"), `+bound, g.goFunction(false, 1))
		}
	}
	g.write()
}

func (g *loggingProgram) hop() {
	if !g.staysOnTask {
		g.line(`Ran(#, " %%v to task ~", "*v"), HashPartition("*v"),`)
	}
}

// fan writes a statement that emits *i several times, and one that adds it to *v.
func (g *loggingProgram) fan() {
	const each = `.Out("*i"), Inside("row", #), Ran(#, " *i = %%v", "*i"),`
	switch g.IntN(5) {
	case 0:
		g.line(`ops.Range(0, ops.Inc(ops.Mod("*v", 3)))` + each)
	case 1:
		g.line(`ops.Explode(L{3, "*v", 3, 8})` + each)
	case 2:
		g.line(`Call(%s, "*v", "*p")`+each, g.declare(func(name string) {
			g.line(`var %s = RamaOp("op", In("*v", "*p"), Ran(#, " *v = %%v, *p = %%v", "*v", "*p"),`, name)
			g.line(`Ran(#, "emitted 7"), Emit(7),`)
			g.line(`ops.Explode(L{"*v", 4})` + each)
			g.line(`Ran(#, "emitted %%v", "*i"), Emit("*i"))`)
		}))
	default:
		at := g.line(`Loop(In("*j", 0), Inside("iteration", #), Ran(#, " *j = %%v", "*j"),`)
		if g.IntN(2) == 0 {
			g.hop()
		}
		test := g.line(`If(ops.Lt("*j", 3), Ran(#, "true, with *j = %%v", "*j"),`)
		g.line(`Ran(#, "emitted %%v", "*j"), Emit("*j"),`)
		g.line(`Ran(#, "continued with %%v", ops.Inc("*j")), Continue(ops.Inc("*j")),`)
		g.line(`).Else(Ran(%d, "false, with *j = %%v", "*j")),`, test)
		g.line(`).Out("*i"), Inside("row", %d), Ran(%[1]d, " *i = %%v", "*i"),`, at)
	}
	g.line(`ops.Plus("*v", "*i").Out("*v"), Ran(#, " *v = %%v", "*v"),`)
}

// declare returns a new name, whose declaration write adds later.
func (g *loggingProgram) declare(write func(name string)) string {
	g.names++
	name := fmt.Sprint("f", g.names)
	g.pending = append(g.pending, func() {
		first := len(g.lines) + 1
		write(name)
		for n := first; n <= len(g.lines); n++ {
			g.function[n] = first
		}
	})
	return name
}

func (g *loggingProgram) locker() string {
	return g.declare(func(name string) { g.line(`func %s(p int) { lock(at(#, p), p) }`, name) })
}

// goFunction returns the name of a new function, which is a closure with a counter or uses a package variable.
func (g *loggingProgram) goFunction(unlocks bool, depth int) string {
	return g.declare(func(name string) {
		head, end := `func %s(x, p int) int {`, `}`
		if g.IntN(3) == 0 {
			head, end = `var %s = func(calls int) func(int, int) int { return func(x, p int) int {`, `} }(0)`
		}
		g.line(`p = enter(%d, p)`, g.line(head, name))
		if unlocks {
			g.line(`defer unlock(at(#, p))()`)
		}
		if g.IntN(3) == 0 {
			g.line(`defer later(at(#, p), func() {`)
			g.line(`calls = set(at(#, p), "calls", calls+1)`)
			g.line(`})()`)
		}
		g.goStatements(1+g.IntN(3), depth+1)
		g.line(`return ret(at(#, p), %s)`, g.oneOf("x", "x", "x % 2", "6"))
		g.line("%s", end)
	})
}

func (g *loggingProgram) goStatements(n, depth int) {
	for range n {
		switch kind := g.IntN(10); {
		case kind < 2 && depth > 0:
			head := []string{`for i := range 3 {`, `for i := 0; i < 2; i++ {`, `for _, i := range []int{5, 0} {`}[g.IntN(3)]
			g.line(`p := iterate(%d, p, i)`, g.line("%s", head))
			g.line(`x = set(at(#, p), "x", x+i)`)
			g.goStatements(1+g.IntN(2), depth-1)
			g.line(`}`)
		case kind < 4 && depth > 0:
			g.line(`if test(at(#, p), x%%2 == 0, p, x) {`)
			g.goStatements(1, depth-1)
			g.line(`} else if test(at(#, p), x%%3 == 0, p, x) {`)
			g.line(`return ret(at(#, p), 6)`)
			g.line(`}`)
		case kind == 4:
			g.line(`if test(at(#, p), cache[x] > 0, p, x) {`)
			g.line(`return ret(at(#, p), 6)`)
			g.line(`}`)
			g.line(`cache[k%d] = set(at(#, p), "cache[k%[1]d]", x+1)`, g.line(`k# := set(at(#, p), "k#", x)`))
		case kind == 5:
			g.line(`calls = set(at(#, p), "calls", calls+1)`)
		case kind == 6:
			g.line(`x = set(at(#, p), "x", x+int(NowMillis()%%1000))`)
		case kind == 7 && depth > 1:
			g.line(`x = twice(at(#, p), %s, x)`, g.goFunction(false, 0))
		default:
			g.line(`x = set(at(#, p), "x", (x*3+%d)%%1000)`, g.IntN(9))
		}
		if g.panics && g.IntN(2) == 0 {
			g.line(`x = x / divisor(at(#, p), x)`)
		}
	}
}
