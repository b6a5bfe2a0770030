package sched

import "slices"

// site is a candidate fault: a fault with an exact position that could have been injected into a run.
type site struct {
	Fault
	// trace is a hash of all hops and writes from the start of the run up to and including this fault site.
	trace uint64
}

// siteLog records the points of a run (sites) at which a Search could inject another fault.
type siteLog struct {
	// kinds lists the fault kinds whose possible injection points (sites) are recorded. It is empty if recording is
	// off.
	kinds  []Fault
	sites  []site
	trace  uint64
	paused int
	// injected has one entry for each fault in Plan.happened. The entry holds the trace value and the number of sites
	// at the time of that fault.
	injected []injection
}

type injection struct {
	trace uint64
	sites int
}

// RecordSites makes the plan record every point of the run at which one of the given faults could be injected. It
// ignores faults with a fixed position (N > 0).
func (p *Plan) RecordSites(faults []Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.log.kinds = slices.DeleteFunc(slices.Clone(faults), func(f Fault) bool { return f.N > 0 })
}

// WithoutSites runs f without recording fault injection sites, so that a fault search injects nothing inside f. The
// hops and writes of f are still numbered as usual.
func (p *Plan) WithoutSites(f func()) {
	pause := func(n int) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.log.paused += n
	}
	pause(1)
	defer pause(-1)
	f()
}

// RandomSite uses the seed to pick one of the faults that could have been injected in this run. It returns false if
// none was recorded.
func (p *Plan) RandomSite() (Fault, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.log.sites) == 0 {
		return Fault{}, false
	}
	return p.log.sites[p.rng.IntN(len(p.log.sites))].Fault, true
}

// addSites records every fault that is possible at the given injection points. Call it after choosing which faults to
// inject there.
//
// For a hop, pass the destination task and the hop's injection point (a Chance). For a turn, pass one Chance for each
// task that wrote data.
func (p *Plan) addSites(to int, at ...Chance) {
	l := &p.log
	if len(l.kinds) == 0 {
		return
	}
	for _, c := range at {
		for _, n := range [...]int{to, c.Task, c.N} {
			l.trace = (l.trace ^ uint64(n+2)) * 0x100000001b3
		}
	}
	taken := len(l.injected) < len(p.happened)
	for len(l.injected) < len(p.happened) {
		l.injected = append(l.injected, injection{l.trace, len(l.sites)})
	}
	if taken || l.paused > 0 {
		return
	}
	first := len(l.sites)
	for _, f := range l.kinds {
		if f.Kind == Rerun {
			l.addReruns(f, at, first)
			continue
		}
		// Record only one fault site per turn, even if several tasks wrote in that turn. The tasks share a thread, so
		// the fault has the same effect on any of them.
		i := slices.IndexFunc(at, func(c Chance) bool {
			return c.Allows(f.Kind) && (f.Task == AnyTask || f.Task == c.Task)
		})
		if i >= 0 && !slices.ContainsFunc(l.sites[first:], func(s site) bool { return sameEffect(s.Kind, f.Kind) }) {
			l.sites = append(l.sites, site{Fault{Kind: f.Kind, Task: at[i].Task, N: at[i].N}, l.trace})
		}
	}
}

// addReruns records the points at which the Rerun fault f could be injected after a turn. If f.Records is 0, it records
// one site for each possible number of rerun records, because that number can affect the result. It skips sites that
// are already in l.sites[first:].
func (l *siteLog) addReruns(f Fault, at []Chance, first int) {
	for _, c := range at {
		if !c.Allows(Rerun) || f.Task != AnyTask && f.Task != c.Task {
			continue
		}
		from, to := 1, min(c.Records, chosenRecords)
		if f.Records > 0 {
			from, to = f.Records, f.Records
		}
		for n := from; n <= to; n++ {
			if s := (site{Fault{Rerun, c.Task, c.N, n}, l.trace}); !slices.Contains(l.sites[first:], s) {
				l.sites = append(l.sites, s)
			}
		}
	}
}

func sameEffect(a, b FaultKind) bool {
	crashes := func(k FaultKind) bool { return k == Stop || k == CrashLeader }
	return a == b || crashes(a) && crashes(b)
}

// sitesAfter returns this run's fault injection sites that follow last, a site from an earlier run. If last is nil, it
// returns all sites. The second result is false if the two runs differ in their hops or writes up to that site.
func (p *Plan) sitesAfter(last *site) (sites []site, same bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last == nil {
		return p.log.sites, true
	}
	i := slices.Index(p.happened, last.Fault)
	if i < 0 || p.log.injected[i].trace != last.trace {
		return nil, false
	}
	return p.log.sites[p.log.injected[i].sites:], true
}

// Abandoned reports whether the plan's simulations have exceeded the turn limit that the fault search set.
func (p *Plan) Abandoned() bool { return p.maxTurns > 0 && p.turns.Load() > p.maxTurns }

// spend counts a turn against the plan's turn limit, and reports whether the turn may run.
func (p *Plan) spend() bool {
	p.turns.Add(1)
	return !p.Abandoned()
}
