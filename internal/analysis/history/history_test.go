package history_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type (
	Create struct{ List, By string }
	Share  struct{ List, To string }
	Tag    struct {
		List string
		Tags []string
	}
	Rate struct {
		List  string
		Stars int
	}
	Other struct{ List string }
)

func at(line int, s Stmt) Stmt { return AtStmt(fmt.Sprintf("main.go:%d:1", line), s) }

var lists = Module("M", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*d", HashBy("list"))
	s := topologies.Stream("s")
	s.DeclarePState("$$owners", MapSchema(String, SetSchema(String)))
	s.DeclarePState("$$stars", MapSchema(String, Long))
	s.Source("*d", "*c", at(1, SubSource("*c",
		On(Create{}, Keys("*list", "*by"),
			at(11, If(ops.Eq("*by", ""), at(12, AckReturn("no owner"))).Else(
				at(13, LocalTransform("$$owners", Key("*list"), Pred(ops.IsNil), TermVal(Set{"*by"}))))),
		).At("main.go:10:1"),
		On(Share{}, Keys("*list", "*to"),
			at(21, HashPartition("*to")),
			at(22, LocalSelect("$$owners", Must("*list"))),
			at(23, LocalTransform("$$owners", Key("*list"), NoneElem, TermVal("*to"))),
		).At("main.go:20:1"),
		On(Tag{}, Keys("*tags"), at(31, ops.Explode("*tags").Out("*tag"))).At("main.go:30:1"),
		On(Rate{}, Keys("*list", "*stars"),
			at(41, Filter(ops.Lt("*stars", 6))),
			at(42, GlobalPartition()),
			at(43, Cond(Case(ops.Gt("*stars", 0), at(45, LocalTransform("$$stars", Key("*list"), TermVal("*stars")))).
				At("main.go:44:1"))),
		).At("main.go:40:1"),
	)))
	topologies.Query("owners", In("*list"), "*n",
		at(50, HashPartition("*list")),
		at(51, LocalSelect("$$owners", Key("*list"), All).AllowYield().Out("*o")),
		at(52, LocalSelect("$$stars", Key("*list")).Out("*stars")),
		at(53, OriginPartition()),
		at(54, aggs.Count().Out("*n")),
	)
})

var sums = Module("M", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*d", Random)
	mb := topologies.Microbatch("mb")
	mb.DeclarePState("$$sums", MapSchema(String, Long))
	mb.Source("*d", "%d", Batch(
		at(1, Invoke("%d").Out(Keys("*k", "*n"))),
		at(2, Filter(ops.Gt("*n", 0))),
		at(3, HashPartition("*k")),
		at(4, Compound("$$sums", M{"*k": aggs.Sum("*n")})),
	))
})

var all = history.Options{Until: 1 << 40, Records: 1000, Statements: 1000}

// record runs f on a module with four tasks, and returns the journal.
func record(t testing.TB, m *ModuleDef, faults string, f func(c *Cluster)) []*journal.Entry {
	j := journal.NewRecorder(0, nil)
	j.Steps = true
	sim := sched.NewSim(1)
	simulate := func(uint64) sched.Scheduler { return sim }
	defer runenv.Set(runenv.Set(runenv.Settings{Journal: j, Seed: 1, Scheduler: simulate}))
	var opts []ClusterOption
	if faults != "" {
		opts = append(opts, Faults(faults))
	}
	c := NewCluster(opts...)
	defer c.Close()
	if err := c.Launch(t.Context(), m, Launch{Tasks: 4}); err != nil {
		t.Fatal(err)
	}
	f(c)
	sim.AwaitRetries()
	return j.Entries()
}

func lastOf(entries []*journal.Entry, kind journal.Kind) (id int64) {
	for _, e := range entries {
		if e.Kind == kind {
			id = e.ID
		}
	}
	return id
}

// matches checks that text has the parts of want in order. "…" separates the parts.
func matches(t *testing.T, text, want string) {
	t.Helper()
	if !regexp.MustCompile("(?s)" + strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).MatchString(text) {
		t.Errorf("got\n%s\nwant\n%s", text, want)
	}
}

