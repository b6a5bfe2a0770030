package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

// TestSessionReopens checks that Reopen reloads the declarations that have changed, and those that depend on them.
// Other variables must keep their values.
func TestSessionReopens(t *testing.T) {
	file := func(text string) []interp.File {
		return []interp.File{{Name: "own.go", Text: []byte("package main\n\n" + text)}}
	}
	first := "var n = 1\n\nfunc by() int { return 2 }\n\nvar twice = by() * 10\n\ntype T struct{ A int }\n\nfunc old() int { return 7 }\n"
	s := interp.NewSession(interp.LoadOptions{})
	if ps, err := s.Open(file(first)); len(ps) > 0 || err != nil {
		t.Fatal(ps, err)
	}
	expect := func(text, want string) {
		t.Helper()
		got := ""
		ps, err := s.Run("in", text, func(r interp.Typed) {
			for _, v := range r.Values {
				got += fmt.Sprint(v)
			}
		})
		if len(ps) > 0 {
			got += ps[0].Error()
		}
		if err != nil {
			got += err.Error()
		}
		if got != want {
			t.Errorf("%s gives %q, want %q", text, got, want)
		}
	}
	expect("n = 5\nt := T{3}\nseven := func() int { return old() }\nfunc uses() int { return old() }\ntwice", "20")

	r, ps, err := s.Reopen(file(strings.NewReplacer("return 2", "return 3", "func old() int { return 7 }\n", "").Replace(
		"// A line more.\n\n" + first)))
	if len(ps) > 0 || err != nil {
		t.Fatal(ps, err)
	}
	if got, want := fmt.Sprint(r), "{[by twice] [old] [uses: old is no longer declared]}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	expect("twice + n", "35")
	expect("t.A", "3")
	expect("seven()", "7")
	expect("old()", "in:1:1: old is not declared; declare it or check the spelling")

	if _, ps, _ = s.Reopen(file("var n = missing\n")); len(ps) != 1 || !strings.Contains(ps[0].Message, "missing") {
		t.Error(ps)
	}
	expect("twice + n", "35")
	if _, _, err = s.Reopen(file("var n = []int{}[len(\"\")]\n")); err == nil {
		t.Error("a panic is no error")
	}
	expect("twice + n + t.A", "38")

	r, ps, err = s.Reopen(file("type T struct{ A, B int }\n"))
	if got, want := fmt.Sprint(r.Changed, r.Removed, len(r.Gone), ps, err), "[T] [by n twice] 1 [] <nil>"; got != want {
		t.Errorf("got %s, want %s: %s", got, want, r.Gone)
	}
	expect("T{1, 2}.B", "2")
}
