package rama_test

import (
	"errors"
	"testing"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Equal must not answer false for values that it cannot compare.
func TestEqualWithoutConversion(t *testing.T) {
	type cached struct {
		ID   int
		hash int
	}
	type job struct {
		ID   int
		Done func()
	}
	refused, now := cached{1, 2}, time.Unix(1, 0)
	identity := RamaFn("identity", In("*v"), Emit("*v"))
	for name, test := range map[string]struct {
		a, b   any
		panics bool
	}{
		"struct with itself":       {refused, refused, true},
		"struct with its record":   {refused, Value(cached{ID: 1}), true},
		"records in a collection":  {M{"k": L{refused}}, M{"k": L{cached{ID: 1}}}, true},
		"field of a function type": {job{ID: 1}, job{ID: 1}, true},
		"that struct in a List":    {L{job{ID: 1}}, L{job{ID: 1}}, true},
		"two times":                {now, now, true},
		"struct with nil":          {refused, nil, false},
		"time with a Long":         {now, 1000, false},
		"time with a List":         {now, L{1, M{"k": 2}}, false},
		"function with a record":   {func() {}, cached{ID: 1}, false},
		"dataflow functions":       {L{identity}, L{identity}, false},
	} {
		for _, pair := range [][2]any{{test.a, test.b}, {test.b, test.a}} {
			t.Run(name, func(t *testing.T) {
				defer func() {
					r := recover()
					if err, _ := r.(error); errors.As(err, new(*ConvertError)) != test.panics || r != nil && !test.panics {
						t.Errorf("the panic is %v", r)
					}
				}()
				if Equal(pair[0], pair[1]) {
					t.Error("the values are equal")
				}
			})
		}
	}
}
