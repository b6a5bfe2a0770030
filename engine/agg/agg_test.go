package agg_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// elemAt returns a Part that extracts index i of a List.
func elemAt(i int) agg.Part {
	return func(_ *path.Env, elem any) (any, error) { return elem.(*value.List).At(i), nil }
}

var (
	longest = &path.Func{Name: "longest", Call: func(_ *path.Env, as []any) (any, error) {
		a, b := as[0].(string), as[1].(string)
		if len(b) > len(a) || len(a) == len(b) && b > a {
			return b, nil
		}
		return a, nil
	}}
	weighted = &path.Func{Name: "weighted", Call: func(_ *path.Env, as []any) (any, error) {
		return 10*as[0].(int64) + as[1].(int64)*as[2].(int64), nil
	}}
)

func constant(v any) func(*path.Env) (any, error) {
	return func(*path.Env) (any, error) { return v, nil }
}

// configuredAggs lists the aggregators that take options.
var configuredAggs = map[string]*agg.Agg{
	"top 2":           agg.Top(agg.Ranking{N: 2, ID: elemAt(0), Sort: elemAt(1)}),
	"top 2 ascending": agg.Top(agg.Ranking{N: 2, ID: elemAt(0), Sort: elemAt(1), Ascending: true}),
	"limit 2":         agg.Limit(2, false, false),
	"limit 2 sorted":  agg.Limit(2, true, false),
	"limit 2 reverse": agg.Limit(2, true, true),
	"longest":         agg.Own(agg.Combiner, 1, false, constant(""), longest),
	"weighted":        agg.Own(agg.Accumulator, 2, false, constant(int64(1)), weighted),
}

func lookupAgg(name string) *agg.Agg {
	if a := configuredAggs[name]; a != nil {
		return a
	}
	return agg.Get("aggs." + name)
}

// aggregateRows runs an aggregator over rows and returns its result.
func aggregateRows(a *agg.Agg, rows [][]any) (any, error) {
	e := &path.Env{}
	acc, err := a.Start(e)
	for _, r := range rows {
		if err == nil {
			acc, err = a.Step(e, acc, r)
		}
	}
	if err != nil {
		return nil, err
	}
	return a.Finish(e, acc)
}

func TestValues(t *testing.T) {
	l := value.NewList
	one := func(vs ...any) (rows [][]any) {
		for _, v := range vs {
			rows = append(rows, []any{v})
		}
		return rows
	}
	scores := one(l("a", int64(5)), l("b", int64(7)), l("c", int64(1)), l("a", int64(9)), l("d", int64(8)))
	for _, c := range []struct {
		name string
		rows [][]any
		want string
	}{
		{"Count", nil, "0"},
		{"Count", [][]any{{}, {}, {}}, "3"},
		{"Sum", nil, "0"},
		{"Sum", one(int64(1), int64(2)), "3"},
		{"Sum", one(int64(1), 0.5), "1.5"},
		{"Sum", one(int64(1), nil), "error: aggs.Sum takes numbers, but got nil; if the value can be missing, default it " +
			"to 0: use NilToVal(0) in a path, or use Or(x, 0) in an expression"},
		{"Min", nil, "nil"},
		{"Min", one(int64(3), int64(1), int64(2)), "1"},
		{"Max", nil, "nil"},
		{"Max", one("a", "c", "b"), "c"},
		{"Max", one(true), "error: aggs.Max takes two numbers or two strings, but got a Bool: true"},
		{"Avg", nil, "nil"},
		{"Avg", one(int64(1), int64(2)), "1.5"},
		{"And", nil, "true"},
		{"And", one(int64(1), int64(2)), "2"},
		{"And", one(int64(1), nil, false, int64(2)), "nil"},
		{"Or", nil, "false"},
		{"Or", one(nil, int64(1), int64(2)), "1"},
		{"Or", one(false, nil), "nil"},
		{"First", nil, "nil"},
		{"First", one(int64(3), int64(1)), "3"},
		{"Last", nil, "nil"},
		{"Last", one(int64(3), nil), "nil"},
		{"SetAgg", nil, "nil"},
		{"SetAgg", one(int64(3), int64(1), int64(3)), "#{1 3}"},
		{"VecAgg", nil, "[]"},
		{"VecAgg", one(int64(3), int64(1), int64(3)), "[3 1 3]"},
		{"MapAgg", nil, "nil"},
		{"MapAgg", [][]any{{"a", int64(1)}, {"b", int64(2)}, {"a", int64(3)}}, `{"a": 3, "b": 2}`},
		{"MultiSet", nil, "nil"},
		{"MultiSet", one("b", "a", "b"), `{"a": 1, "b": 2}`},
		{"Merge", nil, "nil"},
		{"Merge", one(value.MapOf("a", int64(1)), nil, value.MapOf("a", int64(2), "b", int64(3))), `{"a": 2, "b": 3}`},
		{"Merge", one(value.MapOf("a", int64(1)), l("a")), `error: aggs.Merge takes a Map, but got a List: ["a"]`},
		{"top 2", nil, "[]"},
		{"top 2", scores, `[["a" 9] ["d" 8]]`},
		{"top 2 ascending", scores, `[["c" 1] ["a" 5]]`},
		{"limit 2", nil, "[]"},
		{"limit 2", [][]any{{int64(3), "x"}, {int64(1), "y"}, {int64(2), "z"}}, `[[3 "x"] [1 "y"]]`},
		{"limit 2 sorted", [][]any{{int64(3), "x"}, {int64(1), "y"}, {int64(2), "z"}}, `[["y"] ["z"]]`},
		{"limit 2 reverse", [][]any{{int64(3), "x"}, {int64(1), "y"}, {int64(2), "z"}}, `[["x"] ["z"]]`},
		{"longest", nil, ""},
		{"longest", one("a", "abc", "ab"), "abc"},
		{"weighted", nil, "1"},
		{"weighted", [][]any{{int64(2), int64(3)}, {int64(1), int64(1)}}, "161"},
		{"weighted", one(int64(2)), "error: weighted takes 2 arguments, but got 1"},
	} {
		v, err := aggregateRows(lookupAgg(c.name), c.rows)
		got := value.String(v)
		if s, ok := v.(string); ok {
			got = s
		}
		if err != nil {
			got = "error: " + err.Error()
		}
		if got != c.want {
			t.Errorf("%s of %v: %s, want %s", c.name, c.rows, got, c.want)
		}
	}
}

