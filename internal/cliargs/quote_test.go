package cliargs_test

import (
	"reflect"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

func FuzzCommandLinesUndoQuote(f *testing.F) {
	for _, s := range []string{"", `it's "a"`, "a\nb", `\`, "#", "$$p & *d"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, arg string) {
		got, err := syntax.CommandLines("status " + cliargs.Quote(arg))
		if want := []syntax.CommandLine{{Args: []string{"status", arg}}}; err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	})
}
