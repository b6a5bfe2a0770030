package replicated

import (
	"context"
	"encoding/json"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// sendUsage sends the replica's memory and disk usage.
func (t *transport) sendUsage(l *link.Link) error {
	// Hold t.mu so that Replica.Close cannot close the store during the read. If the store is already closed, t.r.alive
	// has been canceled.
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := context.Cause(t.r.alive); err != nil {
		return err
	}
	b, _ := json.Marshal(telemetry.OwnUsage(t.r.db.Bytes())) // cannot fail
	return l.Send(b)
}
