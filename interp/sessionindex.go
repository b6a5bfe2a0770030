package interp

import (
	"cmp"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// defs holds a REPL session's declarations and their dependency graph. The graph keeps long sessions fast, because each
// input is compiled with only the declarations that it needs.
type defs struct {
	list   []*def // sorted by sequence number
	byName map[string]*def
	uses   map[int][]string // sequence number → the names that the declaration uses
	// users is the reverse of the uses map: for each name, it lists the declarations that refer to that name. A listed
	// declaration may since have been removed or replaced.
	users map[string][]int
	types map[int]*def // the type and method declarations, by sequence number
	// varsByType lists the sequence numbers of variable declarations, by type. It covers only types built from the
	// user's own types, such as T or []T. Entries may be stale.
	varsByType map[string][]int

	// changed holds the declarations that were added, replaced or removed since the last call of Changes. The key is
	// the sequence number. A nil value marks a removal.
	changed     map[int]*def
	replacesAll bool // whether defs.changed is a full snapshot rather than a delta
}

func newDefs(list []*def) *defs {
	ds := &defs{
		byName: map[string]*def{}, uses: map[int][]string{}, users: map[string][]int{}, types: map[int]*def{},
		varsByType: map[string][]int{}, changed: map[int]*def{}, replacesAll: true,
	}
	for _, d := range list {
		ds.put(d)
	}
	return ds
}

// find searches ds.list for the declaration with sequence number n. If there is none, i is the insertion point.
func (ds *defs) find(n int) (i int, found bool) {
	return slices.BinarySearchFunc(ds.list, n, func(d *def, n int) int { return cmp.Compare(d.seq, n) })
}

// put adds a declaration, replacing any with the same number.
func (ds *defs) put(d *def) {
	ds.drop(d.seq)
	i, _ := ds.find(d.seq)
	ds.list = slices.Insert(ds.list, i, d)
	ds.changed[d.seq] = d
	isType := d.first == token.TYPE
	for _, n := range d.names {
		if n.name != "_" {
			ds.byName[n.name] = d
		}
		isType = isType || strings.Contains(n.name, ".")
	}
	if isType {
		ds.types[d.seq] = d
	}
	ds.uses[d.seq] = d.usedNames()
	usesSessionType := false
	for _, name := range ds.uses[d.seq] {
		ds.users[name] = append(ds.users[name], d.seq)
		usesSessionType = usesSessionType || ds.byName[name] != nil && ds.byName[name].first == token.TYPE
	}
	for _, t := range d.types {
		if usesSessionType && t != "" {
			ds.varsByType[t] = append(ds.varsByType[t], d.seq)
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
		if ds.byName[declared.name] == d {
			delete(ds.byName, declared.name)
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
		if w.tok == token.IDENT && !d.declares(w.lit) {
			out = append(out, w.lit)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// dependents returns the declarations that depend on any of the names, directly or indirectly.
func (ds *defs) dependents(names []declaredName) (out []*def) {
	var queue []string
	enqueue := func(names []declaredName) {
		// Split a method name, "Type.Method", into its two parts. A declaration that mentions either part counts as a
		// dependent.
		for _, n := range names {
			queue = append(queue, strings.Split(n.name, ".")...)
		}
	}
	enqueue(names)
	visited, found := map[string]bool{"_": true}, map[int]bool{}
	for len(queue) > 0 {
		name := queue[0]
		if queue = queue[1:]; visited[name] {
			continue
		}
		visited[name] = true
		ds.users[name] = slices.DeleteFunc(ds.users[name], func(n int) bool {
			_, still := slices.BinarySearch(ds.uses[n], name)
			return !still
		})
		for _, n := range ds.users[name] {
			if i, _ := ds.find(n); !found[n] {
				found[n], out = true, append(out, ds.list[i])
				enqueue(ds.list[i].names)
			}
		}
	}
	return out
}

// dependencies returns the declarations in existing, plus everything in ds that added or existing needs, directly or
// indirectly.
//
// Type declarations are always included, because an interface can hold a value of any type.
func (ds *defs) dependencies(added, existing []*def) []*def {
	needed := map[int]*def{}
	var queue []*def
	add := func(d *def) {
		if needed[d.seq] == nil {
			needed[d.seq], queue = d, append(queue, d)
		}
	}
	for _, d := range existing {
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
	addNamed := func(names []string) {
		for _, name := range names {
			if d := ds.byName[name]; d != nil {
				add(d)
			}
		}
	}
	for _, d := range added {
		addNamed(d.usedNames())
	}
	for ; len(queue) > 0; queue = queue[1:] {
		addNamed(ds.uses[queue[0].seq])
	}
	return slices.SortedFunc(maps.Values(needed), func(a, b *def) int { return cmp.Compare(a.seq, b.seq) })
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
		d := s.defs.byName[n.name]
		if d == nil || n.name == "_" {
			continue
		}
		s.defs.drop(d.seq)
		for _, left := range withoutNames([]*def{d}, names) {
			s.defs.put(left)
		}
		s.releaseVars(d, names)
	}
}

// remove deletes the declarations ds from the session, and discards the values of their variables.
func (s *Session) remove(ds map[*def]string) {
	for d := range ds {
		s.defs.drop(d.seq)
		s.releaseVars(d, d.names)
	}
}

// releaseVars makes the session forget the values of the named variables, which d declared.
func (s *Session) releaseVars(d *def, names []declaredName) {
	for _, n := range names {
		s.kept.Forget(d.id + "." + n.name)
	}
}
