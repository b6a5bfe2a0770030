package cliargs_test

import (
	"image"
	"reflect"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

type (
	level int
	// Key deliberately collides with a name in the DSL.
	Key        struct{ Name string }
	Box[T any] struct{ In T }
	Event      struct {
		image.Point
		ID     uuid.UUID `rama:"uid"`
		Level  level
		Wait   time.Duration
		Next   *Event
		Keys   map[string][]Key
		Box    Box[int]
		Any    interface{ String() string }
		Plain  struct{ N float32 }
		Skip   chan int `rama:"-"`
		hidden func()
	}
)

// TestDeclarations checks that a record entered in a shell equals the same record built by compiled code.
func TestDeclarations(t *testing.T) {
	constants := map[string]any{"cliargs_test.High": level(3), "model.Name": "a\n"}
	d := inspect.Declare("cliargs_test", []reflect.Type{reflect.TypeFor[Event]()}, constants, interp.DSLNames())
	source := &bundle.Source{Files: []bundle.File{{Name: "types.go", Text: d.Text}}, Renamed: d.Renamed}
	got, err := cliargs.Value(`Event{Point: image.Point{X: 1}, Level: High, Wait: 5, Next: &Event{},
		Keys: map[string][]cliargs_test.Key{"image.Point": {{Name: model.Name}}}}`,
		func() (*bundle.Source, error) { return source, nil })
	if err != nil {
		t.Fatalf("%v\n%s", err, d.Text)
	}
	want, err := value.From(Event{
		Point: image.Point{X: 1}, Level: 3, Wait: 5, Next: &Event{}, Keys: map[string][]Key{"image.Point": {{"a\n"}}},
		hidden: nil,
	})
	if err != nil || string(value.Encode(nil, got)) != string(value.Encode(nil, want)) {
		t.Errorf("got  %s\nwant %s, %v", value.Exact(got), value.Exact(want), err)
	}
}
