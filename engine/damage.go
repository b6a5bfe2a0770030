package engine

import (
	"context"
	"time"
)

// Damage returns an error that describes any corruption found in the store so far, or nil. See storage.DB.Damage.
func (c *Cluster) Damage() error { return c.db.Damage() }

// Scrub verifies the files of the store: see storage.DB.Scrub.
func (c *Cluster) Scrub(ctx context.Context, pause func(time.Duration)) (int64, error) {
	return c.db.Scrub(ctx, pause)
}
