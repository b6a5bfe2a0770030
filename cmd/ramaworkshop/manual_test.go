package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// manualSamples returns the Go samples of the manual. It skips the pages that have their own tests.
func manualSamples(t *testing.T) (samples []string) {
	t.Helper()
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	nested, err := filepath.Glob("../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range append(pages, nested...) {
		skipped := []string{"clients.md", "program.md", "service.md", "dsl.md", "recipes.md"}
		if slices.Contains(skipped, filepath.Base(page)) {
			continue
		}
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range goSample.FindAllStringSubmatch(string(text), -1) {
			samples = append(samples, m[1])
		}
	}
	return samples
}

// withResult matches a line of example code of the form "EXPRESSION // RESULT". A boolean RESULT may be followed by an
// explanation, which is not captured.
var withResult = regexp.MustCompile(`(?m)^((SelectIn|TransformIn|Equal|ops\.\w+)\(.*\)) +// (true|false|.*).*$`)

// expressionProgram returns a program that evaluates the expressions of a sample. It also returns the expected output,
// which it takes from the sample's comments.
func expressionProgram(sample string) (source, want string) {
	body := withResult.ReplaceAllStringFunc(sample, func(line string) string {
		m := withResult.FindStringSubmatch(line)
		want += m[3] + "\n"
		if m[2] == "SelectIn" || m[2] == "TransformIn" {
			return "{ v, err := " + m[1] + "; check(err); fmt.Println(Value(v)) }"
		}
		return "check(Run(ops.Println(" + m[1] + ")))"
	})
	return manualPreamble + "func Main(context.Context) error {\n" + body + "return nil\n}\n", want
}

const manualPreamble = samplePreamble + `
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func appendTo(ctx context.Context, c *Cluster, depot string, records ...any) {
	for _, r := range records {
		_, err := c.Depot("Words", depot).Append(ctx, r)
		check(err)
	}
}

func show(ctx context.Context, c *Cluster, pstate string, path ...Nav) {
	v, err := c.PState("Words", pstate).SelectOne(ctx, path...)
	check(err)
	fmt.Println(Value(v))
}
`

// launchProgram returns the source of a program that launches a module and then runs the statements in main. The module
// is named Words, and consists of a depot *words plus the given declarations.
func launchProgram(declarations, main string) string {
	return manualPreamble + `
var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", HashBy(ops.Identity))
` + declarations + `
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	check(c.Launch(ctx, Words, Launch{Tasks: 1}))
` + main + `
	return nil
}
`
}

// updateProgram returns a program that launches the module Words with oldDecls, runs beforeUpdate, updates the module
// to newDecls, and runs afterUpdate.
func updateProgram(oldDecls, beforeUpdate, newDecls, afterUpdate string) string {
	return launchProgram(oldDecls, beforeUpdate+`
	check(c.Update(ctx, Module("Words", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*words", HashBy(ops.Identity))
`+newDecls+`
	})))
`+afterUpdate)
}

const (
	stream = `
	s := topologies.Stream("count")
`
	counts = stream + `
	s.DeclarePState("$$counts", MapSchema(String, Long))
`
	counting = counts + `
	s.Source("*words", "*word", LocalTransform("$$counts", Key("*word"), NilToVal(0), Term(ops.Inc)))
`
)

