package program

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
)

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
					examples = append(examples, exampleStruct(known[0]))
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
			return []string{exampleStruct(t)}
		}
	}
	record := value.EmptyMap
	for _, k := range in.Keys {
		record = record.Set(k.Key, "a")
	}
	return []string{govalue.ForPrompt(record)}
}

// exampleStruct returns a literal of a struct type. It omits the fields that have no example.
func exampleStruct(t reflect.Type) string {
	layout, fields := value.Layout(t)
	var parts []string
	for _, f := range fields {
		if text := exampleField(f.Type); text != "" {
			parts = append(parts, f.Name+": "+text)
		}
	}
	return layout.Short() + "{" + strings.Join(parts, ", ") + "}"
}

func exampleField(t reflect.Type) string {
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
