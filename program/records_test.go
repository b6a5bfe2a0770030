package program

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// unusedTypeProgram tests that a record can be converted to a Go type that the program never instantiates. This is
// common in programs that only read stored records.
//
// The program has two types named Tile. Main creates the record from a local Tile. The callback needs the package-level
// Tile, because only that one has a Size method.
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
	return Run(Assert(Call(func(s Sized) bool { return s.Size() == 6 }, Tile{6, 1}), "wrong size"))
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
			if len(out.Warnings) != 1 || !strings.Contains(out.Warnings[0].Text, "fields of type Tile (note) are dropped") {
				t.Errorf("warnings: %v", out.Warnings)
			}
		})
	}
}
