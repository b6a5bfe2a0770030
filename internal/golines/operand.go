package golines

import "reflect"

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

// valuesOf prints the operands that exist.
func valuesOf(operands []*Operand, variables []any) (out []Value) {
	defer func() { _ = recover() }() // a map's key can be unhashable; the remaining operands are then omitted
	for _, o := range operands {
		if v := o.read(&variables); v.IsValid() {
			out = append(out, Value{o.Name, snapshot(v)})
		}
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
