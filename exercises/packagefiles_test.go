package exercises_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

func TestStrangers(t *testing.T) {
	for packages, want := range map[string][]string{
		"main main main": nil, "main lib": {"b.go"}, "main lib main": {"b.go"}, "main lib other": {"b.go", "c.go"},
		"main lib lib": {"a.go"}, "lib main main": {"b.go", "c.go"},
	} {
		var files []exercises.File
		for i, name := range strings.Fields(packages) {
			files = append(files, exercises.File{Name: string(rune('a'+i)) + ".go", Text: []byte("package " + name)})
		}
		var got []string
		for _, m := range exercises.Strangers(files[0].Name, files[0].Text, files[1:]) {
			got = append(got, strings.TrimSuffix(m.At, ":1:1"))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", packages, got, want)
		}
	}
}
