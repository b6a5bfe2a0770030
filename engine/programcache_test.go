package engine_test

import (
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

func TestProgramCacheChecksStoredData(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	module := func(values rama.Schema) *engine.Module {
		m, err := ramabridge.Module(rama.Module("M", func(_ *rama.Setup, topologies *rama.Topologies) {
			topologies.Stream("s").DeclarePState("$$p", rama.MapSchema(rama.String, values))
		}))
		must(err)
		return m
	}
	longs := module(rama.Long)
	texts := module(rama.Migrated(rama.String, "texts", func(any) any { return "" }))
	store, err := storage.Open(storage.Options{})
	must(err)
	defer store.Close()
	cache := engine.ProgramCache{}
	launch := func(update *engine.Module) error {
		c, err := engine.New(engine.Config{Store: store, Spill: store, Scheduler: sched.NewSim(1), Programs: cache})
		must(err)
		err = c.Launch(t.Context(), longs, engine.Launch{Tasks: 2})
		if update != nil {
			err = errors.Join(err, c.Update(t.Context(), update, nil))
		}
		return errors.Join(err, c.Close())
	}
	must(errors.Join(launch(nil), launch(nil), launch(nil)))
	entries := len(cache)
	must(launch(texts))
	if len(cache) != entries {
		t.Errorf("a launch on the same data, or an update, grew the cache from %d to %d entries", entries, len(cache))
	}
	if launch(nil) == nil {
		t.Error("the old version was launched on migrated data")
	}
}
