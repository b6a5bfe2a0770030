package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// samplePreamble is the package clause and imports for the programs that run code samples. Its last line prevents
// "imported and not used" errors.
const samplePreamble = `package main

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var _, _, _, _ = fmt.Sprint, time.Now, ops.Inc, aggs.Count
`

// TestLessonSamples checks that the lessons' Go samples run as written. Each test case embeds samples in a complete
// program. A line "SAMPLE x" is a placeholder for the sample that contains the text x.
func TestLessonSamples(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ lesson, program, want string }{
		{"running-a-module", "SAMPLE package main", "alice has been here 1 times\n"},
		{"emitting", samplePreamble + `
SAMPLE var Knock
func Main(context.Context) error { return Run(Knock.Call("Bob").Out("*what"), ops.Println("heard", "*what")) }
`, "heard a knock\nwaiting for Bob\nheard another knock\n"},
		{"functions", samplePreamble + `
SAMPLE var InStock
func Main(context.Context) error {
	p := NewTestPState(MapSchema(String, Long))
	defer p.Close()
	if err := p.Transform(Key("milk"), TermVal(2)); err != nil {
		return err
	}
	return Run(InStock.Call(p, "milk").Out("*n"), ops.Println("*n"), InStock.Call(p, "eggs").Out("*n"), ops.Println("*n"))
}
`, "2\n"},
		{"loops", streamProgram(`
	s.Source("*follows", "*x",
		SAMPLE HashPartition
		ops.Print("*node"))`, "1"), "1234567done\n"},
		{"depot-partitioning", streamProgram(`
	s.DeclarePState("$$followers", MapSchema(String, SetSchema(String)))
	SAMPLE AllAfter`, `M{"user": "ada", "by": "bob"}`), "done\n"},
		{"shapes", streamProgram(`
	SAMPLE "$$total"
	s.Source("*follows", "*x", LocalTransform("$$total", Term(ops.Inc)),
		LocalSelect("$$total", Stay).Out("*n"), ops.Println("total", "*n"))`, "1"), "total 1\ndone\n"},
		{"the-last-owner", streamProgram(`
	s.DeclarePState("$$lists", MapSchema(String, FixedKeys{"owners": SetSchema(String).Subindexed()}))
	s.Source("*follows", "*listID",
		LocalTransform("$$lists", Key("*listID", "owners"), NoneElem, TermVal("alice")),
		SAMPLE LocalTransform
		LocalSelect("$$lists", Key("*listID")).Out("*left"), ops.Println("left", "*left"))`, `"l"`), "left nil\ndone\n"},
		{"checks-of-your-own", strings.Replace(samplePreamble, "(\n", "(\n\t\"errors\"\n", 1) + `
var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", HashBy(ops.Identity))
	s := topologies.Stream("core")
	s.DeclarePState("$$lengths", MapSchema(String, Long))
	s.Source("*words", "*word", LocalTransform("$$lengths", Key("*word"), TermVal(ops.Count("*word"))))
})
SAMPLE func send(
func Main(ctx context.Context) error {
	c := NewCluster(Seed(1), Faults("stop after write 1"))
	defer c.Close()
	if err := c.Launch(ctx, Words, Launch{Tasks: 1}); err != nil {
		return err
	}
	if err := send(ctx, c.Depot("Words", "*words"), "tea"); err != nil {
		return err
	}
	fmt.Println(wait(ctx, c.PState("Words", "$$lengths"), 3, Key("tea")))
	fmt.Println(wait(ctx, c.PState("Words", "$$lengths"), 4, Key("tea")))
	return nil
}
`, "<nil>\nwant 4, got 3\n"},
		{"checks-of-your-own", strings.Replace(samplePreamble, "(\n", "(\n\t\"errors\"\n", 1) + `
var Plays = Module("Plays", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*plays", HashBy("song"))
	mb := topologies.Microbatch("count") // which begins after the append has returned
	mb.DeclarePState("$$songs", MapSchema(String, Long))
	mb.Source("*plays", "%plays", Invoke("%plays").Out(Keys("*song")), Compound("$$songs", M{"*song": aggs.Count()}))
})
SAMPLE func send(
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Plays, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for range 5 {
		if err := send(ctx, c.Depot("Plays", "*plays"), M{"song": "Waterloo"}); err != nil {
			return err
		}
	}
	return wait(ctx, c.PState("Plays", "$$songs"), 5, Key("Waterloo"))
}
`, ""},
		{"moving-to-rama", samplePreamble + `
SAMPLE var Guestbook
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Guestbook, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for range 2 {
		if _, err := c.Depot("Guestbook", "*visits").Append(ctx, "alice"); err != nil {
			return err
		}
	}
	if err := c.WaitForMicrobatch(ctx, "Guestbook", "count", 2); err != nil {
		return err
	}
	n, err := c.PState("Guestbook", "$$visits").SelectOne(ctx, Key("alice"))
	fmt.Println(n)
	return err
}
`, "2\n"},
		{"at-least-once",
			microbatchProgram(`SAMPLE Microbatch`, "count", `M{"song": "Waterloo"}`, "$$songs", `Key("Waterloo")`),
			"2\n"},
		{"aggregators", microbatchProgram(`
	mb := topologies.Microbatch("count")
	mb.DeclarePState("$$songs", MapSchema(String, Long), Global)
	mb.DeclarePState("$$customers", MapSchema(String, FixedKeys{"orders": Long, "cents": Long}), Global)
	mb.Source("*plays", "%orders", Invoke("%orders").Out(Keys("*song", "*customer", "*cents")), GlobalPartition(),
		SAMPLE LocalTransform("$$songs"
		SAMPLE Compound("$$songs"
		SAMPLE Path(Key("orders")
		SAMPLE Compound("$$customers"
		LocalSelect("$$songs", Key("*song")).Out("*n"), Filter(ops.Eq("*n", 4)), ops.Println("*song", "*n"))`,
			"count", `M{"song": "Waterloo", "customer": "alice", "cents": 5}`, "$$customers", `Key("alice")`),
			"Waterloo 4\n{\"cents\": 20, \"orders\": 4}\n"},
		{"aggregators", samplePreamble + `
var M1 = Module("M1", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*orders", Random)
	mb := topologies.Microbatch("sums")
	SAMPLE Batch
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, M1, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	if err := c.PauseMicrobatch(ctx, "M1", "sums"); err != nil {
		return err
	}
	for _, cents := range []int{500, 300, 200} {
		if _, err := c.Depot("M1", "*orders").Append(ctx, M{"cents": cents}); err != nil {
			return err
		}
	}
	if err := c.ResumeMicrobatch(ctx, "M1", "sums"); err != nil {
		return err
	}
	return c.WaitForMicrobatch(ctx, "M1", "sums", 3)
}
`, "this microbatch: 1000\n"},
		{"next-to-the-data", streamProgram(`
	s.DeclarePState("$$carts", MapSchema(String, MapSchema(String, Long)))
	s.Source("*follows", Keys("*customer", "*thing"), LocalTransform("$$carts", Key("*customer", "*thing"), TermVal(1)),
		InvokeQuery("things", "*customer").Out("*n"), ops.Println("things", "*n"))
	SAMPLE topologies.Query`, `M{"customer": "alice", "thing": "soup"}`), "things 1\ndone\n"},
		{"best-of-all", streamProgram(`
	s.DeclarePState("$$songs", MapSchema(String, Long))
	s.Source("*follows", "*song", LocalTransform("$$songs", Key("*song"), TermVal(7)),
		InvokeQuery("plays").Out("*sum"), ops.Println("plays", "*sum"))
	SAMPLE topologies.Query`, `"Waterloo"`), "plays 7\ndone\n"},
		{"best-of-all", samplePreamble + `
func Main(context.Context) error {
	return Run(Batch(
		ops.ExplodeMap(M{"alice": 7, "bob": 9}).Out("*player", "*score"),
		SAMPLE TopMonotonic
		ops.Println("*best"),
	))
}
`, "[[\"bob\" 9] [\"alice\" 7]]\n"},
		{"best-of-all", streamProgram(`
	s.DeclarePState("$$scores", MapSchema(String, Long))
	s.Source("*follows", "*player", LocalTransform("$$scores", Key("*player"), TermVal(7)),
		SAMPLE Elems
		ops.Println("*player", "*score"))`, `"alice"`), "alice 7\ndone\n"},
		{"one-page", streamProgram(`
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"town": String, "friends": SetSchema(String)}))
	s.Source("*follows", Keys("*user", "*town"),
		LocalTransform("$$users", Key("*user", "town"), TermVal("*town")),
		LocalTransform("$$users", Key("*user", "friends"), NoneElem, TermVal("*user")),
		InvokeQuery("towns", "*user").Out("*towns"), ops.Println("*towns"),
		InvokeQuery("towns", "nobody").Out("*none"), ops.Println("*none"))
	SAMPLE topologies.Query`, `M{"user": "alice", "town": "Oslo"}`), "{\"alice\": \"Oslo\"}\nnil\ndone\n"},
		{"joins", samplePreamble + `
func Main(context.Context) error {
	err :=
		SAMPLE Run(Batch(
	if err != nil {
		return err
	}
	err =
		SAMPLE CompoundOf
	if err != nil {
		return err
	}
	err = Run(Batch(
		ops.ExplodeMap(M{"alice": "Oslo", "carol": "Oslo"}).Out("*user", "*town"),
		SAMPLE GroupBy
	))
	if err != nil {
		return err
	}
	return Run(Batch(
		ops.ExplodeMap(M{"bob": 25}).Out("*user", "*age"),
		SAMPLE "**town"
		ops.Println("*user", "*age", Or("**town", "nowhere")),
	))
}
`, `alice 31 Oslo
{"Oslo": {"last": "carol", "people": 2}, "Rome": {"last": "bob", "people": 1}}
Oslo 2
bob 25 nowhere
`},
		{"ways-out", samplePreamble + `
SAMPLE var Check
func Main(context.Context) error {
	if err := Run(ops.Explode(L{30, -1}).Out("*n"),
		SAMPLE Check.Call
		SAMPLE Unify("<fine>"
	); err != nil {
		return err
	}
	err :=
		SAMPLE Run(Batch(
	return err
}
`, "fine\nbelow zero\n3\n"},
		{"ticks", samplePreamble + `
var M1 = Module("M1", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*seen", Random)
	SAMPLE DeclareTickDepot
	s := topologies.Stream("core")
	s.DeclarePState("$$sessions", MapSchema(String, Long))
	s.Source("*seen", "*user", LocalTransform("$$sessions", Key("*user"), TermVal(ops.NowMillis())))
	SAMPLE "$$sessions"
})

func Main(ctx context.Context) error {
	clock := StartSimTime()
	defer clock.Close()
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, M1, Launch{Tasks: 1}); err != nil {
		return err
	}
	if _, err := c.Depot("M1", "*seen").Append(ctx, "alice"); err != nil {
		return err
	}
	for range 2 {
		clock.Advance(59 * time.Minute)
		seen, err := c.PState("M1", "$$sessions").PKey("alice").Select(ctx, MapKeys)
		if err != nil {
			return err
		}
		fmt.Println(seen)
	}
	return nil
}
`, "[alice]\n[]\n"},
		{"proxies", samplePreamble + `
var M1 = Module("M1", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*comes", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$members", MapSchema(String, SetSchema(String)))
	s.Source("*comes", "*who", HashPartition("kitchen"),
		LocalTransform("$$members", Key("kitchen"), NoneElem, TermVal("*who")))
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, M1, Launch{Tasks: 1}); err != nil {
		return err
	}
	told := make(chan bool, 2)
	p, err := c.PState("M1", "$$members").Proxy(ctx, Path(Key("kitchen")), func(new, old any, d Diff) {
		SAMPLE d.Leaves()
		told <- true
	})
	if err != nil {
		return err
	}
	defer p.Close()
	<-told
	if _, err := c.Depot("M1", "*comes").Append(ctx, "bob"); err != nil {
		return err
	}
	<-told
	return nil
}
`, "bob is new\n"},
		{"migrations", streamProgram(`
	SAMPLE Migrated
	s.Source("*follows", "*age", LocalTransform("$$ages", Key("alice"), TermVal("*age")),
		LocalSelect("$$ages", Key("alice")).Out("*now"), ops.Println("*now"))`, `"31"`), "31\ndone\n"},
	} {
		t.Run(c.lesson, func(t *testing.T) {
			runSamples(t, c.program, c.want, func(substr string) string { return sample(t, c.lesson, substr) })
		})
	}
}

