package value_test

import (
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// wraps lists the ways to nest a value one level deeper.
var wraps = map[string]func(v any) any{
	"a list":     func(v any) any { return value.NewList(int64(1), v) },
	"appended":   func(v any) any { return value.EmptyList.Append(v) },
	"prepended":  func(v any) any { return value.EmptyList.Prepend(v) },
	"spliced in": func(v any) any { return value.NewList(int64(1), int64(2)).Splice(1, 2, v) },
	"set":        func(v any) any { return value.NewList(int64(1), int64(2)).Set(1, v) },
	"long list": func(v any) any {
		return value.NewList(make([]any, 100)...).Set(50, v).Append(v).Prepend(v).Slice(10, 90)
	},
	"a set":   func(v any) any { return value.NewSet(v) },
	"added":   func(v any) any { return value.EmptySet.Add(v) },
	"a key":   func(v any) any { return value.MapOf(v, int64(1)) },
	"a value": func(v any) any { return value.EmptyMap.Set("k", v) },
	"a field": func(v any) any { return value.NewRecord(value.RecordTypeOf("T", "a"), v) },
	"changed": func(v any) any { return value.NewRecord(value.RecordTypeOf("T", "a"), nil).SetAt(0, v) },
	"large map": func(v any) any {
		m := value.EmptyMap
		for i := range int64(100) {
			m = m.Set(i, i)
		}
		return m.Set(int64(5), v).Delete(int64(6))
	},
}

func TestNested(t *testing.T) {
	suite.OnlyMedium(t)
	for name, wrap := range wraps {
		var v any = "innermost"
		for i := range value.MaxDepth + 18 {
			got, err := value.Nested(v)
			limit := value.MaxDepth + 16
			if i <= limit && (err != nil || got != v) || i > limit && !errors.Is(err, value.ErrTooDeep) {
				t.Fatalf("%s, %d levels: %v", name, i, err)
			}
			if value.TooDeep(v) != (i > value.MaxDepth) {
				t.Fatalf("%s, %d levels: too deep is %v", name, i, value.TooDeep(v))
			}
			v = wrap(v)
		}
	}
}

// TestTakenOut checks that removed elements do not count toward the nesting limit. Each iteration removes the
// previously nested collection before it nests a new one, so the true depth stays at 2.
func TestTakenOut(t *testing.T) {
	for name, n := range map[string]int{"small": 2, "large": 100} {
		m, l := value.EmptyMap, value.EmptyList
		for i := range n {
			m, l = m.Set(int64(i), "x"), l.Append("x")
		}
		for range 5 * value.MaxDepth {
			x, err := value.Nested(m.Set("before", m.Delete("before")))
			y, err2 := value.Nested(l.Set(0, l.Set(0, nil)))
			if err != nil || err2 != nil {
				t.Fatal(name, err, err2)
			}
			m, l = x.(*value.Map), y.(*value.List)
		}
		if before, _ := m.Get("before"); before.(*value.Map).Len() != n || l.Len() != n {
			t.Errorf("%s: got %v and %v", name, m, l)
		}
	}
}

// Check that computing the depth visits a shared child only once. Each level contains its child twice, so a naive
// traversal would take exponential time.
func TestNestedOften(t *testing.T) {
	var v any = value.EmptyList
	for range value.MaxDepth {
		v = value.NewList(v, v)
	}
	if !value.TooDeep(v) {
		t.Error("want too deep a value")
	}
}
