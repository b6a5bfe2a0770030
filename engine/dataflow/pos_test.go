package dataflow

import (
	"fmt"
	"testing"
)

func TestPosSplit(t *testing.T) {
	for at, want := range map[Pos]string{
		"": " 0 0 ", "12": "12 0 0 12", "a.go": "a.go 0 0 a.go", "a.go:12": "a.go 12 0 a.go:12",
		"a.go:12:5": "a.go 12 5 a.go:12", `C:\x:y\a.go:12:5`: `C:\x:y\a.go 12 5 C:\x:y\a.go:12`,
	} {
		file, line, column := at.Split()
		if got := fmt.Sprintf("%s %d %d %s", file, line, column, at.WithoutColumn()); got != want {
			t.Errorf("%q: got %q, want %q", at, got, want)
		}
	}
}