// runSamples replaces each line "SAMPLE x" in source with find(x). It then runs the resulting program, and compares the
// output with want.
func runSamples(t *testing.T, source, want string, find func(substr string) string) {
	t.Helper()
	text := regexp.MustCompile(`(?m)^\s*SAMPLE (.*)$`).ReplaceAllStringFunc(source, func(line string) string {
		_, substr, _ := strings.Cut(line, "SAMPLE ")
		return find(substr)
	})
	file := filepath.Join(t.TempDir(), "sample.go")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	var out, stderr strings.Builder
	got, err := program.Run(t.Context(), file, program.RunOptions{Stdout: &out, Stderr: &stderr})
	if err != nil || len(got.Mistakes) > 0 || out.String() != want || stderr.Len() > 0 {
		t.Errorf("got %q, want %q\n%q %+v %v\n%s", out.String(), want, stderr.String(), got, err, text)
	}
}

// streamProgram returns a program that launches a module and appends one record to the depot *follows. topologyCode is
// the Go code that defines the module's stream topology. That code refers to the topology as s.
func streamProgram(topologyCode, record string) string {
	return samplePreamble + `
var M1 = Module("M1", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*follows", Random)
	s := topologies.Stream("core")` + topologyCode + `
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, M1, Launch{Tasks: 1, Threads: 1}); err != nil {
		return err
	}
	_, err := c.Depot("M1", "*follows").Append(ctx, ` + record + `)
	fmt.Println("done")
	return err
}
`
}

