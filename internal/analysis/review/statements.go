package review

import (
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

// statements are the invariants and assumptions that Main has stated about a cluster.
type statements struct {
	invariants  []*invariant
	assumptions []*assumption
	// mistakes are the wrong calls of Invariant and Assume.
	mistakes []Gap
	// replicated has the PStates of which every task has a copy, and remembered those that State.Before has read.
	replicated, remembered map[replay.Object]bool
	// sentTypes has the types of record that Sent has been asked for.
	sentTypes map[reflect.Type]bool
	// candidates are inputs from the other checks that seem to break an invariant.
	candidates []candidate
}

type invariant struct {
	// title is the subject of a sentence about the invariant.
	name, title, at string
	check           func(w ramabridge.World) error
	// version is the number of updates before the invariant was stated. It does not apply earlier.
	version int
	// done is set once the invariant has an error. accepted counts its accepted findings.
	done     bool
	accepted int
	// advised is set once it has any finding, and unstable once it has given two results for one input.
	advised, unstable bool
	// readsRecords is set once it has asked what clients sent.
	readsRecords bool
	// evaluated is set once the function has returned. misfit is why it cannot read another version of a module.
	evaluated bool
	misfit    error
}

type assumption struct {
	at    string
	t     reflect.Type
	holds func(record reflect.Value, w ramabridge.World) bool
	// allowed and refused count the decisions about changed records.
	allowed, refused int
}

// Invariant implements ramabridge.Reviewed.
func (r *recorder) Invariant(at, name string, check func(w ramabridge.World) error) {
	r.rec.mu.Lock()
	defer r.rec.mu.Unlock()
	r.invariants = append(r.invariants, &invariant{
		name: name, title: fmt.Sprintf("The invariant %q", name), at: at, check: check, version: r.version,
	})
}

// Assume implements ramabridge.Reviewed.
func (r *recorder) Assume(at string, t reflect.Type, holds func(record reflect.Value, w ramabridge.World) bool) {
	r.rec.mu.Lock()
	defer r.rec.mu.Unlock()
	r.assumptions = append(r.assumptions, &assumption{at: at, t: t, holds: holds})
}

// Misused implements ramabridge.Reviewed.
func (r *recorder) Misused(at, text string) {
	r.rec.mu.Lock()
	defer r.rec.mu.Unlock()
	r.mistakes = append(r.mistakes, Gap{At: at, Text: text})
}

// stated reports whether Main calls Invariant or Assume. Only then can a generated input lead to an error.
func (s *statements) stated() bool { return len(s.invariants)+len(s.assumptions) > 0 }

// open returns the invariants without a finding.
func (s *statements) open() []*invariant {
	return lists.Filter(s.invariants, func(inv *invariant) bool { return !inv.done })
}

// misused reports the first problem with the invariant or assumption at a position.
func (r *reviewer) misused(at, format string, args ...any) {
	if !r.isMisused(at) {
		r.report.Problems = append(r.report.Problems, Gap{At: at, Text: fmt.Sprintf(format, args...)})
	}
}

func (r *reviewer) isMisused(at string) bool {
	return slices.ContainsFunc(r.report.Problems, func(g Gap) bool { return g.At == at })
}

// watchdog abandons a review when an invariant or an assumption does not return. Go cannot stop such a function.
type watchdog struct {
	mu sync.Mutex
	// running names the function that is being called, if any. polls counts the polls since that call began.
	running   Gap
	polls     int
	abandoned bool
}

// set names the running function. If the review has been abandoned, set blocks, so that the report does not change.
func (d *watchdog) set(running Gap) {
	d.mu.Lock()
	d.running, d.polls = running, 0
	abandoned := d.abandoned
	d.mu.Unlock()
	if abandoned {
		select {}
	}
}

// watch runs review, and returns a problem if it was abandoned. It counts polls instead of reading the clock, so
// that a suspended process does not look like a hanging function.
func (d *watchdog) watch(patience time.Duration, review func()) []Gap {
	const polls = 20
	done := make(chan struct{})
	go func() {
		defer close(done)
		review()
	}()
	for {
		select {
		case <-done:
			return nil
		case <-time.After(patience / polls):
		}
		d.mu.Lock()
		d.polls++
		d.abandoned = d.running.Text != "" && d.polls > polls
		running, abandoned := d.running, d.abandoned
		d.mu.Unlock()
		if abandoned {
			return []Gap{{At: running.At, Text: fmt.Sprintf("%s did not return within %v, so the review stopped. "+
				"Look for an endless loop or a blocking call.", running.Text, patience)}}
		}
	}
}
