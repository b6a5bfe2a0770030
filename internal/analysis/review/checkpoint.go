package review

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// checkpoint is the stored data after some calls. Most replays differ only in their last calls, and start from one.
type checkpoint struct {
	batches [][]byte
	ids     map[generatedValue]any
	history []*outcome
	err     error
}

// maxCheckpointBytes limits the memory of the cached checkpoints.
const maxCheckpointBytes = 32 << 20

func checkpointKey(calls []*call) string {
	var key []byte
	for _, c := range calls {
		key = fmt.Appendln(key, c.id, c.copy, c.millis)
	}
	return string(key)
}

// reach brings a new replay to the state after the given calls. Hops and writes are numbered from there on.
func (p *replay) reach(calls []*call) {
	if p.r.batching() {
		p.doInBatches(calls)
	} else if p.traced || p.reruns || p.r.checkpoints == nil {
		p.do(calls...)
	} else {
		p.restore(p.r.checkpointAfter(calls), calls)
	}
	if p.checked && p.err == nil {
		p.world(calls[len(calls)-1].millis).remember()
	}
	if p.plan != nil {
		p.sim.Plan = p.plan
	}
}

func (r *reviewer) checkpointAfter(calls []*call) *checkpoint {
	key := checkpointKey(calls)
	if r.checkpoints[key] != nil {
		return r.checkpoints[key]
	}
	c := &checkpoint{}
	p := r.run(scenario{saveTo: c, play: func(p *replay) {
		n := len(calls) - 1
		for ; n > 0; n-- {
			if earlier := r.checkpoints[checkpointKey(calls[:n])]; earlier != nil {
				p.restore(earlier, calls[:n])
				break
			}
		}
		p.do(calls[n:]...)
	}})
	c.ids, c.history, c.err = p.ids, p.history, p.err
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

func (p *replay) restore(c *checkpoint, calls []*call) {
	b := p.store.NewBatch()
	defer b.Close()
	for _, writes := range c.batches {
		p.err = cmp.Or(p.err, b.Add(writes))
	}
	p.err = cmp.Or(p.err, c.err, p.store.Apply(b))
	p.history = slices.Clone(c.history)
	p.ids, p.restarts = maps.Clone(c.ids), uint64(len(calls))
	for _, c := range calls {
		p.deployed(c)
	}
	p.restart()
}

// batching reports whether replays hurry through the calls before a fault, because they are many and have no
// checkpoint.
func (r *reviewer) batching() bool {
	return r.checkpoints == nil && len(filter(r.trace, (*call).isOriginal)) > maxRepeated
}

// doInBatches replays calls, with one microbatch for each series of records of the same shape.
func (p *replay) doInBatches(calls []*call) {
	for len(calls) > 0 && p.err == nil {
		n := 1
		for n < len(calls) && calls[0].isAppend() && calls[n].shape() == calls[0].shape() {
			n++
		}
		if n < 3 {
			p.do(calls[:n]...)
		} else {
			p.pause(true)
			p.do(calls[:n]...)
			p.pause(false)
			p.settle()
		}
		calls = calls[n:]
	}
}

func (p *replay) pause(on bool) {
	for _, c := range p.launched {
		for _, mb := range c.def.Microbatches {
			p.err = cmp.Or(p.err, p.cluster.PauseMicrobatch(p.r.ctx, c.module, mb.Name, on))
		}
	}
}
