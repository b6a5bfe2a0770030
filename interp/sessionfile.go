package interp

import (
	"fmt"
	"go/token"
	"slices"
	"strings"
)

// sessionFile is a generated source file that holds declarations of a REPL session. Declarations share a file where
// possible, because each extra file dot-imports hundreds of DSL names and slows down type checking.
type sessionFile struct {
	text  strings.Builder
	paths map[string]string
	parts []filePart
}

// filePart records the offset at which a declaration starts in a sessionFile. The declaration ends where the next
// filePart starts.
type filePart struct {
	at  int
	def *def
}

// acceptsImports reports whether the given imports can be added to the file without a name conflict. paths maps each
// package name to its import path.
func (f *sessionFile) acceptsImports(paths map[string]string) bool {
	for name, path := range paths {
		if other := f.paths[name]; other != "" && other != path {
			return false
		}
	}
	return true
}

// groupIntoFiles distributes declarations among generated source files. One file is enough, unless two declarations
// import different packages under the same name.
func groupIntoFiles(defs []*def, declared map[string]bool) (out []*sessionFile) {
	for _, d := range defs {
		text, paths := d.source(declared)
		i := len(out) - 1 // an earlier file would change the order of initialization
		if i < 0 || !out[i].acceptsImports(paths) {
			i, out = len(out), append(out, &sessionFile{paths: map[string]string{}})
		}
		f := out[i]
		for name, path := range paths {
			f.paths[name] = path
		}
		f.parts = append(f.parts, filePart{f.text.Len(), d})
		f.text.WriteString(text)
	}
	return out
}

// source returns the file's text, including the package clause and imports. It dot-imports the DSL unless qualifyDSL is
// set.
func (f *sessionFile) source(packageName string, qualifyDSL bool) []byte {
	head := "package " + packageName + ";"
	if !qualifyDSL {
		head += fmt.Sprintf("import . %q;", DSL)
	}
	for name, path := range f.paths {
		head += fmt.Sprintf("import %s %q;", name, path)
	}
	for i := range f.parts {
		f.parts[i].at += len(head)
	}
	return []byte(head + f.text.String())
}

// defAt returns the declaration at pos in the last type-checked program, or nil.
func (s *Session) defAt(pos token.Pos) *def {
	at := s.fset.PositionFor(pos, false)
	f := s.files[at.Filename]
	if f == nil {
		return nil
	}
	i, found := slices.BinarySearchFunc(f.parts, at.Offset, func(p filePart, at int) int { return p.at - at })
	if !found {
		i--
	}
	if i < 0 {
		return nil
	}
	return f.parts[i].def
}
