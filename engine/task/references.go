package task

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// withReferences returns a copy of an event that resumes on its own task with a value.Reference, and nil for any other
// message. Such an event cannot be encoded, which only the simulation would attempt.
func withReferences(m Message) Message {
	switch m := m.(type) {
	case *Hop:
		if m.Frames.CheckPortable() != nil {
			c := *m
			return &c
		}
	case *Page:
		if m.Frames.CheckPortable() != nil || dataflow.CheckSlots(m.Vals) != nil {
			c := *m
			return &c
		}
	}
	return nil
}
