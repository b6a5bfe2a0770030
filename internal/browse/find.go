package browse

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// maxKeyText limits the size of a typed key, in bytes.
const maxKeyText = 64 << 10

var errUnsure, errNotFound = errors.New("cannot tell"), errors.New("not found")

// A Query is a key as the user has typed it.
type Query struct {
	// Text is a value as the screen shows it, JSON, the output of value.Exact, or a string without its quotes.
	Text string
	// Names resolves the names of IDs. It may be nil.
	Names *idnames.Table
	// Exact excludes the strings that only start with the text, and those that are written without quotes.
	Exact bool
}

// Exactly returns the query for a key.
func Exactly(key any) Query { return Query{Text: value.Exact(key), Exact: true} }

// String returns the beginning of the text, for a message.
func (q Query) String() string {
	if key, err := value.ParseExact(q.Text); err == nil {
		return brief.Value(key, value.Quoted)
	}
	if strings.TrimSpace(q.Text) != q.Text {
		return brief.Value(q.Text, value.Quoted)
	}
	return brief.Reveal(brief.Text(q.Text, value.Quoted), nil)
}

// A Match is a key that was found.
type Match struct {
	Position
	// IsPrefix is set if the key only starts with the query.
	IsPrefix bool
}

// meanings returns the keys that a query can stand for, and the prefix that it gives, or "".
func (q Query) meanings(examples []any) (keys []any, prefix string) {
	text := strings.TrimSpace(q.Text)
	add := func(v any, err error) {
		if err == nil && !slices.ContainsFunc(keys, func(k any) bool { return value.Equal(k, v) }) {
			keys = append(keys, v)
		}
	}
	add(q.Names.ParseKey(text, examples...))
	if q.Exact {
		return keys, ""
	}
	if n, err := strconv.ParseInt(strings.TrimPrefix(text, "#"), 10, 64); err == nil { // an offset is shown as #8
		add(n, nil)
		add(float64(n), nil)
	}
	add(strconv.Unquote(text))
	add(q.Text, nil) // the spaces around the text count if a key has them
	add(text, nil)
	for _, quoted := range []string{strings.TrimSuffix(text, "…"), text + `"`} {
		if s, err := strconv.Unquote(quoted); err == nil && text[0] == '"' {
			return keys, s
		}
	}
	return keys, text
}

// Find returns the key of a collection that equals the query, or else the first string that starts with it. If several
// tasks store the key, it prefers the one that clients ask. The error says "not found" only if every task has answered.
// With that error, the match for a number, a list or a record is the position that the key would have. So is the match
// for a string whose task is unavailable, if other keys start with it.
func (r *Reader) Find(ctx context.Context, p Place, q Query) (Match, error) {
	o, err := r.Object(p.Object)
	switch {
	case err != nil:
		return Match{}, err
	case len(q.Text) > maxKeyText:
		return Match{}, fmt.Errorf("a typed key can have at most %d KB; type its beginning", maxKeyText>>10)
	case p.Task == NoTask && !o.Keyed:
		return Match{}, fmt.Errorf("%s has one value on each task; open a task's value to search it", o.Name)
	}
	s := search{Reader: r, o: o, place: p, missing: Missing{}}
	keys, prefix, err := s.parse(ctx, q)
	if err != nil {
		return Match{}, err
	}
	for _, key := range keys {
		if at, found := s.exact(ctx, key); found {
			return Match{Position: at}, nil
		}
	}
	// A longer key must not stand in for an equal one whose task is unavailable.
	homeAnswered := len(s.missing) == 0 || p.Task == NoTask && s.missing[r.Home(ctx, o, prefix, 0)] == nil
	if prefix != "" && allows(keyClass(o, p), value.KindString) {
		for _, e := range s.keys(ctx, p, window{at: Position{Edge: AtKey, Key: prefix}, after: 1}) {
			switch key, _ := e.Key.(string); {
			case !strings.HasPrefix(key, prefix):
			case homeAnswered:
				return Match{e.Position(), key != prefix}, nil
			default:
				return Match{Position: Position{Edge: AtKey, Key: prefix}}, s.failure(ctx, q, keys)
			}
		}
	}
	err = s.failure(ctx, q, keys)
	ranged := []value.Kind{value.KindLong, value.KindDouble, value.KindList, value.KindRecord}
	if errors.Is(err, errNotFound) && len(keys) > 0 && slices.Contains(ranged, value.KindOf(keys[0])) {
		return Match{Position: Position{Edge: AtKey, Key: keys[0]}}, err
	}
	return Match{}, err
}

