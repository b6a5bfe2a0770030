package valuejson

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// A structPlan matches the keys of an object with the fields of a struct.
type structPlan struct {
	// slots holds the struct's own fields, followed by those that it promotes from embedded structs.
	slots []slot
	// groups starts with the struct itself. An embedded struct follows the struct that contains it.
	groups []group
	// exact is keyed by the names of the fields, and loose by their value.LooseKey.
	exact, loose spellings
}

type slot struct {
	field
	*reader
}

// A group is a struct whose fields are in slots[from:to]. If it is embedded, it is the value of slots[owner].
type group struct {
	record          *value.RecordType
	from, to, owner int
}

// spellings maps a key to the field with the lowest rank among those that it names.
type spellings map[string]match

type match struct {
	slot, rank  int
	isAmbiguous bool
}

func (s spellings) add(key string, slot, rank int) {
	if old, ok := s[key]; !ok || rank < old.rank {
		s[key] = match{slot: slot, rank: rank}
	} else if rank == old.rank && slot != old.slot {
		s[key] = match{rank: rank, isAmbiguous: true}
	}
}

// label returns the key by which messages refer to the field.
func (f field) label() string { return cmp.Or(f.Tag, f.Key) }

func (t *goType) recordType() *value.RecordType {
	keys := make([]string, len(t.Fields))
	for i, f := range t.Fields {
		keys[i] = f.Key
	}
	return value.RecordTypeOf(t.Name, keys...)
}

// addGroup adds the fields of t, which the structs in outer embed, to a plan. The names that encoding/json matches
// exactly take precedence over record keys, and follow its rules: the least nested field wins, and then a tagged one.
func (ts *Types) addGroup(p *structPlan, t *goType, owner int, outer []*goType) {
	from, depth := len(p.slots), len(outer)
	p.groups = append(p.groups, group{t.recordType(), from, from + len(t.Fields), owner})
	for i, f := range t.Fields {
		p.slots = append(p.slots, slot{f, ts.reader(f.Type)})
		if f.Tag != "" {
			p.exact.add(f.Tag, from+i, 2*depth)
		} else {
			p.exact.add(f.Name, from+i, 2*depth+1)
		}
		p.exact.add(f.Key, from+i, 2*value.MaxDepth+depth)
		key, _, _ := strings.Cut(f.Key, ",") // as in "name,omitempty"
		for _, name := range []string{key, cmp.Or(f.Tag, f.Name)} {
			p.loose.add(string(value.LooseKey(nil, []byte(name))), from+i, depth)
		}
	}
	outer = append(slices.Clip(outer), t)
	for i, f := range t.Fields {
		inner := p.slots[from+i].reader
		if inner.Kind == reflect.Pointer {
			inner = ts.reader(inner.Elem)
		}
		if f.Embedded && inner.Kind == reflect.Struct && inner.unreadable == nil && !slices.Contains(outer, inner.goType) {
			ts.addGroup(p, inner.goType, from+i, outer)
		}
	}
}

// read reads the rest of an object.
func (p *structPlan) read(d *Decoder) (any, error) {
	vals := make([]any, len(p.slots))
	isSet := append(make([]bool, 0, 64), make([]bool, len(p.slots))...) // on the stack, unless the struct is large
	for {
		key, err := d.Next()
		if err != nil {
			return nil, err
		}
		if key.Kind == '}' {
			return p.build(vals, isSet)
		}
		i, err := p.find(key.Text)
		if err != nil {
			return nil, err
		}
		if p.slots[i].Excluded {
			return nil, misfit(`the key %s names the field %s, which is tagged json:"-": remove the key or the tag`,
				value.Brief(string(key.Text)), p.slots[i].field.Name)
		}
		if isSet[i] {
			return nil, misfit("the key %s sets the field %s a second time: remove one of the two keys",
				value.Brief(string(key.Text)), p.slots[i].field.Name)
		}
		if vals[i], err = p.slots[i].readField(d); err != nil {
			return nil, within("."+p.slots[i].label(), err)
		}
		isSet[i] = true
	}
}

func (s *slot) readField(d *Decoder) (any, error) {
	t, err := d.Next()
	if err != nil {
		return nil, err
	}
	if !s.Quoted || t.Kind != '"' || !s.isScalar() {
		return s.read(d, t)
	}
	v, err := Parse(t.Text, s.next)
	if err != nil {
		return nil, misfit(`expected the JSON of the type %s inside the string, because the field's json tag has the option `+
			`"string", but found %s`, s.reader.Name, value.Brief(string(t.Text)))
	}
	return v, nil
}

// isScalar reports whether the option "string" of a json tag applies to the type.
func (r *reader) isScalar() bool {
	if r.Kind == reflect.Pointer {
		r = r.elem
	}
	return r.unreadable == nil && (r.Bits > 0 || r.Kind == reflect.Bool || r.Kind == reflect.String)
}

// build makes the records of the embedded structs that have received keys, and then the struct's own record.
func (p *structPlan) build(vals []any, isSet []bool) (any, error) {
	var record *value.Record
	for _, g := range slices.Backward(p.groups) {
		if g.owner >= 0 && !slices.Contains(isSet[g.from:g.to], true) {
			continue
		}
		for i := g.from; i < g.to; i++ {
			if !isSet[i] {
				vals[i] = p.slots[i].zero
			}
		}
		record = value.NewRecord(g.record, vals[g.from:g.to:g.to]...)
		if g.owner < 0 {
			break
		}
		if isSet[g.owner] {
			return nil, misfit("the object has the key %q, and also keys for the fields of that embedded struct: remove "+
				"one or the other", p.slots[g.owner].label())
		}
		vals[g.owner], isSet[g.owner] = record, true
	}
	return record, nil
}

// find returns the slot that a key names.
func (p *structPlan) find(key []byte) (int, error) {
	m, ok := p.exact[string(key)]
	if !ok {
		m, ok = p.loose[string(value.LooseKey(make([]byte, 0, 64), key))]
	}
	if ok && !m.isAmbiguous {
		return m.slot, nil
	}
	var labels []string
	for _, s := range p.slots {
		if !s.Excluded {
			labels = append(labels, s.label())
		}
	}
	name, all := value.Cut(string(key), value.Quoted), strings.Join(labels, ", ")
	if ok {
		return 0, misfit("the key %q matches several fields; the fields are: %s", name, all)
	}
	if name == RecordKey {
		return 0, misfit(`the key %q names the record's type itself: omit --type, or "type" in a REST request`, name)
	}
	if like := cmp.Or(near.Name(name, labels), near.Name(value.FieldKey(name), labels)); like != "" {
		return 0, misfit("unknown key %q; did you mean %q?", name, like)
	}
	return 0, misfit("unknown key %q: remove it, or add a field to the struct; the fields are: %s", name, all)
}
