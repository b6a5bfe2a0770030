package inspect

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Declarations is a generated Go file that declares the types and constants of a compiled module. The CLI interprets
// this file to parse records entered by the user, such as Follow{From: "ann"}. The file has no functions and imports
// only the DSL.
type Declarations struct {
	Text string `json:"text"`
	// Renamed maps generated names in Text to the original names, such as model_User to model.User.
	Renamed map[string]string `json:"renamed,omitempty"`
}

// Declare generates Go declarations for the given types and constants, and for every type that they refer to. The
// constants are keyed by qualified name.
//
// Everything is declared in one package, pkg. Names from other packages therefore get a prefix: model.User becomes
// model_User. Names in the reserved list get a prefix too.
func Declare(pkg string, types []reflect.Type, constants map[string]any, reserved []string) *Declarations {
	d := &declarer{pkg: pkg, names: map[reflect.Type]string{}, taken: map[string]bool{}, renamed: map[string]string{}}
	for _, name := range append([]string{"rama", "ops", "any"}, reserved...) {
		d.taken[name] = true
	}
	const dsl = "github.com/ramaworkshop/ramaworkshop/rama"
	fmt.Fprintf(&d.text, "package %s\n\nimport %q\n\nvar _ rama.UUIDValue\n\n", pkg, dsl)
	for _, t := range types {
		d.typeExpr(t)
	}
	for _, name := range slices.Sorted(maps.Keys(constants)) {
		v := reflect.ValueOf(constants[name])
		literal := literalOf(v)
		if literal == "" {
			continue
		}
		typ := ""
		// Omit the type of a plain string constant, because the user's original may be untyped.
		if v.Type() != reflect.TypeFor[string]() {
			typ = d.typeExpr(v.Type()) + " "
		}
		fmt.Fprintf(&d.text, "const %s %s= %s\n", d.identifier(name), typ, literal)
	}
	return &Declarations{d.text.String(), d.renamed}
}

func literalOf(v reflect.Value) string {
	switch {
	case v.Kind() == reflect.String:
		return strconv.Quote(v.String())
	case v.Kind() == reflect.Bool:
		return strconv.FormatBool(v.Bool())
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.CanFloat():
		return strconv.FormatFloat(v.Float(), 'g', -1, 64)
	}
	return ""
}

type declarer struct {
	pkg     string
	text    strings.Builder
	names   map[reflect.Type]string
	taken   map[string]bool
	renamed map[string]string
}

var notInIdentifier = regexp.MustCompile(`[^\pL\p{Nd}_]`)

// identifier converts a qualified name, such as model.User, to an identifier that the generated file does not use yet.
func (d *declarer) identifier(qualified string) string {
	name, inPackage := strings.CutPrefix(qualified, d.pkg+".")
	if !inPackage || d.taken[name] || notInIdentifier.MatchString(name) {
		for name = notInIdentifier.ReplaceAllString(qualified, "_"); d.taken[name]; {
			name += "_"
		}
		d.renamed[name] = qualified
	}
	d.taken[name] = true
	return name
}

// typeExpr returns the type expression for t in the generated file. If t is a named type, typeExpr also adds the
// declaration of t to the file.
func (d *declarer) typeExpr(t reflect.Type) string {
	switch {
	case d.names[t] != "":
		return d.names[t]
	case t == reflect.TypeFor[uuid.UUID]():
		return "rama.UUIDValue"
	case isOpaque(t):
		return "any"
	case t.PkgPath() == "":
		return d.underlyingExpr(t)
	}
	name := d.identifier(t.String())
	d.names[t] = name
	definition := d.underlyingExpr(t)
	fmt.Fprintf(&d.text, "type %s %s\n", name, definition)
	return name
}

// isOpaque reports whether the generated file must use "any" in place of t. This applies to types that cannot be
// redeclared faithfully, such as interfaces and structs with only unexported fields.
func isOpaque(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Interface, reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return true
	case reflect.Pointer:
		return t.Name() == "" && isOpaque(t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			if f.IsExported() && t.PkgPath() != reflect.TypeFor[value.List]().PkgPath() {
				return false
			}
		}
		return t.NumField() > 0
	}
	return false
}

// underlyingExpr returns the underlying type of t as Go source. It omits struct fields that are not part of the Rama
// record.
func (d *declarer) underlyingExpr(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Pointer:
		return "*" + d.typeExpr(t.Elem())
	case reflect.Slice:
		return "[]" + d.typeExpr(t.Elem())
	case reflect.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), d.typeExpr(t.Elem()))
	case reflect.Map:
		return fmt.Sprintf("map[%s]%s", d.typeExpr(t.Key()), d.typeExpr(t.Elem()))
	case reflect.Struct:
		var fields []string
		for f := range t.Fields() {
			switch key := f.Tag.Get("rama"); {
			case !f.IsExported() || key == "-":
			case key == "":
				fields = append(fields, f.Name+" "+d.typeExpr(f.Type))
			default:
				fields = append(fields, fmt.Sprintf("%s %s %q", f.Name, d.typeExpr(f.Type), "rama:"+strconv.Quote(key)))
			}
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	}
	return t.Kind().String()
}
