package exercises

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// TestPlacesOfTheCompiler checks that compiler errors are mapped to the learner's file, regardless of where the Go
// module and the temporary files are.
func TestPlacesOfTheCompiler(t *testing.T) {
	for _, output := range []string{"/tmp/r-1/main.go", "../r-1/main.go", "/tmp/module/internal/compiled_r-1/main.go",
		"internal/compiled_r-1/main.go", "./main.go"} {
		output = nameOnly(filepath.FromSlash(output)+":5:36: undefined: x", filepath.FromSlash("/tmp/module"),
			filepath.FromSlash("/tmp/r-1"), filepath.FromSlash("/tmp/module/internal/compiled_r-1"))
		var e *CompileError
		want := dataflow.Mistake{At: "main.go:5:36", Text: "undefined: x"}
		if err := ParseBuildOutput(output, map[string][]byte{"main.go": {}}); !errors.As(err, &e) || e.Mistakes[0] != want {
			t.Errorf("%s: %v", output, err)
		}
	}
}
