package grade_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// expectExactlyOnce is a program that can fail under faults. It appends two records to the twoPlaces module and expects
// each to be counted exactly once, which a stream topology does not guarantee.
func expectExactlyOnce(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, twoPlaces, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for range 2 {
		_, err := c.Depot("M", "*in").Append(ctx, M{"k": "a", "l": "b"})
		var failed *TopologyError
		if err != nil && !errors.As(err, &failed) {
			return err
		}
	}
	var n any
	for range 300 {
		var err error
		if n, err = c.PState("M", "$$n").SelectOne(ctx, Key("a", "n")); err != nil {
			return err
		}
	}
	if !Equal(n, 2) {
		return fmt.Errorf("a has %v", n)
	}
	return nil
}

func TestHistories(t *testing.T) {
	r := grade.Run(t.Context(), func(g *grade.T) {
		g.Check("a program in a history", func(k *grade.C) {
			k.NoError(g.In(grade.History{Seed: 1}, expectExactlyOnce))
			k.True(slices.Equal(g.Written(), []string{"$$n"}), "%v", g.Written())
			first := len(g.Records("*in"))
			g.In(grade.History{Seed: 1, Forgets: true}, expectExactlyOnce)
			k.True(len(g.Records("*in")) == first, "the journal has a run that forgets")
			k.NoError(g.In(grade.History{Seed: 1}, expectExactlyOnce))
			k.True(len(g.Records("*in")) == first, "the journal has another run, too")
			err := g.In(grade.History{Seed: 1, Forgets: true}, expectExactlyOnce)
			k.True(err != nil && err.Error() == "a has <nil>", "%v when all is forgotten", err)
			err = g.In(grade.History{Seed: 1}, func(context.Context) error { panic("at the disco") })
			k.True(err != nil && err.Error() == "panic: at the disco", "%v", err)
			err = g.In(grade.History{Faults: "hail"}, expectExactlyOnce)
			k.True(err != nil && strings.Contains(err.Error(), "invalid fault"), "%v", err)
		})
		g.Check("delays break nothing", func(k *grade.C) {
			_, injected, err := g.Histories(10, "delay", expectExactlyOnce)
			k.NoError(err)
			k.True(injected > 0, "nothing went wrong")
		})
		g.Check("what is lost is done again", func(k *grade.C) {
			h, _, err := g.Histories(100, "lose; delay; double", expectExactlyOnce)
			k.True(err != nil && err.Error() == "a has 3", "%v", err)
			k.True(strings.HasPrefix(h.Faults, "lose hop ") && !strings.Contains(h.Faults, ";"), "%s", h.Options())
			k.True(fmt.Sprint(g.In(h, expectExactlyOnce)) == err.Error(), "%s brings another error", h.Options())
		})
	}, grade.Options{})
	if r.Status != grade.Passed {
		t.Errorf("%+v", r)
	}
}

// TestDeliver checks that each record is stored exactly once, even when threads crash frequently.
func TestDeliver(t *testing.T) {
	seeds := []uint64{1, 2, 3, 4, 5}
	r := grade.Run(t.Context(), func(g *grade.T) {
		c := g.ClusterWith(Faults("stop; delay"))
		g.NoError("launch", c.Launch(g.Context(), twoPlaces, Launch{Tasks: 4, Threads: 4}))
		failed := 0
		for i := range 50 {
			if _, err := g.Deliver(c.Depot("M", "*in"), M{"k": fmt.Sprint(i), "l": "b"}); err != nil {
				failed++
			}
		}
		g.Pass(time.Minute)
		g.Check("each once", func(k *grade.C) {
			n := int64(0)
			for p := range 4 {
				k.NoError(g.Ask(func() error {
					info, err := c.Depot("M", "*in").PartitionInfo(g.Context(), p)
					if err == nil {
						n += info.End
					}
					return err
				}))
			}
			k.Equal(n, 50, "records")
		})
	}, grade.Options{Seeds: seeds})
	if r.Status != grade.Passed {
		t.Errorf("%+v", r)
	}
}
