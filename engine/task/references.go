package task

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// copyWithReferences returns a shallow copy of m if m holds a value.Reference, and nil otherwise. Such a message never
// leaves its task, and cannot be copied by encoding.
func copyWithReferences(m Message) Message {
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
