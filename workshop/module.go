package workshop

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/robustio"
	"golang.org/x/mod/modfile"
)

// The declarations that an editor sees. They are made of the packages themselves; a test fails
// when they are out of date.
//
//go:generate go run ../internal/stubgen/cmd stubs/rama.go.txt github.com/ramaworkshop/ramaworkshop/rama github.com/ramaworkshop/ramaworkshop/rama/invariant
//go:generate go run ../internal/stubgen/cmd stubs/invariant.go.txt github.com/ramaworkshop/ramaworkshop/rama/invariant
//go:generate go run ../internal/stubgen/cmd stubs/ramatest.go.txt github.com/ramaworkshop/ramaworkshop/rama/ramatest github.com/ramaworkshop/ramaworkshop/rama
//go:generate go run ../internal/stubgen/cmd stubs/ops.go.txt github.com/ramaworkshop/ramaworkshop/rama/ops github.com/ramaworkshop/ramaworkshop/rama
//go:generate go run ../internal/stubgen/cmd stubs/aggs.go.txt github.com/ramaworkshop/ramaworkshop/rama/aggs github.com/ramaworkshop/ramaworkshop/rama
//go:generate go run ../internal/stubgen/cmd stubs/helpers.go.txt github.com/ramaworkshop/ramaworkshop/rama/helpers github.com/ramaworkshop/ramaworkshop/rama
var (
	//go:embed stubs/rama.go.txt
	ramaStub []byte
	//go:embed stubs/ops.go.txt
	opsStub []byte
	//go:embed stubs/aggs.go.txt
	aggsStub []byte
	//go:embed stubs/helpers.go.txt
	helpersStub []byte
	//go:embed stubs/invariant.go.txt
	invariantStub []byte
	//go:embed stubs/ramatest.go.txt
	ramatestStub []byte
)

const modulePath = "github.com/ramaworkshop/ramaworkshop"

const stubsComment = "// This module is for your editor. Programs in it run with ramaworkshop."

// newModule makes the folder a module that needs no network: the DSL is replaced by its
// declarations. If version is not "", only that version is replaced.
func newModule(name, language, stubs, version string) []byte {
	return []byte(stubsComment + `
module ` + name + `

go ` + language + `

require ` + modulePath + ` ` + cmp.Or(version, "v0.0.0") + `

replace ` + strings.TrimSpace(modulePath+" "+version) + ` => ./` + stubs + "\n")
}

const folderStubs = ".ramaworkshop/stubs/ramaworkshop"

// editorImports is an extra file in the stub of ops, which nearly every program imports. gopls offers a package of a
// replaced module only if the workspace already depends on it. In rama, these imports would form a cycle.
const editorImports = `package ops

// These imports let an editor find the packages that your code does not use yet.
import (
	_ "` + modulePath + `/rama/aggs"
	_ "` + modulePath + `/rama/helpers"
	_ "` + modulePath + `/rama/ramatest"
)
`

// writeStubs writes a Go module with the declarations of the DSL to dir.
func writeStubs(dir string, write func(path string, b []byte) error) error {
	for name, b := range map[string][]byte{
		"go.mod":                      []byte("module " + modulePath + "\n\ngo 1.18\n"),
		"rama/rama.go":                ramaStub,
		"rama/ops/ops.go":             opsStub,
		"rama/ops/editor.go":          []byte(editorImports),
		"rama/aggs/aggs.go":           aggsStub,
		"rama/helpers/helpers.go":     helpersStub,
		"rama/invariant/invariant.go": invariantStub,
		"rama/ramatest/ramatest.go":   ramatestStub,
	} {
		if err := write(filepath.Join(dir, name), b); err != nil {
			return err
		}
	}
	return nil
}

// writeModule writes what an editor needs. Of a go.mod that exists only the lines that the workshop wrote are
// kept up to date; the declarations always fit this program.
func (f *Folder) writeModule() error {
	if err := writeStubs(filepath.Join(f.Dir, folderStubs), f.writeGenerated); err != nil {
		return err
	}
	path := filepath.Join(f.Dir, "go.mod")
	mod, err := robustio.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !absent(path): // a symbolic link whose target is missing
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return writeFile(path, newModule("workshop", f.language(), folderStubs, ""))
	case err != nil:
		return err
	}
	return writeChanged(throughLink(path), updatedModule(mod, f.language()))
}

// oldStubs is what earlier versions gave the folder besides: the declarations had types of this module.
const oldStubs = "github.com/google/uuid"

// updatedModule is a learner's go.mod with the language that their programs have here, and without what the
// declarations do not need any more. Everything else stays as it is; so does a file that cannot be read, or that
// has taken the declarations out.
func updatedModule(text []byte, language string) []byte {
	mod, err := modfile.Parse("go.mod", text, nil)
	if err != nil || mod.Go == nil {
		return text
	}
	own := func(path string) func(r *modfile.Replace) bool {
		return func(r *modfile.Replace) bool { return r.Old.Path == path && isStub(r.New.Path) }
	}
	if !slices.ContainsFunc(mod.Replace, own(modulePath)) {
		return text
	}
	var cuts []cut
	if mod.Go.Version != language {
		line := mod.Go.Syntax
		cuts = append(cuts, cut{line.Start.Byte, line.End.Byte, "go " + language})
	}
	if i := slices.IndexFunc(mod.Replace, own(oldStubs)); i >= 0 {
		cuts = append(cuts, whole(text, mod.Replace[i].Syntax))
		for _, r := range mod.Require {
			if r.Mod.Path == oldStubs {
				cuts = append(cuts, whole(text, r.Syntax))
			}
		}
	}
	return replaced(text, cuts)
}

func isStub(path string) bool { return strings.HasPrefix(path, "./.ramaworkshop/stubs/") }

// cut is a piece of a text that something else takes the place of.
type cut struct {
	from, to int
	with     string
}

// whole cuts out the line that a directive stands in.
func whole(text []byte, line *modfile.Line) cut {
	from := bytes.LastIndexByte(text[:line.Start.Byte], '\n') + 1
	to := len(text)
	if i := bytes.IndexByte(text[line.End.Byte:], '\n'); i >= 0 {
		to = line.End.Byte + i + 1
	}
	return cut{from: from, to: to}
}

func replaced(text []byte, cuts []cut) []byte {
	slices.SortFunc(cuts, func(a, b cut) int { return a.from - b.from })
	var out []byte
	at := 0
	for _, c := range cuts {
		out = append(append(out, text[at:c.from]...), c.with...)
		at = c.to
	}
	return append(out, text[at:]...)
}
