package live_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// TestLessonExperiments makes the edits that the lessons suggest, and checks their results.
func TestLessonExperiments(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	for _, c := range []struct{ lesson, sample, old, new, want string }{
		{"first-module", "guestbook", "Val(0)", "Val(10)", "?"},
		{"one-platform", "moves", "Rome", "Oslo", "?"},
		{"tasks", "launch", "4", "8", "?"},
		{"tasks", "launch", "4", "6", "?"},
		{"tasks", "launch", "4", "1", "?"},
		{"running-a-module", "main", `Key("alice")`, `Key("bob")`, "?"},
		{"the-goal", "share", "TermVal(true)", "NilToVal(0), Term(ops.Inc)", "?"},
		{"logs", "read", "0, 1)", "0, 10)", "?"},
		{"partitioners", "hash", `"id"`, `"ID"`, "?"},
		{"stream-topologies", "count", "LocalSelect", `LocalTransform("$$counts", Key("*k2"), NilToVal(0), Term(ops.Inc)),LocalSelect`, "?"},
		{"hops", "hop", `HashPartition("*k1"),`, "", "?"},
		{"routing", "pkey", `"a"`, `"z"`, "?"},
		{"depot-partitioning", "all-after", "Retry: AllAfter", "", "?"},
		{"shapes", "test-pstate", `, "likes"), TermVal(7)`, `), TermVal(M{"likes": 7})`, "?"},
		{"refusals", "rejected", `"31"`, "31.0", "?"},
		{"refusals", "rejected", `"31"`, "31", "?"},
		{"refusals", "rejected", `"31"`, "nil", "?"},
		{"selects", "leaves", "MapVals, All", `Key("b1")`, "?"},
		{"selects", "leaves", "MapVals, All", `Must("b1")`, "?"},
		{"transforms", "terminal", "Term(ops.Inc)", "None", "?"},
		{"transforms", "terminal", "Term(ops.Inc)", "TermVal(nil)", "?"},
		{"subindexing", "followers", "SetSchema(String)", "SetSchema(String).Subindexed()", "?"},
		{"range-queries", "page", "Max: 2", "Max: 2, IncludeEnd: true", "?"},
		{"emitting", "knock", "\tEmit(\"a knock\"),\n\tops.Println(\"waiting for\", \"*who\"),\n\tEmit(\"another knock\"),", `ops.Println("waiting for", "*who"),`, "?"},
		{"functions", "celsius", `Times("*above"`, `Times("above"`, "?"},
		{"once-and-last", "sign", "\t).Else(\n\t\tEmit(\"not negative\"),\n", "", "?"},
		{"branches", "conditionals", `Default(ops.Println("*n", "is large")),`, "", "?"},
		{"who-goes-on", "truthiness", `Filter("*v")`, `Assert("*v", "no value")`, "?"},
		{"recursion", "leaves", `Emit("*leaf")`, `Emit(ops.Times("*leaf", 10))`, "?"},
		{"loops", "countdown", `Continue(ops.Dec("*i")),`, "", "?"},
		{"closures", "local-fn", "ops.Println", `Let(20).Out("*n"), ops.Println`, "?"},
		{"macros", "clamp", `GenVar("*limit")`, `"*limit"`, "?"},
		{"what-and-where", "notices", "GlobalP", "AllP", "?"},
		{"the-data", "register", "TermVal", "Pred(ops.IsNil), TermVal", "?"},
		{"two-places", "retry", "Pred(ops.IsNil),", "", "?"},
		{"ask-first", "guard", "SetElem(", "View(ops.Contains, ", "?"},
		{"items", "edit", "Selected", "NotSelected", "?"},
		{"order", "bounds", "Filter(", `Filter(ops.Ge("*index", 0)), Filter(`, "?"},
		{"the-last-owner", "delete", `"*listID"), None`, `"*listID"), TermVal(nil)`, "?"},
		{"at-least-once", "microbatch", "Inc)),", "Inc)), Call(sendEmail),", "?"},
		{"at-least-once", "microbatch", "HashP", "Call(sendEmail), HashP", "?"},
		{"once-and-for-each", "words", "Invoke(", `Invoke("%words").Out("*word"), Invoke(`, "?"},
		{"aggregators", "totals-template", "Sum", "Min", "?"},
		{"beside-the-app", "buckets", "60_000", "3_600_000", "?"},
		{"next-to-the-data", "things", "aggs.Count()", `aggs.SetAgg("*thing")`, `#{"bread" "soup"}`},
		{"best-of-all", "plays", "AllPartition()", `HashPartition("Help")`, "2"},
		{"one-page", "towns", "Must", "Key", `{"bob": "Oslo", "carol": "Rome", "zoe": nil}`},
		{"ticks", "expire", "AllPartition(),", "", "1735689600000"},
		{"ticks", "clock", "time.Hour", "61 * time.Minute", "[]"},
		{"invariants", "assume", `like.User != ""`, "true",
			`The invariant "all likes are stored" fails: ["p1"][""] is false instead of true.`},
		{"hot-keys", "combine", "Random", "Random, Global",
			"slow request: 99\n0 hops; work per task: [102 0 0 0]"},
		{"hot-keys", "combine", "98", "0",
			"slow request: 4\nslow request: 1\nslow request: 2\nslow request: 5\n3 hops; work per task: [27 23 28 30]"},
		{"precompute", "levels", ".Subindexed()", "",
			"scan: 99; rows read: 1, bytes: 497\nlevels: 99; rows read: 2, bytes: 502"},
		{"long-events", "yield", "YieldIfOvertime(),", "", "802"},
		{"graphs", "dice", "SetAgg", "VecAgg",
			"continuing from 1\ncontinuing from 6\ncontinuing from 36\ncontinuing from 216\n"},
		{"seeks", "decide", `TermVal("busy")`, "None", `{"core": "ok"}`},
		{"seeks", "release", `Filter(ops.Eq("*claim", "*id")),`, "Filter(true),", "{}"},
		{"seeks", "release", `Filter(ops.Eq("*claim", "*id")),`, `Filter(ops.Eq("*holder", "*user")),`, "{}"},
		{"choosing-topologies", "race", `"*orders"`, `"*filled"`, "500"},
		{"choosing-topologies", "deduplicate", `Filter(ops.IsNil("*seen")),`, "", "1000"},
		{"choosing-topologies", "cursor", "true", "false", `{2: "jam", 3: "oil"}`},
		{"backfills", "backfill", "StartFrom: Beginning", "", "1"},
	} {
		t.Run(c.lesson+"/"+c.sample, func(t *testing.T) {
			t.Parallel()
			for _, s := range lessons.Find(lessons.All(), c.lesson).Samples {
				if s.Name == c.sample {
					edited := *s
					edited.Code, edited.Want = strings.Replace(s.Code, c.old, c.new, 1), &c.want
					if err := live.CheckSample(t.Context(), &edited, nil); err != nil {
						t.Errorf("with %q: %v", c.new, err)
					}
					return
				}
			}
			t.Error("the lesson has no such sample")
		})
	}
}
