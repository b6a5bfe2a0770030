package value

import (
	htmltemplate "html/template"
	"reflect"
	"strings"
	"testing"
	texttemplate "text/template"
)

// TestNamesakes covers two Go types that would get the same record name: the Template types of text/template and
// html/template.
func TestNamesakes(t *testing.T) {
	var warnings []string
	old := Warn
	Warn = func(text string) { warnings = append(warnings, text) }
	reset := func() {
		for _, typ := range []reflect.Type{reflect.TypeFor[texttemplate.Template](), reflect.TypeFor[htmltemplate.Template]()} {
			structPlans.Delete(typ)
			warned.Delete(typ)
			nameOwners.Delete(typ.String())
		}
		compiledTypes.first.Clear()
		compiledTypes.clashes.Clear()
		compiledTypes.declared.Clear()
		firstClash.Store(nil)
		refuseClashes.Store(false)
	}
	reset()
	t.Cleanup(func() { reset(); Warn = old })
	const want = "text/template.Template and html/template.Template have the same record name"

	if _, err := From(htmltemplate.Template{}); err != nil {
		t.Errorf("a type without a namesake: %v", err)
	}
	if err := CheckNamesakes([]reflect.Type{reflect.TypeFor[func([]texttemplate.Template)]()}); err != nil {
		t.Errorf("a definition with one type: %v", err)
	}
	if _, err := From(htmltemplate.Template{}); err == nil {
		t.Error("the type that was converted first is accepted, although a definition names the other one")
	}
	type both struct {
		Text texttemplate.Template
		HTML []htmltemplate.Template
	}
	if err := CheckNamesakes([]reflect.Type{reflect.TypeFor[both]()}); err == nil {
		t.Error("a definition with both types in fields is accepted")
	}
	reset()

	RecordTypeFor(reflect.TypeFor[texttemplate.Template]())
	if err := Into(NewRecord(RecordTypeOf("template.Template")), new(htmltemplate.Template)); err != nil || FirstNameClash() != nil {
		t.Errorf("reading a record: %v, %v", err, FirstNameClash())
	}
	if _, err := From(htmltemplate.Template{}); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("a type that no definition names: %v", err)
	}
	type holder struct {
		Templates map[string]*htmltemplate.Template
	}
	RecordTypeFor(reflect.TypeFor[holder]())
	if _, err := From(htmltemplate.Template{}); err != nil || len(warnings) != 1 || !strings.Contains(warnings[0], want) {
		t.Errorf("in a program: %v, with the warnings %q", err, warnings)
	}
	RefuseNamesakes()
	if _, err := From([]any{&htmltemplate.Template{}}); err == nil || !strings.Contains(err.Error(), want) || FirstNameClash() == nil {
		t.Errorf("in a module: %v, %v", err, FirstNameClash())
	}
	if _, err := From(texttemplate.Template{}); err != nil {
		t.Errorf("the owner of the name: %v", err)
	}
}
