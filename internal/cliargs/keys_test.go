package cliargs_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

// TestCheckKeys checks that a user who gives an invalid key is shown the valid ones. If the schema allows any key,
// there must be no message.
func TestCheckKeys(t *testing.T) {
	class := func(k value.Kind) *pstate.Schema { return &pstate.Schema{Class: k} }
	mapOf := func(k, v *pstate.Schema) *pstate.Schema {
		return &pstate.Schema{Kind: pstate.MapSchema, Key: k, Elem: v}
	}
	text, any := class(value.KindString), class(value.KindNone)
	item := &pstate.Schema{Class: value.KindRecord, Record: value.RecordTypeOf("todo.Item", "id", "done")}
	s := mapOf(text, pstate.Fixed(map[string]*pstate.Schema{
		"name": text, "more": any, "by": mapOf(any, text), "items": {Kind: pstate.ListSchema, Elem: item}, "first": item,
	}))
	for path, want := range map[string]string{
		`Key("a")`: "", `Key("a", "name"), MapVals`: "", `Key("a", "more", "x")`: "", `Key("a", "by", 5)`: "", "All": "",
		`Key("a"), Key("items"), Key(0, "x")`: "", `Key("a", "first", "done")`: "",

		`Key(5, "name")`:          "the key 5 is a Long, but the schema requires String keys",
		`Key("a", "nme")`:         `the schema has no key "nme"; did you mean "name"?`,
		`Key("a"), Must("x")`:     `the schema has no key "x"; its keys are by, first, items, more, name`,
		`Key("a", "first", "is")`: `the schema has no key "is"; its keys are id, done`,
	} {
		p, err := cliargs.Path(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := cliargs.CheckKeys(s, p.Nav()); got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
		if got := cliargs.CheckKeys(nil, p.Nav()); strings.TrimSpace(got) != "" {
			t.Errorf("%s, and no schema: %q", path, got)
		}
	}
}