// Key returns the key that a query stands for at a place, even if it is not stored. A prefix stands for itself.
func (r *Reader) Key(ctx context.Context, p Place, q Query) (Element, error) {
	m, err := r.Find(ctx, p, q)
	o, unknown := r.Object(p.Object)
	if err == nil && !m.IsPrefix || unknown != nil || len(q.Text) > maxKeyText {
		return Element{Key: m.Key, Task: m.Task}, err
	}
	s := search{Reader: r, o: o, place: p, missing: Missing{}}
	keys, _, wrong := s.parse(ctx, q)
	if len(keys) == 0 {
		return Element{}, cmp.Or(wrong, err)
	}
	if o.Schema == nil && q.isAmbiguous(keys[0]) {
		keys[0] = q.Text
	}
	return Element{Key: keys[0], Task: max(0, p.Task)}, nil
}

// isAmbiguous reports whether the text is more likely a string than the key that it parses to, as nil and 0xab are.
// JSON, quoted strings, collections and UUIDs as the screen shows them are not ambiguous.
func (q Query) isAmbiguous(key any) bool {
	if value.KindOf(key) == value.KindUUID {
		return q.Names.Expand(q.Text) != value.String(key)
	}
	return value.KindOf(key) != value.KindString && brief.IsLeaf(key) && !json.Valid([]byte(q.Text))
}

// parse returns those meanings of a query that the schema allows.
func (s *search) parse(ctx context.Context, q Query) (keys []any, prefix string, err error) {
	class := keyClass(s.o, s.place)
	var examples []any
	if class != nil && class.Record != nil {
		examples = append(examples, value.NewRecord(class.Record, make([]any, len(class.Record.Fields))...))
	}
	if strings.Contains(q.Text, "{") { // the screen shows neither the package nor the fields of a record's type
		examples = append(examples, s.outermostKeys(ctx, 50)...)
	}
	keys, prefix = q.meanings(examples)
	keys = slices.DeleteFunc(keys, func(k any) bool { return !allows(class, value.KindOf(k)) })
	if len(keys) == 0 && class != nil {
		name := class.Class.String()
		if class.Record != nil {
			name = class.Record.Short()
		}
		return nil, "", wrongType(q, name, s.outermostKeys(ctx, 1))
	}
	return keys, prefix, nil
}

// keyClass returns the class of the keys at a place, or nil if the schema allows any.
func keyClass(o Object, p Place) *pstate.Schema {
	s := o.SchemaAt(p.Keys)
	switch {
	case s != nil && s.Kind == pstate.MapSchema && s.Key.Class != value.KindNone:
		return s.Key
	case s != nil && s.Kind == pstate.SetSchema && s.Elem.Class != value.KindNone:
		return s.Elem
	}
	return nil
}

// A search is a series of reads in one collection.
type search struct {
	*Reader
	o       Object
	place   Place
	missing Missing
	err     error
	kind    value.Kind // of the collection
}

func (s *search) keys(ctx context.Context, p Place, w window) []Element {
	w.keysOnly = true
	page, err := s.read(ctx, s.o, p, w)
	maps.Copy(s.missing, page.Missing)
	s.err, s.kind = err, page.Kind
	return page.Elements
}

// outermostKeys returns the first n keys and the last n keys.
func (s *search) outermostKeys(ctx context.Context, n int) (keys []any) {
	for _, w := range []window{{after: n}, {at: Position{Edge: End}, before: n}} {
		for _, e := range s.keys(ctx, s.place, w) {
			keys = append(keys, e.Key)
		}
	}
	return keys
}

