package live_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// experiments has the edits that the lessons suggest, with their results.
var experiments = []struct{ lesson, sample, old, new, want string }{
	{"first-module", "guestbook", "Val(0)", "Val(10)", "12"},
	{"briefs", "seats", `ops.Eq("*winner", "*guest")`, `ops.IsNil("*earlier")`, "false"},
	{"one-platform", "moves", "Rome", "Oslo",
		"depot:  [[\"ada\" \"Oslo\"] [\"ada\" \"Oslo\"]]\nPState: [[\"ada\" \"Oslo\"]]"},
	{"tasks", "launch", "4", "8", "*clicks has 8 partitions"},
	{"tasks", "launch", "4", "6",
		"launch Clicks: invalid number of tasks, threads or workers: the number of tasks must be a power of two from 1 to 4096, but got 6"},
	{"tasks", "launch", "4", "1",
		"launch Clicks: invalid number of tasks, threads or workers: 2 threads for 1 tasks; the number of threads must be from 1 to the number of tasks"},
	{"workers", "launch", "Workers: 2", "Workers: 3", "alice is counted on task 1"},
	{"running-a-module", "main", `ctx, "alice"`, `ctx, "bob"`, "alice has been here <nil> times"},
	{"the-goal", "share", `LocalTransform("$$lists"`, `Assert(false, "disk full"), LocalTransform("$$lists"`,
		`owners: ["bob"] Bob's lists: []`},
	{"logs", "read", "0, 1)", "0, 10)",
		"DepotInfo{module: \"Numbers\", name: \"*numbers\", partitions: 4}\nPartitionInfo{start: 0, end: 5}\nread *numbers from 0 to 10: offset out of range: valid offsets are from 0 (inclusive) to 5 (exclusive)"},
	{"partitioners", "hash", `"id"`, `"ID"`,
		"partition 0 [{\"id\": \"alice\"} {\"id\": \"bob\"} {\"id\": \"alice\"}]\npartition 1 []\npartition 2 []\npartition 3 []"},
	{"stream-topologies", "count", "LocalSelect", `LocalTransform("$$counts", Key("*k2"), NilToVal(0), Term(ops.Inc)),LocalSelect`,
		`{"core": 2}`},
	{"hops", "hop", `HashPartition("*k1"),`, "", "nil"},
	{"routing", "pkey", `"a"`, `"z"`, `[["e" 1]]`},
	{"depot-partitioning", "hash-by", "song", "listener", "nil"},
	{"depot-partitioning", "all-after", `TermVal("*follows")`, "NilToVal(0), Term(ops.Inc)", "3"},
	{"shapes", "test-pstate", `, "likes"), TermVal(7)`, `), TermVal(M{"likes": 7})`, `[{"alice": {"likes": 7}}]`},
	{"refusals", "rejected", `"31"`, "31.0",
		"path Key(\"alice\", \"age\"): the schema expects Long at \"alice\" \"age\", but got a Double: 31.0\n[{}]"},
	{"refusals", "rejected", `"31"`, "31", `[{"alice": {"age": 31}}]`},
	{"refusals", "rejected", `"31"`, "nil", `[{"alice": {"age": nil}}]`},
	{"selects", "leaves", `Key("chess")`, `Key("go")`,
		`[{"chess": [9 3 6], "go": [0 8]} {"chess": [5 7]}] [[0 8] nil] [9 3 6 5 7]`},
	{"selects", "leaves", `Key("chess")`, `Must("go")`,
		`[{"chess": [9 3 6], "go": [0 8]} {"chess": [5 7]}] [[0 8]] [9 3 6 5 7]`},
	{"filters", "selected", "(7)),", "(5)),", "lists: [[9 3 6]]\nsizes: [3 2]"},
	{"transforms", "terminal", "All, PredGt(4), Term(ops.Inc)", "Selected(All, PredGt(4)), None", "{}"},
	{"transforms", "terminal", "Term(ops.Inc)", "None", `{"a": [3]}`},
	{"transforms", "terminal", "Term(ops.Inc)", "TermVal(nil)", `{"a": [nil 3 nil]}`},
	{"subindexing", "followers", "SetSchema(String)", "SetSchema(String).Subindexed()",
		`select from $$users: a subindexed set cannot be read as one value (at ["ada" "followers"] in $$users): navigate into it with SetElem, All, Subselect(All) or a range`},
	{"range-queries", "page", "50", "35", "[20 30]"},
	{"range-queries", "page", "Max: 2", "IncludeEnd: true, Max: 2", "[40 50]"},
	{"emitting", "knock", "Emit(\"a knock\"),\n\tops.Println(\"waiting for\", \"*who\"),\n\tEmit(\"another knock\"),", `ops.Println("waiting for", "*who"),`,
		"waiting for Bob"},
	{"functions", "celsius", `Times("*above"`, `Times("above"`,
		`ops.Times takes numbers, but got a String: "above"`},
	{"once-and-last", "sign", ").Else(\n\t\tEmit(\"not negative\"),\n", "",
		"sign finished without emitting, but a RamaFn must emit exactly once: check that every branch ends with Emit"},
	{"taking-apart", "keys", `"b"`, `"c"`, `1 nil {"a": 1, "c": 2}`},
	{"branches", "conditionals", `Default(ops.Println("*n", "is large")),`, "", "1 is small\n1 is done\n2 is even"},
	{"who-goes-on", "truthiness", `Filter("*v")`, `Assert("*v", "no value")`, "0 is true\nno value"},
	{"recursion", "leaves", `Emit("*leaf")`, `Emit(ops.Times("*leaf", 10))`, "10\n200\n3000\n40"},
	{"loops", "countdown", "If(", `Emit("*i"), If(`,
		"count 2\ncount 2\ncount 1\ncount 1\ncount 0\ncount 0\ncount -1"},
	{"closures", "local-fn", "ops.Println", `Let(20).Out("*n"), ops.Println`, "15"},
	{"macros", "clamp", `GenVar("*limit")`, `"*limit"`, "10 10"},
	{"what-and-where", "notices", "GlobalP", "AllP",
		"delivered on task 0\nlogged on task 0\nlogged on task 1\nlogged on task 2\nlogged on task 3"},
	{"hopping-loops", "tree", "L{0, 1}", "L{1}", "[1 3 7]"},
	{"the-data", "register", "TermVal", "Pred(ops.IsNil), TermVal", `"Alice"`},
	{"two-places", "retry", "Pred(ops.IsNil),", "", "[]"},
	{"ask-first", "guard", "SetElem(", "View(ops.Contains, ", "alice continues\nbob continues"},
	{"items", "edit", "// ", "", `["eggs" "tea"]`},
	{"items", "edit", `"tea"`, "7", `["milk" 7 "bread"]`},
	{"order", "move", "TermVal(0)", "TermVal(2)", `["milk" "eggs" "bread"]`},
	{"the-last-owner", "delete", `"*listID"), None`, `"*listID"), TermVal(nil)`, `["milk"]`},
	{"at-least-once", "microbatch", "Inc)),", "Inc)), Call(sendEmail),", "visits: 1  emails: 2"},
	{"at-least-once", "microbatch", "HashP", "Call(sendEmail), HashP", "visits: 1  emails: 2"},
	{"once-and-for-each", "words", "Invoke(", `Invoke("%words").Out("*word"), Invoke(`,
		"microbatch 1\nno on task 1\nyes on task 2\nno on task 1\nyes on task 2"},
	{"aggregators", "totals-template", "Sum", "Min", `{"cents": 300, "orders": 2}`},
	{"batches", "batch", "GlobalPartition()", `HashPartition("*cents")`,
		"this microbatch: 0\nthis microbatch: 0\nthis microbatch: 700\nthis microbatch: 300"},
	{"own-aggregators", "longest", ">", "<", `result: [""]`},
	{"beside-the-app", "buckets", "60_000", "3_600_000", `{"AddTodo": 2}`},
	{"next-to-the-data", "things", `HashPartition("*customer"),`, "", "0"},
	{"best-of-all", "plays", "AllPartition()", `HashPartition("Jolene")`, "12"},
	{"one-page", "towns", "Must", "Key", `{"bob": "Oslo", "carol": "Rome", "zoe": nil}`},
	{"joins", "inner", "carol", "alice", "alice 31 Oslo\nalice 31 Rome"},
	{"joins", "full", `"**town"),` + "\n" + `ops.Println("*user", "**age", Or("**town"`,
		`"*town"), ops.Println("*user", "**age", Or("*town"`, "alice 31 Oslo\ncarol nil Rome"},
	{"ways-out", "hooks", `Println("*word")`, `Println("*why")`,
		strings.Repeat("*why is not bound here: not every branch that leads to the Unify binds it\n", 2)},
	{"ticks", "expire", "AllPartition(),", "", "1735689600000"},
	{"ticks", "clock", "time.Hour", "61 * time.Minute", "[]"},
	{"mirrors", "read", `HashPartition("*id"),`, "", "nil"},
	{"proxies", "missed", "//", "", `resync #{"bob" "carol"}
		the worker crashed before responding; the request may or may not have taken effect`},
	{"migrations", "twice", `M{"months": years * 12}`, "years * 12", "4464"},
	{"further", "cache", `HashPartition("*user"),`, "", "slow lookup of alice\nslow lookup of alice"},
	{"from-an-empty-file", "resend", "// ", "", "p1 is in Oslo and Kim has 100"},
	{"following-a-decision", "bill", "Compound", `HashPartition("*guest"), Compound`, "nil"},
	{"what-records-carry", "parcels", "Gt", "NotEq", `"Oslo"`},
	{"checks-of-your-own", "search", `Filter(ops.IsNil("*owner")),`, "", "every run passed"},
	{"checks-of-your-own", "search", `ops.IsNil("*owner")`, `Or(ops.IsNil("*owner"), ops.Eq("*owner", "*user"))`,
		"every run passed"},
	{"invariants", "repair", "NotEq", "Eq", "No errors found."},
	{"from-a-shell", "again", "\"Bob\"})\nusers.Append(ctx, CreateUser{id", "\"Bob\"})\nusers.Append(ctx, CreateUser{NewUUID()",
		`{} {"core": {"error": "User already exists"}}`},
	{"update", "rename", "profiles", "users", `update Todo: $$profiles was declared but is now missing: its data would
		be deleted (if you renamed the PState, it starts empty under the new name; a new topology with StartFrom:
		Beginning can rebuild the data from a depot); declare it again, or list it in
		UpdateOptions{Delete: []string{"$$profiles"}}
		Alice's profile: {"name": "Alice"}`},
	{"watch", "spread", "username", "day", "task 0 has 0\ntask 1 has 100\ntask 2 has 0\ntask 3 has 0"},
	{"failover", "pay", `Filter(ops.IsNil("*done")),`, "", "20"},
	{"diagnosis", "poison", `Filter(ops.IsLong("*cents")),`, "", "nil"},
	{"hot-keys", "combine", "Random", "Random, Global", "0 hops; work per task: [102 0 0 0]"},
	{"precompute", "levels", ".Subindexed()", "", "99 sales; rows read: 2, bytes: 502"},
	{"no-scans", "club", "//", "", "kim has 0"},
	{"long-events", "yield", "YieldIfOvertime(),", "", "802"},
	{"graphs", "dice", "SetAgg", "VecAgg",
		"continuing from 1\ncontinuing from 6\ncontinuing from 36\ncontinuing from 216\n"},
	{"seeks", "decide", `TermVal("busy")`, "None", `{"core": "ok"}`},
	{"seeks", "release", `Filter(ops.Eq("*claim", "*id")),`, `Filter(ops.Eq("*holder", "*user")),`, "{}"},
	{"three-tasks", "stop", "//", "", `{"A": {"r1": "ann"}, "B": {"r2": "ann"}}`},
	{"choosing-topologies", "race", `"*orders"`, `"*filled"`, "500"},
	{"choosing-topologies", "cursor", "true", "false", `{2: "jam", 3: "oil"}`},
	{"one-viral-key", "sold", "LocalSelect", `HashPartition("*product"), LocalSelect`,
		"tea: 90; work per task: [108 560 92 88]"},
	{"backfills", "backfill", "StartFrom: Beginning", "", "1"},
	{"moving-to-rama", "resent", "Count()", `SetAgg("*id")`, `#{"v1"}`},
}