func text(hs []*history.History) (s string) {
	for _, h := range hs {
		s += h.String() + "\n"
	}
	return s
}

func TestTrailOfRecord(t *testing.T) {
	for _, c := range []struct {
		record any
		want   string
	}{
		{Create{"a", ""}, `main.go:10  took the clause On Create…main.go:11  If(ops.Eq(*by, "")) is true, with *by = ""…` +
			`main.go:12  set the ack return to "no owner"`},
		{Create{"a", "bob"}, `main.go:11  If(…) is false…main.go:13  wrote nothing to $$owners on task…after Key("a"), ` +
			`Pred(…) found nothing in #{"ann"}`},
		{Share{"b", "bob"}, `main.go:21  HashPartition("bob") to task…main.go:22  stopped at a select of $$owners on task…` +
			`Must("b") found nothing`},
		{Tag{"a", nil}, `main.go:31  stopped: ops.Explode(*tags) emitted nothing, with *tags = []`},
		{Tag{"a", []string{"x\n界"}}, `main.go:31  *tag = "x\n界"`},
		{Rate{"a", 7}, `main.go:41  stopped: Filter(ops.Lt(*stars, 6)) is false, with *stars = 7`},
		{Rate{"a", 0}, `main.go:41  continued…main.go:43  stopped: no Case matches…*stars = 0`},
		{Rate{"a", 3}, `main.go:44  Case(ops.Gt(*stars, 0)) is true…main.go:45  $$stars["a"] on task 0: wrote 3`},
		{Other{"a"}, `main.go:1  stopped: no On clause matches…Other{"a"}`},
	} {
		entries := record(t, lists, "", func(cl *Cluster) {
			for _, r := range []any{Create{"a", "ann"}, c.record} {
				if _, err := cl.Depot("M", "*d").Append(t.Context(), r); err != nil {
					t.Fatal(err)
				}
			}
		})
		matches(t, text(history.New(entries).Of(lastOf(entries, journal.Ack), all)), c.want)
	}
}

func TestValueAndQuery(t *testing.T) {
	keys := HashingKeys("k", 4)
	list, near, far := keys[1], keys[1], keys[2]
	entries := record(t, lists, "", func(c *Cluster) {
		for _, r := range []any{Create{list, "ann"}, Create{"other", "ann"}, Share{list, near}, Share{list, far}, Rate{list, 3}} {
			c.Depot("M", "*d").Append(t.Context(), r)
		}
		c.Query("M", "owners").Invoke(t.Context(), "missing")
		c.Query("M", "owners").Invoke(t.Context(), list)
		c.PState("M", "$$owners").Select(t.Context(), Key(list))
	})
	x, o := history.New(entries), all
	o.Focus = []any{far}
	h := x.Of(lastOf(entries, journal.Select), o)[0]
	matches(t, h.String(), `on task 1:…Create{…main.go:13  wrote #{"ann"}…Share{…main.go:23  changed #{"ann"} to #{"ann" "`+
		`…Share{…main.go:22  stopped…on task 2…Rate{…no write to $$owners`)
	if strings.Contains(h.String(), "other") || h.Deciding.At != "main.go:22:1" || !h.Diverted {
		t.Errorf("%s\ndecided by %+v", h, h.Deciding)
	}
	matches(t, text(x.Of(lastOf(entries, journal.Answer), all)), `Trail of the query owners(…main.go:52  read Key(…*stars = nil`+
		`…main.go:54  passed a row to…History of $$stars[…main.go:45  wrote 3 on task 0 (not on task 1)`)
	matches(t, text(x.Of(lastOf(entries, journal.Stop), all)), `owners("missing")…main.go:51  stopped: the select found nothing`)
	missing := history.Place{Module: "M", PState: "$$owners", Task: history.AnyTask, Keys: []any{"nobody"}}
	matches(t, x.OfValue(missing, all).String(), `No record wrote to it, and none mentions "nobody".…another key…main.go:23`)
	o.Records, o.Focus = 1, nil
	matches(t, x.Of(lastOf(entries, journal.Select), o)[0].String(), "1 record not shown…Rate{")
}

