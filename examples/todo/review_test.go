package main

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

func TestReview(t *testing.T) {
	suite.OnlyLong(t)
	ramatest.Review(t, func(ctx context.Context) error {
		return start(ctx, "", strings.NewReader(strings.Join([]string{
			"signup alice Alice", "signup bob Bob", "as alice", "locate Oslo", "new Home", "add milk", "add eggs",
			"move 2 1", "done 2", "delete 1", "share bob", "lists", "leave",
		}, "\n")), io.Discard)
	})
}
