package node

import (
	"context"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// tokens returns the valid access tokens. It fails if the node has not reached a leader since startup, because tokens
// may have been revoked while the node was down.
func (n *Node) tokens(ctx context.Context) (map[string]meta.Token, error) {
	if v, _ := n.view(); !v.confirmed {
		if err := n.refresh(ctx, 0); err != nil {
			return nil, err
		}
	}
	v, err := n.awaitView(ctx, requestTimeout, func(*view) bool { return true })
	if err != nil {
		return nil, err
	}
	return v.state.Tokens, nil
}

// stamp fills in the fields of c that only the lead conductor may set. For a new token, it sets the creation time. For
// a launch, restore or scaling, it generates the StoreID.
func (n *Node) stamp(c meta.Command) meta.Command {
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

// revokeExpiredTokens revokes expired tokens through Raft, so that even a node with a wrong clock rejects them.
func (t *maintainer) revokeExpiredTokens(ctx context.Context, state *meta.State) error {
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
