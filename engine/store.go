package engine

import "github.com/ramaworkshop/ramaworkshop/storage"

// Store returns the modules' underlying store, so that it can be backed up. The store is valid until Close.
func (c *Cluster) Store() *storage.DB { return c.db }
