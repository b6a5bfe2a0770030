package journal

import (
	"fmt"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Recorder takes entries and numbers them. Its methods may be called from any goroutine, and
// on a nil Recorder, which records nothing.
type Recorder struct {
	mu      sync.Mutex
	entries []*Entry // none where a sink takes them
	n       int
	limit   int
	sink    func(*Entry)
	dropped int64
	at      string // where the latest entry is that has a place, taken or not
	// replicas holds the states to attach to the next entry.
	replicas []ReplicaState

	// Steps says that entries of selects and writes tell which places their paths visited, and that decisions are
	// recorded. It is set before the recorder is used.
	Steps bool
}

// TellsSteps reports whether entries tell what paths visited.
func (r *Recorder) TellsSteps() bool { return r != nil && r.Steps }

// NewRecorder makes a recorder of at most limit entries, 0 meaning DefaultLimit. sink, when
// given, is called for each entry in order, and keeps it or not: the recorder does not.
func NewRecorder(limit int, sink func(*Entry)) *Recorder {
	if limit == 0 {
		limit = DefaultLimit
	}
	return &Recorder{limit: limit, sink: sink}
}

// Add numbers an entry, keeps it and returns its id; 0 when it was not taken. What is no value,
// such as a function, is kept as it prints.
func (r *Recorder) Add(e Entry) int64 {
	if r == nil {
		return 0
	}
	for i, v := range e.Vals {
		e.Vals[i] = value.Recordable(v)
	}
	e.Key = value.Recordable(e.Key)
	for i := 0; i < len(e.Path) && e.Kind != Write; i++ {
		e.Path[i] = value.Recordable(e.Path[i])
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if e.At != "" {
		r.at = e.At
	}
	if r.n >= r.limit {
		r.dropped++
		return 0
	}
	e.Replicas, r.replicas = mergeStates(r.replicas, e.Replicas), nil
	r.n++
	e.ID = int64(r.n)
	if r.sink != nil {
		r.sink(&e)
	} else {
		r.entries = append(r.entries, &e)
	}
	return e.ID
}

// Entries returns what was recorded so far, unless a sink took it. The entries must not be changed.
func (r *Recorder) Entries() []*Entry {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.entries[:len(r.entries):len(r.entries)]
}

// Progress returns how many entries there were, those that were not taken with them, and the place of
// the latest that has one: who looks twice sees whether something happens, and where.
func (r *Recorder) Progress() (n int64, at string) {
	if r == nil {
		return 0, ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return int64(r.n) + r.dropped, r.at
}

// Len returns how many entries there are.
func (r *Recorder) Len() int { return len(r.Entries()) }

// Note says, when entries were dropped, that they were; else "".
func (r *Recorder) Note() string {
	if r == nil {
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.dropped == 0 {
		return ""
	}
	return fmt.Sprintf("The journal holds only the first %d entries; %d more were dropped.", r.limit, r.dropped)
}
