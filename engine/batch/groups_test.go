package batch

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// TestGroupsWithExpectedSize checks that the size passed to Expect affects neither the order of the groups nor their
// results.
func TestGroupsWithExpectedSize(t *testing.T) {
	const groups, rows = 100, 3
	for name, key := range map[string]func(i int) any{
		"strings": func(i int) any { return fmt.Sprint(i) },
		"longs":   func(i int) any { return int64(i) },
		"strings that equal the encoding of another key": func(i int) any {
			if i%2 == 0 {
				return int64(i)
			}
			return string(appendKeys(nil, []any{int64(i - 1)}))
		},
	} {
		for _, expected := range []int{0, 7, 8, groups, 8 * (groups - 1), 100 * groups} {
			g := NewGroups(1, []Call{{Agg: agg.Get("aggs.Count")}}, &Room{})
			g.Expect(expected)
			for i := range rows * groups {
				if err := g.Put(&path.Env{}, []any{key(i % groups)}); err != nil {
					t.Fatal(err)
				}
			}
			i := 0
			more, err := g.Next(groups, func(keys, accs []any) error {
				if !value.Equal(keys[0], key(i)) || accs[0] != int64(rows) {
					t.Errorf("%s, %d expected: group %d is %v %v, want %v %d", name, expected, i, keys, accs, key(i), rows)
				}
				i++
				return nil
			})
			if more || err != nil || i != groups {
				t.Errorf("%s, %d expected: got %d groups, more %v, error %v", name, expected, i, more, err)
			}
		}
	}
}
