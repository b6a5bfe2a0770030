package value

import (
	"slices"
	"testing"
)

func TestChildren(t *testing.T) {
	for _, c := range []struct{ in, children, replaced, elements string }{
		{`[2 1]`, `[2 1]`, `[-2 -1]`, `[2 1]`},
		{`#{1 2}`, `[1 2]`, `#{-2 -1}`, `[1 2]`},
		{`{1: 3, 2: 4}`, `[1 3 2 4]`, `{-2: -4, -1: -3}`, `[]`},
		{`P{y: 1, x: 2}`, `[1 2]`, `P{y: -1, x: -2}`, `[]`},
		{`7`, `[]`, `7`, `[]`},
	} {
		v, err := Parse(c.in)
		if err != nil {
			t.Fatal(c.in, err)
		}
		children, elements := String(NewList(slices.Collect(Children(v))...)), String(NewList(Elements(v)...))
		replaced := String(ReplaceChildren(v, func(child any) any { return -child.(int64) }))
		if children != c.children || replaced != c.replaced || elements != c.elements {
			t.Errorf("%s: children %s, replaced %s, elements %s", c.in, children, replaced, elements)
		}
	}
}
