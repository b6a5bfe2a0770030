package bench

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// growthOfRows lists the scalability benchmarks for PState rows.
var growthOfRows = benchmarks(
	growth{
		name: "queue", what: "elements/s passing through a 100-element queue that has already handled N elements",
		small: 1000, large: 100_000, minRatio: 0.5, setup: setupQueue,
	},
	growth{
		name: "clear", what: "subindexed maps created and deleted per second (10 entries each), while another map has N " +
			"uncommitted entries",
		small: 1000, large: 50_000, minRatio: 0.5, setup: setupClear,
	},
	growth{
		name: "watched", what: "writes/s with N watches on other keys",
		small: 1, large: 1000, minRatio: 0.5, setup: setupWatches,
	},
)

// mapFixture is a benchmark fixture: a PState partition that holds subindexed maps of numbers.
type mapFixture struct {
	p  *pstate.Partition
	db *storage.DB
}

func openMapFixture() (*mapFixture, error) {
	long := &pstate.Schema{Class: value.KindLong}
	in := &pstate.Schema{Kind: pstate.MapSchema, Key: long, Elem: long, Subindexed: true}
	p, db, err := partition(&pstate.Schema{Kind: pstate.MapSchema, Key: long, Elem: in})
	return &mapFixture{p, db}, err
}

func (s *mapFixture) end() { s.db.Close() }

func (s *mapFixture) transform(ns ...path.Nav) error {
	c, err := path.Compile(ns)
	if err != nil {
		return err
	}
	return s.p.Transform(c, &path.Env{})
}

// setupQueue sets up a benchmark with a queue of 100 elements. Each call of op appends an element and removes the
// oldest one.
func setupQueue(_ context.Context, size int) (op func() error, n int, cleanup func(), err error) {
	s, err := openMapFixture()
	if err != nil {
		return nil, 0, nil, err
	}
	first, err := path.Compile([]path.Nav{nav("Key", int64(0)), nav("First"), nav("First")})
	if err != nil {
		return nil, 0, s.end, err
	}
	next := int64(0)
	push := func() error {
		next++
		return s.transform(nav("Key", int64(0), next), nav("TermVal", next))
	}
	op = func() error {
		err := push()
		if err != nil {
			return err
		}
		var k any
		if err = s.p.Select(pstate.Pending, first, &path.Env{}, func(v any) error { k = v; return nil }); err != nil {
			return err
		}
		if err = s.transform(nav("Key", int64(0), k), nav("None")); err != nil {
			return err
		}
		return commit(s.p, s.db)
	}
	for range 100 {
		if err := push(); err != nil {
			return nil, 0, s.end, err
		}
	}
	for range size {
		if err := op(); err != nil {
			return nil, 0, s.end, err
		}
	}
	return op, 1, s.end, nil
}

// setupClear sets up a benchmark that creates and deletes a small subindexed map. Another map is first filled with
// uncommitted entries, to show whether pending writes slow the benchmark down.
func setupClear(_ context.Context, uncommitted int) (op func() error, n int, cleanup func(), err error) {
	s, err := openMapFixture()
	if err != nil {
		return nil, 0, nil, err
	}
	for i := range int64(uncommitted) {
		if err := s.transform(nav("Key", int64(0), i), nav("TermVal", i)); err != nil {
			return nil, 0, s.end, err
		}
	}
	next := int64(0)
	return func() error {
		next++
		for i := range int64(10) {
			if err := s.transform(nav("Key", next, i), nav("TermVal", i)); err != nil {
				return err
			}
		}
		return s.transform(nav("Key", next), nav("None"))
	}, 1, s.end, nil
}

// setupWatches sets up a benchmark that writes one key while other keys are being watched. The watches argument is the
// number of watched keys.
func setupWatches(_ context.Context, watches int) (op func() error, n int, cleanup func(), err error) {
	s, err := openMapFixture()
	if err != nil {
		return nil, 0, nil, err
	}
	for i := range int64(watches) {
		c, err := path.Compile([]path.Nav{nav("Key", int64(1), i)})
		if err != nil {
			return nil, 0, s.end, err
		}
		if _, err := s.p.Watch(c, &path.Env{}, func(diff.Diff, error) {}); err != nil {
			return nil, 0, s.end, err
		}
	}
	write, err := path.Compile([]path.Nav{nav("Key", int64(1), int64(-1)), nav("TermVal", int64(1))})
	return func() error {
		if err := s.p.Transform(write, &path.Env{}); err != nil {
			return err
		}
		return commit(s.p, s.db)
	}, 1, s.end, err
}
