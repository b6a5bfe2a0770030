package replay

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// moduleCache holds the built and compiled modules, for the replays that use the task counts of the baseline.
type moduleCache struct {
	modules  map[*engine.Module]*engine.Module
	programs engine.ProgramCache
	active   *Replay
}

// cached reports whether the replay shares its modules with others. A traced replay, which confirms a finding,
// does not.
func (p *Replay) cached() bool {
	return p.r.cache != nil && !p.Traced && p.Tasks == 0 && p.FirstTasks == 0 && p.Variant == 0
}

// TryCache shares the modules among replays, if two replays with the same modules give the results of the baseline.
func (r *Runner) TryCache() {
	if r.Base.Err != nil {
		return
	}
	r.cache = &moduleCache{modules: map[*engine.Module]*engine.Module{}, programs: engine.ProgramCache{}}
	for range 2 {
		got := r.Run(Whole(r.Trace, 0))
		if got.Err != nil || slices.ContainsFunc(got.Outcomes, func(o *Outcome) bool {
			want := r.Base.Of(o.Call)
			return !r.Mask.Equal(o.State, want.State) || o.IsAppend() && !r.Mask.Equal(o.Leaves(), want.Leaves())
		}) {
			r.cache = nil
			return
		}
	}
}

// build runs a module's definition, unless the cache has the result.
func (p *Replay) build(def *engine.Module) *engine.Module {
	cache, active := p.r.cache, func() *Replay { return p }
	if p.cached() {
		if m := cache.modules[def]; m != nil {
			return m
		}
		active = func() *Replay { return cache.active }
	}
	m, err := def.Rebuild()
	if p.Err = cmp.Or(p.Err, err); p.Err != nil {
		return nil
	}
	p.r.Macros.mark(m)
	OffsetCounters(m, p.r.Counters, p.r.IDOffset+1000*p.Variant)
	for i := range m.Depots {
		// Give each record the same random partition in every replay.
		if d := &m.Depots[i]; IsRandom(*d) {
			d.Partition = func(_ any, n int) (int, any, error) { return int(active().seed() % uint64(n)), nil, nil }
		}
	}
	if p.cached() {
		cache.modules[def] = m
	}
	return m
}
