package program

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// ownFiles are the files of a learner's program, excluding the grader.
type ownFiles []exercises.File

// has reports whether a file name, or a position such as main.go:12:3, refers to one of the files.
func (o ownFiles) has(pos string) bool {
	file, _, _ := dataflow.Pos(pos).Split()
	return slices.ContainsFunc(o, func(f exercises.File) bool { return f.Name == file })
}

// largest returns the name and the size of the largest file.
func (o ownFiles) largest() (name string, size int) {
	for _, f := range o {
		if len(f.Text) >= size {
			name, size = f.Name, len(f.Text)
		}
	}
	return name, size
}
