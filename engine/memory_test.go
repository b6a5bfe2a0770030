package engine_test

import (
	"runtime"
	"strings"
	"testing"
	"unsafe"
	"weak"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestMappedMemoryIsReleased(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	counters := func() *engine.Module {
		m, err := ramabridge.Module(rama.Module("M", func(setup *rama.Setup, topologies *rama.Topologies) {
			setup.DeclareDepot("*in", rama.Random)
			s := topologies.Stream("count")
			s.DeclarePState("$$counts", rama.MapSchema(rama.Long, rama.Long))
			s.Source("*in", "*n", ops.Range(0, "*n").Out("*k"),
				rama.LocalTransform("$$counts", rama.Key("*k"), rama.NilToVal(0), rama.Term(ops.Inc)))
		}))
		must(err)
		return m
	}
	for name, end := range map[string]func(*engine.Cluster) error{
		"update":  func(c *engine.Cluster) error { return c.Update(t.Context(), counters(), nil) },
		"destroy": func(c *engine.Cluster) error { return c.Destroy(t.Context(), "M") },
		"close":   (*engine.Cluster).Close,
	} {
		cache := pstate.NewEncodedCache(1 << 20)
		c, err := engine.New(engine.Config{Memory: task.Memory{Rows: 1000, Encoded: cache}})
		must(err)
		must(c.Launch(t.Context(), counters(), engine.Launch{Tasks: 1, Threads: 1}))
		p, err := c.Append("M", "*in", int64(100), task.FullAck)
		must(err)
		_, err = p.Wait(t.Context())
		must(err)
		before := cache.Mapped()
		if must(end(c)); before == 0 || cache.Mapped() != 0 {
			t.Errorf("%s: %d bytes were mapped before, and %d after", name, before, cache.Mapped())
		}
		must(c.Close())
	}
}

func TestDefaultRowCacheDoesNotGrowWithTasks(t *testing.T) {
	suite.OnlyMedium(t)
	const tasks, size = 128, 128 << 10
	var written []weak.Pointer[byte]
	text := func() string {
		s := strings.Repeat("x", size)
		written = append(written, weak.Make(unsafe.StringData(s)))
		return s
	}
	c := rama.NewCluster()
	defer c.Close()
	err := c.Launch(t.Context(), rama.Module("M", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*in", rama.Random)
		s := topologies.Stream("store")
		s.DeclarePState("$$texts", rama.MapSchema(rama.Long, rama.String))
		s.Source("*in", "*k", rama.AllPartition(),
			rama.LocalTransform("$$texts", rama.Key("*k"), rama.TermVal(rama.Call(text))))
	}), rama.Launch{Tasks: tasks, Threads: 1})
	for k := 0; k < 6 && err == nil; k++ {
		_, err = c.Depot("M", "*in").Append(t.Context(), k)
	}
	if err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	retained := 0
	for _, w := range written {
		if w.Value() != nil {
			retained += size
		}
	}
	if retained == 0 || retained > 2*pstate.SharedBytes {
		t.Errorf("%d of %d MB are cached", retained>>20, len(written)*size>>20)
	}
}
