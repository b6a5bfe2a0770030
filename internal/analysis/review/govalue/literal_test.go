package govalue

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

type order struct {
	Note  *string
	Lines []line
	Extra any
}

type line struct{ Price float64 }

func TestGoLiteral(t *testing.T) {
	for want, v := range map[string]any{
		`rama.M{"main.x": rama.Set{1}, "n": nil}`: map[any]any{"main.x": value.SetLit{1}, "n": nil},
		`[]any{float64(2), "a\n"}`:                []any{2.0, "a\n"},
		`order{Note: &[]string{"x"}[0], Lines: []line{line{Price: 1.5}}, Extra: rama.M{1: true}}`: order{
			new("x"), []line{{1.5}}, map[int]bool{1: true},
		},
	} {
		record, err := value.From(v)
		if got := Literal(record); got != want || err != nil {
			t.Errorf("got %s (%v), want %s", got, err, want)
		}
	}
}
