package grade

import (
	"iter"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// DiagnoseSign diagnoses the commonest slip of all, a variable without its sign: HashPartition("k1") hashes the
// text "k1", where "*k1" is meant. It looks through what has happened for a text that equals the name of a
// variable and is none of its values: in what a partitioner hashed, what was written and where, and what was
// returned; then for a depot that hashes a key with a sign. Fields are texts that are meant, such as the keys of
// FixedKeys. It reports whether there is one.
func (t *T) DiagnoseSign(fields ...string) bool {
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
			for text := range texts(u) {
				vs, bound := values["*"+text]
				if !bound || slices.Contains(fields, text) || slices.Contains(vs, any(text)) {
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

// diagnoseHashBy diagnoses the opposite slip: a depot that looks for a key with a sign, where records have it without.
func (t *T) diagnoseHashBy(entries []*journal.Entry) bool {
	for _, e := range entries {
		if e.Kind != journal.Append {
			continue
		}
		key := hashed(e)
		if name := unsigned(e.New, key); name != "" {
			t.DiagnoseAt("", e.ID, "sign-in-key", "All records in %s go to task %d. HashBy(%q) looks for a field that none of "+
				"the records has, so it always hashes nil. Did you mean HashBy(%q)? HashBy takes a field name, and only "+
				"dataflow variables have a prefix such as *.", e.Object, e.Task, key, name)
			return true
		}
	}
	return false
}

// unsigned is the key of a record that another one is, but for its sign; "" when there is none.
func unsigned(record any, key string) string {
	if name := strings.TrimLeft(key, "*$"); name != key && Field(record, name) != nil && Field(record, key) == nil {
		return name
	}
	return ""
}

// texts are the texts in a value.
func texts(v any) iter.Seq[string] {
	return func(yield func(string) bool) { eachText(v, yield) }
}

func eachText(v any, yield func(string) bool) bool {
	switch v := v.(type) {
	case string:
		return yield(v)
	case *value.List:
		for e := range v.All() {
			if !eachText(e, yield) {
				return false
			}
		}
	case *value.Set:
		for e := range v.All() {
			if !eachText(e, yield) {
				return false
			}
		}
	case *value.Map:
		for k, e := range v.All() {
			if !eachText(k, yield) || !eachText(e, yield) {
				return false
			}
		}
	}
	return true
}
