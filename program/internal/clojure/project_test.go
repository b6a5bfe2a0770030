package clojure

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/program/internal/scenario"
)

func TestInvalidUTF8IsFlagged(t *testing.T) {
	for text, want := range map[string]bool{"\xff": true, "\ufffd": false} {
		for _, v := range []any{text, value.NewList(text), value.MapOf(text, true)} {
			call := &scenario.Call{Kind: scenario.Append, Args: []any{v}, Result: scenario.Any}
			p := Export(nil, &Recording{Clusters: [][]*scenario.Call{{call}}}, nil, nil)
			if strings.Contains(fmt.Sprint(p.ToCheck), noteInvalidUTF8) != want {
				t.Errorf("%s: the lines to check are %q", value.String(v), p.ToCheck)
			}
		}
	}
}

func TestExpectedKeysMatchStoredKeys(t *testing.T) {
	for want, stored := range map[string]any{
		"[:x": value.NewRecord(value.RecordTypeOf("main.Point", "x"), true), `["x"`: value.MapOf("x", true),
	} {
		for nav, result := range map[string]any{"MapKeys": "x", "All": value.NewList("x", true)} {
			compiled, err := path.Compile([]path.Nav{{Name: nav}})
			if err != nil {
				t.Fatal(err)
			}
			calls := []*scenario.Call{ // both name the same object, so they share its shape
				{Kind: scenario.Append, Args: []any{stored}, Result: scenario.Any},
				{Kind: scenario.Select, Path: compiled, Result: value.NewList(result)},
			}
			p := Export(nil, &Recording{Clusters: [][]*scenario.Call{calls}}, nil, nil)
			if _, test, _ := strings.Cut(p.Files["test/workshop_test.clj"], testSupport); !strings.Contains(test, want) {
				t.Errorf("%s: want %s in\n%s", nav, want, test)
			}
		}
	}
}

func TestExportedPathsKeepOrFlagResults(t *testing.T) {
	for names, want := range map[string]string{ // a part of a note, or the code if there is none
		"Key AfterElem TermVal":      `[:a NIL->VECTOR AFTER-ELEM (termval "a")]`,
		"Key SubsetOf":               `[:a NIL->SET (subset (ws/ToSet "a"))]`,
		"Must Key None":              `[(must :a) :a NONE>]`,
		"Key Key None":               noteAddsKey,
		"Key SetElem None":           noteAddsKey,
		"Key All":                    noteOrder,
		"Submap First":               noteOrder,
		"SortedMapRangeFrom":         noteUnsorted,
		"SortedMapRangeFrom SetElem": noteNotASet,
		"Submap Subset":              noteNotASet,
		"PredLt":                     "only numbers",
		"IndexNav TermVal":           "clamps",
		"AfterElem":                  noteNewPosition,
		"NoneElem Key TermVal":       noteNewPosition,
	} {
		var navs []path.Nav
		selecting := true
		for name := range strings.FieldsSeq(names) {
			args := []any{dataflow.Const{V: "a"}}[:path.DefOf(name).Args]
			navs, selecting = append(navs, path.Nav{Name: name, Args: args}), !path.IsTerminal(name)
		}
		var f *form
		infer(nil, nil, func(t *translator) {
			t.exact = true
			f = t.path(navs, &cursor{at: t.place(), selecting: selecting})
		})
		got := f.flat()
		if notes := f.allNotes(); len(notes) > 0 {
			got = fmt.Sprint(notes)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", names, got, want)
		}
	}
}

func TestExportedAggregatorsAreFlagged(t *testing.T) {
	portable := map[string]bool{"aggs.Count": true, "aggs.Sum": true, "aggs.SetAgg": true}
	for _, name := range agg.Names() {
		f := (&translator{exact: true}).aggregator(agg.Get(name), nil, nil, nil)
		if portable[name] != (len(f.notes) == 0) {
			t.Errorf("%s has the notes %v", name, f.notes)
		}
	}
}
