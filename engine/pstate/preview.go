package pstate

import (
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Glimpse is the beginning of a partition, for those who look at it.
type Glimpse struct {
	Elems []Glimpsed
	// More says that there are more elements.
	More bool
}

// Glimpsed is an element of a partition. One of a PState that is a single value has no Key.
type Glimpsed struct {
	Key, Value any
	// Cut says that this is only the beginning of the element; value.Shortened marks the incomplete parts.
	Cut bool
}

// Unmarked reports whether the element may be incomplete without a mark that says so, as it is when a worker of an
// earlier release has shortened it.
func (e Glimpsed) Unmarked() bool {
	return e.Cut && value.Equal(e.Key, value.Unmarked(e.Key)) && value.Equal(e.Value, value.Unmarked(e.Value))
}

// Glimpse returns the first elements of what is committed, so many at most, and of each what has room in so many bytes
// of print. What that costs does not grow with the partition.
func (p *Partition) Glimpse(most, room int) (g Glimpse, err error) {
	root, err := p.root(Committed)
	if err != nil {
		return g, err
	}
	top, stored := root.(path.Struct)
	if !stored {
		if root != nil {
			left := room
			g.Elems = []Glimpsed{{Value: value.Beginning(root, &left), Cut: left <= 0}}
		}
		return g, nil
	}
	err = top.Scan(path.Bounds{}, false, func(k, v any) (bool, error) {
		if len(g.Elems) >= most {
			g.More = true
			return false, nil
		}
		left := room
		e := Glimpsed{Key: value.Beginning(k, &left)}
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

// TracksLen implements path.Tracker: the schema bounds the number of fields.
func (*fields) TracksLen() bool { return true }

// TracksLen implements path.Tracker.
func (u *unmoved) TracksLen() bool {
	t, ok := u.now.(path.Tracker)
	return u.now == nil || ok && t.TracksLen()
}
