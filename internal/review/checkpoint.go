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
	if p.traced || p.reruns || p.r.checkpoints == nil {
		p.do(calls...)
	} else {
		p.restore(p.r.checkpointAfter(calls), calls)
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
	c.ids, c.err = p.ids, p.err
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
	p.ids, p.restarts = maps.Clone(c.ids), uint64(len(calls))
	p.launched = slices.DeleteFunc(slices.Clone(calls), func(c *call) bool { return c.kind != launchCall })
	p.restart()
}
