package bundle

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/version"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
)

// noteLanguage adds a note if the go command could run the source in dir differently, because of its go.mod.
func (s *Source) noteLanguage(dir string) {
	file, language := moduleLanguage(dir)
	if file != "" && version.Compare(language, "go1.22") < 0 && slices.ContainsFunc(s.Files, File.mayCaptureInLoop) {
		s.notef("%s selects %s, in which the iterations of a loop share its variables. This program runs as %s, in which "+
			"they do not. To make the go command agree, run: go mod edit -go=%s", file, language, goversion.Language,
			goversion.Language[len("go"):])
	}
}

// moduleLanguage returns the go.mod that applies to dir, and its language version. Without a valid one, both are "".
func moduleLanguage(dir string) (file, language string) {
	dir, _ = filepath.Abs(dir)
	file = filepath.Join(dir, "go.mod")
	text, err := os.ReadFile(file)
	if parent := filepath.Dir(dir); err != nil && parent != dir {
		return moduleLanguage(parent)
	}
	mod, err := modfile.ParseLax(file, text, nil)
	switch {
	case err != nil || mod.Module == nil:
		return "", ""
	case mod.Go == nil:
		return file, "go1.16" // the go command's default
	}
	return file, "go" + mod.Go.Version
}

// mayCaptureInLoop reports whether a loop in the file contains a function literal or takes an address.
func (f File) mayCaptureInLoop() bool {
	parsed, _ := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, parser.SkipObjectResolution)
	var loopEnd token.Pos
	for n := range ast.Preorder(parsed) {
		captures := false
		switch n := n.(type) {
		case *ast.ForStmt, *ast.RangeStmt:
			loopEnd = max(loopEnd, n.End())
		case *ast.FuncLit:
			captures = true
		case *ast.UnaryExpr:
			captures = n.Op == token.AND
		}
		if captures && n.Pos() < loopEnd {
			return true
		}
	}
	return false
}
