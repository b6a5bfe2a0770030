package grade

import (
	"context"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// Drill is the fault that "ramaworkshop cluster drill" has injected.
type Drill struct {
	// Cause is "poison record", "hot partition", "paused node" or "network partition".
	Cause string
	// Where is the location of the fault: a node or a task, such as "node2" or "task 3".
	Where string
	At    time.Time
}

// Drill returns the cluster's latest drill (a fault that was injected for practice), or the zero Drill if there is
// none.
func (d *Deployed) Drill() (Drill, error) {
	c, err := local.At(d.folder)
	if err != nil {
		return Drill{}, err
	}
	drill, err := c.Drill()
	return Drill(drill), err
}

// Backlog returns the number of records that a module's topologies have not processed, including records that keep
// failing. It returns an error if any worker does not respond.
func (d *Deployed) Backlog(module string) (records int64, err error) {
	m, err := d.state.Module(module)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(d.ctx, requestTimeout)
	defer cancel()
	o, err := client.Open(ctx, d.address, nil)
	if err != nil {
		return 0, err
	}
	defer o.Close()
	topologies, _ := status.Backlog(ctx, o, m)
	if len(topologies) == 0 || topologies[0].Silent {
		return 0, fmt.Errorf("not all workers of %s have reported a backlog", module)
	}
	for _, t := range topologies {
		records += t.Behind
	}
	return records, nil
}
