package helpers_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestReruns checks that the helpers handle faults as docs/modules/helpers.md describes. Each run injects one fault: a
// task either crashes or processes its latest records again.
func TestReruns(t *testing.T) {
	sets := func(_ *Setup, t Topology) Stmt {
		s := helpers.DeclareOrderedSets("$$out", t, String, String)
		return If(ops.Eq("*record", "-b"), s.Remove("k", "b")).Else(s.Add("k", "*record"))
	}
	keyedIDs := func(_ *Setup, t Topology) Stmt {
		ids := helpers.DeclareIDs("$$ids", t)
		t.DeclarePState("$$out", MapSchema(String, Long))
		return Do(LocalSelect("$$out", Key("*record"), Pred(ops.IsNil)), ids.Next("*id"),
			LocalTransform("$$out", Key("*record"), TermVal("*id")))
	}
	plainIDs := func(_ *Setup, t Topology) Stmt {
		ids := helpers.DeclareIDs("$$ids", t)
		t.DeclarePState("$$out", MapSchema(String, Long))
		return Do(ids.Next("*id"), LocalTransform("$$out", Key("*record"), TermVal("*id")))
	}
	scheduled := func(setup *Setup, t Topology) Stmt {
		s := helpers.DeclareScheduler("$$out", setup, t)
		s.Handle("_")
		return s.Schedule("*record", ops.Plus(ops.NowMillis(), 3_600_000), "item")
	}
	for _, c := range []struct {
		name, kind string
		define     func(*Setup, Topology) Stmt
		records    []any
		path       []Nav
		want       []string
	}{
		{"sets", stream, sets, L{"a", "b", "c", "-b"}, Path(Key("k", "elements"), MapVals), []string{"[a c]"}},
		{"IDs with a key", stream, keyedIDs, L{"a", "b"}, Path(MapVals), []string{"[1 2]"}},
		{"IDs without a key", stream, plainIDs, L{"a"}, Path(MapVals), []string{"[1]", "[2]"}},
		{"IDs in a microbatch", microbatch, plainIDs, L{"a"}, Path(MapVals), []string{"[1]"}},
		{"pending items", stream, scheduled, L{"a", "b"}, helpers.Pending(), []string{"[2]"}},
	} {
		outcomes := map[string]bool{}
		_, err := ExploreFaults(t.Context(), "stop; rerun", 1, func(ctx context.Context, r *FaultRun) error {
			cluster := r.NewCluster()
			if err := cluster.Launch(ctx, module(c.kind, c.define), Launch{Tasks: 1, Threads: 1}); err != nil {
				return err
			}
			for _, record := range c.records {
				// Ignore ErrUnanswered: a crash fails the append, but the record is already stored.
				if _, err := cluster.Depot("M", "*in").Append(ctx, record); err != nil && !errors.Is(err, ErrUnanswered) {
					return err
				}
			}
			if err := r.Settle(); err != nil {
				return err
			}
			got, err := cluster.PState("M", "$$out").Select(ctx, c.path...)
			outcomes[fmt.Sprint(got)] = true
			return err
		})
		if got := slices.Sorted(maps.Keys(outcomes)); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, %v; want %v", c.name, got, err, c.want)
		}
	}
}
