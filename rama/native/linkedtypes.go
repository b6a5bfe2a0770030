package native

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// typelinks returns the offsets of the binary's unnamed composite types. They include *T for every named type T.
//
//go:linkname typelinks reflect.typelinks
func typelinks() (sections []unsafe.Pointer, offsets [][]int32)

// registerLinkedTypes registers the application's structs that generated code cannot name: those that are unexported,
// generic, local to a function, anonymous, or in an internal package. An update compares them with the stored records.
func (p Package) registerLinkedTypes() {
	types := slices.Clip(value.ProgramTypes())
	sections, offsets := typelinks()
	for i, section := range sections {
		for _, offset := range offsets[i] {
			var example any // an interface value starts with the address of its type
			*(*unsafe.Pointer)(unsafe.Pointer(&example)) = unsafe.Add(section, offset)
			t := reflect.TypeOf(example)
			if t.Kind() == reflect.Pointer {
				t = t.Elem()
			}
			if p.declares(t) && !slices.Contains(types, t) {
				types = append(types, t)
			}
		}
	}
	value.RegisterProgram(types)
}

// declares reports whether t is one of the application's structs, or a generic struct with one of its types.
func (p Package) declares(t reflect.Type) bool {
	if t.Kind() != reflect.Struct || strings.Contains(t.String(), "go.shape.") { // the compiler's stand-ins for generics
		return false
	}
	paths, _ := p.Constants["import paths"].([]string)
	anonymous, _ := p.Constants["anonymous structs"].([]string) // the field names of each, separated by spaces
	if t.Name() != "" {
		return slices.ContainsFunc(paths, func(path string) bool {
			return t.PkgPath() == path || t.PkgPath() != "" && strings.Contains(t.Name(), path+".")
		})
	}
	var fields []string
	for f := range t.Fields() {
		if !f.Anonymous {
			fields = append(fields, f.Name)
		}
	}
	return slices.Contains(anonymous, strings.Join(fields, " "))
}