// A scan visits many keys. The history of one key does not cite what happened to the others.
func TestOtherElements(t *testing.T) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$p", MapSchema(String, Long))
		s.DeclarePState("$$q", MapSchema(String, Long))
		s.Source("*d", "*m", at(1, ops.ExplodeMap("*m").Out("*k", "*n")), at(2, HashPartition("*k")),
			at(3, LocalTransform("$$q", Key("*k"), TermVal("*n"))), at(4, Filter(ops.Gt("*n", 5))),
			at(5, LocalTransform("$$p", Key("*k"), TermVal("*n"))))
		topologies.Query("large", In(), "*keys", at(6, AllPartition()), at(7, LocalSelect("$$q", All).Out(Elems("*k", "*n"))),
			at(8, Filter(ops.Gt("*n", 1))), at(9, LocalSelect("$$p", Key("*k")).Out("*v")), at(10, OriginPartition()),
			at(11, aggs.SetAgg("*k").Out("*keys")))
	})
	entries := record(t, m, "", func(c *Cluster) {
		c.Depot("M", "*d").Append(t.Context(), M{"a": 1, "b": 2, "c": 3, "d": 4, "e": 9})
		c.Query("M", "large").Invoke(t.Context())
	})
	x, o := history.New(entries), all
	for i, k := range []string{"a", "b", "c", "d"} {
		p := history.Place{Module: "M", PState: "$$p", Task: history.AnyTask, Keys: []any{k}}
		matches(t, x.OfValue(p, all).String(), fmt.Sprint("main.go:4  stopped…*n = ", i+1))
		o.Expand, o.Statements = true, 8
		matches(t, x.OfValue(p, o).String(), fmt.Sprintf("HashPartition(%q)…*n = %d\n…steps for other elements", k, i+1))
	}
	o.Focus = []any{"a"}
	if got := text(x.Of(lastOf(entries, journal.Answer), o)); !strings.Contains(got, `History of $$q["a"]`) ||
		strings.Contains(got, "History of $$p") {
		t.Errorf("the query never read $$p for the key, but got\n%s", got)
	}
}

func TestMigrationIsNoRecord(t *testing.T) {
	version := func(values Schema) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", HashBy(ops.Identity))
			s := topologies.Stream("s")
			s.DeclarePState("$$p", MapSchema(String, values))
			s.Source("*d", "*k", at(1, LocalTransform("$$p", Key("*k"), TermVal(1))))
		})
	}
	keys := HashingKeys("k", 4)
	entries := record(t, version(Long), "", func(c *Cluster) {
		c.Depot("M", "*d").Append(t.Context(), keys[0])
		if err := c.Update(t.Context(), version(Migrated(Long, "seven", func(int) int { return 7 }))); err != nil {
			t.Fatal(err)
		}
		c.Depot("M", "*d").Append(t.Context(), keys[1])
	})
	p := history.Place{Module: "M", PState: "$$p", Task: 0, Keys: []any{keys[0]}}
	matches(t, history.New(entries).OfValue(p, all).String(), "main.go:1  wrote 1\n  a migration of $$p\n    changed 1 to 7")
}

func TestRetry(t *testing.T) {
	entries := record(t, lists, "lose hop 1", func(c *Cluster) {
		c.Depot("M", "*d").Append(t.Context(), Rate{HashingKeys("k", 4)[1], 3})
	})
	matches(t, text(history.New(entries).Of(lastOf(entries, journal.Append), all)),
		"GlobalPartition to task 0 (fault: lose hop 1)…Rate{…attempt 2…wrote 3")
}

