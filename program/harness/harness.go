// Package harness is imported by the code that "run --native" and "review --native" add to a program. That code is in
// the user's Go module, so it cannot import internal packages. Programs should not use this package themselves.
package harness

import (
	"context"
	"os"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Context saves the generated code an import, whose name could conflict with one of the program's.
type Context = context.Context

// Main runs or reviews a program, as the parent process has requested.
func Main(main func(Context) error) {
	if os.Getenv(review.ReportFileEnv) != "" {
		review.Compiled(main)
	} else {
		runenv.Compiled(main)
	}
}

// RegisterType registers the type that its argument points to. It has a result so that an initializer can call it.
func RegisterType(pointer any) bool {
	runenv.RegisterTypes(pointer)
	return true
}

// RegisterVariable lets a review restore a package variable between its replays.
func RegisterVariable(name, at string, pointer any) { review.RegisterVariable(name, at, pointer) }
