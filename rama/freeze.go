package rama

import "github.com/ramaworkshop/ramaworkshop/internal/runenv"

// This file refuses changes to real data while a prompt has no valid target. See runenv.FreezeRealData.

// changeable returns an error if a call must not change the cluster.
func (c *Cluster) changeable() error {
	if c.err != nil || !c.realData {
		return c.err
	}
	return runenv.Frozen()
}
