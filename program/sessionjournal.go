package program

import (
	"math"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// sessionJournal records the last REPL input for the stepper. It also holds the state before that input.
//
// An input that only reads data does not replace the recording. A user can therefore append a record, look at the
// result, and then step through the append.
type sessionJournal struct {
	rec *journal.Recorder

	mu            sync.Mutex
	recordedInput string        // the name of the REPL input that the journal records
	latestInput   string        // the name of the current or most recent REPL input
	before        *journal.Fold // the state before the recorded REPL input
	baseID        int64         // the ID of the last entry before the recorded input
	entries       []*journal.Entry
	budget        journal.Room
	// finalState and omitted are set only after the journal is full. Further entries are then applied to finalState and
	// counted in omitted, instead of being stored.
	finalState *journal.Fold
	omitted    int
}

// keptRecords is how many records from earlier REPL inputs are kept for each depot partition.
const keptRecords = 1000

func newSessionJournal() *sessionJournal {
	s := &sessionJournal{before: journal.NewFold()}
	s.rec = journal.NewRecorder(math.MaxInt, s.add)
	return s
}

// beginInput records the name of the REPL input that is starting to run.
func (s *sessionJournal) beginInput(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.latestInput = name
}

// add records an entry, starting a new journal for each REPL input. A Select does not start a new journal, so that the
// user can read the result of an append and still step through that append.
func (s *sessionJournal) add(e *journal.Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recordedInput != s.latestInput && e.Kind != journal.Select {
		s.compact()
		s.recordedInput, s.baseID, s.budget = s.latestInput, e.ID-1, journal.Room{}
	}
	if s.finalState == nil {
		if len(s.entries) < journal.DefaultLimit && s.budget.Fit(e) == e {
			s.entries = append(s.entries, e)
			return
		}
		s.finalState = s.currentState()
	}
	s.finalState.Apply(e)
	s.omitted++
	if s.omitted%journal.DefaultLimit == 0 {
		trimRecords(s.finalState)
	}
}

// currentState replays the journal so far, and returns the resulting state.
func (s *sessionJournal) currentState() *journal.Fold {
	f := journal.NewFold()
	for _, e := range append(s.before.Entries(keptRecords), s.entries...) {
		f.Apply(e)
	}
	return f
}

// compact empties the journal for a new recording, and saves the current state in s.before.
func (s *sessionJournal) compact() {
	for _, e := range s.entries {
		s.before.Apply(e)
	}
	if s.finalState != nil {
		s.before = s.finalState
	}
	trimRecords(s.before)
	s.entries, s.finalState, s.omitted = nil, nil, 0
}

// trimRecords discards old depot records that will not be shown.
func trimRecords(f *journal.Fold) {
	for _, m := range f.Modules {
		for _, d := range m.Depots {
			for task, rs := range d.Records {
				if len(rs) > 2*keptRecords {
					d.Forget(task, keptRecords)
				}
			}
		}
	}
}

// journalHeader describes the journal of one REPL input. It is sent to the parent process before the entries.
//   - Name is the name of the input.
//   - Before counts the entries that rebuild the state left by earlier inputs.
//   - Entries counts the input's own entries.
//   - More counts the entries omitted because the journal was full.
type journalHeader struct {
	Name            string
	Before, Entries int
	More            int
}

// send sends the journal of one REPL input to the parent process. The input's own entries are renumbered from 1.
// Entries that describe the state left by earlier inputs get negative IDs.
func (s *sessionJournal) send(l *sandbox.Link) error {
	s.mu.Lock()
	head := journalHeader{Name: s.recordedInput, Entries: len(s.entries), More: s.omitted}
	es := s.entries[:len(s.entries):len(s.entries)]
	baseID := s.baseID
	var before []*journal.Entry
	if len(es) > 0 {
		before = s.before.Entries(keptRecords)
	}
	s.mu.Unlock()
	head.Before = len(before)
	if err := sendAs(l, frameStory, head); err != nil {
		return err
	}
	// Send the input's own entries (es) first, so that they survive if the journal is truncated.
	return sendEntries(l, renumber(append(es, before...), baseID))
}
