package grading

import (
	"iter"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Kind identifies what an Event reports.
type Kind int

// The kinds of events.
const (
	Saved          Kind = iota // the learner saved a file of the exercise's package
	Replaced                   // Session.Replace has changed the files
	ClusterChanged             // the cluster of the exercise has changed
	Started                    // a grading has started, and has canceled the previous one
	Searching                  // State.Search has changed
	Verdict                    // State.Result has changed, and is stored
	Cost                       // the measurement of a passed answer has ended
	Carried                    // a passed app was merged into the later exercises
	Incomplete                 // the graded app lacks code, which Note names; it follows the verdict, and is not repeated
)

// Cause is the reason for a grading.
type Cause int

// The causes of a grading.
const (
	ByLoad    Cause = iota // Session.Load or Session.Replace
	ByCheck                // Session.Check
	BySave                 // the learner saved a file
	BySeed                 // a pass of the preceding exercise replaced the start files of the open exercise
	ByCluster              // the cluster has changed, or may have
)

// State describes the grading of one exercise.
type State struct {
	Seq     int   // increases with each grading
	Files   Files // the newest version that was read
	Cause   Cause
	Grading bool
	Search  string // the grader's latest progress report

	Result    Result // of the last grading that finished
	Measuring bool
	Cost      *cost.Report // of Result, or nil
	// Comparison accompanies the Cost of a brief that has passed.
	Comparison *exercises.Comparison
}

// Event reports a change. It carries the exercise's whole state after the change, so a front end only has to keep the
// State of the latest event.
type Event struct {
	Kind     Kind
	Exercise *exercises.Exercise
	State
	// Same is set in a Saved event if the session had already read this version, so that no grading follows. It is set in
	// a Verdict event if the status and the checks equal those of the previous verdict.
	Same bool
	// Progress is the folder's progress after a Verdict, Replaced or Carried event of an interactive session, or else nil.
	Progress *Progress
	Note     string // in a Replaced event, the text that the change returned; in a Carried event, any error
}

// Redundant reports whether the event is a verdict that nobody asked for and that says nothing new.
func (ev Event) Redundant() bool { return ev.Kind == Verdict && ev.Same && ev.Cause == ByCluster }

// Ready returns a channel that receives a value when Take may have events. A session has one consumer.
func (s *Session) Ready() <-chan struct{} { return s.ready }

// Take returns the pending events in order. It does not block.
func (s *Session) Take() []Event {
	events, _ := s.take()
	return events
}

// Settle yields events until all requests, gradings and measurements have finished.
func (s *Session) Settle() iter.Seq[Event] {
	return func(yield func(Event) bool) {
		for {
			events, busy := s.take()
			for _, ev := range events {
				if !yield(ev) {
					return
				}
			}
			if len(events) == 0 && !busy {
				return
			} else if len(events) == 0 {
				<-s.ready
			}
		}
	}
}

func (s *Session) take() (events []Event, busy bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	events, s.events = s.events, nil
	return events, s.busy > 0
}

// emit queues an event with the state of a. A progress report replaces one that is still queued. s.mu must be held.
func (s *Session) emit(a *attempt, ev Event) {
	ev.Exercise, ev.State = a.exercise, a.State
	if ev.Kind == Searching {
		s.events = slices.DeleteFunc(s.events, func(old Event) bool {
			return old.Kind == Searching && old.Exercise == ev.Exercise
		})
	}
	s.events = append(s.events, ev)
	s.signal()
}

func (s *Session) signal() {
	select {
	case s.ready <- struct{}{}:
	default:
	}
}
