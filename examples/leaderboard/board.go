package main

import (
	"context"
	"errors"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const module = "LeaderboardModule"

// Board is the Go API of the leaderboard.
type Board struct {
	cluster      *Cluster
	games, plays *Depot
	totals       *PState
	top          *QueryClient
}

// Rank is one entry of the leaderboard: a player and that player's total.
type Rank struct {
	Player string
	Total  int64
}

// OpenBoard starts the backend in this process. It stores its data in dir, or in memory if dir is
// "".
func OpenBoard(ctx context.Context, dir string) (*Board, error) {
	var opts []ClusterOption
	if dir != "" {
		opts = append(opts, OnDisk(dir))
	}
	c := NewCluster(opts...)
	if err := c.Launch(ctx, LeaderboardModule, Launch{Tasks: 4, Threads: 2}); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return &Board{
		c, c.Depot(module, "*games"), c.Depot(module, "*plays"), c.PState(module, "$$totals"), c.Query(module, "top"),
	}, nil
}

// Close stops the backend.
func (b *Board) Close() error { return b.cluster.Close() }

// Game registers a game with its multiplier, which applies to the points of all future plays of that game.
func (b *Board) Game(ctx context.Context, g Game) error {
	_, err := b.games.Append(ctx, g)
	return err
}

// Play records a play and returns when it is stored. Its points are added to the player's total
// shortly afterwards, exactly once.
func (b *Board) Play(ctx context.Context, p Play) error {
	if p.Points < 0 {
		return fmt.Errorf("invalid play: %s scored %d points, but points cannot be negative", p.Player, p.Points)
	}
	_, err := b.plays.Append(ctx, p, AppendAck)
	return err
}

// Counted waits until every stored play has been counted in its player's total.
func (b *Board) Counted(ctx context.Context) error {
	info, err := b.plays.Info(ctx)
	if err != nil {
		return err
	}
	n := 0
	for p := range info.Partitions {
		at, err := b.plays.PartitionInfo(ctx, p)
		if err != nil {
			return err
		}
		n += int(at.End)
	}
	return b.cluster.WaitForMicrobatch(ctx, module, "plays", n)
}

// Top returns the top n players, highest total first.
func (b *Board) Top(ctx context.Context, n int) ([]Rank, error) {
	v, err := b.top.Invoke(ctx, n)
	if err != nil {
		return nil, err
	}
	var out []Rank
	for _, one := range v.([]any) {
		one := one.([]any)
		out = append(out, Rank{one[0].(string), one[1].(int64)})
	}
	return out, nil
}

// Total returns a player's total. ok is false if the player has not played.
func (b *Board) Total(ctx context.Context, player string) (total int64, ok bool, err error) {
	v, err := b.totals.SelectOne(ctx, Key(player))
	total, ok = v.(int64)
	return total, ok, err
}
