package interp

import (
	"cmp"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// defs indexes a REPL session's declarations by the names that they declare and use. The index lets each REPL input be
// compiled with only the declarations that it needs. Compile time therefore does not grow with the session.
type defs struct {
	list  []*def // sorted by sequence number
	by    map[string]*def
	uses  map[int][]string // sequence number → the names that the declaration uses
	users map[string][]int // name → sequence numbers of the declarations that use it; may be stale
	types map[int]*def     // the type and method declarations
	// varsByType maps a type's source text to the variable declarations of that type, as sequence numbers. Entries may
	// be stale. A type is included only if it is built from a type T that the session declares, such as T or []T.
	varsByType map[string][]int

	// changed holds the declarations that were added, replaced or removed since the last call of Changes. The key is
	// the sequence number. A nil value marks a removal.
	changed     map[int]*def
	replacesAll bool // whether defs.changed is a full snapshot rather than a delta
}

func newDefs(list []*def) *defs {
	ds := &defs{
		by: map[string]*def{}, uses: map[int][]string{}, users: map[string][]int{}, types: map[int]*def{},
		varsByType: map[string][]int{}, changed: map[int]*def{}, replacesAll: true,
	}
	for _, d := range list {
		ds.put(d)
	}
	return ds
}

// find searches ds.list for the declaration with sequence number n. If there is none, i is the insertion point.
func (ds *defs) find(n int) (i int, found bool) {
	return slices.BinarySearchFunc(ds.list, n, func(d *def, n int) int { return cmp.Compare(d.n, n) })
}

// put adds a declaration, replacing any with the same number.
func (ds *defs) put(d *def) {
	ds.drop(d.n)
	i, _ := ds.find(d.n)
	ds.list = slices.Insert(ds.list, i, d)
	ds.changed[d.n] = d
	isType := d.first == token.TYPE
	for _, n := range d.names {
		if n.name != "_" {
			ds.by[n.name] = d
		}
		isType = isType || strings.Contains(n.name, ".")
	}
	if isType {
		ds.types[d.n] = d
	}
	ds.uses[d.n] = d.usedNames()
	own := false
	for _, name := range ds.uses[d.n] {
		ds.users[name] = append(ds.users[name], d.n)
		own = own || ds.by[name] != nil && ds.by[name].first == token.TYPE
	}
	for _, t := range d.types {
		if own && t != "" {
			ds.varsByType[t] = append(ds.varsByType[t], d.n)
		}
	}
}

// drop removes the declaration with sequence number n.
func (ds *defs) drop(n int) {
	i, found := ds.find(n)
	if !found {
		return
	}
	d := ds.list[i]
	for _, declared := range d.names {
		if ds.by[declared.name] == d {
			delete(ds.by, declared.name)
		}
	}
	delete(ds.types, n)
	delete(ds.uses, n)
	ds.list = slices.Delete(ds.list, i, i+1)
	ds.changed[n] = nil
}

// usedNames returns the identifiers in d's source, except those that d declares.
func (d *def) usedNames() (out []string) {
	text, _ := d.source(nil)
	ws, _ := tokenize(text)
	for _, w := range ws {
		if w.tok == token.IDENT && !d.has(w.lit) {
			out = append(out, w.lit)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// dependents returns the declarations that depend on any of the names, directly or indirectly.
func (ds *defs) dependents(names []declaredName) (out []*def) {
	var look []string
	also := func(names []declaredName) {
		// Split a method name, "Type.Method", into its two parts. A declaration that mentions either part counts as a
		// dependent.
		for _, n := range names {
			look = append(look, strings.Split(n.name, ".")...)
		}
	}
	also(names)
	looked, found := map[string]bool{"_": true}, map[int]bool{}
	for len(look) > 0 {
		name := look[0]
		if look = look[1:]; looked[name] {
			continue
		}
		looked[name] = true
		ds.users[name] = slices.DeleteFunc(ds.users[name], func(n int) bool {
			_, still := slices.BinarySearch(ds.uses[n], name)
			return !still
		})
		for _, n := range ds.users[name] {
			if i, _ := ds.find(n); !found[n] {
				found[n], out = true, append(out, ds.list[i])
				also(ds.list[i].names)
			}
		}
	}
	return out
}

// dependencies returns the declarations in ds that are needed, directly or indirectly, to compile the two given lists.
// The first list holds new declarations. The second holds declarations that are already in ds.
//
// The result includes every type declaration, because an interface can hold a value of any type.
func (ds *defs) dependencies(news, olds []*def) []*def {
	in := map[int]*def{}
	var look []*def
	add := func(d *def) {
		if in[d.n] == nil {
			in[d.n], look = d, append(look, d)
		}
	}
	for _, d := range olds {
		add(d)
	}
	for _, d := range ds.types {
		add(d)
	}
	for t := range ds.varsByType {
		if d := ds.varOfType(t); d != nil {
			add(d)
		}
	}
	mentions := func(names []string) {
		for _, name := range names {
			if d := ds.by[name]; d != nil {
				add(d)
			}
		}
	}
	for _, d := range news {
		mentions(d.usedNames())
	}
	for ; len(look) > 0; look = look[1:] {
		mentions(ds.uses[look[0].n])
	}
	return slices.SortedFunc(maps.Values(in), func(a, b *def) int { return cmp.Compare(a.n, b.n) })
}

// varOfType returns the declaration of some session variable of type t, or nil if the session has no such variable.
func (ds *defs) varOfType(t string) *def {
	ns := ds.varsByType[t]
	for ; len(ns) > 0; ns = ns[:len(ns)-1] {
		if i, found := ds.find(ns[len(ns)-1]); found {
			for _, has := range ds.list[i].types {
				if has == t {
					ds.varsByType[t] = ns
					return ds.list[i]
				}
			}
		}
	}
	delete(ds.varsByType, t)
	return nil
}

// undeclare removes the names from their current declarations, so that they can be redeclared.
func (s *Session) undeclare(names []declaredName) {
	for _, n := range names {
		d := s.defs.by[n.name]
		if d == nil || n.name == "_" {
			continue
		}
		s.defs.drop(d.n)
		for _, left := range withoutNames([]*def{d}, names) {
			s.defs.put(left)
		}
		s.forget(d, names)
	}
}

// remove deletes declarations and releases their variables.
func (s *Session) remove(ds map[*def]string) {
	for d := range ds {
		s.defs.drop(d.n)
		s.forget(d, d.names)
	}
}

// forget releases the values of the named variables.
func (s *Session) forget(d *def, names []declaredName) {
	for _, n := range names {
		s.kept.Forget(d.id + "." + n.name)
	}
}
