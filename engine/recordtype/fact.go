package recordtype

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Role is how stored data uses a record. The values are stored.
type Role uint8

// The roles. In those from Key on, a record's name, its fields and their order all determine its identity.
const (
	Value     Role = iota // a row, or an element of a collection in a row
	Nested                // inside a field of another record
	Key                   // in a map key or set element inside a row
	RowKey                // in the key of a row, which no migration can change
	Partition             // in a value that was hashed to select a task
)

// The steps of Fact.Path.
const (
	toElem  = 'e'
	toKey   = 'k'
	toValue = 'v'

	// maxPath limits the number of facts about a field that holds arbitrarily nested collections.
	maxPath = 5
)

// A Fact states that a record of some type has been stored with a certain kind of value in one field.
type Fact struct {
	// Node is the number of the PState's structure that holds the row. It is 0 for a depot.
	Node   int
	Role   Role
	Record *value.RecordType
	// Field is empty in the fact that states only that the record exists.
	Field string
	// Path leads from the field into its collections.
	Path string
	// Kind is value.KindNone if only the existence of the field is known.
	Kind value.Kind
	// Size is the result of sizeOf for a number, and Inner is the type of a record.
	Size  int
	Inner *value.RecordType
}

// widths are the numbers of bits that Go's numeric types have for a magnitude.
var widths = [...]int{7, 8, 15, 16, 24, 31, 32, 53, 63}

// sizeOf classifies a number. For a Long, it returns twice an index into widths, plus 1 if the number is negative. For
// a Double, it returns 1 if a float32 cannot hold the number.
func sizeOf(v any) (size int) {
	switch v := v.(type) {
	case int64:
		if v < 0 {
			v, size = ^v, 1
		}
		for widths[size/2] < bits.Len64(uint64(v)) {
			size += 2
		}
	case float64:
		if float64(float32(v)) != v && !math.IsNaN(v) {
			size = 1
		}
	}
	return size
}

// encode returns the fact as a value. A record type is represented by a record without data.
func (f Fact) encode() any {
	blank := func(t *value.RecordType) any {
		if t == nil {
			return nil
		}
		return value.NewRecord(t, make([]any, len(t.Fields))...)
	}
	return value.NewList(blank(f.Record), f.Field, f.Path,
		[]byte{byte(f.Node), byte(f.Role), byte(f.Kind), byte(f.Size)}, blank(f.Inner))
}

func decodeFact(v any) (Fact, error) {
	parts, _ := value.Parts(v)
	if len(parts) < 5 {
		return Fact{}, errFact
	}
	r, _ := parts[0].(*value.Record)
	b, _ := parts[3].([]byte)
	if r == nil || len(b) < 4 || Role(b[1]) > Partition || value.Kind(b[2]) > value.KindNone ||
		int(b[3])/2 >= len(widths) {
		return Fact{}, errFact
	}
	f := Fact{Node: int(b[0]), Role: Role(b[1]), Record: value.TypeOf(r), Kind: value.Kind(b[2]), Size: int(b[3])}
	f.Field, _ = parts[1].(string)
	f.Path, _ = parts[2].(string)
	if inner, ok := parts[4].(*value.Record); ok {
		f.Inner = value.TypeOf(inner)
	}
	return f, nil
}

var errFact = errors.New("malformed description of a record type")

// Facts is a set of facts.
type Facts map[Fact]bool

// Add adds a fact to the set.
func (fs Facts) Add(f Fact) { fs[f] = true }

// sorted returns the facts in an order that is the same in every process. Keys come first, because they have the fewest
// remedies.
func (fs Facts) sorted() (out []Fact) {
	type entry struct {
		Fact
		key any
	}
	var entries []entry
	for f := range fs {
		entries = append(entries, entry{f, f.encode()})
	}
	slices.SortFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(b.Role, a.Role), value.Compare(a.key, b.key))
	})
	for _, e := range entries {
		out = append(out, e.Fact)
	}
	return out
}

// Inventory holds facts by the name of their depot, PState or topology.
type Inventory map[string]Facts

// Of returns the facts of an object, to which the caller can add.
func (in Inventory) Of(object string) Facts {
	if in[object] == nil {
		in[object] = Facts{}
	}
	return in[object]
}

// Encode returns the inventory as a value.
func (in Inventory) Encode() *value.Map {
	out := value.EmptyMap
	for object, facts := range in {
		var encoded []any
		for f := range facts {
			encoded = append(encoded, f.encode())
		}
		if encoded != nil {
			out = out.Set(object, value.NewSet(encoded...))
		}
	}
	return out
}

// Merge adds the facts in a result of Encode, which may be nil.
func (in Inventory) Merge(encoded any) error {
	_, objects := value.Parts(encoded)
	for _, o := range objects {
		_, facts := value.Parts(o.V)
		for _, e := range facts {
			f, err := decodeFact(e.K)
			if err != nil {
				return err
			}
			in.Of(fmt.Sprint(o.K)).Add(f)
		}
	}
	return nil
}

// Prefix starts the keys of the facts about one partition. Each key continues with:
//
//	node:1 generation:8 fact
//
// The generation counts the object's migrations. It is permanent for facts that a migration cannot change.
func Prefix(module uint32, task, object int) []byte {
	return append(storage.ObjectPrefix(module, task, storage.SpaceProgress, object), 0xff, 0xff)
}

const permanent = math.MaxInt64

func generationPrefix(prefix []byte, node int, generation int64) []byte {
	return binary.BigEndian.AppendUint64(append(slices.Clip(prefix), byte(node)), uint64(generation))
}

// Read adds the stored facts that have a Prefix.
func (fs Facts) Read(db storage.Reader, prefix []byte) error {
	it, err := db.Iter(prefix, storage.After(prefix))
	if err != nil {
		return err
	}
	skip := len(generationPrefix(prefix, 0, 0))
	for ok := it.First(); ok; ok = it.Next() {
		v, _ := value.Decode(it.Key()[min(skip, len(it.Key())):]) // decodeFact rejects the result of a failure
		f, err := decodeFact(v)
		if err != nil {
			return errors.Join(err, it.Close())
		}
		fs.Add(f)
	}
	return it.Close()
}
