package tpcc

import (
	"context"
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

func TestReview(t *testing.T) {
	suite.OnlyLong(t)
	ramatest.Review(t, func(ctx context.Context) error {
		c := rama.NewCluster()
		defer c.Close()
		err := errors.Join(c.Launch(ctx, Wholesale, rama.Launch{Tasks: 2}), Load(ctx, c, small))
		terminal := small.Terminal(1)
		for i := 0; i < 12 && err == nil; i++ {
			_, err = Execute(ctx, c, terminal.Next())
		}
		return err
	})
}
