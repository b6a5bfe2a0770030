package engine

import "github.com/ramaworkshop/ramaworkshop/storage"

// Store returns the store that the modules write to, for a backup. It is valid until Close.
func (c *Cluster) Store() *storage.DB { return c.db }
