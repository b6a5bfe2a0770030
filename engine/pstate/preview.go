package pstate

import (
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Preview holds the first elements of a partition, for display.
type Preview struct {
	Elems []PreviewElem
	// More is true if the partition has further elements.
	More bool
}

// PreviewElem is one element of a Preview. If the PState is a single value, the element has no Key.
type PreviewElem struct {
	Key, Value any
	// Cut is true if the element is truncated. value.Shortened marks the incomplete parts.
	Cut bool
}

// Preview returns up to maxElems elements from the start of the partition's committed data. Each is truncated to about
// maxBytes of printed text. The cost does not depend on the partition's size.
func (p *Partition) Preview(maxElems, maxBytes int) (g Preview, err error) {
	root, err := p.root(Committed)
	if err != nil {
		return g, err
	}
	top, stored := root.(path.Struct)
	if !stored {
		if root != nil {
			left := maxBytes
			g.Elems = []PreviewElem{{Value: value.Beginning(root, &left), Cut: left <= 0}}
		}
		return g, nil
	}
	err = top.Scan(path.Bounds{}, false, func(k, v any) (bool, error) {
		if len(g.Elems) >= maxElems {
			g.More = true
			return false, nil
		}
		left := maxBytes
		e := PreviewElem{Key: value.Beginning(k, &left)}
		var err error
		e.Value, err = path.Beginning(v, &left)
		e.Cut = left <= 0
		g.Elems = append(g.Elems, e)
		return true, err
	})
	return g, err
}

// TracksLen implements path.Tracker.
func (c *coll) TracksLen() bool { return c.tracked() }

// TracksLen implements path.Tracker. Len is always cheap here, because the schema limits the number of fields.
func (*fields) TracksLen() bool { return true }

// TracksLen implements path.Tracker.
func (u *unmoved) TracksLen() bool {
	t, ok := u.now.(path.Tracker)
	return u.now == nil || ok && t.TracksLen()
}
