package client

import (
	"encoding/json"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// DialWorker opens a link to a worker. The greeting specifies the purpose of the link. The caller must close the link.
func (c *Cluster) DialWorker(place *Place, worker int, greeting Greeting, h link.Handler) *link.Link {
	greeting.Instance, greeting.Identity = place.Instance, place.Identity
	hello, _ := json.Marshal(greeting) // cannot fail
	return c.host.Dial(place.Workers[worker].Address, WorkerID(place.Instance, worker), hello, h)
}

// Workers returns the part of the client that locates and dials workers.
func (o *Opened) Workers() *Cluster { return o.modules }
