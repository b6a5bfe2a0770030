package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, StreamModule, Launch{Tasks: 4}); err != nil {
		return err
	}
	_, _ = c.Depot("StreamModule", "*missing").Info(ctx)
	keys := HashingKeys("k", 4)
	_, err := c.Depot("StreamModule", "*depot").Append(ctx, Item{keys[0], keys[1]})
	return err
}
