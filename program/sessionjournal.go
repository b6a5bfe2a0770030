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

	mu          sync.Mutex
	name        string        // the name of the REPL input that the journal records
	latestInput string        // the name of the current or most recent REPL input
	before      *journal.Fold // the state before the recorded REPL input
	last        int64         // the ID of the last journal entry before the REPL input
	entries     []*journal.Entry
	room        journal.Room
	// These fields are set once the journal exceeds its size limit. Further entries are not stored. They are only
	// applied to finalState, and counted in omitted.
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

// begin records that an input has started.
func (s *sessionJournal) begin(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.latestInput = name
}

// add records an entry.
func (s *sessionJournal) add(e *journal.Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.name != s.latestInput && e.Kind != journal.Select {
		s.settle()
		s.name, s.last, s.room = s.latestInput, e.ID-1, journal.Room{}
	}
	if s.finalState == nil {
		if len(s.entries) < journal.DefaultLimit && s.room.Fit(e) == e {
			s.entries = append(s.entries, e)
			return
		}
		s.finalState = s.state()
	}
	s.finalState.Apply(e)
	s.omitted++
	if s.omitted%journal.DefaultLimit == 0 {
		trimRecords(s.finalState)
	}
}

// state() returns a new Fold with all journal entries so far applied.
func (s *sessionJournal) state() *journal.Fold {
	f := journal.NewFold()
	for _, e := range append(s.before.Entries(keptRecords), s.entries...) {
		f.Apply(e)
	}
	return f
}

// settle prepares for a new recording. It applies the recorded entries to s.before, and then discards them.
func (s *sessionJournal) settle() {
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

// journalHeader is the header that precedes the entries sent to the parent.
type journalHeader struct {
	Name            string
	Before, Entries int
	More            int
}

// send sends the journal to the parent process. It renumbers the entries, so that the recorded REPL input starts at ID
// 1. Entries from earlier inputs get negative IDs.
func (s *sessionJournal) send(l *sandbox.Link) error {
	s.mu.Lock()
	head := journalHeader{Name: s.name, Entries: len(s.entries), More: s.omitted}
	es := s.entries[:len(s.entries):len(s.entries)]
	last := s.last
	var before []*journal.Entry
	if len(es) > 0 {
		before = s.before.Entries(keptRecords)
	}
	s.mu.Unlock()
	head.Before = len(before)
	if err := sendAs(l, frameStory, head); err != nil {
		return err
	}
	shifted := make([]*journal.Entry, 0, len(es)+len(before))
	// Send the recorded entries first, and then the entries that describe the earlier state. If the journal reaches its
	// size limit, the recorded entries thus have priority.
	for _, e := range append(es, before...) {
		other := *e
		for _, id := range []*int64{&other.ID, &other.Event, &other.Cause} {
			if *id > last {
				*id -= last
			} else if *id != 0 {
				*id -= last + 1
			}
		}
		shifted = append(shifted, &other)
	}
	return sendEntries(l, shifted)
}
