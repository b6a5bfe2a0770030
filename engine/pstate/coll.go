package pstate

import (
	"cmp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// coll is a structure whose elements have rows of their own: the top of a PState, a
// subindexed map, set or list, or a plain map or list that contains a subindexed structure.
type coll struct {
	p    *Partition
	pl   *place
	view View
	key  []byte // the encoded keys that lead to it
	// up is the structure of which it is an element, or part of one; elem is that element's
	// key there. The top has none.
	up   *coll
	elem any
	buf  [32]byte // for a short key
}

var _ path.Struct = (*coll)(nil)

func (c *coll) top() bool     { return c.up == nil }
func (c *coll) tracked() bool { return !c.top() && !c.pl.s.NoSize }

// where returns the keys that lead to it, and the fixed keys between them.
func (c *coll) where() []any {
	if c.top() {
		return nil
	}
	return appendNames(append(c.up.where(), c.elem), c.pl.in)
}

func appendNames(at []any, names []string) []any {
	for _, n := range names {
		at = append(at, n)
	}
	return at
}

// Shape implements path.Struct.
func (c *coll) Shape() path.Shape { return c.pl.shape() }

// rowKey is the key of an element's row.
func (c *coll) rowKey(buf []byte, k any) []byte {
	buf = append(append(buf, inRows, byte(c.pl.node)), c.key...)
	return value.AppendKey(buf, k)
}

// sizeKey is the key of the row that says that the structure exists, and its size.
func (c *coll) sizeKey(buf []byte) []byte {
	return append(append(buf, inSizes, byte(c.pl.node)), c.key...)
}

// size returns the tracked size, and whether the structure exists.
func (c *coll) size() (int64, bool, error) {
	c.p.key = c.sizeKey(c.p.key[:0])
	v, ok, err := rowsOf(c.p).get(c.p.key, c.view)
	n, _ := v.(int64)
	return n, ok, err
}

// Present implements path.Struct.
func (c *coll) Present() (bool, error) {
	if c.top() {
		return true, nil
	}
	_, ok, err := c.size()
	return ok, err
}

// Value implements path.Struct.
func (c *coll) Value() (any, error) { return c.p.valueOf(c, c.pl, c.where()) }

// valueOf returns the structure s at a place as one value, unless it is or contains a subindexed one.
func (p *Partition) valueOf(s path.Struct, pl *place, at []any) (any, error) {
	if ok, err := s.Present(); err != nil || !ok {
		return nil, err
	}
	if pl.s.Subindexed || pl.node == 0 && pl.deep() {
		return nil, p.unreadable(pl, at)
	}
	return path.Gather(s, path.Portable)
}

func (p *Partition) unreadable(pl *place, at []any) error {
	what := "structure that contains subindexed collections"
	if pl.s.Subindexed {
		what = "subindexed " + kindName(pl.s.Kind)
	}
	navigators := "Key, All, MapVals, Submap"
	if pl.s.Kind == SetSchema {
		navigators = "SetElem, All, Subselect(All)"
	}
	return errcode.SubindexedValue.Errorf(
		"a %s cannot be read as one value (%s in %s): navigate into it with %s or a range",
		what, keysString(at), p.name, navigators)
}

func keysString(at []any) string {
	if len(at) == 0 {
		return "at the top level"
	}
	keys := make([]string, len(at))
	for i, k := range at {
		keys[i] = value.Brief(k)
	}
	return "at [" + strings.Join(keys, " ") + "]"
}

func kindName(k SchemaKind) string {
	return [...]string{"value", "map", "set", "list", "map with fixed keys"}[k]
}

// Get implements path.Struct.
func (c *coll) Get(k any) (any, bool, error) {
	q := c.pl.at(k)
	if q == nil {
		return nil, false, nil
	}
	if err := value.CheckKey(k); err != nil {
		return nil, false, err
	}
	c.p.key = c.rowKey(c.p.key[:0], k)
	if q.mig != nil && c.p.mig != nil {
		v, ok, err := rowsOf(c.p).get(c.p.key, c.view)
		converted := false
		if err == nil && v != nil && !q.deep() {
			converted, err = rowsOf(c.p).converted(string(c.p.key), c.view)
		}
		if err == nil {
			v, err = c.elemMoved(q, k, v, c.p.key[2:], converted)
		}
		return v, ok || q.deep(), err
	}
	if q.deep() {
		return c.child(q, k, c.p.key[2:]), true, nil
	}
	return rowsOf(c.p).get(c.p.key, c.view)
}

// child is the structure at an element.
func (c *coll) child(q *place, k any, key []byte) path.Struct {
	if q.indexed() {
		in := &coll{p: c.p, pl: q, view: c.view, up: c, elem: k}
		in.key = append(in.buf[:0], key...)
		return in
	}
	f := &fields{c: c, pl: q, elem: k}
	f.key = append(f.buf[:0], key...)
	return f
}

// Has implements path.Struct.
func (c *coll) Has(k any) (bool, error) {
	if err := value.CheckKey(k); err != nil {
		return false, err
	}
	c.p.key = c.rowKey(c.p.key[:0], k)
	_, ok, err := rowsOf(c.p).get(c.p.key, c.view)
	return ok, err
}

// Put implements path.Struct.
func (c *coll) Put(k, v any) error {
	if done, err := putBack(c, k, v); done || err != nil {
		return err
	}
	q, err := c.check(k, v)
	if err == nil && c.pl.s.Kind == ListSchema {
		err = c.inRange(k)
	}
	if err != nil {
		return err
	}
	c.p.putKey = c.rowKey(c.p.putKey[:0], k)
	key := c.p.putKey
	if err := c.room(k, key); err != nil {
		return err
	}
	if c.p.Observe != nil {
		old, there, err := c.p.previous(c, k)
		if err != nil {
			return err
		}
		c.p.observe(Write{append(c.where(), k), c.was(k, old, there), v, false, c.pl.s.Kind})
	}
	if q.deep() {
		if err := c.p.clearBelow(q, key[2:]); err != nil {
			return err
		}
		c.p.store(c, q, k, key, v)
		return nil
	}
	if c.pl.s.Kind == SetSchema {
		v = nil
	}
	rowsOf(c.p).put(key, v)
	return nil
}

// was is what an observer is told of an element before a write. One of a set has no value but itself.
func (c *coll) was(k, old any, there bool) any {
	if there && c.pl.s.Kind == SetSchema {
		return k
	}
	return old
}

// inRange wants an index of an element of a list, or the one behind the last.
func (c *coll) inRange(k any) error {
	n, err := c.Len()
	if err != nil {
		return err
	}
	if i, ok := k.(int64); !ok || i < 0 || i > int64(n) {
		return errcode.OutOfRange.Errorf("index %s is out of range for a List of length %d", value.Brief(k), n)
	}
	return nil
}

// room prepares for an element at a row's key: where it is there already, so is all around it.
func (c *coll) room(k any, key []byte) error {
	if !c.tracked() {
		return c.ensure()
	}
	if there, err := c.exists(k, key); err != nil || there {
		return err
	}
	if err := c.ensure(); err != nil {
		return err
	}
	return c.resize(key, 1)
}

// shrink counts an element that goes, if it is there.
func (c *coll) shrink(key []byte) error {
	if !c.tracked() {
		return nil
	}
	if _, there, err := rowsOf(c.p).get(key, c.view); err != nil || !there {
		return err
	}
	return c.resize(key, -1)
}

// ensure creates the structure, and all that it is in, unless it exists.
func (c *coll) ensure() error {
	if c.top() {
		return nil
	}
	if _, ok, err := c.size(); err != nil || ok {
		return err
	}
	if err := c.up.ensureElem(c.elem); err != nil {
		return err
	}
	if n := len(c.pl.in); n > 0 {
		if err := c.up.ensurePart(c.elem, c.pl.in[:n-1]); err != nil {
			return err
		}
	}
	rowsOf(c.p).put(c.sizeKey(nil), int64(0))
	return nil
}

// ensureElem creates an element that holds structures, unless it exists.
func (c *coll) ensureElem(k any) error {
	if ok, err := c.Has(k); err != nil || ok {
		return err
	}
	key := c.rowKey(nil, k)
	q, err := c.check(k, nil)
	if err == nil && c.pl.s.Kind == ListSchema {
		err = c.inRange(k)
	}
	if err != nil {
		return err
	}
	if err := c.room(k, key); err != nil {
		return err
	}
	var v any
	if q.s.Kind == FixedSchema {
		v = value.EmptyMap
	}
	rowsOf(c.p).put(key, v)
	return nil
}

// Delete implements path.Struct.
func (c *coll) Delete(k any) error {
	if c.pl.s.Kind == ListSchema {
		return c.deleteIndex(k)
	}
	q := c.pl.at(k)
	if q == nil {
		return nil
	}
	if err := value.CheckKey(k); err != nil {
		return err
	}
	key := c.rowKey(nil, k)
	if c.p.Observe != nil || rowsOf(c.p).meter != nil { // the counts are the same with and without a journal
		old, ok, err := c.p.previous(c, k)
		if err != nil || !ok {
			return err
		}
		if c.p.Observe != nil {
			c.p.observe(Write{append(c.where(), k), c.was(k, old, ok), nil, true, c.pl.s.Kind})
		}
	}
	if err := c.shrink(key); err != nil {
		return err
	}
	rowsOf(c.p).del(key)
	return c.p.clearBelow(q, key[2:])
}

// deleteIndex takes an element out of a list: those behind it move up.
func (c *coll) deleteIndex(k any) error {
	n, err := c.Len()
	if err != nil {
		return err
	}
	i, ok := k.(int64)
	if !ok || i < 0 || i >= int64(n) {
		return nil
	}
	for ; i < int64(n)-1; i++ {
		v, _, err := c.Get(i + 1)
		if err == nil && !c.pl.s.Subindexed { // the structures in a plain list are copied to their new index
			v, err = path.Contents(v)
		}
		if err == nil {
			err = c.Put(i, v)
		}
		if err != nil {
			return err
		}
	}
	key := c.rowKey(nil, i)
	if c.p.Observe != nil {
		old, _, err := c.p.previous(c, i)
		if err != nil {
			return err
		}
		c.p.observe(Write{append(c.where(), i), old, nil, true, ListSchema})
	}
	if err := c.shrink(key); err != nil {
		return err
	}
	rowsOf(c.p).del(key)
	return c.p.clearBelow(c.pl.elem, key[2:])
}

// Len implements path.Struct.
func (c *coll) Len() (int, error) {
	if c.tracked() {
		n, _, err := c.size()
		return int(n), err
	}
	n := 0
	err := c.Scan(path.Bounds{}, false, func(any, any) (bool, error) {
		n++
		return true, nil
	})
	return n, err
}

// Scan implements path.Struct: one seek, then rows in order.
func (c *coll) Scan(b path.Bounds, backward bool, visit func(k, v any) (bool, error)) error {
	if err := cmp.Or(value.CheckKey(b.Lo), value.CheckKey(b.Hi)); err != nil {
		return err
	}
	prefix := append([]byte{inRows, byte(c.pl.node)}, c.key...)
	lo, hi := string(prefix), above(prefix)
	if b.HasLo {
		lo = string(value.AppendKey(prefix[:len(prefix):len(prefix)], b.Lo))
		if b.LoOpen {
			lo += string([]byte{value.KeyAbove})
		}
	}
	if b.HasHi {
		hi = string(value.AppendKey(prefix[:len(prefix):len(prefix)], b.Hi))
		if !b.HiOpen {
			hi += string([]byte{value.KeyAbove})
		}
	}
	if hi != "" && hi <= lo {
		return nil
	}
	marks, err := rowsOf(c.p).scanMarks(lo, hi, backward, c.view)
	if err != nil {
		return err
	}
	if marks != nil {
		defer marks.close()
	}
	return rowsOf(c.p).scan(lo, hi, backward, c.view, func(key string, v any) (bool, error) {
		k, _, err := value.ReadKey([]byte(key[len(prefix):]))
		if err != nil {
			return false, err
		}
		switch q := c.pl.at(k); {
		case q == nil:
		case q.mig != nil && c.p.mig != nil:
			converted, err := marks.converted(key)
			if err == nil {
				v, err = c.elemMoved(q, k, v, []byte(key[2:]), converted)
			}
			if err != nil {
				return false, err
			}
		case q.deep():
			v = c.child(q, k, []byte(key[2:]))
		}
		if c.p.tick != nil {
			if err := c.p.tick(k, v); err != nil {
				return false, err
			}
		}
		return visit(k, v)
	})
}

// Clear implements path.Struct.
func (c *coll) Clear() error {
	if c.p.Observe != nil {
		c.p.observe(Write{Path: c.where(), Old: c, Removed: true, In: MapSchema})
	}
	prefix := append([]byte{inRows, byte(c.pl.node)}, c.key...)
	rowsOf(c.p).clear(string(prefix), above(prefix))
	if err := c.p.clearBelow(c.pl, c.key); err != nil || c.top() {
		return err
	}
	rowsOf(c.p).put(c.sizeKey(nil), int64(0))
	return nil
}