// TestLessonExperiments makes the edits that the lessons suggest, and checks their results.
func TestLessonExperiments(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	for _, c := range experiments {
		t.Run(c.lesson+"/"+c.sample, func(t *testing.T) {
			t.Parallel()
			for _, s := range lessons.Find(lessons.All(), c.lesson).Page().Samples {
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

// TestExperimentCursors checks that the cursor of each experiment is in the word at which its first edit starts.
func TestExperimentCursors(t *testing.T) {
	edits := map[string][2]string{}
	for _, e := range slices.Backward(experiments) {
		edits[e.lesson+"/"+e.sample] = [2]string{e.old, e.new}
	}
	// Moving a line starts with its removal.
	edits["stream-topologies/count"] = [2]string{`LocalTransform("$$counts", Key("*k2")`, ""}
	// This experiment inserts code before the text that it quotes.
	edits["once-and-for-each/words"] = [2]string{"Invoke(", ""}
	for _, ch := range lessons.All() {
		for _, l := range ch.Lessons {
			for _, s := range l.Page().Samples {
				e := s.Experiment
				if e.Text == "" {
					continue
				}
				edit, ok := edits[l.ID+"/"+s.Name]
				if !ok {
					t.Errorf("%s: add the experiment's edit to experiments", s.At)
					continue
				}
				edited, start := strings.Replace(s.Code, edit[0], edit[1], 1), 0
				for start < min(len(s.Code), len(edited)) && s.Code[start] == edited[start] {
					start++
				}
				if e.Offset > start || strings.ContainsAny(s.Code[e.Offset:start], "(, \n") {
					t.Errorf("%s: the cursor is at %.20q, but the edit starts at %.20q; add a cursor part",
						s.At, s.Code[e.Offset:], s.Code[start:])
				}
			}
		}
	}
}
