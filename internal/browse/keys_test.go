package browse

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestParsePlace(t *testing.T) {
	lists := value.MapOf("lists", true, "to do", true)
	m := journal.At([]*journal.Entry{{Module: "M", To: 2, Vals: []any{"$$p"}}}, 1).Modules["M"]
	m.PStates["$$p"].Tasks[1] = value.MapOf("alice", lists, "New York", lists, "a,b", lists, "http://x", lists,
		":(", lists, `5"`, lists, "alice left x", lists)
	r := OfJournal(m)
	check := func(text, want string) {
		t.Helper()
		p, err := r.ParsePlace(t.Context(), r.Objects[0], Query{Text: text})
		if got := value.String(value.NewList(p.Keys...)); err != nil || got != "["+want+"]" {
			t.Errorf("%q with the schema %v: got %s, %v; want [%s]", text, r.Objects[0].Schema, got, err, want)
		}
	}
	check("nobody 7", `"nobody" 7`)
	object := class(value.KindNone)
	// A simulation has no schemas.
	for _, schema := range []*pstate.Schema{nil, {Kind: pstate.MapSchema, Key: object, Elem: object}} {
		r.Objects[0].Schema = schema
		for want, texts := range map[string][]string{
			``:                   {"", " ", ","},
			`"alice" "lists"`:    {"alice lists", "alice, lists", "alice,lists", "alice \t lists", `"alice" "lists"`},
			`"alice" "to do"`:    {"alice, to do", `alice "to do"`, "alice `to do`"},
			`"New York"`:         {"New York", `"New York"`},
			`"New York" "lists"`: {"New York, lists", `"New York" lists`},
			`"a,b" "lists"`:      {"a,b lists", `"a,b", lists`},
			`"http://x" "lists"`: {"http://x lists", "http://x, lists"},
			`"nobody" 7`:         {`"nobody" 7`, "nobody, 7"},
			`":(" "lists"`:       {":( lists"},
			`"5\"" "lists"`:      {`5" lists`},
			`"a,b" "y"`:          {"a,b y"},
			`"alice" "left"`:     {"alice left"},
			`[1 2] "x"`:          {"[1 2] x", "[1,2] x", "[1, 2], x"},
		} {
			for _, text := range texts {
				check(text, want)
			}
		}
	}

	// A key that is not stored keeps its spaces on a cluster, unless its second word is a declared field.
	fixed := &pstate.Schema{Kind: pstate.FixedSchema, Fields: []pstate.Field{{Key: "lists", Schema: object}}}
	for _, elem := range []*pstate.Schema{class(value.KindLong), {Kind: pstate.ListSchema, Elem: object}, object, fixed} {
		r.Objects[0].Schema.Elem = elem
		check("San Jose", `"San Jose"`)
	}
	check("nobody lists", `"nobody" "lists"`)

	r.Objects[0].Schema, r.Objects[0].Keyed = object, false
	for _, text := range []string{"1, alice, lists", "1, alice lists", "alice lists"} {
		check(text, `"alice" "lists"`)
	}
}
