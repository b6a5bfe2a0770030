package govalue

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// goTypeNames has the names of types in a program that imports package rama.
var (
	goTypeNames = map[string]string{
		"value.SetLit": "rama.Set", "uuid.UUID": "rama.UUIDValue", "interface {}": "any",
		"map[interface {}]interface {}": "rama.M",
	}
	goTypeName = regexp.MustCompile(`^map\[interface \{\}\]interface \{\}$|interface \{\}|\w+\.\w+`)
)

// DSL is the import path of package rama.
const DSL = "github.com/ramaworkshop/ramaworkshop/rama"

// Printer prints values as Go source, for the package that declares the types of the records.
type Printer struct {
	// Imports has the packages that the source so far needs. It may have duplicates.
	Imports []string
	own     string
	prompt  bool // see ForPrompt
}

// ForPrompt prints a value as it is typed at the prompt. There, the names of package rama have no qualifier, and a
// UUID is written bare.
func ForPrompt(v any) string { return (&Printer{own: DSL, prompt: true}).Literal(v) }

// dslName returns the source for a name of package rama.
func (p *Printer) dslName(name string) string {
	if p.prompt {
		return name
	}
	p.Imports = append(p.Imports, DSL)
	return "rama." + name
}

// shortForm returns the spelling of a value at the prompt, or "" if it is the same as in a file.
func (p *Printer) shortForm(v reflect.Value) string {
	switch x := v.Interface().(type) {
	case uuid.UUID:
		return x.String()
	case []byte:
		return fmt.Sprintf("[]byte(%q)", x)
	case []any:
		return "L{" + lists.Join(x, ", ", p.Literal) + "}"
	}
	if v.CanUint() {
		return strconv.FormatUint(v.Uint(), 10)
	}
	return ""
}

// TypeName returns the name of a type in the source of a program.
func (p *Printer) TypeName(t reflect.Type) string {
	paths := map[string]string{}
	addPackages(paths, t)
	return goTypeName.ReplaceAllStringFunc(t.String(), func(name string) string {
		pkg, short, _ := strings.Cut(name, ".")
		switch alias := goTypeNames[name]; {
		case strings.HasPrefix(alias, "rama."):
			return p.dslName(strings.TrimPrefix(alias, "rama."))
		case alias != "":
			return alias
		case pkg == "main" || paths[name] == "" || paths[name] == p.own:
			return short
		}
		p.Imports = append(p.Imports, paths[name])
		return name
	})
}

// addPackages adds the import path of each named type in the name of t.
func addPackages(paths map[string]string, t reflect.Type) {
	switch kind := t.Kind(); {
	case t.Name() != "":
		paths[t.String()] = t.PkgPath()
	case kind == reflect.Map:
		addPackages(paths, t.Key())
		addPackages(paths, t.Elem())
	case kind == reflect.Slice || kind == reflect.Array || kind == reflect.Pointer:
		addPackages(paths, t.Elem())
	case kind == reflect.Struct:
		for f := range t.Fields() {
			addPackages(paths, f.Type)
		}
	}
}

// float prints a number, which may be one that no constant denotes.
func (p *Printer) float(v reflect.Value) string {
	f, call := v.Float(), "NaN()"
	if math.IsInf(f, 0) {
		call = fmt.Sprintf("Inf(%v)", math.Copysign(1, f))
	} else if !math.IsNaN(f) {
		return fmt.Sprintf("%#v", v)
	}
	p.Imports = append(p.Imports, "math")
	return p.TypeName(v.Type()) + "(math." + call + ")"
}

// expression returns a Go expression for a value.
func (p *Printer) expression(v reflect.Value) string {
	if p.prompt {
		if text := p.shortForm(v); text != "" {
			return text
		}
	}
	var parts []string
	switch v.Kind() {
	case reflect.Interface:
		return p.Literal(v.Interface())
	case reflect.Pointer:
		if v.IsNil() {
			return "nil"
		} else if v.Elem().Kind() == reflect.Struct && v.Elem().Type() != reflect.TypeFor[time.Time]() {
			return "&" + p.expression(v.Elem())
		}
		return fmt.Sprintf("&[]%s{%s}[0]", p.TypeName(v.Type().Elem()), p.expression(v.Elem()))
	case reflect.Struct:
		if t, ok := v.Interface().(time.Time); ok {
			p.Imports = append(p.Imports, "time")
			return t.UTC().GoString()
		}
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				parts = append(parts, f.Name+": "+p.expression(v.Field(i)))
			}
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			parts = append(parts, p.expression(v.Index(i)))
		}
	case reflect.Map:
		for k, e := range v.Seq2() {
			parts = append(parts, p.expression(k)+": "+p.expression(e))
		}
		slices.Sort(parts)
	case reflect.Float32, reflect.Float64:
		return p.float(v)
	case reflect.String:
		return strconv.Quote(v.String())
	default:
		return fmt.Sprintf("%#v", v)
	}
	return p.TypeName(v.Type()) + "{" + strings.Join(parts, ", ") + "}"
}

// Literal returns a Go expression for a place of type any, which may hold one of the engine's values.
func (p *Printer) Literal(v any) string {
	var parts []string
	switch x := v.(type) {
	case nil:
		return "nil"
	case float64:
		if p.prompt && !math.IsInf(x, 0) && !math.IsNaN(x) {
			return value.String(x)
		}
		return "float64(" + p.float(reflect.ValueOf(x)) + ")"
	case *value.Record:
		v = Natural(x)
		if v == any(x) { // its Go type is unknown
			return p.Literal(x.Map())
		}
		p.own = cmp.Or(p.own, reflect.TypeOf(v).PkgPath())
	case *value.Map:
		for k, e := range x.All() {
			parts = append(parts, p.Literal(k)+": "+p.Literal(e))
		}
		return p.dslName("M") + "{" + strings.Join(parts, ", ") + "}"
	case *value.List, *value.Set:
		v = value.ToGo(v)
	}
	return p.expression(reflect.ValueOf(v))
}
