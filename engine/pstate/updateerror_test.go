package pstate

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// wideSchema returns a schema with n fixed keys. The value under each key has the given class.
func wideSchema(n int, class value.Kind) *Schema {
	s := &Schema{Kind: FixedSchema}
	for i := range n {
		s.Fields = append(s.Fields, Field{Key: fmt.Sprintf("k%03d", i), Schema: &Schema{Class: class}})
	}
	return s
}

// TestUpdateErrorsAreShort checks that an update's error message fits on one screen, even with hundreds of problems.
// Unwrapping the error must still yield every problem.
func TestUpdateErrorsAreShort(t *testing.T) {
	const screen = 24 * 80
	define := func(s *Schema) *Definition {
		d := &Definition{Name: "$$p", Schema: &Schema{Kind: MapSchema, Key: &Schema{Class: value.KindString}, Elem: s}}
		if err := d.Prepare(); err != nil {
			t.Fatal(err)
		}
		return d
	}
	evolve := func(old, updated *Schema) error {
		_, err := define(updated).Evolve(define(old).Shape(), true)
		return err
	}
	// Change the value type of 200 keys from string to long.
	err := evolve(wideSchema(200, value.KindString), wideSchema(200, value.KindLong))
	if err == nil {
		t.Fatal("no error")
	}
	text := err.Error()
	if len(text) > screen || !strings.HasSuffix(text, "\nand 195 more") || !strings.Contains(text, `"k004") was String `+
		"but is now Long") {
		t.Errorf("%d characters: %s", len(text), text)
	}
	all, ok := err.(interface{ Unwrap() []error })
	if !ok || len(all.Unwrap()) != 200 {
		t.Fatalf("%T", err)
	}
	last := all.Unwrap()[199]
	if !errors.Is(fmt.Errorf("update M: %w", Join(nil, errors.New("another"), err)), last) {
		t.Error("the last reason is not found")
	}
	// Check that a single change to a large schema also gives a short message.
	err = evolve(wideSchema(200, value.KindString), &Schema{Kind: ListSchema, Elem: wideSchema(200, value.KindLong)})
	var u *UpdateError
	if !errors.As(err, &u) || len(err.Error()) > screen || !strings.Contains(err.Error(), `was FixedKeys{"k000": String, `) {
		t.Errorf("%v", err)
	}
	if !strings.Contains(u.Was, "k199") {
		t.Errorf("the field is cut, too: %s", u.Was)
	}
	if err := Join(nil, nil); err != nil {
		t.Error(err)
	}
}

// Check that the error for an unknown key stays short for a large schema. It must list only the closest match and a few
// other keys.
func TestSchemaErrorsAreShort(t *testing.T) {
	s := wideSchema(200, value.KindString)
	if err := s.check(value.MapOf("k1500", "x")); err == nil || err.Error() !=
		`the schema expects one of the keys "k100", "k000", "k001", "k002", "k003" and 195 more at the top level, but got the `+
			`key "k1500"` {
		t.Error(err)
	}
	if err := s.check(int64(1)); err == nil || len(err.Error()) > 300 || !strings.Contains(err.Error(), `expects FixedKeys{"k000": String, `) {
		t.Error(err)
	}
}
