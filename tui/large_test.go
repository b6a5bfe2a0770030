package tui

import (
	"fmt"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// BenchmarkPStates draws large PStates: much on one task, and something on many.
func BenchmarkPStates(b *testing.B) {
	for _, c := range []struct{ tasks, keys int }{{1, 100_000}, {5_000, 20}} {
		b.Run(fmt.Sprintf("%d-tasks", c.tasks), func(b *testing.B) {
			r := journal.NewRecorder(0, nil)
			r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: c.tasks, Partition: 1, Vals: []any{"$$m"}})
			for i := range c.tasks * c.keys {
				k := fmt.Sprint("user ", i)
				r.Add(journal.Entry{Kind: journal.Hop, Module: "M", Task: i % c.tasks, To: i % c.tasks, Key: k})
				r.Add(journal.Entry{
					Kind: journal.Write, Module: "M", Task: i % c.tasks, Object: "$$m", Path: []any{k}, New: int64(i),
				})
			}
			tr := newTravel(r.Entries())
			var v pstatesView
			for b.Loop() {
				v.Render(60, 30, tr)
			}
		})
	}
}

// Of many tasks each has a row, and the one of the entry its tree; what is seen is the same however many there are.
func TestCrowdedPStates(t *testing.T) {
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 300, Partition: 1, Vals: []any{"$$m"}})
	for i := range 300 {
		for _, k := range []any{"a", "b"} {
			r.Add(journal.Entry{Kind: journal.Write, Module: "M", Task: i, Object: "$$m", Path: []any{k}, New: int64(i)})
		}
	}
	tr := newTravel(r.Entries())
	tr.goTo(2 + 2*200)
	var v pstatesView
	got := plainLines(v.Render(60, 8, tr))
	want := "task 199 · uncommitted  {\"a\": 199, \"b\": 199}\ntask 200 · uncommitted\n▸ \"a\": nil → 200"
	if !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// A long collection shows its ends and what was written, with the number of the others, and in order.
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
		tr := tree{w: 40, at: -1, write: &journal.Entry{Path: []any{at}, New: int64(1)}}
		if value.KindOf(v) == value.KindSet {
			tr.write.Container = journal.InSet
		}
		tr.root(v)
		last, seen, left := int64(-1), 0, 0
		for i, row := range tr.rows {
			row = strings.TrimSpace(ansi.Strip(row))
			if _, err := fmt.Sscanf(row, "… %d more", &left); err == nil {
				continue
			}
			k := tr.paths[i][0].(int64)
			if seen++; k <= last || !strings.HasPrefix(strings.TrimPrefix(row, "▸ "), fmt.Sprint(k)) {
				t.Fatalf("%s comes after %d", row, last)
			}
			last = k
		}
		if seen+left != n || n > longCollection && seen > shownFirst+shownLast+1 {
			t.Errorf("of %d elements %d are shown, and %d said to be left out", n, seen, left)
		}
		if at >= 0 && at < int64(n) != (tr.at >= 0) {
			t.Errorf("what was written has row %d", tr.at)
		}
	})
}
