package program

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// unusedTypeProgram converts a record to a type that it never instantiates: the package-level Tile. (The Tile in Main
// is a different type.) Programs that only read stored records need such conversions.
const unusedTypeProgram = `package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

type Sized interface{ Size() int }
type Tile struct{ N int }

func (t Tile) Size() int { return t.N }

func Main(ctx context.Context) error {
	type Tile struct{ N, note int }
	return Run(Assert(Call(func(s Sized) bool { return s.Size() == 6 }, Tile{6, 0}), "wrong size"))
}
`

func TestDeclaredTypesAreKnown(t *testing.T) {
	for name, run := range map[string]func(*testing.T, string) (*Outcome, error){
		"interpreted": func(t *testing.T, file string) (*Outcome, error) {
			return Run(t.Context(), file, discardOutput(RunOptions{}))
		},
		"compiled": func(t *testing.T, file string) (*Outcome, error) {
			suite.OnlyLong(t)
			return RunNative(t.Context(), file, discardOutput(RunOptions{}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "main.go")
			if err := os.WriteFile(file, []byte(unusedTypeProgram), 0o644); err != nil {
				t.Fatal(err)
			}
			out, err := run(t, file)
			if errors.Is(err, exercises.ErrNoToolchain) {
				t.Skip(err)
			}
			if err != nil || len(out.Mistakes) > 0 {
				t.Fatalf("got %+v, %v", out, err)
			}
			if len(out.Warnings) > 0 {
				t.Errorf("warnings: %v", out.Warnings)
			}
		})
	}
}