// TestEveryName checks the names and kinds of the built-in aggregators. When you add an aggregator, also add a case for
// empty input to TestValues.
func TestEveryName(t *testing.T) {
	kinds := map[agg.Kind][]string{}
	for _, name := range agg.Names() {
		a := agg.Get(name)
		kinds[a.Kind] = append(kinds[a.Kind], strings.TrimPrefix(name, "aggs."))
	}
	want := "map[0:[Count Sum Min Max Avg And Or First Last SetAgg MultiSet MapAgg Merge VecAgg] 2:[SetRemove Remove]]"
	if got := fmt.Sprint(kinds); got != want {
		t.Errorf("the kinds are\n%s, want\n%s", got, want)
	}
	if agg.Get("aggs.Median") != nil {
		t.Error("there is aggs.Median")
	}
}

// rowFor generates a random row for the named aggregator.
func rowFor(t *rapid.T, name string) []any {
	long := rapid.Int64Range(-3, 3)
	key := rapid.SampledFrom([]any{"a", "b", "c", int64(1)})
	switch name {
	case "Count":
		return nil
	case "And", "Or", "First", "Last", "VecAgg":
		return []any{rapid.SampledFrom([]any{nil, false, true, int64(0), "x"}).Draw(t, "v")}
	case "MapAgg":
		return []any{key.Draw(t, "key"), long.Draw(t, "v")}
	case "Merge":
		return []any{value.MapOf(key.Draw(t, "key"), long.Draw(t, "v"), key.Draw(t, "other"), long.Draw(t, "w"))}
	case "SetAgg", "MultiSet":
		return []any{key.Draw(t, "v")}
	case "longest":
		return []any{rapid.StringMatching("[ab]{0,3}").Draw(t, "text")}
	case "limit 2", "limit 2 sorted", "limit 2 reverse":
		return []any{long.Draw(t, "sort"), key.Draw(t, "v")}
	}
	return []any{long.Draw(t, "v")}
}

// orderDependent lists the aggregators whose result depends on the order of the rows.
var orderDependent = []string{"And", "Or", "First", "Last", "VecAgg", "MapAgg", "Merge", "limit 2"}

// TestCombinersAreLawful checks that a combiner gives the same result however the rows are split into parts. The order
// of the rows must not matter either, unless the combiner is listed in orderDependent.
func TestCombinersAreLawful(t *testing.T) {
	names := []string{"top 2", "top 2 ascending", "limit 2", "limit 2 sorted", "limit 2 reverse", "longest"}
	for _, name := range agg.Names() {
		if agg.Get(name).Kind == agg.Combiner {
			names = append(names, strings.TrimPrefix(name, "aggs."))
		}
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			a, e := lookupAgg(name), &path.Env{}
			rapid.Check(t, func(t *rapid.T) {
				var rows [][]any
				for range rapid.IntRange(0, 12).Draw(t, "rows") {
					row := rowFor(t, name)
					if strings.HasPrefix(name, "top") {
						row = []any{value.NewList(rapid.Int64Range(0, 4).Draw(t, "id"), row[0], rapid.Bool().Draw(t, "rest"))}
					}
					rows = append(rows, row)
				}
				want, err := aggregateRows(a, rows)
				if err != nil {
					t.Fatal(err)
				}
				if !slices.Contains(orderDependent, name) {
					rows = rapid.Permutation(rows).Draw(t, "order")
				}
				var all any
				n := 0
				for len(rows) > 0 {
					part := rapid.IntRange(1, len(rows)).Draw(t, "part")
					acc, err := a.Start(e)
					for _, r := range rows[:part] {
						if err == nil {
							acc, err = a.Step(e, acc, r)
						}
					}
					if n++; err == nil && n > 1 {
						acc, err = a.Combine(e, all, acc)
					}
					if err != nil {
						t.Fatal(err)
					}
					all, rows = acc, rows[part:]
				}
				if n == 0 {
					return
				}
				got, err := a.Finish(e, all)
				if err != nil || !value.Equal(got, want) {
					t.Fatalf("in parts %s, at once %s (%v)", value.String(got), value.String(want), err)
				}
			})
		})
	}
}

