package fields

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Sample is one of Main's records, and what the modules did with it.
type Sample struct {
	// Shape is equal for records of the same sort.
	Shape  string
	Record any
	// Keys are the values that served as keys while the record was processed.
	Keys []any
	// Reused are the record's values that come from an earlier call.
	Reused []any
}

// column is a field in the records of one shape.
type column struct{ shape, field string }

// Roles says which fields identify something.
type Roles struct {
	// Constants are the literals of the modules.
	Constants []any
	// Inputs are the values that Main chose. Generated are those that it received and passed to a later call.
	Inputs, Generated map[any]bool
	// IDFields has the field for record IDs, by shape. RecordIDs has the values of those fields.
	IDFields  map[string]string
	RecordIDs map[any]bool
	// keyFields are the numeric fields that hold keys.
	keyFields map[string]bool
	// fewValues are the fields whose values Main repeats while it varies another key.
	fewValues map[string]bool
}

// IsKey reports whether an argument identifies something, as opposed to being an amount or selecting a branch.
func (r *Roles) IsKey(field string, v any) bool {
	if _, isLong := v.(int64); isLong {
		return namesID(field) || r.Generated[v] || r.keyFields[field]
	}
	return v != "" && !NamesSelector(field) && !slices.Contains(r.Constants, v)
}

// Infer finds the numeric fields whose values the modules use as keys, and each shape's field for record IDs. The
// samples must be distinct.
//
// A record ID never repeats: "orderID" is one in the record that places an order, but not in the one that cancels it.
func (r *Roles) Infer(samples []Sample) {
	used, unused := map[string]int{}, map[string]int{}
	var columns []column
	values, repeats := map[column][]any{}, map[column]bool{}
	distinct := map[column]map[any]bool{}
	for _, s := range samples {
		MapScalars("", s.Record, func(field string, v any) any {
			col := column{s.Shape, field}
			if distinct[col] == nil {
				distinct[col] = map[any]bool{}
			}
			distinct[col][v] = true
			if slices.Contains(s.Keys, v) {
				used[field]++
			} else {
				unused[field]++
			}
			looksLikeID := value.KindOf(v) == value.KindUUID || namesID(field)
			if looksLikeID && !r.Generated[v] {
				// Equal numbers in different fields are usually a coincidence.
				refers := value.KindOf(v) != value.KindLong && slices.Contains(s.Reused, v)
				repeats[col] = repeats[col] || refers || slices.Contains(values[col], v)
				columns, values[col] = append(columns, col), append(values[col], v)
			}
			return v
		})
	}
	r.keyFields, r.IDFields, r.RecordIDs = map[string]bool{}, map[string]string{}, map[any]bool{}
	for field, n := range used {
		r.keyFields[field] = n > 2*unused[field] // an amount can equal a key now and then
	}
	for _, col := range columns {
		if !repeats[col] && (r.IDFields[col.shape] == "" || strings.EqualFold(col.field, "id")) {
			r.IDFields[col.shape] = col.field
		}
	}
	for shape, field := range r.IDFields {
		for _, v := range values[column{shape, field}] {
			r.RecordIDs[v] = true
		}
	}
	r.inferCategories(distinct)
}

// inferCategories accepts 3 shops with 24 customers. It rejects 3 shops with 24 order IDs, and a single shop, because a
// Main often sends all its records for a few examples.
func (r *Roles) inferCategories(distinct map[column]map[any]bool) {
	const maxValues, keysPerValue = 4, 8
	mostKeys := map[string]int{}
	for col, values := range distinct {
		if r.keyFields[col.field] && r.IDFields[col.shape] != col.field {
			mostKeys[col.shape] = max(mostKeys[col.shape], len(values))
		}
	}
	r.fewValues = map[string]bool{}
	for col, values := range distinct {
		if n := len(values); n > 1 && n <= min(maxValues, mostKeys[col.shape]/keysPerValue) {
			r.fewValues[col.field] = true
		}
	}
}

// Domain has the values from which new records are generated.
type Domain struct {
	// Seen has the values of each field. SeenIn has them by shape and field.
	Seen, SeenIn map[string][]any
	// Keys has the fields that are used as keys. IDs has the field that identifies a record, by shape. Unlike a record ID
	// of Roles, it may have any name.
	Keys map[string]bool
	IDs  map[string]string
}

// DomainOf collects the values of each field in some distinct samples. usedAsKey has the keys of the stored data.
func (r *Roles) DomainOf(samples []Sample, usedAsKey map[any]bool) Domain {
	d := Domain{map[string][]any{}, map[string][]any{}, map[string]bool{}, map[string]string{}}
	var columns []column
	repeats := map[column]bool{}
	for _, s := range samples {
		for _, f := range Of(s.Record) {
			col, own, kind := column{s.Shape, f.Name}, s.Shape+f.Name, value.KindOf(f.V)
			isScalar := kind == value.KindString || kind == value.KindLong || kind == value.KindUUID
			isKey := isScalar && r.IsKey(f.Name, f.V) && !r.Generated[f.V]
			if isKey && (usedAsKey[f.V] || namesID(f.Name)) {
				d.Keys[f.Name] = true
			}
			refers := kind == value.KindString && slices.Contains(s.Reused, f.V)
			if !isKey || refers || Has(d.SeenIn[own], f.V) {
				repeats[col] = true
			}
			columns = append(columns, col)
			if !Has(d.Seen[f.Name], f.V) {
				d.Seen[f.Name] = append(d.Seen[f.Name], f.V)
			}
			if !Has(d.SeenIn[own], f.V) {
				d.SeenIn[own] = append(d.SeenIn[own], f.V)
			}
		}
	}
	for _, col := range columns {
		preferred := d.IDs[col.shape] == "" || r.IDFields[col.shape] == col.field
		if !repeats[col] && d.Keys[col.field] && preferred {
			d.IDs[col.shape] = col.field
		}
	}
	return d
}
