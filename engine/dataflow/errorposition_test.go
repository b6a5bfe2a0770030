package dataflow_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// TestFunctionErrorPositions checks that an error in a function reports two source positions: where the function
// failed, and where the function was used.
func TestFunctionErrorPositions(t *testing.T) {
	old := dataflow.ExplainPanic
	defer func() { dataflow.ExplainPanic = old }()
	dataflow.ExplainPanic = func(any) (string, dataflow.Pos) { return "panic: too early", "a.go:1:1" }

	here := func() dataflow.Pos { return "b.go:2:2" }
	unknown := func() dataflow.Pos { return "" }
	if err := dataflow.PanicError("x"); err.Error() != "a.go:1:1: panic: too early" {
		t.Error(err)
	}
	placed := &dataflow.RunError{At: "a.go:1:1", Reason: errors.New("broken")}
	for _, c := range []struct {
		name string
		at   func() dataflow.Pos
		fn   func() error
		want string
	}{
		{"no error", here, func() error { return nil }, ""},
		{"a panic", here, func() error { panic("x") }, "a.go:1:1: panic: too early; used at b.go:2:2"},
		{"what calls it", here, func() error { return fmt.Errorf("the migration: %w", placed) },
			"a.go:1:1: the migration: broken; used at b.go:2:2"},
		{"an error with a place", here, func() error { return placed }, "a.go:1:1: broken; used at b.go:2:2"},
		{"the place of the path", nil, func() error { return placed }, "a.go:1:1: broken; used at c.go:3:3"},
		{"no place from the loader", unknown, func() error { return placed }, "a.go:1:1: broken; used at c.go:3:3"},
		{"an error without one", here, func() error { return errors.New("broken") }, "broken"},
		{"a function in the same place", func() dataflow.Pos { return "a.go:1:1" }, func() error { return placed },
			"a.go:1:1: broken"},
	} {
		f := dataflow.Used(&path.Func{
			Call:  func(*path.Env, []any) (any, error) { return 1, c.fn() },
			Call1: func(*path.Env, any) (any, error) { return 1, c.fn() },
		}, c.at)
		env := &path.Env{At: "c.go:3:3"}
		_, err := f.Call(env, nil)
		_, err1 := f.Call1(env, nil)
		for _, err := range []error{err, err1} {
			got := ""
			if err != nil {
				got = err.Error()
			}
			if got != c.want {
				t.Errorf("%s: %s, want %s", c.name, got, c.want)
			}
		}
		again := dataflow.Used(f, func() dataflow.Pos { return "d.go:4:4" })
		if _, err := again.Call(env, nil); err != nil && c.name == "a panic" && err.Error() != c.want {
			t.Errorf("%s, used by another function: %v, want only the innermost use", c.name, err)
		}
	}
}
