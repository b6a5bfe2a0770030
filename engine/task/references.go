package task

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// copyWithReferences handles the messages that CopyMessage cannot copy by encoding: those that hold a value.Reference.
// A task sends such messages only to itself. The result is a shallow copy of m, or nil if m holds no Reference.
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
