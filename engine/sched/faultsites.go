package sched

import "slices"

// site is a candidate fault: a fault with an exact position that could have been injected into a run.
type site struct {
	Fault
	// trace is a digest of the run's hops and writes, up to and including this site.
	trace uint64
}

// siteLog records the points of a run (sites) at which a Search could inject another fault.
type siteLog struct {
	// kinds lists the kinds of fault for which sites are recorded. It is empty if recording is off.
	kinds  []Fault
	sites  []site
	trace  uint64
	paused int
	// injected[i] records the state of this log (trace and len(sites)) when the fault Plan.happened[i] occurred.
	injected []injection
}

type injection struct {
	trace uint64
	sites int
}

// RecordSites makes the plan record every site at which one of the given faults could be injected. It ignores faults
// that already have a position.
func (p *Plan) RecordSites(faults []Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.log.kinds = slices.DeleteFunc(slices.Clone(faults), func(f Fault) bool { return f.N > 0 })
}

// WithoutSites runs f without recording sites, so a Search places no faults inside f. The hops and writes of f are
// still numbered as usual.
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

// RandomSite returns one of the recorded sites, chosen by the seed, and false if there is none.
func (p *Plan) RandomSite() (Fault, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.log.sites) == 0 {
		return Fault{}, false
	}
	return p.log.sites[p.rng.IntN(len(p.log.sites))].Fault, true
}

// addSites records the faults that could have been injected at the given Chances. Call it after choosing the faults
// that are actually injected there.
//
// For a hop, pass the destination task and one Chance. For a turn, pass one Chance for each task that wrote.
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
		// Record only one site per turn, even if several tasks wrote. The tasks share a thread, so the fault has the
		// same effect whichever task triggers it.
		i := slices.IndexFunc(at, func(c Chance) bool {
			return c.Allows(f.Kind) && (f.Task == AnyTask || f.Task == c.Task)
		})
		if i >= 0 && !slices.ContainsFunc(l.sites[first:], func(s site) bool { return sameEffect(s.Kind, f.Kind) }) {
			l.sites = append(l.sites, site{Fault{Kind: f.Kind, Task: at[i].Task, N: at[i].N}, l.trace})
		}
	}
}

// addReruns records the sites at which the Rerun fault f could follow a turn. If f.Records is 0, each possible record
// count gets its own site, because the count can affect the result. Sites that are already in l.sites[first:] are
// skipped.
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

// sitesAfter returns the sites of this run that follow the given site, or all sites if the argument is nil. The given
// site was recorded by an earlier run. If the two runs differ in their hops or writes up to that site, sitesAfter
// returns false.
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

// Abandoned reports whether a Search has ended the plan's simulations because they took too many turns.
func (p *Plan) Abandoned() bool { return p.maxTurns > 0 && p.turns.Load() > p.maxTurns }

// spend counts a turn against the plan's turn limit, and reports whether the turn may run.
func (p *Plan) spend() bool {
	p.turns.Add(1)
	return !p.Abandoned()
}