func TestChangeOfLongList(t *testing.T) {
	list := func(letters string) any {
		var elements []any
		for _, l := range letters {
			elements = append(elements, strings.Repeat(string(l), 20))
		}
		return value.NewList(elements...)
	}
	for now, want := range map[string]string{
		"abcde": `added "e…" (index 4)`, "acd": `removed "b…" (index 1)`, "axcd": `changed "b…" to "x…" at [1]`,
		"acdb": `moved "b…" from index 1 to 3`, "cabd": `moved "c…" from index 2 to 0`, "abcd": "again",
	} {
		w := &journal.Entry{ID: 1, Kind: journal.Write, Object: "$$p", Path: []any{"k"}, Old: list("abcd"), New: list(now)}
		matches(t, text(history.New([]*journal.Entry{w}).Of(1, all)), want)
	}
}

// TestAggregation compares the history of each key with a model of random records, with and without a failed attempt.
func TestAggregation(t *testing.T) {
	for seed := range uint64(6) {
		rng, faults := rand.New(rand.NewPCG(seed, 0)), []string{"", fmt.Sprint("lose hop ", 2+seed)}[seed%2]
		added, stopped, sum := map[string]int{}, map[string]int{}, map[string]int{}
		entries := record(t, sums, faults, func(c *Cluster) {
			for i := range 20 {
				k, n := fmt.Sprint("k", rng.IntN(3)), rng.IntN(4)
				c.Depot("M", "*d").Append(t.Context(), M{"k": k, "n": n, "i": i})
				if sum[k] += n; n > 0 {
					added[k]++
				} else {
					stopped[k]++
				}
			}
		})
		for k := range sum {
			h := history.New(entries).OfValue(history.Place{Module: "M", PState: "$$sums", Task: -1, Keys: []any{k}}, all)
			gotAdded, gotStopped, retried, final := 0, 0, false, ""
			for _, l := range h.Lines {
				switch {
				case !l.Nested:
					retried = strings.Contains(l.Text, "attempt")
				case l.At == "main.go:4" && !strings.HasPrefix(l.Text, "passed a row"):
					if was, _, ok := strings.Cut(l.Text, " on task "); ok {
						final = was
					}
				case retried:
				case l.At == "main.go:2":
					gotStopped++
				case l.At == "main.go:4":
					gotAdded++
				}
			}
			if gotAdded != added[k] || gotStopped != stopped[k] ||
				sum[k] > 0 && !strings.HasSuffix(final, fmt.Sprint(" ", sum[k])) {
				t.Errorf("seed %d: want %d rows, %d stops and the sum %d in\n%s", seed, added[k], stopped[k], sum[k], h)
			}
		}
	}
}

// BenchmarkHistory indexes a full journal, and explains a key that every record mentions. Folding the journal, which
// the stepper does to open it, is the baseline.
func BenchmarkHistory(b *testing.B) {
	entries := record(b, lists, "", func(c *Cluster) {
		for i := range journal.DefaultLimit / 10 {
			c.Depot("M", "*d").Append(b.Context(), Rate{"a", i % 7})
		}
	})
	if len(entries) < journal.DefaultLimit {
		b.Fatalf("only %d entries", len(entries))
	}
	b.Run("history", func(b *testing.B) {
		o := history.Options{Until: journal.DefaultLimit, Records: 200, Statements: 200}
		b.ReportAllocs()
		for b.Loop() {
			_ = history.New(entries).OfValue(history.Place{Module: "M", PState: "$$stars", Keys: []any{"a"}}, o).String()
		}
	})
	b.Run("fold", func(b *testing.B) {
		for b.Loop() {
			journal.At(entries, len(entries))
		}
	})
}

// BenchmarkWithoutJournal counts the allocations of statements that make decisions, when nothing records them.
func BenchmarkWithoutJournal(b *testing.B) {
	c := NewCluster(Seed(1))
	defer c.Close()
	if err := c.Launch(b.Context(), lists, Launch{Tasks: 1}); err != nil {
		b.Fatal(err)
	}
	d := c.Depot("M", "*d")
	b.ReportAllocs()
	for b.Loop() {
		for _, r := range []any{Create{"a", "ann"}, Share{"b", "bob"}, Tag{"a", nil}, Rate{"a", 7}, Rate{"a", 3}} {
			d.Append(b.Context(), r)
		}
		c.Query("M", "owners").Invoke(b.Context(), "a")
	}
}
