package path

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// A Tracker is a Struct that may keep track of its size. If it does, Len does not have to scan the elements.
type Tracker interface {
	// TracksLen reports whether Len takes constant time.
	TracksLen() bool
}

// Beginning truncates v to about *budget bytes of printed text, and subtracts the bytes used from *budget. v may be an
// ordinary value or a stored collection (a Struct).
func Beginning(v any, budget *int) (any, error) {
	s, stored := v.(Struct)
	if !stored {
		return value.Beginning(value.Recordable(v), budget), nil
	}
	*budget--
	if exists, err := s.Present(); err != nil || !exists {
		return nil, err
	}
	e, complete := value.Excerpt{Left: budget}, true
	err := s.Scan(Bounds{}, false, func(k, v any) (more bool, err error) {
		val := func() (part any) {
			part, err = Beginning(v, budget)
			return part
		}
		switch s.Shape() {
		case ShapeSet:
			complete = e.Entry(k, nil)
		case ShapeList:
			complete = e.Element(val)
		default:
			complete = e.Entry(k, val)
		}
		return complete, err
	})
	if err != nil {
		return nil, err
	}
	var part any
	switch s.Shape() {
	case ShapeSet:
		part = e.Set()
	case ShapeList:
		part = e.List()
	default:
		part = e.Map()
	}
	if complete {
		return part, nil
	}
	if t, ok := s.(Tracker); !ok || !t.TracksLen() {
		return value.Shortened(part, value.Uncounted), nil
	}
	n, err := s.Len()
	return value.Shortened(part, n-e.Len()), err
}