// manualPrograms lists the programs that run the manual's code samples. A sample that is only an expression is run by
// expressionProgram, and is not listed here.
//
// Each program is a template. Its line "SAMPLE x" is replaced with the sample that contains the text x. Some samples
// have two parts, separated by a blank line. "SAMPLE 1: x" inserts only the first part, and "SAMPLE 2: x" only the
// second.
var manualPrograms = []struct{ name, program, want string }{
	{"functions", manualPreamble + `
SAMPLE var Doubled
SAMPLE var Check
SAMPLE 1: var add
func Main(context.Context) error {
	SAMPLE 2: var add
	n, err := p.SelectOne(Key("a"))
	check(err)
	check(Run(Doubled.Call(n).Out("*d"), Twice.Call("*d").Out("*v"), ops.Println("*v")))
	return Run(ops.Explode(L{30, -1}).Out("*n"),
		SAMPLE Check.Call
	)
}
`, "4\n4\n30\nbelow zero\n"},
	{"selects", launchProgram(counts+`
	SAMPLE s.DeclarePState("$$people"
	s.Source("*words", "*word", LocalTransform("$$counts", Key("*word"), TermVal(7)),
		SAMPLE ops.Println("*word", "*count")
		ops.Identity("*word").Out("*id"),
		LocalTransform("$$people", Key("*id", "friends"), NoneElem, TermVal("bob")),
		SAMPLE View(ops.Count)
		ops.Println("*n"))`, `appendTo(ctx, c, "*words", "a")`), "a 7\n1\n"},
	{"all keys", launchProgram(counts+`SAMPLE 1: $$known`, `appendTo(ctx, c, "*words", "two", "one")
	keys, err :=
		SAMPLE 2: $$known
	fmt.Println(keys, err)`), "[one two] <nil>\n"},
	{"proxy", launchProgram(counting, `lines := make(chan string, 10) // the callback runs on another goroutine
	printer := struct{ Println func(...any) }{func(a ...any) { lines <- fmt.Sprintln(a...) }}
	{
		fmt := printer
		SAMPLE .Proxy(
		check(err)
	}
	appendTo(ctx, c, "*words", "two", "two")
	fmt.Print(<-lines, <-lines, <-lines)`), "<nil> <nil> resync = nil\n1 <nil> value = 1\n2 1 value = 2\n"},
	{"invariants", strings.Replace(launchProgram(``, `type Deposit struct { ID, Account string; Cents int }
	SAMPLE likes equals likers
	SAMPLE UniqueOrResent`), "import (", `import ("github.com/ramaworkshop/ramaworkshop/rama/invariant"`, 1), ""},
	{"select into", launchProgram(counting, `appendTo(ctx, c, "*words", "two", "two")
	SAMPLE SelectInto(ctx, &n
	fmt.Println(n, err)`), "2 <nil>\n"},
	{"ack level", launchProgram(`SAMPLE SetOption`, `SAMPLE AppendAck)
	fmt.Println(err)`), "<nil>\n"},
	{"source options", launchProgram(counting+`SAMPLE AckReturnAgg`, `
	acks, err := c.Depot("Words", "*words").Append(ctx, "abc")
	fmt.Println(acks["count"], err)`), "4 <nil>\n"},
	{"microbatch", launchProgram(`SAMPLE topologies.Microbatch("count")
	mb.DeclarePState("$$longest", Long, Global)`, `
	for range 10 {
		appendTo(ctx, c, "*words", "a")
	}
	SAMPLE WaitForMicrobatch
	check(err)
	show(ctx, c, "$$counts", Key("a"))`), "10\n"},
	{"materialize", launchProgram(`mb := topologies.Microbatch("count")
	mb.DeclarePState("$$longest", Long, Global)
	SAMPLE Materialize`, `appendTo(ctx, c, "*words", "a", "three")
	check(c.WaitForMicrobatch(ctx, "Words", "count", 2))
	show(ctx, c, "$$longest", Stay)`), "5\n"},
	{"batch", launchProgram(stream+`setup.DeclareDepot("*orders", Random)
	s.DeclarePState("$$countries", MapSchema(String, String))
	s.Source("*words", "*user", LocalTransform("$$countries", Key("*user"), TermVal("NO")))
	mb := topologies.Microbatch("sums")
	SAMPLE **country`, `check(c.PauseMicrobatch(ctx, "Words", "sums"))
	appendTo(ctx, c, "*words", "ada")
	appendTo(ctx, c, "*orders", M{"user": "ada", "cents": 2}, M{"user": "ada", "cents": 3})
	check(c.ResumeMicrobatch(ctx, "Words", "sums"))
	check(c.WaitForMicrobatch(ctx, "Words", "sums", 2))`), "NO 5\n"},
	{"query", launchProgram(counting+`SAMPLE 1: topologies.Query`, `appendTo(ctx, c, "*words", "a", "a", "c")
	SAMPLE 2: topologies.Query
	fmt.Println(sum, err)`), "2 <nil>\n"},
	{"depot append", launchProgram(stream+`setup.DeclareDepot("*log", Disallow)
	s.Source("*words", "*user", ops.Identity("signed up").Out("*entry"),
		SAMPLE DepotAppend
		ops.Println("*acks"))`, `appendTo(ctx, c, "*words", "ada")`), "{}\n"},
	{"task global", launchProgram(stream+`type cache struct{ uses int }
	SAMPLE DeclareTaskGlobal
	s.Source("*words", "*word", Call(func(c *cache) int { c.uses++; return c.uses }, "*cache").Out("*n"),
		ops.Println("*n"))`, `appendTo(ctx, c, "*words", "a", "b")`), "1\n2\n"},
	{"mirror", launchProgram(``, `check(c.Launch(ctx, Module("Users", func(setup *Setup, topologies *Topologies) {
		topologies.Stream("core").DeclarePState("$$countries", MapSchema(String, String))
	}), Launch{Tasks: 1}))
	check(c.Launch(ctx, Module("Shop", func(setup *Setup, topologies *Topologies) {
		SAMPLE MirrorPState
	}), Launch{Tasks: 1}))
	fmt.Println(c.Destroy(ctx, "Users") != nil)`), "true\n"},
	{"simulated time", manualPreamble + `
var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	SAMPLE DeclareTickDepot
	s := topologies.Stream("count")
	s.DeclarePState("$$ticks", Long, Global)
	s.Source("*tick", "*none", LocalTransform("$$ticks", NilToVal(0), Term(ops.Inc)))
})

func Main(ctx context.Context) error {
	SAMPLE StartSimTime
	show(ctx, c, "$$ticks", Stay)
	return c.Close()
}
`, "60\n"},
	{"helpers", strings.Replace(manualPreamble, "import (",
		`import ("github.com/ramaworkshop/ramaworkshop/rama/helpers"`, 1) + `
func Main(ctx context.Context) error {
	clock := StartSimTime()
	defer clock.Close()
	c := NewCluster()
	defer c.Close()
	check(c.Launch(ctx, Module("Shop", func(setup *Setup, topologies *Topologies) {
		for _, depot := range []string{"*orders", "*views", "*carts"} {
			setup.DeclareDepot(depot, HashBy("user"))
		}
		s := topologies.Stream("shop")
		SAMPLE helpers.DeclareIDs
		SAMPLE helpers.DeclareBoundedSets
		SAMPLE helpers.DeclareScheduler
	}), Launch{Tasks: 1}))
	for _, depot := range []string{"*orders", "*views", "*carts"} {
		acks, err := c.Depot("Shop", depot).Append(ctx, M{"user": "alice", "product": "tea"})
		fmt.Println(acks["shop"], err)
	}
	SAMPLE helpers.Newest
	fmt.Println(page, err)
	clock.Advance(2 * time.Minute)
	return nil
}
`, "1 <nil>\n<nil> <nil>\n<nil> <nil>\n{[tea] 1} <nil>\nremind alice\n"},
	{"question", launchProgram("", `SAMPLE p.SelectOne(Key("a"))
	fmt.Println(p.SelectOne(Key("a")))`), "<nil> <nil>\n"},
	{"fault search", strings.Replace(launchProgram(counting, `
	t := struct{ Context func() context.Context }{func() context.Context { return ctx }}
	SAMPLE ExploreFaults
	fmt.Println(len(runs), err)`), `"fmt"`, `"errors"; "fmt"`, 1), "2 <nil>\n"},
	{"update", launchProgram(stream+`setup.DeclareDepot("*old", Random)
	s.DeclarePState("$$old", Long)`, `next := Module("Words", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*words", HashBy(ops.Identity))
	})
	SAMPLE UpdateOptions
	_, err := c.Depot("Words", "*old").Append(ctx, 1)
	fmt.Println(err != nil)`), "true\n"},
	{"new topology", updateProgram(`setup.DeclareDepot("*orders", Random)`,
		`appendTo(ctx, c, "*orders", M{"customer": "ada", "cents": 2})`, `setup.DeclareDepot("*orders", Random)
		SAMPLE "payments"`, `appendTo(ctx, c, "*orders", M{"customer": "ada", "cents": 3})
	show(ctx, c, "$$paid", Key("ada"))`), "5\n"},
	{"migrations", updateProgram(stream+`s.DeclarePState("$$p", MapSchema(String, Long))
	s.DeclarePState("$$items", MapSchema(String, FixedKeys{"n": Long, "cents": Long}))
	SAMPLE 1: MigrateToSubindexed
	s.Source("*words", "*w", LocalTransform("$$p", Key("*w"), TermVal(1)),
		LocalTransform("$$items", Key("*w"), TermVal(M{"n": 1, "cents": 2})),
		LocalTransform("$$orders", Key("*w", 1), TermVal("tea")))`, `appendTo(ctx, c, "*words", "a")`,
		stream+`SAMPLE s.DeclarePState("$$p"
	SAMPLE s.DeclarePState("$$items"
	SAMPLE 2: MigrateToSubindexed`, `show(ctx, c, "$$p", Key("a"), View(ops.IsString))
	show(ctx, c, "$$items", Key("a"))
	show(ctx, c, "$$orders", Key("a", 1))`), "true\n{\"cents\": \"2\", \"n\": 1}\ntea\n"},
	{"depot migration", updateProgram(`setup.DeclareDepot("*in", HashBy("k"))`,
		`appendTo(ctx, c, "*in", M{"k": "a", "kind": "spam"}, M{"k": "a", "v": 1})`, stream+`SAMPLE DepotMigration
		s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "*r", ops.Println("*r"))`,
		`appendTo(ctx, c, "*in", M{"k": "a", "kind": "spam"}, M{"k": "a", "v": 2})`),
		"{\"k\": \"a\", \"v\": 1}\n{\"k\": \"a\", \"v\": 2}\n"},
}

