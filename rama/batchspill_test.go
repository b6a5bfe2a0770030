package rama_test

import (
	"maps"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestBatchLargerThanMemory checks that a Batch that exceeds its memory budget spills to disk, and still computes the
// correct result. It must then delete the spilled rows.
func TestBatchLargerThanMemory(t *testing.T) {
	suite.OnlyMedium(t)
	hooks, written := runenv.Hooks{Room: 100_000}, 0
	spilled := map[string]bool{}
	hooks.Tap = func(b *storage.Batch) {
		b.Each(func(key, val []byte, ranged bool) {
			switch {
			case key[7] != byte(storage.SpaceScratch):
			case ranged:
				maps.DeleteFunc(spilled, func(k string, _ bool) bool { return string(key) <= k && k < string(val) })
			default:
				written += len(val)
				spilled[string(key)] = true
			}
		})
	}
	const n = 30_000
	c := NewCluster(Seed(1), hooks)
	defer c.Close()
	m := microbatchModule(func(mb *MicrobatchTopology) { mb.DeclarePState("$$sums", MapSchema(Long, Long)) }, Batch(
		Invoke("%mb").Out("*n"), ops.Range(0, "*n").Out("*i"),
		Gen(), Invoke("%mb").Out("*m"), ops.Range(0, "*m").Out("*i"), ops.Mod("*i", 1000).Out("*k"),
		HashPartition("*k"), Compound("$$sums", M{"*k": aggs.Sum("*i")})))
	if err := c.Launch(t.Context(), m, Launch{Tasks: 4, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	feed(t, c, n)
	for k := range 1000 {
		want := 0
		for i := k; i < n; i += 1000 {
			want += i
		}
		if v, err := c.PState("M", "$$sums").SelectOne(t.Context(), Key(k)); err != nil || !Equal(v, want) {
			t.Fatalf("%d: %v, %v, want %d", k, v, err, want)
		}
	}
	if written < n*10 {
		t.Errorf("only %d bytes were on the disk", written)
	}
	if len(spilled) > 0 {
		t.Errorf("%d spilled rows were not deleted", len(spilled))
	}
}
