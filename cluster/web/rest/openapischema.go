package rest

import (
	"encoding"
	"encoding/json"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
)

// object is a JSON object of the OpenAPI document.
type object = map[string]any

// schemas holds the JSON Schemas of named struct types. Its methods derive schemas from Go types by the rules of
// encoding/json.
type schemas object

var (
	importPaths = regexp.MustCompile(`[\w./-]*/`)
	notInName   = regexp.MustCompile(`[^\w.]+`)
)

// forType returns the JSON Schema of t.
func (all schemas) forType(t reflect.Type) object {
	switch {
	case t.Kind() == reflect.Pointer:
		return object{"anyOf": []any{all.forType(t.Elem()), object{"type": "null"}}}
	case t == reflect.TypeFor[time.Time]():
		return object{"type": "string", "format": "date-time"}
	case t == reflect.TypeFor[time.Duration]():
		return object{"type": "integer", "description": "A duration in nanoseconds."}
	case t.Implements(reflect.TypeFor[json.Marshaler]()):
		return object{}
	case t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return object{"type": "string"}
	}
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Bool:
		return object{"type": "boolean"}
	case t.Kind() == reflect.String:
		return object{"type": "string"}
	case zero.CanInt(), zero.CanUint():
		return object{"type": "integer"}
	case zero.CanFloat():
		return object{"type": "number"}
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return object{"type": []string{"string", "null"}, "contentEncoding": "base64"}
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		return object{"type": []string{"array", "null"}, "items": all.forType(t.Elem())}
	case t.Kind() == reflect.Map:
		return object{"type": []string{"object", "null"}, "additionalProperties": all.forType(t.Elem())}
	case t.Kind() != reflect.Struct:
		return object{}
	case t.Name() == "":
		return all.forStruct(t)
	}
	name := path.Base(t.PkgPath()) + "." + importPaths.ReplaceAllString(t.Name(), "")
	name = strings.Trim(notInName.ReplaceAllString(name, "_"), "_")
	if _, seen := all[name]; !seen {
		// Reserve the name first, so that a recursive type does not cause endless recursion.
		all[name] = nil
		all[name] = all.forStruct(t)
	}
	return object{"$ref": "#/components/schemas/" + name}
}

func (all schemas) forStruct(t reflect.Type) object {
	type level struct {
		t        reflect.Type
		optional bool // true if the struct is embedded through a pointer
	}
	properties, required := object{}, []string{}
	// Search breadth-first, because an outer field hides any field with the same name in an embedded struct.
	for queue := []level{{t: t}}; len(queue) > 0; queue = queue[1:] {
		for f := range queue[0].t.Fields() {
			tag := strings.Split(f.Tag.Get("json"), ",")
			name, inner, optional := tag[0], f.Type, queue[0].optional
			if inner.Kind() == reflect.Pointer {
				inner = inner.Elem()
			}
			if f.Anonymous && name == "" && inner.Kind() == reflect.Struct {
				queue = append(queue, level{inner, optional || inner != f.Type})
				continue
			}
			if name == "" {
				name = f.Name
			}
			if !f.IsExported() || name == "-" || properties[name] != nil {
				continue
			}
			properties[name] = all.forType(f.Type)
			if !optional && !slices.Contains(tag[1:], "omitempty") && !slices.Contains(tag[1:], "omitzero") {
				required = append(required, name)
			}
		}
	}
	return object{"type": "object", "properties": properties, "required": required}
}
