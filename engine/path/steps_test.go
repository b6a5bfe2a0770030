package path_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// TestSteps checks that Steps record the values that each navigator visits, in order, without changing the path's
// result.
func TestSteps(t *testing.T) {
	even := &path.Func{Name: "isEven", Call: func(_ *path.Env, args []any) (any, error) { return args[0].(int64)%2 == 0, nil }}
	inc := &path.Func{Name: "inc", Call: func(_ *path.Env, args []any) (any, error) { return args[0].(int64) + 1, nil }}
	v := value.MapOf("a", value.NewList(int64(1), int64(2), int64(4)), "b", value.NewList())
	for _, c := range []struct {
		nav  []path.Nav
		args []any
		want string
	}{
		{[]path.Nav{{Name: "Key", Args: []any{path.Hole{N: 0, Name: "*k"}}}, {Name: "All"}, {Name: "Pred", Fn: even}}, []any{"a"},
			`Key("a") 1 [1 2 4], All 3 1 2 4, Pred(isEven) 2 2 4 = 2 4`},
		{[]path.Nav{{Name: "Key", Args: []any{"a"}}}, nil, `Key("a") 1 [1 2 4] = [1 2 4]`},
		{[]path.Nav{{Name: "Must", Args: []any{"x"}}, {Name: "All"}}, nil, `Must("x") 0, All 0 = `},
		{[]path.Nav{{Name: "MapVals"}, {Name: "All"}, {Name: "Pred", Fn: even}, {Name: "Term", Fn: inc}}, nil,
			`MapVals 2 [1 2 4] [], All 3 1 2 4, Pred(isEven) 2 2 4, Term(inc) 2 3 5 → {"a": [1 3 5], "b": []}`},
		{[]path.Nav{{Name: "Key", Args: []any{"a"}}, {Name: "First"}, {Name: "None"}}, nil,
			`Key("a") 1 [1 2 4], First 1 1, None 1 "removed" → {"a": [2 4], "b": []}`},
		{[]path.Nav{{Name: "Key", Args: []any{"b"}}, {Name: "TermVal", Args: []any{int64(7)}}}, nil,
			`Key("b") 1 [], TermVal(7) 1 7 → {"a": [1 2 4], "b": 7}`},
	} {
		p, err := path.Compile(c.nav)
		if err != nil {
			t.Fatal(err)
		}
		// Run twice to check that the second run does not keep the steps of the first.
		for range 2 {
			steps := &path.Steps{}
			e := &path.Env{Args: c.args, Steps: steps}
			end := ""
			if strings.Contains(c.want, "→") {
				got, err := p.Transform(e, v)
				plain, err2 := p.Transform(&path.Env{Args: c.args}, v)
				if err != nil || err2 != nil || !value.Equal(got, plain) {
					t.Fatalf("%s: got %v, %v, and without steps %v, %v", path.String(c.nav), got, err, plain, err2)
				}
				end = " → " + value.String(got)
			} else {
				got, err := p.SelectAll(e, v)
				if err != nil {
					t.Fatal(err)
				}
				end = " = " + formatValues(got)
			}
			var lines []string
			for _, s := range steps.All() {
				lines = append(lines, strings.TrimSpace(fmt.Sprint(s.Nav, " ", s.Visited, " ", formatValues(s.First))))
			}
			if got := strings.Join(lines, ", ") + end; got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		}
	}
}

func formatValues(vs []any) string {
	out := make([]string, len(vs))
	for i, v := range vs {
		out[i] = value.String(v)
	}
	return strings.Join(out, " ")
}
