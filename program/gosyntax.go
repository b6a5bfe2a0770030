package program

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// GoSyntax formats a value as it is typed at the prompt: as a Go expression, except that UUIDs are written bare.
func GoSyntax(v any) string { return typedSyntax(v, reflect.TypeFor[any]()) }

// typedSyntax formats a value for a place of type t, such as a struct's field.
func typedSyntax(v any, t reflect.Type) string {
	if t.Kind() == reflect.Pointer && v != nil {
		return "new(" + typeSyntax(t.Elem()) + "(" + typedSyntax(v, t.Elem()) + "))"
	}
	name, keyType, elemType := "", reflect.TypeFor[any](), reflect.TypeFor[any]()
	switch t.Kind() {
	case reflect.Map:
		name, keyType, elemType = typeSyntax(t), t.Key(), t.Elem()
	case reflect.Slice, reflect.Array:
		name, elemType = typeSyntax(t), t.Elem()
	}
	elems, entries := value.Parts(v)
	var parts []string
	switch v := v.(type) {
	case string:
		return strconv.Quote(v)
	case []byte:
		return fmt.Sprintf("[]byte(%q)", v)
	case uuid.UUID:
		return v.String()
	case *value.Record:
		return recordSyntax(v)
	case *value.List:
		name = cmp.Or(name, "L")
		for _, e := range elems {
			parts = append(parts, typedSyntax(e, elemType))
		}
	case *value.Set:
		name = cmp.Or(name, "Set")
		for _, e := range entries {
			part := typedSyntax(e.K, keyType)
			if t.Kind() == reflect.Map {
				part += ": {}"
			}
			parts = append(parts, part)
		}
	case *value.Map:
		name = cmp.Or(name, "M")
		for _, e := range entries {
			parts = append(parts, typedSyntax(e.K, keyType)+": "+typedSyntax(e.V, elemType))
		}
	default:
		return value.String(v)
	}
	return name + "{" + strings.Join(parts, ", ") + "}"
}

func recordSyntax(r *value.Record) string {
	for _, t := range value.GoTypes(value.TypeOf(r).Name) {
		if layout, _ := value.Layout(t); layout == value.TypeOf(r) {
			return structSyntax(t, func(i int, field reflect.Type) string { return typedSyntax(r.At(i), field) })
		}
	}
	return GoSyntax(r.Map())
}

// structSyntax returns a literal of the struct type t. It omits the fields for which fieldValue returns "".
func structSyntax(t reflect.Type, fieldValue func(i int, field reflect.Type) string) string {
	layout, fields := value.Layout(t)
	var parts []string
	for i, f := range fields {
		if text := fieldValue(i, f.Type); text != "" {
			parts = append(parts, f.Name+": "+text)
		}
	}
	return layout.Short() + "{" + strings.Join(parts, ", ") + "}"
}

var (
	typeAliases      = strings.NewReplacer("uuid.UUID", "UUIDValue", "value.SetLit", "Set", "interface {}", "any")
	packageQualifier = regexp.MustCompile(`\w+\.`)
)

func typeSyntax(t reflect.Type) string {
	return packageQualifier.ReplaceAllString(typeAliases.Replace(t.String()), "")
}

// exampleRecords makes up a record of each kind that the sources of a module take apart.
func exampleRecords(m *engine.Module) (records []Record) {
	for _, t := range slices.Concat(m.Streams, m.Microbatches) {
		for _, source := range t.Sources {
			for _, text := range examplesFor(source.In, source.Body) {
				records = append(records, Record{Module: m.Name, Depot: source.Depot, Text: text})
			}
		}
	}
	return records
}

func examplesFor(in dataflow.Bind, body []dataflow.Stmt) (examples []string) {
	for _, stmt := range body {
		switch stmt := stmt.(type) {
		case *dataflow.SubSource:
			for _, c := range stmt.Cases {
				if known := value.GoTypes(c.Type); len(known) > 0 {
					examples = append(examples, structSyntax(known[0], exampleField))
				}
			}
			return examples
		case *dataflow.Call: // a microbatch binds its records where it invokes the source's fragment
			if f, ok := stmt.Op.(dataflow.Frag); ok && f.Var == in.Var && len(stmt.Outs) > 0 {
				in = stmt.Outs[0]
			}
		}
	}
	if len(in.Keys) == 0 {
		return []string{`"a"`}
	}
	for _, t := range value.ProgramTypes() {
		if t.Kind() != reflect.Struct {
			continue
		}
		layout, _ := value.Layout(t)
		lacks := func(k dataflow.KeyBind) bool { return layout.Index(fmt.Sprint(k.Key)) < 0 }
		if !slices.ContainsFunc(in.Keys, lacks) {
			return []string{structSyntax(t, exampleField)}
		}
	}
	record := value.EmptyMap
	for _, k := range in.Keys {
		record = record.Set(k.Key, "a")
	}
	return []string{GoSyntax(record)}
}

func exampleField(_ int, t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case t == reflect.TypeFor[uuid.UUID]():
		return "NewUUID()"
	case t.Kind() == reflect.String, t == reflect.TypeFor[any]():
		return `"a"`
	case t.Kind() == reflect.Bool:
		return "true"
	case zero.CanInt(), zero.CanUint(), zero.CanFloat():
		return "1"
	}
	return ""
}
