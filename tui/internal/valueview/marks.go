package valueview

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// Marks is a set of locations within a value, as a tree of keys. A nil *Marks is empty.
type Marks struct {
	here  bool
	keys  []any
	under map[string]*Marks
}

// NewMarks returns the set of the given locations.
func NewMarks(locations [][]any) *Marks {
	root := new(Marks)
	for _, location := range locations {
		m := root
		for _, key := range location {
			id := string(value.AppendKey(nil, key))
			if m.under == nil {
				m.under = map[string]*Marks{}
			}
			if m.under[id] == nil {
				m.under[id], m.keys = new(Marks), append(m.keys, key)
			}
			m = m.under[id]
		}
		m.here = true
	}
	return root
}

// Has reports whether a location is in the set.
func (m *Marks) Has(location []any) bool {
	m = m.at(location)
	return m != nil && m.here
}

// within returns the keys that lead from a location to marks below it.
func (m *Marks) within(location []any) []any {
	if m = m.at(location); m == nil {
		return nil
	}
	return m.keys
}

func (m *Marks) at(location []any) *Marks {
	for i := 0; m != nil && i < len(location); i++ {
		m = m.under[string(value.AppendKey(nil, location[i]))]
	}
	return m
}
