package grade_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// scores is a module with a statement of the test's choice at main.go:2, before the write at main.go:3.
func scores(microbatch bool, s Stmt) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("k"))
		body := []Stmt{
			AtStmt("main.go:2:1", s),
			AtStmt("main.go:3:1", LocalTransform("$$p", Key("*k", "n"), TermVal("*n"))),
		}
		schema := MapSchema(String, MapSchema(String, Long))
		if microbatch {
			mb := topologies.Microbatch("t")
			mb.DeclarePState("$$p", schema)
			mb.Source("*in", "%in", Invoke("%in").Out(Keys("*k", "*n")), Do(body...))
		} else {
			st := topologies.Stream("t")
			st.DeclarePState("$$p", schema)
			st.Source("*in", Keys("*k", "*n"), body...)
		}
		topologies.Query("q", In("*k"), "*v", HashPartition("*k"),
			AtStmt("main.go:9:1", LocalSelect("$$p", Key("*k")).Out("*v")), OriginPartition())
	})
}

// TestHistory combines mistakes, kinds of topology, and ways in which a grader reads and compares a value.
func TestHistory(t *testing.T) {
	key := HashingKeys("k", 4)[1]
	const observed, advice = "The score is wrong. Put a number there, e.g. 7.", "Use Filter."
	mistakes := []struct {
		statement   func() Stmt
		at, history string
		advice      string
	}{
		{func() Stmt { return Filter(ops.Lt("*n", 5)) }, "main.go:2:1", "Filter(ops.Lt(*n, 5)) is false, with *n = 7", ""},
		{func() Stmt { return LocalSelect("$$p", Must("*k")) }, "main.go:2:1", `Must("` + key + `") found nothing`, " " + advice},
		{func() Stmt { return GlobalPartition() }, "main.go:3:1", "on task 0 (not on task 1)", " " + advice},
		{func() Stmt { return ops.Inc("*n").Out("*n") }, "main.go:3:1", "8", " " + advice},
	}
	reads := map[string]func(g *grade.T, c *Cluster, k *grade.C) (got, want any){
		"value": func(g *grade.T, c *Cluster, _ *grade.C) (any, any) {
			v, _ := c.PState("M", "$$p").SelectOne(g.Context(), Key(key, "n"))
			return v, 7
		},
		"map": func(g *grade.T, c *Cluster, _ *grade.C) (any, any) {
			v, _ := c.PState("M", "$$p").SelectOne(g.Context(), Key(key))
			return v, M{"n": 7}
		},
		"elements": func(g *grade.T, c *Cluster, _ *grade.C) (any, any) {
			vs, _ := c.PState("M", "$$p").Select(g.Context(), Key(key), MapVals)
			return Set(vs), Set{7}
		},
		"partitions": func(g *grade.T, _ *Cluster, k *grade.C) (any, any) {
			k.About("M", "$$p", 1, key)
			return grade.Field(g.Partitions("M", "$$p")[1], key), M{"n": 7}
		},
		"query": func(g *grade.T, c *Cluster, _ *grade.C) (any, any) {
			v, _ := c.Query("M", "q").Invoke(g.Context(), key)
			return v, M{"n": 7}
		},
	}
	for i, m := range mistakes {
		for name, read := range reads {
			for variant := range 3 {
				t.Run(fmt.Sprint(i, name, variant), func(t *testing.T) {
					grader := func(g *grade.T) {
						c := mustLaunch(g, scores(variant == 1, m.statement()))
						for _, k := range []string{key, "other"} {
							_, err := c.Depot("M", "*in").Append(g.Context(), M{"k": k, "n": 7})
							g.NoError("append", err)
						}
						g.Settle()
						g.Check("score", func(k *grade.C) {
							got, want := read(g, c, k)
							g.Advise(grade.Advice{Code: "score", Text: advice, Unless: "Filter"})
							k.Fail("score", observed)
							k.Equal(got, want, "")
						})
					}
					var entries []*journal.Entry
					o := grade.Options{Journal: func(es []*journal.Entry) { entries = es }}
					if variant == 2 { // the graded run records no decisions
						o.Seeds = []uint64{1, 2}
					}
					r := grade.Run(t.Context(), grader, o)
					c := r.Checks[len(r.Checks)-1]
					if !strings.Contains(c.History, m.history) || strings.Contains(c.History, "other") {
						t.Errorf("want %q in\n%s", m.history, c.History)
					}
					if variant < 2 && (c.Event == 0 || !strings.HasPrefix(entries[c.Event-1].At, "main.go:")) {
						t.Errorf("the jump to entry %d does not land in the learner's code", c.Event)
					}
					// The mistake is always on line 2.
					suspected := strings.Contains(strings.Join(c.LookAt(), "\n"), "main.go:2 ") &&
						strings.Contains(fmt.Sprint(c.Trace), "main.go:2 ") && c.Trace.HasCaret() == (c.At != "")
					if !suspected || c.At != "" && c.At != m.at || !strings.HasSuffix(c.Finding, observed+m.advice) {
						t.Errorf("at %s and %q: %s", c.At, c.LookAt(), c.Finding)
					}
				})
			}
		}
	}
}

func TestNoHistoryOfUnrelatedCheck(t *testing.T) {
	r := grade.Run(t.Context(), func(g *grade.T) {
		c := mustLaunch(g, scores(false, Do()))
		_, err := c.Depot("M", "*in").Append(g.Context(), M{"k": "a", "n": 7})
		g.NoError("append", err)
		v, _ := c.PState("M", "$$p").SelectOne(g.Context(), Key("a", "n"))
		g.Check("score", func(k *grade.C) { k.Equal(v, 7, "") })
		g.Check("question", func(k *grade.C) { k.Fail("unanswered", "Answer the question.") })
	}, grade.Options{Journal: func([]*journal.Entry) {}})
	if c := r.Checks[len(r.Checks)-1]; c.History != "" || c.At != "" || c.Event != 0 {
		t.Errorf("%+v", c)
	}
}

