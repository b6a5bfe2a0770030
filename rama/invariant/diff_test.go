package invariant

import (
	"fmt"
	"testing"
)

func TestDiff(t *testing.T) {
	type counts = map[string]int
	type row struct{ tags []string }
	for _, test := range []struct {
		got, want any
		text      string
	}{
		{counts{"a": 0}, counts(nil), "<nil>"},
		{counts{"c": 1, "b": 2}, counts{"a": 0, "c": 3}, `["b"] is 2 instead of 0`},
		{map[int]counts{1: {"a": 0}}, map[int]counts{2: {"b": 1}}, `[2]["b"] is 0 instead of 1`},
		{map[any]any{"a": int64(1)}, map[any]any{"a": 1}, `["a"] is 1 (int64) instead of 1 (int)`},
		{map[int]*row{1: {}}, map[int]*row{1: {[]string{}}, 2: nil}, "<nil>"},
		{row{[]string{"x"}}, row{[]string{"y"}}, `.tags[0] is "x" instead of "y"`},
		{[]int{2, 1}, []int{1, 2}, "the value is [2 1] instead of [1 2], which is only another order (read a set as a " +
			"map[T]bool)"},
		{[]int{1}, []int{1, 2}, "the value is [1] instead of [1 2]"},
	} {
		if got := fmt.Sprint(Diff(test.got, test.want)); got != test.text {
			t.Errorf("Diff(%v, %v) = %s, want %s", test.got, test.want, got, test.text)
		}
	}
}
