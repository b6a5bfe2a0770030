package grade

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// keyCollision is the code of a finding whose position is the write of the joined key.
const keyCollision = "key-collision"

// explainCollision rewrites a failure message if the module gave two different records the same key. For example,
// concatenating fields gives the same key for "ab"+"c" and "a"+"bc".
//
// It computes the key of every record since the last launch. Comparing the written keys would not be enough, because
// the module often drops the second record as a duplicate.
func explainCollision(o outcome) outcome {
	var records []keyedRecord
	var sites []writeSite
	paths := map[writeSite][][]string{}
	priorRecords := map[writeSite]int{} // the number of records appended before each site's first write
	for _, e := range o.entries {
		switch e.Kind {
		case journal.Launch:
			records, sites = nil, nil
			clear(paths)
		case journal.Append:
			records = append(records, keyedRecord{e, keyFields(e.New)})
		case journal.Write:
			var path []string
			for _, key := range e.Path {
				path = append(path, value.Text(key))
				if _, ok := key.(string); ok {
					site := writeSite{e.Object, e.At, len(path)}
					if paths[site] == nil {
						sites, priorRecords[site] = append(sites, site), len(records)
					}
					paths[site] = append(paths[site], path)
				}
			}
		}
	}
	for _, site := range sites {
		format, sources := inferFormat(paths[site], records, priorRecords[site])
		first := map[string]keyedRecord{}
		for _, r := range sources {
			path, joined := format.path(r), format[len(format)-1]
			id := fmt.Sprintf("%d %q", r.Task, path)
			if other, ok := first[id]; !ok {
				first[id] = r
			} else if a, b := joined.describe(other), joined.describe(r); a != b {
				_, at := placed("", site.at)
				o = o.withCause(keyCollision, at, fmt.Sprintf("Two keys collide in %s. Your module joins fields into one "+
					"string, so the record with %s and the record with %s both get the key %q. A separator helps only if "+
					"the data cannot contain it. Use nested collections, with one level for each field.",
					site.pstate, a, b, path[len(path)-1]))
				o.Checks[len(o.Checks)-1].Event = r.ID
				return o
			}
		}
	}
	return o
}

var decrementOfNil = regexp.MustCompile(`(\bDec\b.*); if the value can be missing, default it to 0:.* an expression`)

// withoutDefaultAdvice rewrites the engine's error message for decrementing a missing count. The engine suggests
// defaulting to 0, but that would only produce a count of -1.
func withoutDefaultAdvice(finding string) string {
	return decrementOfNil.ReplaceAllString(finding, "$1; no count is stored at this key")
}

// A writeSite identifies one key in a statement that writes to a PState. "at" is the statement's source position.
// "depth" is the key's position in the path, starting at 1.
type writeSite struct {
	pstate, at string
	depth      int
}

type keyedRecord struct {
	*journal.Entry
	fields []keyPart
}

// A keyPart is one piece of a concatenated PState key, such as user + ":" + day. It holds either the name and value of
// a record field, or only the text of a literal.
type keyPart struct{ field, text string }

type (
	keyFormat  []keyPart
	pathFormat []keyFormat
)

func keyFields(record any) (fields []keyPart) {
	switch record.(type) {
	case *value.Map, *value.Record:
		for e := range brief.Elements(record) {
			fields = append(fields, keyPart{value.Text(e.Key), value.Text(e.Value)})
		}
	}
	return fields
}

func (r keyedRecord) field(name string) string {
	for _, f := range r.fields {
		if f.field == name {
			return f.text
		}
	}
	return ""
}

// maxFormats is how many guesses inferFormat tries before it gives up.
const maxFormats = 20

// inferFormat guesses how the learner's module concatenates record fields to form the last key of the given paths. For
// example, the key "lobby:7" and the record {room: "lobby", id: 7} suggest the format room + ":" + id.
//
// It returns a format that fits all the paths, and the records of the depot that they came from. Both results are nil
// if no format fits.
//
// prior is the number of records that were appended before paths[0] was written.
func inferFormat(paths [][]string, records []keyedRecord, prior int) (pathFormat, []keyedRecord) {
	tried := 0
	for _, r := range slices.Concat(records[max(0, prior-1):prior], records[:prior]) {
		// Try every rotation of the fields. If two fields have the same value, splitKey picks the one that is listed
		// first, so each field must get a turn at the front.
		for shift := range r.fields {
			var format pathFormat
			for _, key := range paths[0] {
				format = append(format, splitKey(key, slices.Concat(r.fields[shift:], r.fields[:shift])))
			}
			last := format[len(format)-1]
			if len(last) == 1 && last[0].field != "" {
				return nil, nil // the key is a single field, not a concatenation
			}
			if len(last.fields()) < 2 {
				break
			}
			if tried++; tried > maxFormats {
				return nil, nil
			}
			sources := slices.DeleteFunc(slices.Clone(records), func(o keyedRecord) bool { return o.Object != r.Object })
			produced := map[string]bool{}
			for _, o := range sources {
				produced[fmt.Sprintf("%q", format.path(o))] = true
			}
			if !slices.ContainsFunc(paths, func(p []string) bool { return !produced[fmt.Sprintf("%q", p)] }) {
				return format, sources
			}
		}
	}
	return nil, nil
}

// splitKey works out how key was built from a record's fields. For example, if two fields hold "bob" and "7", then
// "bob:7" splits into the first field, the literal ":" and the second field. Longer values are matched first.
func splitKey(key string, fields []keyPart) keyFormat {
	if key == "" {
		return nil
	}
	var longest keyPart
	for _, f := range fields {
		if len(f.text) > len(longest.text) && strings.Contains(key, f.text) {
			longest = f
		}
	}
	if longest.text == "" {
		return keyFormat{{text: key}}
	}
	before, after, _ := strings.Cut(key, longest.text)
	return slices.Concat(splitKey(before, fields), keyFormat{longest}, splitKey(after, fields))
}

func (f pathFormat) path(r keyedRecord) []string {
	path := make([]string, len(f))
	for i, key := range f {
		for _, part := range key {
			if part.field != "" {
				part.text = r.field(part.field)
			}
			path[i] += part.text
		}
	}
	return path
}

func (f keyFormat) fields() (names []string) {
	for _, part := range f {
		if part.field != "" && !slices.Contains(names, part.field) {
			names = append(names, part.field)
		}
	}
	return names
}

// describe formats the fields of r that are part of the key, as in {"room": "a", "id": "b"}.
func (f keyFormat) describe(r keyedRecord) string {
	entry := func(name string) string { return strconv.Quote(name) + ": " + strconv.Quote(r.field(name)) }
	return "{" + lists.Join(f.fields(), ", ", entry) + "}"
}
