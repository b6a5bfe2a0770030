package social

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

func TestReview(t *testing.T) {
	suite.OnlyLong(t)
	ramatest.Review(t, func(ctx context.Context) error {
		clock := StartSimTime()
		defer clock.Close()
		c := Client{NewCluster()}
		defer c.Cluster.Close()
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
	})
}
