// Package telemetry defines the metrics that workers report about their task threads and processes. It exports them
// to Prometheus, and computes time series points and warnings from consecutive reports. It also combines the parts of a
// trace that several workers report.
package telemetry

import (
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Worker is a worker's metrics report. Its counters start at zero when the process starts.
type Worker struct {
	Module   string `json:"module"`
	Instance uint64 `json:"instance"`
	Worker   int    `json:"worker"`
	// Workers and NumTasks are totals for the whole module.
	Workers  int `json:"workers"`
	NumTasks int `json:"num_tasks"`
	// Incarnation distinguishes this process from earlier processes of the same worker. Up is how long this process has
	// been running.
	Incarnation uint64        `json:"incarnation"`
	Up          time.Duration `json:"up"`
	// Memory is the resident size of the process. Disk is the size of the worker's data on disk. Both are in bytes.
	Memory int64 `json:"memory"`
	Disk   int64 `json:"disk"`
	// MemoryBudget is the worker's memory budget in bytes.
	MemoryBudget int64 `json:"memory_budget,omitempty"`
	// DroppedAppends counts the NoAck appends of topologies that the worker has given up.
	DroppedAppends int64 `json:"dropped_appends,omitempty"`
	// Depots and Topologies name the depots and topologies whose statistics are in Threads. For example,
	// Threads[t].Depots[i] holds the statistics of the depot named Depots[i].
	Depots     []string     `json:"depots"`
	Topologies []Topology   `json:"topologies"`
	Threads    []task.Stats `json:"threads"`
	// Group is the status of the worker's replica group. It is nil at replication factor 1.
	Group *Group `json:"group,omitempty"`
}

// Topology holds a topology's name and its kind: stream, microbatch or query.
type Topology struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
}

// The kinds of topologies.
const (
	Stream     = "stream"
	Microbatch = "microbatch"
	Query      = "query"
)

// Topologies lists a module's topologies in the order in which the engine numbers them: streams, then microbatches,
// then queries.
func Topologies(p *task.Program) []Topology {
	out := []Topology{}
	for _, t := range p.Streams {
		out = append(out, Topology{t.Name, Stream})
	}
	for _, t := range p.Microbatches {
		out = append(out, Topology{t.Name, Microbatch})
	}
	for _, t := range p.Queries {
		out = append(out, Topology{t.Name, Query})
	}
	return out
}

// statsTimeout is how long to wait for a thread's statistics.
const statsTimeout = time.Second

// Of returns a copy of w with the current metrics filled in. p is the part of the module that runs in this worker.
func (w Worker) Of(p engine.Part) Worker {
	w.Module, w.NumTasks = p.Program.Name, p.Program.Tasks
	w.Topologies, w.Depots = Topologies(p.Program), []string{}
	for _, d := range p.Program.Depots {
		w.Depots = append(w.Depots, d.Name)
	}
	w.Threads = p.Stats(statsTimeout)
	w.Disk = p.Bytes()
	w.Memory = residentMemory()
	return w
}

// Sum returns the totals over all threads of the worker. The result is Late if any thread is.
func (w *Worker) Sum() task.Stats {
	sum := task.Stats{
		Depots: make([]task.DepotStats, len(w.Depots)), Topologies: make([]task.TopologyStats, len(w.Topologies)),
	}
	for i := range w.Threads {
		t := &w.Threads[i]
		sum.Late = sum.Late || t.Late
		sum.Turns += t.Turns
		sum.Ran.Plus(&t.Ran)
		sum.Stored.Plus(&t.Stored)
		sum.Waiting += t.Waiting
		for i, d := range t.Depots[:min(len(t.Depots), len(sum.Depots))] {
			sum.Depots[i].Appended += d.Appended
			sum.Depots[i].Records += d.Records
		}
		for i := range t.Topologies[:min(len(t.Topologies), len(sum.Topologies))] {
			sum.Topologies[i].Plus(&t.Topologies[i])
		}
	}
	return sum
}
