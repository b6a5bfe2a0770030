package grade

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// DiagnoseSign diagnoses a dataflow variable that was written without its leading *. For example, HashPartition("k1")
// hashes the string "k1" instead of the variable "*k1". The result is true if such a mistake was found.
//
// DiagnoseSign examines the strings in partition keys, writes and ack returns. The string "k1" counts as a mistake if a
// variable "*k1" exists and never had the value "k1". The literals argument lists intentional strings to ignore, such
// as the keys of FixedKeys.
//
// DiagnoseSign also detects the opposite mistake: HashBy("*k") on a depot whose records have the key "k".
func (t *T) DiagnoseSign(literals ...string) bool {
	entries := t.recorded()
	values := map[string][]any{}
	for _, e := range entries {
		if e.Kind == journal.Bind {
			for i, name := range e.Names {
				values[name] = append(values[name], e.Vals[i])
			}
		}
	}
	for _, e := range entries {
		var used []any
		switch e.Kind {
		case journal.Hop:
			used = []any{e.Key}
		case journal.Write:
			used = append(append(used, e.Path...), e.New)
		case journal.AckReturn:
			used = []any{e.New}
		}
		for _, u := range used {
			for _, text := range stringsIn(u) {
				vs, bound := values["*"+text]
				if !bound || slices.Contains(literals, text) || slices.Contains(vs, any(text)) {
					continue
				}
				if storesUnder(e, text, vs) {
					continue
				}
				t.DiagnoseAt(e.At, e.ID, "no-sign", "%q is a literal string here; did you mean %q? A literal string is the same "+
					"for every record. A variable name starts with *.", text, "*"+text)
				return true
			}
		}
	}
	return t.diagnoseHashBy(entries)
}

// storesUnder reports whether an entry stores one of the values in a field of that name, as M{"n": "*n"} does.
func storesUnder(e *journal.Entry, name string, values []any) bool {
	stored := Field(e.New, name)
	if n := len(e.Path); n > 1 && e.Path[n-1] == name {
		stored = e.New
	}
	return stored != nil && slices.ContainsFunc(values, equalTo(stored))
}

// diagnoseHashBy reports whether the learner passed HashBy a variable ("*k") instead of a field name ("k"). If so, it
// records a diagnosis.
func (t *T) diagnoseHashBy(entries []*journal.Entry) bool {
	for _, e := range entries {
		if e.Kind != journal.Append {
			continue
		}
		key := hashByKey(e)
		if name := keyWithoutSigil(e.New, key); name != "" {
			t.DiagnoseAt("", e.ID, "sign-in-key", "All records in %s go to task %d. HashBy(%q) looks for a field that none of "+
				"the records has, so it always hashes nil. Did you mean HashBy(%q)? HashBy takes a field name, and only "+
				"dataflow variables have a prefix such as *.", e.Object, e.Task, key, name)
			return true
		}
	}
	return false
}

// keyWithoutSigil detects a field name that was written with a variable's prefix. For example, if key is "*k" and the
// record has the field "k" but not "*k", the result is "k". Otherwise the result is "".
func keyWithoutSigil(record any, key string) string {
	if name := strings.TrimLeft(key, "*$"); name != key && Field(record, name) != nil && Field(record, key) == nil {
		return name
	}
	return ""
}

// stringsIn returns the strings in a value, except for those in records.
func stringsIn(v any) (texts []string) {
	switch v := v.(type) {
	case string:
		return []string{v}
	case *value.List, *value.Set, *value.Map:
		for child := range value.Children(v) {
			texts = append(texts, stringsIn(child)...)
		}
	}
	return texts
}
