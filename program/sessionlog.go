package program

import (
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// Limits on the journal of a simulated session. They bound the work per input, however many inputs came before.
const (
	// maxLiveEntries is the number of entries above which the older half is replaced by the state that it produced.
	maxLiveEntries = 2000
	// maxInputEntries is the number of entries above which only the final state of an input is shown.
	maxInputEntries = 20_000
	// keptLiveRecords is the number of records of each depot partition that such a state includes.
	keptLiveRecords = 100
)

// liveLog is the child's side of a simulated session's journal: the current state, and the entries not yet sent.
type liveLog struct {
	mu       sync.Mutex
	state    *journal.Fold
	unsent   []*journal.Entry
	budget   journal.Room
	overflow bool
}

func newLiveLog() *liveLog { return &liveLog{state: journal.NewFold()} }

func (l *liveLog) add(e *journal.Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.state.Apply(e)
	if l.state.N%maxInputEntries == 0 {
		trimRecords(l.state)
	}
	l.overflow = l.overflow || len(l.unsent) == maxInputEntries || l.budget.Fit(e) != e
	if !l.overflow {
		l.unsent = append(l.unsent, e)
	}
}

// take returns the unsent entries. If there were too many, it returns entries that rebuild the current state instead,
// and the ID of the last entry that the state includes.
func (l *liveLog) take() (entries []*journal.Entry, stateAt int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	entries = l.unsent
	if l.overflow {
		entries, stateAt = l.state.Entries(keptLiveRecords), int64(l.state.N)
	}
	l.unsent, l.budget, l.overflow = nil, journal.Room{}, false
	return entries, stateAt
}

// liveJournal is the parent's side of a simulated session's journal. Its entries are numbered from 1, as in Steps.
type liveJournal struct {
	before, entries []*journal.Entry
	base            int64            // the number of entries that before replaces
	latest          []*journal.Entry // the entries of the last input that had any
}

// add adds the result of liveLog.take.
func (j *liveJournal) add(entries []*journal.Entry, stateAt int64) {
	switch {
	case stateAt > 0:
		*j = liveJournal{before: renumber(entries, stateAt), base: stateAt}
		return
	case len(entries) == 0:
		return
	case len(j.entries) > maxLiveEntries:
		n := len(j.entries) - maxLiveEntries/2
		older := slices.Concat(j.before, j.entries[:n])
		state := journal.At(older, len(older)).Entries(keptLiveRecords)
		*j = liveJournal{renumber(state, int64(n)), renumber(j.entries[n:], int64(n)), j.base + int64(n), nil}
	}
	j.entries, j.latest = append(j.entries, renumber(entries, j.base)...), entries
}

// renumber returns copies of entries in which the ID after base is 1. Earlier IDs become negative; 0 means none.
func renumber(entries []*journal.Entry, base int64) []*journal.Entry {
	shift := func(id int64) int64 {
		switch {
		case id == 0:
			return 0
		case id > 0 && id <= base:
			return id - base - 1
		}
		return id - base
	}
	out := make([]*journal.Entry, len(entries))
	for i, e := range entries {
		clone := *e
		clone.ID, clone.Event, clone.Cause = shift(e.ID), shift(e.Event), shift(e.Cause)
		if e.Kind == journal.Fault { // its values are the IDs of lost hops
			clone.Vals = slices.Clone(e.Vals)
			for k, v := range e.Vals {
				if id, ok := v.(int64); ok {
					clone.Vals[k] = shift(id)
				}
			}
		}
		out[i] = &clone
	}
	return out
}
