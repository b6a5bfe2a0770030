package main

import (
	"context"
	"errors"
	"fmt"
)

// Main is the scenario that ramaworkshop runs and reviews.
func Main(ctx context.Context) error {
	b, err := OpenBoard(ctx, "")
	if err != nil {
		return err
	}
	defer b.Close()
	err = errors.Join(b.Game(ctx, Game{"chess", 2}), b.Play(ctx, Play{"alice", "chess", 3}),
		b.Play(ctx, Play{"bob", "go", 4}), b.Play(ctx, Play{"alice", "go", 1}), b.Counted(ctx))
	if err != nil {
		return err
	}
	ranks, topErr := b.Top(ctx, 10)
	total, _, err := b.Total(ctx, "alice")
	fmt.Println("The ranking is", ranks, "and alice has", total)
	return errors.Join(topErr, err)
}
