package social

import (
	"context"
	"errors"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
)

func firstSignUpWins(s *invariant.State) error {
	want := map[string]SignUp{}
	for _, signUp := range invariant.Sent[SignUp](s) {
		if _, taken := want[signUp.Name]; !taken {
			want[signUp.Name] = signUp
		}
	}
	return invariant.Diff(invariant.PState[map[string]SignUp](s, "$$accounts"), want)
}

func publishedOnce(s *invariant.State) error {
	for author, posts := range invariant.PState[map[string]map[int64]Post](s, "$$posts") {
		keys := map[string]bool{}
		for _, p := range posts {
			keys[p.Key] = true
		}
		if len(keys) < len(posts) {
			return fmt.Errorf("%s has %d posts with %d keys", author, len(posts), len(keys))
		}
	}
	return nil
}

// Main is the scenario that ramaworkshop runs and reviews.
func Main(ctx context.Context) error {
	clock := StartSimTime()
	defer clock.Close()
	c := Client{NewCluster()}
	defer c.Cluster.Close()
	c.Cluster.Invariant("the first sign-up keeps the name", firstSignUpWins)
	c.Cluster.Invariant("a post is published once", publishedOnce)
	err := errors.Join(
		c.Cluster.Launch(ctx, Social, Launch{Tasks: 4}),
		c.SignUp(ctx, SignUp{Name: "alice", Key: "s1"}),
		c.SignUp(ctx, SignUp{Name: "bob", Key: "s2"}),
		c.Follow(ctx, Follow{"bob", "alice"}),
		c.Post(ctx, NewPost{Author: "alice", Text: "now", Key: "p1"}),
		c.Post(ctx, NewPost{Author: "alice", Text: "later", Key: "p2", At: 3000}),
		c.Post(ctx, NewPost{Author: "alice", Text: "never", Key: "p3", At: 4000}),
		c.Cancel(ctx, CancelPost{"alice", "p3"}),
	)
	clock.Advance(5 * time.Second)
	_, readErr := c.Timeline(ctx, "bob", 0, 10)
	return errors.Join(err, readErr, c.Unfollow(ctx, Unfollow{"bob", "alice"}))
}
