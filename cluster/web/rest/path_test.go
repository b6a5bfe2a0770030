package rest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// formatPath parses a JSON path and returns it in Go syntax, or returns the error text.
func formatPath(t *testing.T, body string) string {
	t.Helper()
	p, key, err := readPath([]byte(body))
	if err != nil {
		if !isClientError(err) {
			t.Errorf("%s: %v is no fault of the request", body, err)
		}
		return err.Error()
	}
	if key != nil {
		return fmt.Sprint(*key, ": ", path.String(p.Nav()))
	}
	return path.String(p.Nav())
}

// TestReadPath checks that a JSON path parses to the equivalent Go path, whether it uses Go, Clojure or Java names.
func TestReadPath(t *testing.T) {
	for body, want := range map[string]string{
		`["alice", 3, true]`:                                         `Key("alice"), Key(3), Key(true)`,
		`["alice", ["must", "age"], ["mapVals"]]`:                    `Key("alice"), Must("age"), MapVals`,
		`["a", ["MAP-VALS"], ["ALL"], ["All"]]`:                      `Key("a"), MapVals, All, All`,
		`[["pkey", "k"], ["subselect", ["all"], "x"]]`:               `k: Subselect(All, Key("x"))`,
		`["a", ["subMap", "name", "age"]]`:                           `Key("a"), Submap("name", "age")`,
		`["a", ["submap", ["name", "age"]]]`:                         `Key("a"), Submap("name", "age")`,
		`["a", ["nil->val", 0.5], ["pred>=", "#__L7"]]`:              `Key("a"), NilToVal(0.5), PredGe(7)`,
		`["a", ["view", "#__fcount"], "#__fisEven"]`:                 `Key("a"), View(ops.Count), Pred(ops.IsEven)`,
		`["#__Kalice", "a\"), None, Key(\"b"]`:                       `Key("alice"), Key("a\"), None, Key(\"b")`,
		`["*al", "%x", "$$p", "#__K#__fcount", "#__"]`:               `Key("*al"), Key("%x"), Key("$$p"), Key("#__fcount"), Key("#__")`,
		`[null, ["key", [], {"*a": null}], 1.0]`:                     `Key(nil), Key([], {"*a": nil}), Key(1.0)`,
		`[["pkey", null]]`:                                           `<nil>: `,
		`["a", ["filterSelected", "a", ["all"], "#__fOps.IS_EVEN"]]`: `Key("a"), Selected(Key("a"), All, Pred(ops.IsEven))`,
		`["a", ["multiPath", ["a", ["ALL"]], "b"]]`:                  `Key("a"), MultiPath(Path(Key("a"), All), Path(Key("b")))`,
		`["a", ["if-path", ["b", "#__feven?"], [["first"]]]]`:        `Key("a"), IfPath(Path(Key("b"), Pred(ops.IsEven)), Path(First))`,
		`["a", ["collect", ["all"]], ["putVal", "*x"]]`:              `Key("a"), Collect(All), PutVal("*x")`,
		`["a", ["filterNotEqual", 3], ["prednot=", "b"]]`:            `Key("a"), NotSelected(PredEq(3)), NotSelected(PredEq("b"))`,
		`["a", ["withPageSize", 3, [["mapVals"]]], "b"]`:             `Key("a"), MapVals, Key("b")`,
		`["a", ["srange-dynamic", "#__fcount", "#__fmax"]]`:          `Key("a"), SRangeDynamic(ops.Count, ops.Max)`,
		`["a", ["transformed", ["all"], ["term", "#__f+", 2]]]`:      `Key("a"), Transformed(All, Term(ops.Plus, 2))`,

		`["a", ["sortedMapRange", 1, 5]]`: `Key("a"), SortedMapRange(1, 5)`,
		`["a", ["sortedMapRange", 1, 5, {"inclusive-start?": false, "inclusive-end?": true}]]`: `Key("a"), ` +
			`SortedMapRange(1, 5, RangeOptions{ExcludeStart: true, IncludeEnd: true})`,
		`["a", ["sortedMapRangeFrom", "k", 100]]`:                      `Key("a"), SortedMapRangeFrom("k", RangeOptions{Max: 100})`,
		`["a", ["sorted-set-range-from", "k", {"inclusive?": false}]]`: `Key("a"), SortedSetRangeFrom("k", RangeOptions{ExcludeStart: true})`,
		`["a", ["sortedMapRangeTo", 5, {"max-amt": 10, "inclusive?": true}]]`: `Key("a"), ` +
			`SortedMapRangeTo(5, RangeOptions{Max: 10, IncludeEnd: true})`,
		`["a", ["sortedMapRangeFromStart", 100]]`:          `Key("a"), SortedMapRangeFromStart(100)`,
		`["a", ["sortedMapRangeTo", 5, {"inclusive": 1}]]`: `invalid option "inclusive": 1; the options are "max-amt"`,

		`["a", ["mapVal"]]`:                      `unknown navigator "mapVal"; did you mean "mapVals"?`,
		`["a", ["isCollected", "#__fodd?"]]`:     `unknown navigator "isCollected"`,
		`["a", ["recursivePath", ["all"]]]`:      `unknown navigator "recursivePath"`,
		`["a", ["termVal", 3]]`:                  `TermVal modifies data, but a select is read-only`,
		`["a", ["multiPath", "b", [["NONE>"]]]]`: `None modifies data`,
		`["a", ["NIL->LIST"]]`:                   `Key("a"), NilToList`,
		`["a", []]`:                              `must start with a navigator name`,
		`["a", [1, 2]]`:                          `["key", [1, 2]]`,
		`["a", ["pkey", "b"]]`:                   `only as the first step of the whole path`,
		`["a", ["nth"]]`:                         `Nth`,
		`["a", ["withPageSize", 3]]`:             `a number and a path`,
		`["a", ["pred"]]`:                        `pred takes a function, as in ["pred", "#__fcount"]`,
		`["a", ["filterPred", "odd?"]]`:          `filterPred takes a function, such as "#__fcount", but got "odd?"`,
		`["a", ["filterPred", "#__f<"]]`:         `ops.Lt takes 2 arguments, but got 1 (the path passes its current value to the function as the first argument)`,
		`["a", ["view", "#__fexplode"]]`:         `ops.Explode can emit any number of times`,
		`["a", "#__fevne?"]`:                     `unknown function "evne?": expected the Go, Clojure or Java name of a function in package ops; did you mean "even?"?`,
		`["a", ["view", "#__fx; os.Exit(1)"]]`:   `unknown function "x; os.Exit(1)"`,
		`["a", "#__fcom.mycompany.Count"]`:       `unknown function "com.mycompany.Count"`,
		`{"a": 1}`:                               `the request body must be a path, such as ["alice", ["must", "age"]], but got {"a": 1}`,
		`["a"`:                                   `invalid path ["a": unexpected end of JSON input`,
		`[9223372036854775808]`:                  `invalid path [9223372036854775808]: 9223372036854775808 is too large for a Long`,
		`["#__Lx"]`:                              `an integer from -9223372036854775808 to 9223372036854775807`,
	} {
		if got := formatPath(t, body); got != want &&
			(strings.HasPrefix(want, "Key(") || !strings.Contains(got, want)) {
			t.Errorf("%s is %s, and not %s", body, got, want)
		}
	}
	deep := strings.Repeat(`["subselect", `, 400) + `["all"]` + strings.Repeat(`]`, 400)
	if got := formatPath(t, "["+deep+"]"); !strings.Contains(got, "paths are nested more than 300 levels deep") {
		t.Errorf("a path 400 levels deep is %.200s", got)
	}
}

