package engine

import (
	"context"
	"time"
)

// Damage returns the corruption that has been found in the store, or nil: see storage.DB.Damage.
func (c *Cluster) Damage() error { return c.db.Damage() }

// Scrub verifies the files of the store: see storage.DB.Scrub.
func (c *Cluster) Scrub(ctx context.Context, pause func(time.Duration)) (int64, error) {
	return c.db.Scrub(ctx, pause)
}
