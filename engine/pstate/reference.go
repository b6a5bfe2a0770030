package pstate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// reference is a read-only handle to a collection stored in a PState partition. Every read looks the collection up
// again by its keys. A reference therefore sees later writes, and can outlive the select that created it.
type reference struct {
	p    *Partition
	view View
	keys []any // the keys that lead to the structure
	loc  spot
	// writes is the value of rows.writes when a transform created the reference, or notFresh if a select did.
	writes int
	// replaced is the partition's count of replacements in the data that the reference was read from.
	replaced int
}

const notFresh = -1

var (
	_ path.Struct   = (*reference)(nil)
	_ path.Declared = (*reference)(nil)
	_ path.Handle   = (*reference)(nil)
)

// newReference returns a reference to the structure stored at loc. The keys argument is the path to that structure.
// Reads through the reference use the view v.
func (p *Partition) newReference(v View, keys []any, loc spot) *reference {
	// Use the Committed view as soon as it shows this batch's writes. With the Pending view, a long-lived reference
	// would see a later batch's uncommitted writes.
	if p.shown {
		v = Committed
	}
	writes := notFresh
	if p.doing.nav != nil {
		writes = rowsOf(p).writes
	}
	source := cmp.Or(p.source, p)
	replaced := source.replaced.count
	if rowsOf(p).still {
		replaced = p.replaced.count
	}
	return &reference{source, v, keys, loc, writes, replaced}
}

// subindexed reports whether the structure at this place is subindexed, and therefore cannot be read as a single value.
func (p *place) subindexed() bool {
	return p.s.Subindexed || p.node == 0 && p.s.Kind == MapSchema && p.deep()
}

// Subindexed implements path.Declared.
func (c *coll) Subindexed() bool { return c.pl.subindexed() }

// Subindexed implements path.Declared.
func (u *unmoved) Subindexed() bool { return u.q.subindexed() }

// Subindexed implements path.Declared.
func (r *reference) Subindexed() bool { return r.loc.pl.subindexed() }

// Reference implements path.Declared.
func (c *coll) Reference() value.Reference { return c.p.newReference(c.view, c.where(), c.spot()) }

// Reference implements path.Declared.
func (u *unmoved) Reference() value.Reference { return u.c.p.newReference(u.c.view, u.at, u.spot()) }

// Reference implements path.Declared.
func (r *reference) Reference() value.Reference { return r }

func (r *reference) spot() spot { return r.loc }

// Target implements value.Reference.
func (r *reference) Target() string {
	if len(r.keys) == 0 {
		return "top-level map of " + r.p.name
	}
	return fmt.Sprintf("subindexed %s %s in %s", kindName(r.loc.pl.s.Kind), keysString(r.keys), r.p.name)
}

// String describes where the reference points. It does not read the data there.
func (r *reference) String() string { return "<" + r.Target() + ">" }

// Location implements value.Reference.
func (r *reference) Location() *value.List { return value.NewList(r.p.name).Append(r.keys...) }

// Unreadable implements value.Reference.
func (r *reference) Unreadable() error { return r.p.unreadable(r.loc.pl, r.keys) }

// Fresh implements path.Handle.
func (r *reference) Fresh() bool { return r.writes == rowsOf(r.p).writes }

// CheckCurrent implements path.Handle.
func (r *reference) CheckCurrent() error {
	exists, err := r.Present()
	var why string
	switch {
	case err != nil:
		return err
	case !exists:
		why = "that collection has been deleted"
	case r.p.replaced.after(r.replaced, r.p.def.top, r.keys):
		why = "that collection has been replaced or moved"
	case r.replaced < r.p.replaced.forgotten:
		why = fmt.Sprintf("it is older than the last %d replacements in its partition", keptReplacements)
	default:
		return nil
	}
	return fmt.Errorf("a reference to the %s cannot be written back, because %s: select the value again, or select "+
		"the elements instead of the reference, for example with Subselect(All)", r.Target(), why)
}

// resolve looks up the referenced structure by following r.keys.
func (r *reference) resolve() (path.Struct, error) {
	s := path.Struct(r.p.tops[r.p.as(r.view).index()])
	for _, k := range r.keys {
		v, _, err := s.Get(k)
		if err != nil {
			return nil, err
		}
		var ok bool
		if s, ok = v.(path.Struct); !ok {
			return nil, fmt.Errorf("the %s is being migrated: select it again", r.Target())
		}
	}
	return s, nil
}

// elem returns v, the value read from r at key k. If v is itself a stored collection, elem wraps it in a reference, so
// that it is read-only like r.
func (r *reference) elem(k, v any) any {
	if in, ok := v.(interface{ spot() spot }); ok {
		return &reference{r.p, r.view, append(slices.Clip(r.keys), k), in.spot(), r.writes, r.p.replaced.count}
	}
	return v
}

// Shape implements path.Struct.
func (r *reference) Shape() path.Shape { return r.loc.pl.shape() }

// Is implements path.Struct.
func (r *reference) Is(s path.Struct) bool { return r.loc.holds(s) }

// readThrough looks up the structure that r refers to, and calls read on it.
func readThrough[T any](r *reference, read func(path.Struct) (T, error)) (out T, err error) {
	s, err := r.resolve()
	if err != nil {
		return out, err
	}
	return read(s)
}

// Present implements path.Struct.
func (r *reference) Present() (bool, error) { return readThrough(r, path.Struct.Present) }

// Value implements path.Struct.
func (r *reference) Value() (any, error) { return readThrough(r, path.Struct.Value) }

// Len implements path.Struct.
func (r *reference) Len() (int, error) { return readThrough(r, path.Struct.Len) }

// Has implements path.Struct.
func (r *reference) Has(k any) (bool, error) {
	return readThrough(r, func(s path.Struct) (bool, error) { return s.Has(k) })
}

// Get implements path.Struct.
func (r *reference) Get(k any) (any, bool, error) {
	s, err := r.resolve()
	if err != nil {
		return nil, false, err
	}
	v, ok, err := s.Get(k)
	return r.elem(k, v), ok, err
}

// Scan implements path.Struct.
func (r *reference) Scan(b path.Bounds, backward bool, visit func(k, v any) (bool, error)) error {
	s, err := r.resolve()
	if err != nil {
		return err
	}
	return s.Scan(b, backward, func(k, v any) (bool, error) { return visit(k, r.elem(k, v)) })
}

// TracksLen implements path.Tracker.
func (r *reference) TracksLen() bool { return r.loc.pl.node != 0 && !r.loc.pl.s.NoSize }

// Put implements path.Struct.
func (r *reference) Put(_, _ any) error { return r.readOnly() }

// Delete implements path.Struct.
func (r *reference) Delete(any) error { return r.readOnly() }

// Clear implements path.Struct.
func (r *reference) Clear() error { return r.readOnly() }

func (r *reference) readOnly() error {
	return fmt.Errorf("the structure %s in %s cannot be changed through a reference: use LocalTransform with a path "+
		"from the top of the PState", keysString(r.keys), r.p.name)
}
