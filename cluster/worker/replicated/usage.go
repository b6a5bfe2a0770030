package replicated

import (
	"context"
	"encoding/json"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// sendUsage sends the replica's memory and disk usage.
func (t *transport) sendUsage(l *link.Link) error {
	// The store must stay open while its size is read. Replica.Close cancels r.alive, then locks t.mu, and only then
	// closes the store. It is therefore enough to hold t.mu and check r.alive.
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := context.Cause(t.r.alive); err != nil {
		return err
	}
	b, _ := json.Marshal(telemetry.OwnUsage(t.r.db.Bytes())) // cannot fail
	return l.Send(b)
}
