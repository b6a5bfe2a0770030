package clustertest_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestLargeResults checks the size limit on the result of a select. A memory budget of 8 MB gives a limit of 2 MB.
// Selecting the key "some" (1.2 MB) must succeed. Selecting the key "many" (2.4 MB) must fail.
func TestLargeResults(t *testing.T) {
	t.Parallel()
	const some, many = 600, 1200
	ctx := t.Context()
	m, err := ramabridge.Module(Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("store")
		s.DeclarePState("$$p", MapSchema(String, MapSchema(Long, String).Subindexed()))
		s.Source("*in", Keys("*shelf", "*id", "*text"), LocalTransform("$$p", Key("*shelf", "*id"), TermVal("*text")))
	}))
	must(t, err)
	c, err := clustertest.New(t.TempDir(), 1, func(string) {})
	must(t, err)
	defer c.Close()
	c.Memory = 8 << 20
	must(t, c.Launch(ctx, m, engine.Launch{Tasks: 1, Threads: 1}))

	var records, texts, entries []any
	var last engine.Pending
	// Append so much data that the task thread cannot take it all from its inbox at once.
	for i := range int64(some + many) {
		text, shelf := fmt.Sprintf("%2000d", i), "many"
		if i < some {
			shelf, texts, entries = "some", append(texts, text), append(entries, i, text)
		}
		records = append(records, value.MapOf("shelf", shelf, "id", i, "text", text))
		last, err = c.Append("M", "*in", records[i], task.FullAck)
		must(t, err)
	}
	_, err = last.Wait(ctx)
	must(t, err)

	checkEqual := func(what any, got []any, err error, want ...any) {
		if err != nil || !value.Equal(value.NewList(got...), value.NewList(want...)) {
			t.Errorf("%v: got %d values, which differ from the %d expected: %v", what, len(got), len(want), err)
		}
	}
	checkRefused := func(what any, err error, hint string) {
		for _, want := range []string{"limit of 2 MB", hint, "--worker-memory"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%v: got %v, want an error with %q", what, err, want)
			}
		}
	}
	vals, keys := path.Nav{Name: "MapVals"}, path.Nav{Name: "MapKeys"}
	all := path.Nav{Name: "SortedMapRangeFrom", Args: []any{int64(0)}}
	sub := func(p ...path.Nav) path.Nav { return path.Nav{Name: "Subselect", Paths: [][]path.Nav{p}} }
	runSelect := func(shelf string, p ...path.Nav) ([]any, error) {
		compiled, err := path.Compile(append([]path.Nav{{Name: "Key", Args: []any{shelf}}}, p...))
		if err != nil {
			return nil, err
		}
		return c.Select(ctx, "M", "$$p", compiled, nil)
	}
	// Run the selects concurrently, so that they compete for memory. If a select did not release its memory, the others
	// would wait forever.
	var running sync.WaitGroup
	for _, s := range []struct {
		path []path.Nav
		want []any
	}{
		{[]path.Nav{vals}, texts},
		{[]path.Nav{all, vals}, texts},
		{[]path.Nav{all}, []any{value.MapOf(entries...)}},
		{[]path.Nav{sub(vals)}, []any{value.NewList(texts...)}},
		{[]path.Nav{sub(all)}, []any{value.NewList(value.MapOf(entries...))}},
	} {
		running.Go(func() {
			_, err := runSelect("many", s.path...)
			checkRefused(path.String(s.path), err, "SortedMapRangeFrom(KEY")
			got, err := runSelect("some", s.path...)
			checkEqual(path.String(s.path), got, err, s.want...)
		})
	}
	running.Wait()
	if got, err := runSelect("many", all, keys); err != nil || len(got) != many {
		t.Errorf("a small result of a large range: %d values, %v", len(got), err)
	}

	for _, n := range []int64{0, 1, some} {
		got, err := c.Read(ctx, "M", "*in", 0, 5, 5+n)
		checkEqual(n, got, err, records[5:5+n]...)
	}
	_, err = c.Read(ctx, "M", "*in", 0, 0, many)
	checkRefused("read", err, "shorter range")
	if _, err := c.Read(ctx, "M", "*in", 0, 0, some+many+1); err == nil || !strings.Contains(err.Error(), "valid offsets") {
		t.Errorf("read beyond the end: %v", err)
	}
}
