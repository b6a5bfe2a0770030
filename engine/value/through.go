package value

import "reflect"

// FieldConverters returns a function for each field of the record that structs of type t become. The function returns
// what a value becomes when that field holds it: a Long in a float64 is a Double, and what does not fit is an error.
func FieldConverters(t reflect.Type) (out []func(v any) (any, error)) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for _, f := range planOf(t).index {
		out = append(out, throughField(t, f))
	}
	return out
}

// throughField returns the converter for field i of a struct type.
func throughField(owner reflect.Type, i int) func(v any) (any, error) {
	t := owner.Field(i).Type
	slow := func(v any) (any, error) {
		g, err := toPart(v, t, owner, i)
		if err != nil {
			return nil, err
		}
		return From(g.Interface())
	}
	switch t.Kind() {
	case reflect.Interface:
		return slow
	case reflect.String:
		return exactly[string](slow)
	case reflect.Int64, reflect.Int:
		return exactly[int64](slow)
	case reflect.Float64:
		return exactly[float64](slow)
	case reflect.Bool:
		return exactly[bool](slow)
	}
	return slow
}

// exactly keeps values of one type as they are.
func exactly[T any](other func(v any) (any, error)) func(v any) (any, error) {
	return func(v any) (any, error) {
		if _, ok := v.(T); ok {
			return v, nil
		}
		return other(v)
	}
}
