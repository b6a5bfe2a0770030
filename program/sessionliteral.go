package program

import (
	"context"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// A LiteralAppend appends a struct literal whose fields are constants. It has the effect of the equivalent Go input,
// but is not compiled, which takes most of an input's time.
type LiteralAppend struct {
	Module, Depot, Type string
	// Fields has the values by their Go names, as value.String prints them.
	Fields map[string]string
}

// appendLiteral shows the result of the append. It does nothing and returns false if the literal needs the compiler,
// for a conversion or an error message.
func (s *sessionChild) appendLiteral(l *LiteralAppend) (ran bool, err error) {
	t, ctx := s.literalType(l.Type), variableAs[context.Context](s, "ctx")
	if t == nil || t.Kind() != reflect.Struct || ctx == nil {
		return false, nil
	}
	record := reflect.New(t).Elem()
	for name, text := range l.Fields {
		v, _ := value.Parse(text) // nil after an error
		if n, ok := v.(int64); ok {
			v = int(n) // the default type of a constant
		}
		field, _ := t.FieldByName(name)
		isOwn := len(field.Index) == 1 && field.IsExported()
		if !isOwn || v == nil || !reflect.TypeOf(v).AssignableTo(field.Type) {
			return false, nil
		}
		record.FieldByIndex(field.Index).Set(reflect.ValueOf(v))
	}
	return true, recovering(func() error {
		acks, err := s.cluster().Depot(l.Module, l.Depot).Append(ctx, record.Interface())
		results := []reflect.Value{reflect.ValueOf(acks), reflect.ValueOf(&err).Elem()}
		return s.show(s.toShown(resultsToShow(results)[0]))
	})
}

// literalType returns the type with a name, or nil if it has no literals.
func (s *sessionChild) literalType(name string) reflect.Type {
	if s.literalTypes[name] == nil {
		_, _ = s.Run("", name+"{}", func(r interp.Typed) { s.literalTypes[name] = r.Values[0].Type() })
	}
	return s.literalTypes[name]
}