// TestAggregateIntoPState checks that aggregating into a PState gives the same result as aggregating in memory. It adds
// rows both one by one and as partial results, to both plain and subindexed collections.
func TestAggregateIntoPState(t *testing.T) {
	class := &pstate.Schema{Class: value.KindNone}
	of := func(k pstate.SchemaKind, sub bool) *pstate.Schema {
		return &pstate.Schema{Kind: k, Key: class, Elem: class, Subindexed: sub}
	}
	shapes := map[string]pstate.SchemaKind{
		"SetAgg": pstate.SetSchema, "MultiSet": pstate.MapSchema, "MapAgg": pstate.MapSchema, "Merge": pstate.MapSchema,
		"VecAgg": pstate.ListSchema,
	}
	for _, full := range agg.Names() {
		a, name := agg.Get(full), strings.TrimPrefix(full, "aggs.")
		if a.AtEnd || a.Kind != agg.Combiner {
			continue
		}
		schemas := []*pstate.Schema{class}
		if k, ok := shapes[name]; ok {
			schemas = append(schemas, of(k, false), of(k, true))
		}
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				db, err := storage.Open(storage.Options{})
				if err != nil {
					t.Fatal(err)
				}
				defer db.Close()
				fields := map[string]*pstate.Schema{}
				for i, s := range schemas {
					fields[fmt.Sprint("rows ", i)], fields[fmt.Sprint("parts ", i)] = s, s
				}
				d := &pstate.Definition{Name: "$$p", Schema: pstate.Fixed(fields)}
				if err := d.Prepare(); err != nil {
					t.Fatal(err)
				}
				p, e := pstate.Open(db, 1, 0, 1, d), &path.Env{}
				write := func(field string, nav []path.Nav) {
					c, err := path.Compile(append([]path.Nav{{Name: "Key", Args: []any{field}}}, nav...))
					if err == nil {
						err = p.Transform(c, e)
					}
					if err != nil {
						t.Fatal(err)
					}
				}
				var all any
				for n := range rapid.IntRange(1, 4).Draw(t, "parts") {
					var part any
					for i := range rapid.IntRange(1, 4).Draw(t, "rows") {
						row := rowFor(t, name)
						if i == 0 {
							part, _ = a.Start(e)
						}
						if part, err = a.Step(e, part, row); err != nil {
							t.Fatal(err)
						}
						for i := range schemas {
							write(fmt.Sprint("rows ", i), a.Path(row))
						}
					}
					if n == 0 {
						all = part
					} else if all, err = a.Combine(e, all, part); err != nil {
						t.Fatal(err)
					}
					for i := range schemas {
						write(fmt.Sprint("parts ", i), a.PartPath(part))
					}
				}
				if (name == "And" || name == "Or") && all == nil {
					// Expect false, because aggs.And and aggs.Or store a nil result as false (see falseForNil).
					all = false
				}
				for field := range fields {
					if got := readField(t, p, field, all); !value.Equal(got, all) {
						t.Fatalf("%s: %s, want %s", field, value.String(got), value.String(all))
					}
				}
			})
		})
	}
}

// readField reads a field from the partition. A subindexed collection is copied into an in-memory collection of the
// same type as prototype.
func readField(t *rapid.T, p *pstate.Partition, field string, prototype any) any {
	read := func(more ...path.Nav) (out []any, err error) {
		c, err := path.Compile(append([]path.Nav{{Name: "Key", Args: []any{field}}}, more...))
		if err == nil {
			err = p.Select(pstate.Pending, c, &path.Env{}, func(v any) error { out = append(out, v); return nil })
		}
		return out, err
	}
	if vs, err := read(); err == nil {
		return vs[0]
	}
	vs, err := read(path.Nav{Name: "All"})
	if err != nil {
		t.Fatal(err)
	}
	switch prototype.(type) {
	case *value.Set:
		return value.NewSet(vs...)
	case *value.Map:
		m := value.EmptyMap
		for _, kv := range vs {
			m = m.Set(kv.(*value.List).At(0), kv.(*value.List).At(1))
		}
		return m
	}
	return value.NewList(vs...)
}
