package govalue

import (
	"encoding/xml"
	"fmt"
	"math"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

type order struct {
	Note  *string
	Lines []line
	Extra any
}

type line struct{ Price float64 }

type upload struct {
	Body  xml.CharData
	Limit float32
}

func TestImports(t *testing.T) {
	record, err := value.From(upload{xml.CharData("1"), float32(math.Inf(-1))})
	var p Printer
	got := fmt.Sprint(p.Literal(record), p.Imports)
	if want := "upload{Body: xml.CharData{0x31}, Limit: float32(math.Inf(-1))}[encoding/xml math]"; got != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}

func TestGoLiteral(t *testing.T) {
	for want, v := range map[string]any{
		`rama.M{"main.x": rama.Set{1}, "n": nil}`: map[any]any{"main.x": value.SetLit{1}, "n": nil},
		`[]any{float64(2), "a\n"}`:                []any{2.0, "a\n"},
		`order{Note: &[]string{"x"}[0], Lines: []line{line{Price: 1.5}}, Extra: rama.M{1: true}}`: order{
			new("x"), []line{{1.5}}, map[int]bool{1: true},
		},
	} {
		record, err := value.From(v)
		if got := new(Printer).Literal(record); got != want || err != nil {
			t.Errorf("got %s (%v), want %s", got, err, want)
		}
	}
}
