package valuejson

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// MapType is the type name that selects no struct: the input is read as [Tagged] JSON, in which objects are Maps.
const MapType = "Map"

// Types holds the struct types of a module, and reads plain JSON as their records. It is safe for concurrent use.
type Types struct {
	// A process that has the module's code sets Structs. Other processes set Encoded to its result of Encode. Both are
	// examined on first use, because most processes never need them.
	Structs []reflect.Type
	Encoded []byte

	mu      sync.Mutex
	all     []*goType
	readers map[int]*reader
	forms   map[string]Form
}

// lock locks ts, and loads the types if necessary.
func (ts *Types) lock() {
	if ts.mu.Lock(); ts.forms != nil {
		return
	}
	d := describer{indexes: map[reflect.Type]int{}}
	for _, t := range ts.Structs {
		d.add(t)
	}
	ts.all, ts.readers, ts.forms = d.types, map[int]*reader{}, map[string]Form{MapType: Tagged}
	_ = json.Unmarshal(ts.Encoded, &ts.all) // fails, without effect, if Encoded is not set
}

// Encode returns what another process needs to read JSON as these types.
func (ts *Types) Encode() []byte {
	ts.lock()
	defer ts.mu.Unlock()
	b, _ := json.Marshal(ts.all) // plain fields cannot fail to encode
	return b
}

// structs returns the indexes of the named structs that match a name, with or without packages. "" matches all. It
// omits structs that cannot be values, so that time.Location does not make a module's own Location ambiguous.
func (ts *Types) structs(name string) (found []int) {
	for i, t := range ts.all {
		if !t.NoZero && t.Name != "struct" && t.Kind == reflect.Struct && (name == "" || t.hasName(name)) {
			found = append(found, i)
		}
	}
	return found
}

func (t *goType) hasName(name string) bool { return name == t.Name || name == short(t.Name) }

func short(name string) string { return (&value.RecordType{Name: name}).Short() }

// Name returns a record name as Form needs it: without its package, unless that would be ambiguous.
func (ts *Types) Name(record string) string {
	ts.lock()
	defer ts.mu.Unlock()
	return ts.name(record)
}

func (ts *Types) name(record string) string {
	if name := short(record); name != MapType && len(ts.structs(name)) < 2 {
		return name
	}
	return record
}

// Names returns the sorted names of the structs.
func (ts *Types) Names() []string {
	ts.lock()
	defer ts.mu.Unlock()
	return ts.names("")
}

func (ts *Types) names(matching string) (names []string) {
	for _, i := range ts.structs(matching) {
		names = append(names, ts.name(ts.all[i].Name))
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Form returns the Form that reads a JSON object as a record of the named struct. The record is what value.From makes
// of the struct that encoding/json would fill. An unknown key or a value of the wrong type is an error.
func (ts *Types) Form(name string) (Form, error) {
	ts.lock()
	defer ts.mu.Unlock()
	if form := ts.forms[name]; form != nil {
		return form, nil
	}
	found := ts.structs(name)
	switch i := slices.IndexFunc(ts.all, func(t *goType) bool { return t.NoZero && t.hasName(name) }); {
	case len(found) == 0 && i >= 0:
		return nil, ts.all[i].refusal()
	case name == "" || len(found) == 0:
		names := append(ts.names(""), MapType)
		return nil, fmt.Errorf("the module has no struct type %s%s\nThe types are: %s", value.Brief(name),
			near.Suggestion(value.Cut(name, value.Quoted), names), strings.Join(names, ", "))
	case len(found) > 1 && len(ts.names(name)) == 1:
		return nil, fmt.Errorf("the module has several types named %s: rename all but one of them", ts.names(name)[0])
	case len(found) > 1:
		return nil, fmt.Errorf("the type name %s is ambiguous: write %s", name, strings.Join(ts.names(name), " or "))
	}
	r, step := ts.reader(found[0]), short(name)
	if r.unreadable != nil {
		return nil, within(step, r.unreadable)
	}
	ts.forms[name] = func(d *Decoder) (any, error) {
		first, err := d.Next()
		if err != nil {
			return nil, err
		}
		if first.Kind != '{' { // not even null, which would become a record of zeros
			return nil, r.mismatch(first)
		}
		v, err := r.read(d, first)
		return v, within(step, err)
	}
	return ts.forms[name], nil
}

// within adds a step to the start of the path in an error about a field. It returns other errors unchanged.
func within(step string, err error) error {
	if e, ok := errors.AsType[*value.ConvertError](err); ok {
		return &value.ConvertError{Path: step + e.Path, Reason: e.Reason}
	}
	return err
}

func misfit(format string, args ...any) error {
	return &value.ConvertError{Reason: fmt.Sprintf(format, args...)}
}
