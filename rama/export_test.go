package rama

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Engine is the client below a cluster.
func Engine(c *Cluster) engine.Client { return c.c }

// Joined returns a cluster whose modules run in so many workers in this process, which share nothing.
func Joined(dir string, workers int) *Cluster {
	c, err := clustertest.New(dir, workers, func(text string) { fmt.Fprint(runenv.Stdout, text) })
	if err != nil {
		return &Cluster{err: err}
	}
	return &Cluster{c: c, sched: c.Scheduler()}
}

// ClientOf returns another client of a cluster that Joined has returned.
func ClientOf(joined *Cluster) *Cluster {
	c := joined.c.(*clustertest.Cluster).NewClient()
	return &Cluster{c: c, sched: c.Scheduler()}
}

// CloseTold sets how long Close waits before it says for what.
func CloseTold(d time.Duration) (old time.Duration) {
	old, closeTold = closeTold, d
	return old
}