// ramaNavigators lists the navigators of Rama's REST API. Each line starts with sample arguments, as a JSON array. The
// rest of the line has the Java and Clojure names of the navigators that accept those arguments.
const ramaNavigators = `
[] all ALL mapKeys MAP-KEYS mapVals MAP-VALS afterElem AFTER-ELEM beforeElem BEFORE-ELEM beginning BEGINNING end END
[] first FIRST indexedVals INDEXED-VALS last LAST voidSetElem NONE-ELEM nullToList NIL->VECTOR nullToSet NIL->SET
[] stay STAY stop STOP dispenseCollected DISPENSE
["a"] key keypath mapKey map-key must subMap submap subset setElem set-elem nullToVal nil->val putCollected putVal
["a"] filterEqual pred= filterNotEqual prednot= filterGreaterThan pred> filterGreaterThanOrEqual pred>=
["a"] filterLessThan pred< filterLessThanOrEqual pred<=
["a","b"] key must subMap subset sortedMapRange sorted-map-range sortedSetRange sorted-set-range
["a",9] sortedMapRangeFrom sorted-map-range-from sortedMapRangeTo sorted-map-range-to
["a",9] sortedSetRangeFrom sorted-set-range-from sortedSetRangeTo sorted-set-range-to
[100] sortedMapRangeFromStart sorted-map-range-from-start sortedSetRangeFromStart sorted-set-range-from-start
[3] beforeIndex before-index index index-nav nth nthpath
[1,8] sublist srange
["#__fOps.SIZE","#__fOps.PLUS"] sublistDynamic srange-dynamic
["a","#__fOps.IS_ODD"] filteredList filterer filterSelected selected? filterNotSelected not-selected? subselect
["a",["ALL"]] collect collectOne collect-one
["#__fOps.IS_ODD"] filterPred pred view
["#__fOps.PLUS",2] view
[["all"],["termVal",1]] transformed multi-transformed
[["all"],["termval",1]] transformed
[["all"],["term","#__fOps.INC"]] transformed
[["all"],["termVoid"]] transformed
[["all"],["NONE>"]] transformed
["a","b"] ifPath if-path multiPath multi-path
["a","b","c"] ifPath
[3,[["mapVals"]]] withPageSize with-page-size
`

