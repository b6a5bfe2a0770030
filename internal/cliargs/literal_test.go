package cliargs_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

func TestSliceAndMapLiterals(t *testing.T) {
	noSource := func() (*bundle.Source, error) { return nil, nil }
	for text, native := range map[string]any{
		`[]byte{1,2}`:            []byte{1, 2},
		`[]byte("ab")`:           []byte("ab"),
		`[][]int{{1}}`:           [][]int{{1}},
		`map[string]int{"a": 1}`: map[string]int{"a": 1},
	} {
		want, err := value.From(native)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := cliargs.Value(text, noSource); err != nil || !value.Equal(got, want) {
			t.Errorf("%s: got %v, %v", text, got, err)
		}
	}
	for _, text := range []string{`[]byte{1,300}`, `[1,2,]`, `[1 2]`} {
		if _, err := cliargs.Value(text, noSource); err == nil || strings.Contains(err.Error(), "shell") {
			t.Errorf("%s: the error is %v", text, err)
		}
	}
}

func TestBrokenJSONIsNotTakenForGo(t *testing.T) {
	for _, text := range []string{`{name: "Alice"}`, ` {"a": 1,}`, `{1, 2}`} {
		if got := cliargs.Argument(text); got != text {
			t.Errorf("Argument(%q) = %q", text, got)
		}
	}
}
