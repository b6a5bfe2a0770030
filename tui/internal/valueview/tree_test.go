package valueview

import (
	"fmt"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// TestShownElements checks how a long collection is abbreviated. The output must show the first elements, the last
// elements and the element that was just written, in order. It must also give the number of omitted elements.
func TestShownElements(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 60).Draw(t, "n")
		var es []any
		for i := range n {
			es = append(es, int64(i))
		}
		var kvs []any
		for _, e := range es {
			kvs = append(kvs, e, e)
		}
		v := rapid.SampledFrom([]any{value.NewList(es...), value.NewSet(es...), value.MapOf(kvs...)}).Draw(t, "v")
		at := int64(rapid.IntRange(-1, 60).Draw(t, "written"))
		tr := Tree{Width: 40, Write: &journal.Entry{Path: []any{at}, New: int64(1)}}
		if value.KindOf(v) == value.KindSet {
			tr.Write.Container = journal.InSet
		}
		tr.Build(v)
		last, seen, left := int64(-1), 0, 0
		for i, row := range tr.Rows {
			row = strings.TrimSpace(ansi.Strip(row))
			if _, err := fmt.Sscanf(row, "… %d more", &left); err == nil {
				continue
			}
			k := tr.Paths[i][0].(int64)
			if seen++; k <= last || !strings.HasPrefix(strings.TrimPrefix(row, "▸ "), fmt.Sprint(k)) {
				t.Fatalf("%s comes after %d", row, last)
			}
			last = k
		}
		if seen+left != n || n > longCollection && seen > shownFirst+shownLast+1 {
			t.Errorf("of %d elements %d are shown, and %d said to be left out", n, seen, left)
		}
		if at >= 0 && at < int64(n) != (tr.WriteRow >= 0) {
			t.Errorf("what was written has row %d", tr.WriteRow)
		}
	})
}

func TestTreeNamesIDs(t *testing.T) {
	list, item := uuid.UUID{15: 1}, uuid.UUID{15: 2}
	v := value.MapOf(list, value.NewList(item))
	tree := Tree{Width: 20, Keys: NewKeyColors([]*journal.Entry{{Kind: journal.Append, Key: list, New: v}})}
	tree.Build(v)
	if ansi.Strip(tree.Rows[0]) != "id0001: [id0002]" {
		t.Errorf("got %q", tree.Rows)
	}
	if got := ansi.Strip(tree.Keys.WithFullIDs().Format(v)); got != value.String(v) {
		t.Errorf("the full value is %s", got)
	}
}
