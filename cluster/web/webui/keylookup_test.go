package webui

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// TestKeyOf checks that a key may be typed with or without quotes, and is converted to the PState's key type.
func TestKeyOf(t *testing.T) {
	for _, c := range []struct {
		class      value.Kind
		text, want string
	}{
		{value.KindString, "alice", `"alice" <nil>`}, {value.KindString, `"alice"`, `"alice" <nil>`},
		{value.KindString, "17", `"17" <nil>`}, {value.KindString, `"`, `"\"" <nil>`},
		{value.KindLong, "17", "17 <nil>"}, {value.KindLong, "x", "nil the key must be a Long, but got x"},
		{value.KindDouble, "2", "2.0 <nil>"}, {value.KindNone, "17", "17 <nil>"}, {value.KindNone, "x y", `"x y" <nil>`},
	} {
		key, err := parseKey(&pstate.Schema{Kind: pstate.MapSchema, Key: &pstate.Schema{Class: c.class}}, c.text)
		if got := fmt.Sprint(value.String(key), " ", err); got != c.want {
			t.Errorf("%s as a %v is %s, want %s", c.text, c.class, got, c.want)
		}
	}
}