// exact looks for a key on the task that clients ask, and then on all tasks, because a topology can write it anywhere.
func (s *search) exact(ctx context.Context, key any) (at Position, found bool) {
	places := []Place{s.place}
	if s.place.Task == NoTask {
		places = []Place{{Object: s.o.Name, Task: s.Home(ctx, s.o, key, 0)}, s.place}
	}
	for _, p := range places {
		for _, e := range s.keys(ctx, p, window{at: Position{Edge: AtKey, Key: key}, after: 1, only: []any{key}}) {
			if value.Compare(e.Key, key) == 0 {
				return e.Position(), true
			}
		}
	}
	return at, false
}

// failure explains why none of the keys was found.
func (s *search) failure(ctx context.Context, q Query, keys []any) error {
	ends, text := s.outermostKeys(ctx, 1), q.String()
	switch {
	case s.err != nil:
		return s.err
	case len(s.missing) > 0:
		return fmt.Errorf("%w whether %s exists (%s)", errUnsure, text, s.missing)
	case s.kind == value.KindString || s.kind == value.KindBytes:
		return errors.New("this value has no keys, and its text cannot be searched")
	case len(ends) < 2:
		return fmt.Errorf("not found: %s; there are no elements", text)
	case s.o.IsDepot && len(s.place.Keys) == 0:
		return fmt.Errorf("not found: %s; type an offset from %v to %v", text, ends[0], ends[1])
	}
	// Keys are ordered by their kind, so the first and the last show whether all have the same one.
	kind := value.KindOf(ends[0])
	if kind == value.KindOf(ends[1]) && !slices.ContainsFunc(keys, func(k any) bool { return value.KindOf(k) == kind }) {
		return wrongType(q, kind.String(), ends)
	}
	if s.place.Task == NoTask {
		return fmt.Errorf("%w on any task: %s", errNotFound, text)
	}
	return fmt.Errorf("%w in this value: %s", errNotFound, text)
}

func wrongType(q Query, class string, examples []any) error {
	text := fmt.Sprintf("the key must be a %s, but got %s", class, q)
	if class == value.KindUUID.String() {
		return errors.New(text + "; type all of it, or a name that this screen has shown")
	}
	if len(examples) > 0 {
		text += "; the first key is " + brief.Value(examples[0], value.Quoted)
	}
	return errors.New(text)
}

// maxCopies limits the result of Copies.
const maxCopies = 8

// Copies returns the first entries on other tasks that have the key of a top-level entry.
func (r *Reader) Copies(ctx context.Context, entry Place) (copies []Place, missing Missing) {
	o, _ := r.Object(entry.Object)
	key := entry.Keys[0]
	s := search{Reader: r, o: o, missing: Missing{}}
	w := window{at: Position{Edge: AtKey, Key: key}, after: o.Partitions, only: []any{key}}
	for _, e := range s.keys(ctx, Place{Object: o.Name, Task: NoTask}, w) {
		if e.Task != entry.Task && value.Equal(e.Key, key) && len(copies) < maxCopies {
			copies = append(copies, Place{o.Name, e.Task, entry.Keys})
		}
	}
	return copies, s.missing
}

// Links returns the entries that have a value as their key, one for each PState, starting with the PState after that of
// from. It omits the entry that contains from. missing has the tasks that may have further entries.
func (r *Reader) Links(ctx context.Context, from Place, v any) (links []Place, missing Missing) {
	missing = Missing{}
	if value.Size(v) > maxKeyText {
		return nil, missing
	}
	own := slices.IndexFunc(r.Objects, func(o Object) bool { return o.Name == from.Object })
	for _, o := range slices.Concat(r.Objects[own+1:], r.Objects[:own+1]) {
		top := Place{Object: o.Name, Task: NoTask}
		isOwnKey := o.Name == from.Object && len(from.Keys) > 0 && value.Equal(from.Keys[0], v)
		if isOwnKey || !o.MayHaveKey(v) {
			continue
		}
		s := search{Reader: r, o: o, place: top, missing: missing}
		if at, found := s.exact(ctx, v); found {
			links = append(links, Place{o.Name, at.Task, []any{v}})
		}
	}
	return links, missing
}