// A guard that only the retry fails is singled out, although a later record has written the value.
func TestRetryThatStopsIsSingledOut(t *testing.T) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy(ops.Identity))
		s := topologies.Stream("t")
		s.DeclarePState("$$seen", MapSchema(String, Bool))
		s.DeclarePState("$$n", Long, Global, InitialValue(0))
		s.Source("*in", "*id",
			AtStmt("main.go:1:1", LocalSelect("$$seen", Key("*id"), Pred(ops.IsNil))),
			AtStmt("main.go:2:1", LocalTransform("$$seen", Key("*id"), TermVal(true))),
			GlobalPartition(),
			AtStmt("main.go:4:1", LocalTransform("$$n", Term(ops.Inc))))
	})
	r := grade.Run(t.Context(), func(g *grade.T) {
		c := mustLaunch(g, m)
		g.Interrupted(2, func() { _, _ = c.Depot("M", "*in").Append(g.Context(), "lost") })
		g.Settle()
		_, err := c.Depot("M", "*in").Append(g.Context(), "counted")
		g.NoError("append", err)
		n, _ := c.PState("M", "$$n").SelectOne(g.Context(), Stay)
		g.Check("count", func(k *grade.C) { k.Equal(n, 2, "") })
	}, grade.Options{Journal: func([]*journal.Entry) {}})
	c := r.Checks[len(r.Checks)-1]
	if c.At != "main.go:1:1" || !strings.Contains(fmt.Sprint(c.LookAt()), "only in the retry") {
		t.Errorf("at %q: %q", c.At, c.LookAt())
	}
}

// lostMessage grades a run in which a machine crashes after the hop of one message, and a later message to the same
// reader arrives. A retry stops before it has looked up the reader.
func lostMessage(t *testing.T, retry Retry) grade.Check {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy(ops.Identity))
		s := topologies.Stream("t")
		s.DeclarePState("$$seen", MapSchema(String, Bool))
		s.DeclarePState("$$inbox", MapSchema(String, SetSchema(Long)))
		s.SourceWith(SourceOptions{Depot: AtName("main.go:1:1", "*in"), Retry: retry}, "*text",
			AtStmt("main.go:2:1", AckReturn("ok")),
			AtStmt("main.go:3:1", LocalSelect("$$seen", Key("*text"), Pred(ops.IsNil))),
			AtStmt("main.go:4:1", LocalTransform("$$seen", Key("*text"), TermVal(true))),
			AtStmt("main.go:5:1", HashPartition("ann")),
			AtStmt("main.go:6:1", Call(func(text string) int { return len(text) }, "*text").Out("*n")),
			AtStmt("main.go:7:1", LocalTransform("$$inbox", Key("ann"), NoneElem, TermVal("*n"))))
	})
	r := grade.Run(t.Context(), func(g *grade.T) {
		c := mustLaunch(g, m)
		g.Interrupted(2, func() { _, _ = c.Depot("M", "*in").Append(g.Context(), "lost") })
		_, err := c.Depot("M", "*in").Append(g.Context(), "delivered")
		g.NoError("append", err)
		g.Settle()
		inbox, _ := c.PState("M", "$$inbox").SelectOne(g.Context(), Key("ann"))
		g.Check("inbox", func(k *grade.C) { k.Equal(inbox, Set{len("lost"), len("delivered")}, "") })
	}, grade.Options{Journal: func([]*journal.Entry) {}})
	return r.Checks[len(r.Checks)-1]
}

func TestTraceFollowsTheInterruptedRecord(t *testing.T) {
	retried, abandoned := lostMessage(t, Individual), lostMessage(t, NoRetry)
	for _, c := range []struct{ text, want string }{
		{fmt.Sprint(retried.Trace), "only in the retry"},
		{fmt.Sprint(retried.Trace), "the first attempt ended after this hop: the machine crashed"},
		{retried.History, "attempt 2"},
		{fmt.Sprint(abandoned.Trace), "it failed, and was not retried: the machine crashed"},
	} {
		if !strings.Contains(c.text, c.want) {
			t.Errorf("want %q in\n%s", c.want, c.text)
		}
	}
}

func TestCutChainNamesNoCause(t *testing.T) {
	suite.OnlyMedium(t)
	r := grade.Run(t.Context(), func(g *grade.T) {
		c := mustLaunch(g, scores(false, ops.Range(0, "*n").Out("*n")))
		for range journal.DefaultLimit/800 + 1 { // each record has at least 800 entries
			_, err := c.Depot("M", "*in").Append(g.Context(), M{"k": "a", "n": 400})
			g.NoError("append", err)
		}
		g.Advise(grade.Advice{Code: "score", Text: "Use Filter."})
		g.Check("score", func(k *grade.C) {
			got, _ := c.PState("M", "$$p").SelectOne(g.Context(), Key("a", "n"))
			k.Fail("score", "The score is wrong.")
			k.Equal(got, 7, "")
		})
	}, grade.Options{Journal: func([]*journal.Entry) {}})
	c := r.Checks[len(r.Checks)-1]
	text := c.Finding + c.History
	if c.At != "" || c.Suspects != nil || strings.Contains(text, "Use Filter") || !strings.Contains(text, "too long") {
		t.Errorf("at %q and %q: %s", c.At, c.LookAt(), text)
	}
}
