package cliargs_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

func TestQualifyDSL(t *testing.T) {
	declaresList := func(name string) bool { return name == "List" }
	for text, want := range map[string]string{
		`List{Set{1}}`:                       `List{rama.Set{1}}`,
		`Key("Key"), MapVals`:                `rama.Key("Key"), rama.MapVals`,
		`List{Key: x.Key, Tags: rama.Set{}}`: `List{Key: x.Key, Tags: rama.Set{}}`,
		`struct{ Key UUIDValue }{}`:          `struct{ Key rama.UUIDValue }{}`,
		`Key(`:                               `Key(`,
	} {
		if got := cliargs.QualifyDSL(text, declaresList); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
		if got := cliargs.QualifyDSL(text, func(name string) bool { return name == "Order" }); got != text {
			t.Errorf("%s: got %s for a program without a clash", text, got)
		}
	}
}

// TestValueForModuleWithoutDot checks that a record can be entered for a module that declares names of the DSL.
func TestValueForModuleWithoutDot(t *testing.T) {
	const id = "0190a2b4-7c1e-7b3a-9c5d-1a2b3c4d5e6f"
	for _, clash := range []string{"type Secret int", "func Gen() {}", "const Faults = 1"} {
		text := `package shop; import "` + interp.DSL + `"; type Order struct{ ID rama.UUIDValue; Tags any }; ` + clash
		source := &bundle.Source{Files: []bundle.File{{Name: "shop.go", Text: text}}}
		got, err := cliargs.Value(`Order{`+id+`, Set{"a"}}`, func() (*bundle.Source, error) { return source, nil })
		if want := `Order{id: ` + id + `, tags: #{"a"}}`; err != nil || value.String(got) != want {
			t.Errorf("with %s: got %v, %v", clash, got, err)
		}
	}
}
