package clojure

import (
	"fmt"
	"strings"
	"testing"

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
