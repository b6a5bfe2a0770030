package browse

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// maxTypedKeys bounds the reads for a pasted text of many words. The rest of such a text counts as one key.
const maxTypedKeys = 32

// keyPunctuation matches a quoted string, a bracket or a separator.
var keyPunctuation = regexp.MustCompile(`"(\\.|[^"\\])*("|$)|` + "`[^`]*`" + `|[(\[{}\]), \t]`)

// split divides the text at those separators that are outside quotes and brackets.
func (q Query) split(separators string) (keys []Query) {
	add := func(text string) {
		if text = strings.TrimSpace(text); text != "" {
			keys = append(keys, Query{Text: text, Names: q.Names})
		}
	}
	depth, start := 0, 0
	for _, at := range keyPunctuation.FindAllStringIndex(q.Text, -1) {
		switch token := q.Text[at[0]:at[1]]; {
		case strings.Contains("([{", token):
			depth++
		case strings.Contains(")]}", token):
			depth = max(0, depth-1)
		case depth == 0 && strings.Contains(separators, token) && len(keys) < maxTypedKeys:
			add(q.Text[start:at[0]])
			start = at[1]
		}
	}
	add(q.Text[start:])
	return keys
}

// SplitKeys divides a typed text into nested keys, starting at a place. The text can be one key ("New York"), or have
// commas ("New York, parks") or spaces ("alice lists") between keys. The first of these forms that names a stored value
// is chosen, or else one that starts with a stored key. If none does, commas have priority over spaces.
func (r *Reader) SplitKeys(ctx context.Context, p Place, q Query) []Query {
	whole, byCommas, bySpaces := []Query{q}, q.split(","), q.split(" \t")
	var byWords []Query // for keys with an unbalanced quote or bracket
	for _, word := range strings.SplitN(q.Text, " ", maxTypedKeys) {
		byWords = append(byWords, Query{Text: word, Names: q.Names})
	}
	forms := slices.CompactFunc([][]Query{whole, byCommas, bySpaces, byWords}, slices.Equal)
	if q.Text == "" || len(forms) == 1 {
		return byCommas
	}
	for _, keys := range forms {
		if r.stores(ctx, p, keys) {
			return keys
		}
	}
	for _, keys := range forms {
		if len(keys) > 1 && r.stores(ctx, p, keys[:1]) && r.mayNest(ctx, p, keys, true) {
			return keys
		}
	}
	if _, err := r.Find(ctx, p, q); err == nil { // a key starts with the text
		return whole
	}
	if len(byCommas) == 1 && len(bySpaces) > 1 {
		// On a cluster, a missing key such as San Jose needs no quotes. A simulation has no schemas.
		o, _ := r.Object(p.Object)
		cannotLookUp := !o.Keyed && p.Task == NoTask
		if r.mayNest(ctx, p, bySpaces, o.Schema == nil || cannotLookUp || strings.ContainsAny(q.Text[:1], `"[`)) {
			return bySpaces
		}
	}
	return byCommas
}

// stores reports whether a value exists under some keys.
func (r *Reader) stores(ctx context.Context, p Place, keys []Query) bool {
	for _, q := range keys {
		m, err := r.Find(ctx, p, q)
		if err != nil || m.IsPrefix {
			return false
		}
		p = p.Of(Element{Key: m.Key, Task: m.Task})
	}
	return true
}

// mayNest reports whether the schema allows the second key within the first. In a map of counts, "New York" can only be
// one key. If the schema also allows the two to be one string, and does not name the second, the result is inDoubt.
func (r *Reader) mayNest(ctx context.Context, p Place, keys []Query, inDoubt bool) bool {
	p, err := r.resolve(ctx, p, keys[:2])
	if err != nil {
		return false
	}
	o, _ := r.Object(p.Object)
	outer, inner := p.Keys[len(p.Keys)-2], p.Keys[len(p.Keys)-1]
	inDoubt = inDoubt || value.KindOf(outer) != value.KindString
	switch s := o.SchemaAt(p.Keys[:len(p.Keys)-1]); {
	case s == nil:
	case s.Kind == pstate.ClassSchema:
		withKeys := []value.Kind{value.KindNone, value.KindMap, value.KindSet, value.KindList, value.KindRecord}
		return inDoubt && slices.Contains(withKeys, s.Class)
	case s.Kind == pstate.ListSchema:
		return inDoubt && value.KindOf(inner) == value.KindLong
	case s.Kind == pstate.FixedSchema:
		return o.SchemaAt(p.Keys) != nil
	}
	return inDoubt
}

// ParsePlace returns the place in a PState that typed keys name, which need not be stored. Its task is NoTask, unless
// the PState is not Keyed and the text starts with a task and a comma.
func (r *Reader) ParsePlace(ctx context.Context, o Object, q Query) (Place, error) {
	p := Place{Object: o.Name, Task: NoTask}
	if task, rest, ok := o.CutTask(q.Text); ok && !o.Keyed && rest != "" {
		p.Task, q.Text = task, rest
	}
	found, err := r.resolve(ctx, p, r.SplitKeys(ctx, p, q))
	p.Keys = found.Keys
	return p, err
}

// CutTask splits a text such as "2, alice", and reports whether it starts with one of the object's tasks.
func (o Object) CutTask(text string) (task int, rest string, ok bool) {
	first, rest, _ := strings.Cut(text, ",")
	task, err := strconv.Atoi(strings.TrimSpace(first))
	return task, strings.TrimSpace(rest), err == nil && 0 <= task && task < o.Partitions
}

// resolve returns the place under some keys, which need not be stored.
func (r *Reader) resolve(ctx context.Context, p Place, keys []Query) (Place, error) {
	for _, q := range keys {
		e, err := r.Key(ctx, p, q)
		if err != nil {
			return p, err
		}
		p = p.Of(e)
	}
	return p, nil
}
