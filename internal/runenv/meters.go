package runenv

import (
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
)

// Meters collects the cost meters of all clusters that a program creates.
type Meters struct {
	mu  sync.Mutex
	all []*cost.Meter
}

// Add adds a cluster's meter to the collection. Use it as the Settings.Metered callback.
func (m *Meters) Add(meter *cost.Meter) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.all = append(m.all, meter)
}

// Report returns the costs of each cluster.
func (m *Meters) Report() *cost.Report {
	m.mu.Lock()
	defer m.mu.Unlock()
	return cost.Summarize(m.all...)
}
