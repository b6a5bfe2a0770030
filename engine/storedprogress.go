package engine

import (
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/lineage"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// storedProgress describes how far a module's depots, sources and migrations are. It is sent to other processes with
// the metadata, but each task stores its own part. The maps are keyed by object number, and then by partition.
type storedProgress struct {
	Depots  map[int]map[int]task.Offsets  `json:"depots"`
	Sources map[int]map[int]task.Position `json:"sources"`
	// Committed holds the last committed microbatch of each source's topology.
	Committed map[int]int64 `json:"committed"`
	// Failed holds the objects whose migration has stopped at an error.
	Failed map[int]bool `json:"failed"`
	// Visited counts the rows that each object's migration has visited.
	Visited map[int]int64 `json:"visited,omitempty"`
	// Unconverted holds the objects whose data has not changed since their migration began.
	Unconverted map[int]bool `json:"unconverted"`
}

// known is false until readProgress, and for metadata that v0.6.0 or earlier saved with the conductors or in a backup.
func (p *storedProgress) known() bool { return p.Depots != nil }

// readProgress reads the progress of the partitions in db. Its cost does not depend on the number of rows. It skips
// what it cannot read, because damage must not prevent the update that deletes it, and the tasks report it.
func (n *numbers) readProgress(db *storage.DB) {
	p := storedProgress{
		Depots: map[int]map[int]task.Offsets{}, Sources: map[int]map[int]task.Position{}, Committed: map[int]int64{},
		Failed: map[int]bool{}, Visited: map[int]int64{}, Unconverted: map[int]bool{},
	}
	for name, object := range n.objects {
		if topology, _, isSource := strings.Cut(name, " source *"); isSource {
			microbatch, owner := strings.HasPrefix(name, "microbatch "), n.objects[topology]
			p.Sources[object] = map[int]task.Position{}
			for t := range n.tasks {
				_ = task.ReadPositions(db, task.ProgressKey(n.id, t, owner, object), t, microbatch, p.Sources[object])
			}
			p.Committed[object], _ = task.LastCommitted(db, n.id, owner)
		}
		if strings.HasPrefix(name, "*") {
			p.Depots[object] = map[int]task.Offsets{}
			for t := range n.tasks {
				if start, end, err := depot.Bounds(db, n.id, t, object); err == nil && end > 0 {
					p.Depots[object][t] = task.Offsets{Start: start, End: end}
				}
			}
		}
		if n.types.Before[name] != nil {
			p.Unconverted[object] = !slices.ContainsFunc(upTo(n.tasks), func(t int) bool { return !n.unconverted(db, name, t) })
		}
		for t := 0; t < n.tasks && n.shapes[name].Has("migration"); t++ {
			m, _ := pstate.ReadMoving(db, n.id, t, object, generationOf(n.shapes[name]))
			p.Visited[object] += m.Rows
			if m.Err != "" {
				p.Failed[object] = true
			}
		}
	}
	n.progress = p
}

// merge adds the progress of another worker.
func (p *storedProgress) merge(other storedProgress) {
	for object, partitions := range p.Depots {
		maps.Copy(partitions, other.Depots[object])
	}
	for object, partitions := range p.Sources {
		maps.Copy(partitions, other.Sources[object])
		p.Committed[object] = max(p.Committed[object], other.Committed[object])
	}
	for object := range p.Visited {
		p.Visited[object] += other.Visited[object]
	}
	maps.Copy(p.Failed, other.Failed)
	maps.DeleteFunc(p.Unconverted, func(object int, _ bool) bool { return !other.Unconverted[object] })
}

// Passed implements lineage.Data.
func (p *storedProgress) Passed(source int) lineage.Records {
	passed, committed := lineage.Records{}, lineage.Records{}
	for partition, at := range p.Sources[source] {
		passed[partition] = at.Passed
		if at.Microbatch <= p.Committed[source] {
			committed[partition] = append(committed[partition], at.Assigned)
		}
	}
	return passed.Union(committed)
}
