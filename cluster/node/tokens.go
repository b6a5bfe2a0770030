package node

import (
	"context"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// tokens returns the valid access tokens. A node may have missed a revocation while it was down, so it must reach a
// leader once after startup. Until then, the call fails. Later calls need no leader.
func (n *Node) tokens(ctx context.Context) (map[string]meta.Token, error) {
	if v, _ := n.view(); !v.confirmed {
		if err := n.refresh(ctx, 0); err != nil {
			return nil, err
		}
	}
	v, err := n.await(ctx, patience, func(*view) bool { return true })
	if err != nil {
		return nil, err
	}
	return v.state.Tokens, nil
}

// stamped returns the command with the values that the leader assigns: a new token's creation time, or a new store's
// ID.
func (n *Node) stamped(c meta.Command) meta.Command {
	switch do := c.Do.(type) {
	case *meta.CreateToken:
		c.At = n.clock.now()
	case *meta.Launch:
		do.StoreID = uuid.NewString()
	case *meta.LaunchReplicated:
		do.StoreID = uuid.NewString()
	case *meta.ScaleReplicated:
		do.StoreID = uuid.NewString()
	case *meta.Restore:
		do.StoreID = uuid.NewString()
	case *meta.Scale:
		do.StoreID = uuid.NewString()
	}
	return c
}

// expire revokes expired tokens. The revocation goes through Raft, so even a node with a wrong clock rejects these
// tokens.
func (t *maintainer) expire(ctx context.Context, state *meta.State) error {
	now := t.clock.now()
	for _, token := range state.Tokens {
		if token.Until == nil || now.Before(*token.Until) {
			continue
		}
		if err := t.apply(ctx, &meta.RevokeToken{Token: token.ID, Over: true}); err != nil {
			return err
		}
	}
	return nil
}
