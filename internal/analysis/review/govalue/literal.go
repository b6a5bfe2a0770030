package govalue

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// goTypeNames has the names of types in a program that imports package rama. Other packages are taken for its own.
var (
	goTypeNames = map[string]string{
		"value.SetLit": "rama.Set", "uuid.UUID": "rama.UUIDValue", "interface {}": "any",
		"map[interface {}]interface {}": "rama.M",
	}
	goTypeName = regexp.MustCompile(`^map\[interface \{\}\]interface \{\}$|interface \{\}|\w+\.\w+`)
)

// TypeName returns the name of a type in the source of a program.
func TypeName(t reflect.Type) string {
	return goTypeName.ReplaceAllStringFunc(t.String(), func(name string) string {
		pkg, short, _ := strings.Cut(name, ".")
		if pkg == "time" || pkg == "rama" {
			return name
		}
		return cmp.Or(goTypeNames[name], short)
	})
}

// goLiteral returns a Go expression for a value.
func goLiteral(v reflect.Value) string {
	var parts []string
	switch v.Kind() {
	case reflect.Interface:
		return Literal(v.Interface())
	case reflect.Pointer:
		if v.IsNil() {
			return "nil"
		} else if v.Elem().Kind() == reflect.Struct && v.Elem().Type() != reflect.TypeFor[time.Time]() {
			return "&" + goLiteral(v.Elem())
		}
		return fmt.Sprintf("&[]%s{%s}[0]", TypeName(v.Type().Elem()), goLiteral(v.Elem()))
	case reflect.Struct:
		if t, ok := v.Interface().(time.Time); ok {
			return t.UTC().GoString()
		}
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				parts = append(parts, f.Name+": "+goLiteral(v.Field(i)))
			}
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			parts = append(parts, goLiteral(v.Index(i)))
		}
	case reflect.Map:
		for k, e := range v.Seq2() {
			parts = append(parts, goLiteral(k)+": "+goLiteral(e))
		}
		slices.Sort(parts)
	case reflect.String:
		return strconv.Quote(v.String())
	default:
		return fmt.Sprintf("%#v", v)
	}
	return TypeName(v.Type()) + "{" + strings.Join(parts, ", ") + "}"
}

// Literal is goLiteral for a place of type any, which may hold one of the engine's values.
func Literal(v any) string {
	var parts []string
	switch x := v.(type) {
	case nil:
		return "nil"
	case float64:
		return fmt.Sprintf("float64(%v)", x)
	case *value.Record:
		v = Natural(x)
		if v == any(x) { // its Go type is unknown
			return Literal(x.Map())
		}
	case *value.Map:
		for k, e := range x.All() {
			parts = append(parts, Literal(k)+": "+Literal(e))
		}
		return "rama.M{" + strings.Join(parts, ", ") + "}"
	case *value.List, *value.Set:
		v = value.ToGo(v)
	}
	return goLiteral(reflect.ValueOf(v))
}