// microbatchProgram returns a program that declares a microbatch topology, appends a record twice and
// reads the result.
func microbatchProgram(body, topology, record, pstate, path string) string {
	return samplePreamble + `
var M1 = Module("M1", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*plays", Random)
	` + body + `
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, M1, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for range 2 {
		if _, err := c.Depot("M1", "*plays").Append(ctx, ` + record + `); err != nil {
			return err
		}
	}
	if err := c.WaitForMicrobatch(ctx, "M1", "` + topology + `", 2); err != nil {
		return err
	}
	v, err := c.PState("M1", "` + pstate + `").SelectOne(ctx, ` + path + `)
	fmt.Println(Value(v))
	return err
}
`
}

var (
	goSample    = regexp.MustCompile("(?s)```go\n(.*?)```")
	declaration = regexp.MustCompile(`(?s)^.*?\n}?\)\n`)
)

// sample returns the lesson's first code sample that contains substr. It replaces the placeholder "the Guestbook module
// goes here" with that module's code.
//
// If substr starts with "var ", only the sample's first declaration is returned.
func sample(t *testing.T, lesson, substr string) string {
	t.Helper()
	l := lessons.Find(lessons.All(), lesson)
	if l == nil {
		t.Fatalf("there is no lesson %s", lesson)
	}
	for _, m := range goSample.FindAllStringSubmatch(l.Text, -1) {
		switch {
		case !strings.Contains(m[1], substr):
		case strings.HasPrefix(substr, "var "):
			return declaration.FindString(m[1])
		case strings.Contains(m[1], "// the Guestbook module goes here"):
			return strings.Replace(m[1], "// the Guestbook module goes here", sample(t, lesson, "var Guestbook"), 1)
		default:
			return m[1]
		}
	}
	t.Fatalf("lesson %s has no sample with %q", lesson, substr)
	return ""
}
