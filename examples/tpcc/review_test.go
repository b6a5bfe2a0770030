package tpcc

import (
	"context"
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

// salesAddUp checks that transactions preserve consistency condition 1 of the TPC-C specification.
func salesAddUp(s *invariant.State) error {
	type load = struct{ Table string }
	if len(invariant.Sent[load](s)) > len(invariant.Sent[load](s.Before())) {
		return nil
	}
	growth := func(pstate string) map[int64]int64 {
		out := map[int64]int64{}
		for sign, s := range map[int64]*invariant.State{1: s, -1: s.Before()} {
			for warehouse, rows := range invariant.PState[map[int64]map[int64]struct{ YTD int64 }](s, pstate) {
				for _, row := range rows {
					out[warehouse] += sign * row.YTD
				}
			}
		}
		return out
	}
	return invariant.Diff(growth("$$warehouses"), growth("$$districts"))
}

func TestReview(t *testing.T) {
	suite.OnlyLong(t)
	ramatest.Review(t, func(ctx context.Context) error {
		c := rama.NewCluster()
		defer c.Close()
		err := errors.Join(c.Launch(ctx, Wholesale, rama.Launch{Tasks: 2}), Load(ctx, c, small))
		c.Invariant("a warehouse's sales are those of its districts", salesAddUp)
		terminal := small.Terminal(1)
		for i := 0; i < 12 && err == nil; i++ {
			_, err = Execute(ctx, c, terminal.Next())
		}
		return err
	})
}
