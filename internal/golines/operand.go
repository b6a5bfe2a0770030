package golines

import (
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// An Operand is a variable, a constant, or a part of another operand. The program passes only the variables and
// constants to Saw, from left to right. The recorder selects their parts, because a nil pointer or a bad index must
// not panic in the program.
type Operand struct {
	// Name is the source text.
	Name string
	// Of is nil for a variable or a constant. Otherwise the operand is a Field of it, its element at Index, or else
	// its length.
	Of, Index *Operand
	Field     string
}

// maxPaired limits the bytes that one probe compares.
const maxPaired = 8 << 10

// valuesOf prints the operands that exist.
func valuesOf(operands []*Operand, variables []any) (out []Value) {
	defer func() { _ = recover() }() // a map's key can be unhashable; the remaining operands are then omitted
	var previous reflect.Value
	for _, o := range operands {
		v := o.read(&variables)
		if !v.IsValid() {
			continue
		}
		out = append(out, Value{o.Name, snapshot(v)})
		// Two strings are probably being compared, so their difference matters more than their beginnings.
		if v.Kind() == reflect.String && previous.Kind() == reflect.String && v.Len()+previous.Len() < maxPaired {
			n := len(out)
			out[n-2].Text, out[n-1].Text = brief.Pair(previous.String(), v.String(), width)
		}
		previous = v
	}
	return out
}

// read consumes the operand's variables. It returns the zero Value if the operand does not exist.
func (o *Operand) read(variables *[]any) reflect.Value {
	if o.Of == nil {
		v := (*variables)[0]
		*variables = (*variables)[1:]
		if v == nil {
			return reflect.Zero(reflect.TypeFor[any]())
		}
		return reflect.ValueOf(v)
	}
	whole := reflect.Indirect(o.Of.read(variables))
	switch {
	case o.Index != nil:
		return element(whole, o.Index.read(variables))
	case !whole.IsValid():
		return whole
	case o.Field != "":
		return whole.FieldByName(o.Field)
	}
	return reflect.ValueOf(whole.Len())
}

func element(whole, index reflect.Value) reflect.Value {
	switch {
	case !whole.IsValid() || !index.IsValid():
	case whole.Kind() == reflect.Map:
		if v := whole.MapIndex(index); v.IsValid() {
			return v
		}
		return reflect.Zero(whole.Type().Elem())
	case index.CanInt() && 0 <= index.Int() && index.Int() < int64(whole.Len()):
		return whole.Index(int(index.Int()))
	}
	return reflect.Value{}
}
