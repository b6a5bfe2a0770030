package replicated

import (
	"context"
	"encoding/json"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// sendUsage sends the replica's memory and disk usage.
func (t *transport) sendUsage(l *link.Link) error {
	// Hold t.mu so that the store stays open. Replica.Close first cancels r.alive, then acquires t.mu, and only then
	// closes the store. So if r.alive is not canceled below, the store is safe to use.
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := context.Cause(t.r.alive); err != nil {
		return err
	}
	b, _ := json.Marshal(telemetry.OwnUsage(t.r.db.Bytes())) // cannot fail
	return l.Send(b)
}
