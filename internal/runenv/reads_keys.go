package runenv

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Limits on the search for a misspelled key. A larger map, or a longer key, is data rather than a record's layout.
const (
	maxFields      = 32
	maxFieldLength = 64
	maxLookups     = 200
)

// lookup summarizes the attempts of one statement to find one literal key.
type lookup struct {
	at, key string
	found   bool
	first   any
}

func (r *Reads) lookup(at string, in, key any) {
	name, ok := key.(string)
	if !ok || at == "" || len(name) > maxFieldLength {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.nLookups++; r.nLookups == maxObserved {
		value.OnLookup.Store(nil)
	}
	found := false
	switch in := in.(type) {
	case nil:
		return
	case *value.Map:
		_, found = in.Get(key)
	case *value.List:
	case *value.Record:
		value.Asked(in, at, name) // warns if the record's type has no such key
		return
	default: // a stored structure is checked against its schema
		found = true
	}
	if l := r.lookupOf(at, name); l != nil {
		l.found = l.found || found
	} else if len(r.lookups) < maxLookups && r.nLookups <= maxObserved/2 {
		r.lookups = append(r.lookups, &lookup{at, name, found, in})
	}
}

func (r *Reads) lookupOf(at, key string) *lookup {
	if i := slices.IndexFunc(r.lookups, func(l *lookup) bool { return l.key == key && l.at == at }); i >= 0 {
		return r.lookups[i]
	}
	return nil
}

// explainLookup describes a key that its statement never found. It returns "" if the key may just be optional.
func (r *Reads) explainLookup(l *lookup, failed bool) string {
	if l.found {
		return ""
	}
	m, ok := l.first.(*value.Map)
	if !ok {
		return fmt.Sprintf("this statement looks for the key %q in the list %s, %s", l.key, value.Brief(l.first), listAdvice)
	}
	if m.Len() > maxFields || r.fields[l.key] {
		return ""
	}
	for s := range r.schemas {
		if isOptionalField(s, m, l.key) {
			return ""
		}
	}
	var unread []string
	for k := range m.All() {
		if k, ok := k.(string); ok && len(k) <= maxFieldLength && r.lookupOf(l.at, k) == nil {
			unread = append(unread, k)
		}
	}
	text := fmt.Sprintf("the map %s has no key %q, so the result is nil", value.Brief(m), l.key)
	if like := near.Name(l.key, unread); like != "" {
		return fmt.Sprintf("%s; did you mean %q?", text, like)
	} else if failed && len(unread) > 0 && !r.wasFound(l.key) {
		return fmt.Sprintf("%s; the keys that this statement does not read are %q", text, unread)
	}
	return ""
}

// wasFound reports whether any statement has found a key, which is then probably optional rather than wrong.
func (r *Reads) wasFound(key string) bool {
	return slices.ContainsFunc(r.lookups, func(l *lookup) bool { return l.key == key && l.found })
}

const listAdvice = "but a list has only indexes: first navigate to its elements with All, or to one element with Nth"

// WarnOfMissingKey warns if Go code has looked for a literal key in a map that has only a similar one.
func WarnOfMissingKey(at string, m map[any]any, key string) {
	if _, ok := m[key]; ok || len(m) > maxFields || len(key) > maxFieldLength || !firstAt(at) {
		return
	}
	var keys []string
	for k := range m {
		if k, ok := k.(string); ok && len(k) <= maxFieldLength {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	if like := near.Name(key, keys); like != "" {
		dataflow.Warnf(dataflow.Pos(at), "the map has no key %q, so the result is nil; did you mean %q?", key, like)
	}
}
