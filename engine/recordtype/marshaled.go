package recordtype

import (
	"maps"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// marshaled reports a change in the unexported fields that are part of a key inside a row. The keys of rows need no
// check, because value.CheckKey refuses those that have data in such fields.
func (c *Check) marshaled(f Fact, s *shape) *Problem {
	r := f.Record
	now, applies := c.New.Marshaled[r.Name]
	if !applies || f.Role != Key {
		return nil
	}
	was, recorded := c.Old.Marshaled[r.Name]
	p := &Problem{Change: "unexported fields of " + r.Short(), Uncertain: s.old == nil, invisible: true}
	switch hasBinary := r.Index(value.BinaryField) >= 0; {
	case !hasBinary && now > was: // the facts do not show whether the fields were dropped or were zero
		p.Was, p.Want = "stored with keys that lack them", "using them to distinguish keys"
		p.Do = "a key or set element with data in these fields would not match the stored one. The change is harmless " +
			"if they have been zero in those keys. Otherwise, leave them zero in new keys"
	case hasBinary && len(r.Fields) > 1 && (now == 0 && !recorded || now != was && recorded):
		p.Was, p.Want = "stored with keys that include them", "using other fields to distinguish keys"
		p.Do = "new keys or set elements would not match the stored ones. Keep the unexported fields, without the tag " +
			"`rama:\"-\"`"
	default:
		return nil
	}
	return p
}

// ForgetUnchecked removes the entries of Marshaled that another store has not checked its own keys against. other and
// held describe that store. After an upgrade, only the workers without doubtful keys start and record the entries.
func (c *Catalog) ForgetUnchecked(other *Catalog, held Inventory) {
	maps.DeleteFunc(c.Marshaled, func(name string, _ int) bool {
		_, checked := other.Marshaled[name]
		return !checked && held.hasKey(name)
	})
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
