package local

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// DrillModule is the module that a drill launches.
const DrillModule = "DrillOrders"

// Drill describes a troubleshooting drill, in which the learner must diagnose a secretly injected fault. A grader
// compares the learner's diagnosis with this record.
type Drill struct {
	Cause string    `json:"cause"`
	Where string    `json:"where"`
	At    time.Time `json:"at"`
}

const drillFile = "drill.json"

// Drill returns the record of the latest troubleshooting drill, or the zero Drill if there has been none.
func (c *Cluster) Drill() (d Drill, err error) {
	b, err := os.ReadFile(c.path(drillFile))
	if err == nil {
		err = json.Unmarshal(b, &d)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Drill{}, fmt.Errorf(`cannot read %s: %w; run "ramaworkshop cluster drill" again`, c.path(drillFile), err)
	}
	return d, nil
}

// HasSecretFault reports whether n is paused or partitioned, and the latest drill may be the cause. A UI must not show
// such a fault, because it is the drill's answer. A drill that is starting has only its At field set.
func (c *Cluster) HasSecretFault(n *Node) bool {
	if !n.Paused && !n.Cut {
		return false
	}
	d, _ := c.Drill() // an unreadable drill cannot be graded, so it has no answer to hide
	if d.At.IsZero() || d.Where != "" && d.Where != n.Name {
		return false
	}
	faults, _ := c.Faults()
	return !slices.ContainsFunc(faults, func(f Fault) bool {
		return f.Kind == Partitioned && f.Node == n.Name && f.At.After(d.At)
	})
}

// SetDrill saves d as the latest troubleshooting drill, replacing the previous one.
func (c *Cluster) SetDrill(d Drill) error {
	b, err := json.Marshal(d)
	if err != nil {
		return err
	}
	return durable.WriteFile(c.path(drillFile), b, 0o644)
}
