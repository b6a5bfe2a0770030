package social

import (
	"context"
	"errors"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
)

// Client is the Go API of the module. Every method is idempotent, so after an error that leaves the outcome unknown,
// call it again with the same arguments.
type Client struct {
	// Cluster is the result of NewCluster or OpenCluster.
	Cluster *Cluster
}

// ErrNameTaken reports that another request has created an account with that name.
var ErrNameTaken = errors.New("the name is taken")

// SignUp creates an account.
func (c Client) SignUp(ctx context.Context, s SignUp) error {
	if err := c.append(ctx, "*signUps", s); err != nil {
		return err
	}
	// Read the account to check whether this request created it. Lit keeps a name such as "*bob" from being
	// treated as a variable.
	var key string
	if err := c.Cluster.PState(Social.Name, "$$accounts").SelectInto(ctx, &key, Key(Lit(s.Name), "key")); err != nil {
		return err
	}
	if key != s.Key {
		return ErrNameTaken
	}
	return nil
}

// Follow starts a subscription. It has no effect if the followee has no account.
func (c Client) Follow(ctx context.Context, f Follow) error { return c.append(ctx, "*follows", f) }

// Unfollow ends a subscription. Posts that were already delivered stay in the timeline.
func (c Client) Unfollow(ctx context.Context, u Unfollow) error { return c.append(ctx, "*follows", u) }

// Follows reports whether a subscription exists.
func (c Client) Follows(ctx context.Context, f Follow) (ok bool, err error) {
	err = c.Cluster.PState(Social.Name, "$$followers").SelectInto(ctx, &ok,
		helpers.Has(Lit(f.Followee), Lit(f.Follower))...)
	return ok, err
}

// Post returns when the post is durable. It reaches the timelines a moment later, or at its scheduled time.
func (c Client) Post(ctx context.Context, p NewPost) error { return c.append(ctx, "*posts", p) }

// Cancel withdraws a scheduled post.
func (c Client) Cancel(ctx context.Context, p CancelPost) error { return c.append(ctx, "*posts", p) }

// Timeline returns up to n posts of a user's timeline, but at most 100. The cursor of the first page is 0.
func (c Client) Timeline(ctx context.Context, user string, cursor int64, n int) (Page, error) {
	var page Page
	err := c.Cluster.Query(Social.Name, "timeline").InvokeInto(ctx, &page, user, cursor, n)
	return page, err
}

func (c Client) append(ctx context.Context, depot string, record any) error {
	_, err := c.Cluster.Depot(Social.Name, depot).AppendAtLeastOnce(ctx, record)
	return err
}
