package replay

import (
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
)

// facts are computed once for each record, because thousands of replays send the same records.
type facts struct {
	record *any
	shape  string
	hash   uint64
	// converted has the results of govalue.RecordAs that an invariant cannot modify. They are invalid for other types
	// of record.
	converted map[reflect.Type]reflect.Value
}

// known returns the facts about an append.
func (c *Call) known() *facts {
	if c.cached == nil || c.cached.record != &c.Args[0] {
		hash := topology.Mix(uint64(value.Hash(c.Module+c.Name))) + uint64(value.Hash(c.Args[0]))
		c.cached = &facts{&c.Args[0], c.findShape(), hash, map[reflect.Type]reflect.Value{}}
	}
	return c.cached
}

// Hash returns a hash of an append's depot and record.
func (c *Call) Hash() uint64 { return c.known().hash }

// Repeats reports whether two appends sent equal records to one depot.
func (o *Outcome) Repeats(other *Outcome) bool {
	return o.facts.hash == other.facts.hash && o.Object == other.Object && value.Equal(o.Record, other.Record)
}

// RecordAs is govalue.RecordAs for the record of an append. The caller must copy the result.
func (o *Outcome) RecordAs(t reflect.Type) (reflect.Value, bool) {
	if v, known := o.facts.converted[t]; known {
		return v, v.IsValid()
	}
	v, ok := govalue.RecordAs(o.Record, t)
	if !ok {
		v = reflect.Value{}
	}
	if isFlat(v) {
		o.facts.converted[t] = v
	}
	return v, ok
}

// isFlat reports whether a copy of v shares nothing with v that can be modified.
func isFlat(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Interface:
		return isFlat(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if !isFlat(v.Field(i)) {
				return false
			}
		}
		return true
	}
	return v.Kind() <= reflect.Complex128 || v.Kind() == reflect.String
}
