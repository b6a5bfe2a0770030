// Package telemetry is what workers tell of themselves: what their threads have counted, and how their processes are.
// It writes that for Prometheus, and says what has happened between two of these reports.
package telemetry

import (
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Worker is what a worker tells. What is counted begins with its process.
type Worker struct {
	Module   string `json:"module"`
	Instance uint64 `json:"instance"`
	Worker   int    `json:"worker"`
	// Workers and NumTasks are those of the whole module.
	Workers  int `json:"workers"`
	NumTasks int `json:"num_tasks"`
	// Incarnation tells it from the process before. Up is how long it has run.
	Incarnation uint64        `json:"incarnation"`
	Up          time.Duration `json:"up"`
	// Memory is the resident size of the process, and Disk the size of its data, in bytes.
	Memory int64 `json:"memory"`
	Disk   int64 `json:"disk"`
	// MemoryBudget is the worker's memory budget in bytes. Workers of older releases have none, and report 0.
	MemoryBudget int64 `json:"memory_budget,omitempty"`
	// Depots and Topologies name what stands at the same place in a task.Stats.
	Depots     []string     `json:"depots"`
	Topologies []Topology   `json:"topologies"`
	Threads    []task.Stats `json:"threads"`
	// Group is nil at replication factor 1.
	Group *Group `json:"group,omitempty"`
}

// Topology is a topology with its kind: stream, microbatch or query.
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

// Topologies are those of a module, in the order of their numbers.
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

// answers is how long a thread may take to tell what it has counted.
const answers = time.Second

// Of completes what a worker tells with what its part of the module does.
func (w Worker) Of(p engine.Part) Worker {
	w.Module, w.NumTasks = p.Program.Name, p.Program.Tasks
	w.Topologies, w.Depots = Topologies(p.Program), []string{}
	for _, d := range p.Program.Depots {
		w.Depots = append(w.Depots, d.Name)
	}
	w.Threads = p.Stats(answers)
	w.Disk = p.Bytes()
	w.Memory = residentMemory()
	return w
}

// Sum is what all threads of the worker have counted together.
func (w *Worker) Sum() task.Stats {
	sum := task.Stats{
		Depots: make([]task.DepotStats, len(w.Depots)), Topologies: make([]task.TopologyStats, len(w.Topologies)),
	}
	for i := range w.Threads {
		t := &w.Threads[i]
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