func TestNavigatorsOfRama(t *testing.T) {
	seen := 0
	for _, line := range strings.Split(strings.TrimSpace(ramaNavigators), "\n") {
		args, names, _ := strings.Cut(line, " ")
		for _, name := range strings.Fields(names) {
			args := args[1 : len(args)-1]
			if args != "" {
				args = ", " + args
			}
			body := fmt.Sprintf(`["k", [%q%s]]`, name, args)
			if _, _, err := readPath([]byte(body)); err != nil {
				t.Errorf("%s: %v", body, err)
			}
			seen++
		}
	}
	if seen < 100 {
		t.Errorf("only %d names were tried", seen)
	}
}

// TestFunctions checks that a function can be looked up by its Go, Clojure or Java name.
func TestFunctions(t *testing.T) {
	for name, want := range map[string]string{
		"odd?": "IsOdd", "even?": "IsEven", "nil?": "IsNil", "pos?": "IsPos", "zero?": "IsZero", "some?": "NotNil",
		"string?": "IsString", "contains?": "Contains", "+": "Plus", "-": "Minus", "*": "Times", "/": "Div", "=": "Eq",
		"not=": "NotEq", "<=": "Le", ">": "Gt", "clojure.core/even?": "IsEven", "clojure.core/+": "Plus",
		"clojure.core//": "Div", "ops/sum": "Sum", "com.rpl.rama.ops/sum": "Sum", "Ops.IS_EVEN": "IsEven",
		"Ops.SIZE": "Count", "IS_NULL": "IsNil", "Ops.INC_LONG": "Inc", "PLUS_LONG": "Plus", "ops.Count": "Count",
		"count": "Count", "isOdd": "IsOdd", "is-odd": "IsOdd", "toLong": "ToLong", "StartsWith": "StartsWith",
		"!=": "", "distinct?": "", "": "", "com.mycompany.Count": "",
	} {
		got := ""
		if o := lookupOp(name); o != nil {
			got = o.Name
		}
		if got != want {
			t.Errorf("%q is %q, want %q", name, got, want)
		}
	}
}
