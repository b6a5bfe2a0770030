package replicated

import (
	"context"
	"encoding/json"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// sendUsage sends the replica's memory and disk usage.
func (t *transport) sendUsage(l *link.Link) error {
	// Replica.Close needs t.mu before it can close the store, so holding t.mu keeps the store open. Close cancels
	// r.alive before it locks t.mu, so the check below detects a store that is already closed.
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := context.Cause(t.r.alive); err != nil {
		return err
	}
	b, _ := json.Marshal(telemetry.OwnUsage(t.r.db.Bytes())) // cannot fail
	return l.Send(b)
}