// TestManualSamples checks that every Go sample of the manual runs, and has the result that the manual states.
func TestManualSamples(t *testing.T) {
	t.Parallel()
	samples := manualSamples(t)
	used := map[int]bool{}
	for _, c := range manualPrograms {
		t.Run(c.name, func(t *testing.T) {
			runSamples(t, strings.ReplaceAll(c.program, "SAMPLE", "\nSAMPLE"), c.want, func(substr string) string {
				part, text, split := strings.Cut(substr, ": ")
				if !split {
					text = substr
				}
				i := slices.IndexFunc(samples, func(s string) bool { return strings.Contains(s, text) })
				if i < 0 {
					t.Fatalf("the manual has no sample with %q", text)
				}
				used[i] = true
				if split {
					return strings.SplitN(samples[i], "\n\n", 2)[part[0]-'1'] + "\n"
				}
				return strings.Replace(samples[i], "// ... launch a module with a tick depot of one minute",
					"check(c.Launch(ctx, Words, Launch{Tasks: 1}))", 1)
			})
		})
	}
	for i, s := range samples {
		if source, want := expressionProgram(s); want != "" {
			runSamples(t, source, want, nil)
		} else if !used[i] && !t.Failed() {
			t.Errorf("no entry of manualPrograms uses this sample:\n%s", s)
		}
	}
}
