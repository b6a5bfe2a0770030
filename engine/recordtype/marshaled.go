package recordtype

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// marshaled reports a change in the unexported fields that are part of a key inside a row. The keys of rows need no
// check, because value.CheckKey refuses those that have data in such fields.
func (c *Check) marshaled(f Fact, s *shape) *Problem {
	r := f.Record
	if f.Role != Key || s.next == nil {
		return nil
	}
	now, hasMethods := c.New.Marshaled[r.Name]
	was, recorded := c.Old.Marshaled[r.Name]
	if c.Old.unchecked[r.Name] {
		was, recorded = 0, false
	}
	p := &Problem{Change: "key " + r.Short(), OfMarshaled: true, invisible: true}
	// Without a count for the old version, the fields are known to have changed only if none is left.
	changed := recorded && now != was || !recorded && hasMethods && now == 0
	switch hasBinary := r.Index(value.BinaryField) >= 0; {
	case !hasBinary && now > was: // the facts do not show whether the fields were dropped or were zero
		p.Was, p.Want = r.Short()+" without some unexported fields", r.Short()+" with them"
		p.Do = "a key or set element with data in these fields would not match the stored one. The change is harmless " +
			"if they have been zero in those keys. Otherwise, leave them zero in new keys"
	case hasBinary && len(r.Fields) > 1 && changed:
		p.Was, p.Want = r.Short()+" with its unexported fields", r.Short()+" with more or fewer of them"
		p.Do = "new keys or set elements would not match the stored ones. Keep MarshalBinary, and the unexported " +
			"fields with their tags"
	default:
		return nil
	}
	return p
}

// MarshaledChanges returns the sorted names of the types whose entries in Marshaled differ from those of an old
// catalog, which may be nil.
func (c *Catalog) MarshaledChanges(old *Catalog) []string {
	changed := maps.Clone(c.Marshaled)
	for name, was := range old.marshaledOrNil() {
		if now, ok := changed[name]; ok && now == was {
			delete(changed, name)
		} else {
			changed[name] = now
		}
	}
	return slices.Sorted(maps.Keys(changed))
}

// OnlyMarshaled returns a catalog with nothing but the Marshaled of c, which may be nil.
func (c *Catalog) OnlyMarshaled() *Catalog { return &Catalog{Marshaled: c.marshaledOrNil()} }

func (c *Catalog) marshaledOrNil() map[string]int {
	if c == nil {
		return nil
	}
	return c.Marshaled
}

// NoteUnchecked marks the entries of Marshaled that a worker has not yet checked its own keys against. local and held
// describe the worker's store, and local may be nil. After an upgrade, only the workers without doubtful keys start and
// record the entries.
func (c *Catalog) NoteUnchecked(local *Catalog, held Inventory) {
	c.unchecked = map[string]bool{}
	for name := range c.Marshaled {
		_, checked := local.marshaledOrNil()[name]
		c.unchecked[name] = !checked && held.hasKey(name)
	}
}

// hasKey reports whether a record of the named type has been stored in a key inside a row.
func (held Inventory) hasKey(name string) bool {
	for _, facts := range held {
		for f := range facts {
			if f.Role == Key && f.Record.Name == name {
				return true
			}
		}
	}
	return false
}
