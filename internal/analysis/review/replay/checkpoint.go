package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// checkpoint is the stored data after some calls. Most replays differ only in their last calls, and start from one.
type checkpoint struct {
	batches [][]byte
	ids     map[GeneratedValue]any
	history []*Outcome
	err     error
}

// maxCheckpointBytes limits the memory of the cached checkpoints.
const maxCheckpointBytes = 32 << 20

func checkpointKey(calls []*Call) string {
	var key []byte
	for _, c := range calls {
		key = fmt.Appendln(key, c.ID, c.Copy, c.Millis)
	}
	return string(key)
}

// Reach brings a new replay to the state after the given calls. Hops and writes are numbered from there on.
func (p *Replay) Reach(calls []*Call) {
	if p.r.Batching() {
		p.doInBatches(calls)
	} else if p.Traced || p.Reruns || p.r.checkpoints == nil {
		p.Do(calls...)
	} else {
		p.restore(p.r.checkpointAfter(calls), calls)
	}
	if p.Reached != nil && p.Err == nil {
		p.Reached(p, calls[len(calls)-1].Millis)
	}
	if p.Plan != nil {
		p.Sim.Plan = p.Plan
	}
}

func (r *Runner) checkpointAfter(calls []*Call) *checkpoint {
	key := checkpointKey(calls)
	if r.checkpoints[key] != nil {
		return r.checkpoints[key]
	}
	c := &checkpoint{}
	p := r.Run(Scenario{saveTo: c, Play: func(p *Replay) {
		n := len(calls) - 1
		for ; n > 0; n-- {
			if earlier := r.checkpoints[checkpointKey(calls[:n])]; earlier != nil {
				p.restore(earlier, calls[:n])
				break
			}
		}
		p.Do(calls[n:]...)
	}})
	c.ids, c.history, c.err = p.IDs, p.History, p.Err
	for _, b := range c.batches {
		r.checkpointBytes += len(b)
	}
	if r.checkpointBytes > maxCheckpointBytes {
		clear(r.checkpoints)
		r.checkpointBytes = 0
	}
	r.checkpoints[key] = c
	return c
}

func (p *Replay) restore(c *checkpoint, calls []*Call) {
	b := p.store.NewBatch()
	defer b.Close()
	for _, writes := range c.batches {
		p.Err = cmp.Or(p.Err, b.Add(writes))
	}
	p.Err = cmp.Or(p.Err, c.err, p.store.Apply(b))
	p.History = slices.Clone(c.history)
	p.IDs, p.restarts = maps.Clone(c.ids), uint64(len(calls))
	for _, c := range calls {
		p.deployed(c)
	}
	p.Restart()
}

// Batching reports whether replays hurry through the calls before a fault, because they are many and have no
// checkpoint.
func (r *Runner) Batching() bool {
	return r.checkpoints == nil && len(lists.Filter(r.Trace, (*Call).IsOriginal)) > maxRepeated
}

// doInBatches replays calls, with one microbatch for each series of records of the same shape.
func (p *Replay) doInBatches(calls []*Call) {
	for len(calls) > 0 && p.Err == nil {
		n := 1
		for n < len(calls) && calls[0].IsAppend() && calls[n].Shape() == calls[0].Shape() {
			n++
		}
		if n < 3 {
			p.Do(calls[:n]...)
		} else {
			p.Pause(true)
			p.Do(calls[:n]...)
			p.Pause(false)
			p.Settle()
		}
		calls = calls[n:]
	}
}

// Pause pauses or resumes all microbatch topologies.
func (p *Replay) Pause(on bool) {
	for _, c := range p.Launched {
		for _, mb := range c.Def.Microbatches {
			p.Err = cmp.Or(p.Err, p.Cluster.PauseMicrobatch(p.r.Ctx, c.Module, mb.Name, on))
		}
	}
}
