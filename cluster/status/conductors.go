package status

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Conductor is the status of a conductor node. Here, any node that votes in Raft counts as a conductor, even if it
// lacks the conductor role.
type Conductor struct {
	api.Node
	// Progress is the conductor's Raft status. If the node did not respond, Progress is nil and the Silent field holds
	// the reason.
	Progress *meta.Progress `json:"progress,omitempty"`
	Silent   string         `json:"silent,omitempty"`
	// Behind is the number of log entries by which this conductor lags behind the most up-to-date conductor.
	Behind uint64 `json:"behind"`
	// DivergesFrom names the conductors whose state differs from this conductor's at the same log index. It should
	// always be empty.
	DivergesFrom []string `json:"diverges_from,omitempty"`
}

// Waits returns the number of log entries that the conductor has stored but not yet applied.
func (c Conductor) Waits() uint64 {
	if c.Progress == nil {
		return 0
	}
	return c.Progress.Entries - min(c.Progress.Applied, c.Progress.Entries)
}

// Conductors fetches the Raft status of every conductor in nodes. It stops waiting when ctx is done. The caller must
// close the clients that dial returns.
func Conductors(ctx context.Context, nodes []api.Node, dial func(address string) (*api.Client, error)) []Conductor {
	out := []Conductor{}
	for _, n := range nodes {
		if isConductor(n) || n.Voter {
			out = append(out, Conductor{Node: n})
		}
	}
	var wg sync.WaitGroup
	for i := range out {
		wg.Go(func() { out[i].fetchProgress(ctx, dial) })
	}
	wg.Wait()
	maxEntries := uint64(0)
	for _, c := range out {
		if c.Progress != nil {
			maxEntries = max(maxEntries, c.Progress.Entries)
		}
	}
	for i := range out {
		if p := out[i].Progress; p != nil && p.Member {
			out[i].Behind = maxEntries - p.Entries
		}
		for _, other := range out {
			if diverge(out[i].Progress, other.Progress) {
				out[i].DivergesFrom = append(out[i].DivergesFrom, other.Name)
			}
		}
	}
	return out
}

func diverge(p, q *meta.Progress) bool {
	return p != nil && q != nil && p.StateIndex != 0 && p.StateIndex == q.StateIndex && p.Version != q.Version
}

// Divergence returns an error message if the conductors disagree about the cluster's state, and "" otherwise.
func Divergence(all []Conductor) string {
	var versions []string
	for _, c := range all {
		if p := c.Progress; len(c.DivergesFrom) > 0 {
			versions = append(versions, fmt.Sprintf("%s has version %d at entry %d", c.Name, p.Version, p.StateIndex))
		}
	}
	if versions == nil {
		return ""
	}
	return "The conductors disagree about the cluster's state: " + strings.Join(versions, ", ") + ". Do not change " +
		"modules until the conductor with the wrong state has been replaced."
}

func (c *Conductor) fetchProgress(ctx context.Context, dial func(address string) (*api.Client, error)) {
	if c.State == api.NodeFailed || c.State == api.NodeLeft || c.State == api.NodeMissing {
		c.Silent = "not responding"
		return
	}
	client, err := dial(c.Address)
	if err == nil {
		var p meta.Progress
		if p, err = client.Conducts(ctx); err == nil {
			c.Progress = &p
		}
	}
	if ctx.Err() != nil {
		c.Progress, c.Silent = nil, "no response yet"
	} else if err != nil {
		c.Silent = err.Error()
	}
}
