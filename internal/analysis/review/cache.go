package review

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// moduleCache holds the built and compiled modules, for the replays that use the task counts of the baseline.
type moduleCache struct {
	modules  map[*engine.Module]*engine.Module
	programs engine.ProgramCache
	active   *replay
}

// cached reports whether the replay shares its modules with others. A traced replay, which confirms a finding,
// does not.
func (p *replay) cached() bool {
	return p.r.cache != nil && !p.traced && p.tasks == 0 && p.firstTasks == 0 && p.variant == 0
}

// tryCache shares the modules among replays, if two replays with the same modules give the results of the baseline.
func (r *reviewer) tryCache() {
	if r.base.err != nil {
		return
	}
	r.cache = &moduleCache{modules: map[*engine.Module]*engine.Module{}, programs: engine.ProgramCache{}}
	for range 2 {
		got := r.run(whole(r.trace, 0))
		if got.err != nil || slices.ContainsFunc(got.outcomes, func(o *outcome) bool {
			want := r.base.of(o.call)
			return !r.mask.equal(o.state, want.state) || o.isAppend() && !r.mask.equal(o.leaves(), want.leaves())
		}) {
			r.cache = nil
			return
		}
	}
}

// build runs a module's definition, unless the cache has the result.
func (p *replay) build(def *engine.Module) *engine.Module {
	cache, active := p.r.cache, func() *replay { return p }
	if p.cached() {
		if m := cache.modules[def]; m != nil {
			return m
		}
		active = func() *replay { return cache.active }
	}
	m, err := def.Rebuild()
	if p.err = cmp.Or(p.err, err); p.err != nil {
		return nil
	}
	p.r.macros.mark(m)
	offsetCounters(m, p.r.counters, p.r.idOffset+1000*p.variant)
	for i := range m.Depots {
		// Give each record the same random partition in every replay.
		if d := &m.Depots[i]; isRandom(*d) {
			d.Partition = func(_ any, n int) (int, any, error) { return int(active().seed() % uint64(n)), nil, nil }
		}
	}
	if p.cached() {
		cache.modules[def] = m
	}
	return m
}
