package interp

import (
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Definition is a declaration from a REPL session, saved so that [Session.Restore] can load it into another session. A
// variable can be restored only if it holds a module, a dataflow function or a dataflow operation.
type Definition struct {
	N           int // sequence number
	Shown, Text string
	Line, Col   int
	Names       []string
	Imports     map[string]string
	Made        bool // whether the declaration uses :=
	// Value marks a variable that cannot be restored, because it holds ordinary data rather than a module or dataflow
	// code.
	Value bool
	// Opened is set if the definition comes from the files passed to Session.Open.
	Opened bool
}

// Open adds the declarations of a package's files to the session. It must be called before any
// input is run.
func (s *Session) Open(files []File) ([]Problem, error) {
	if len(files) == 0 {
		return nil, nil
	}
	checked, problems := Check(files, CheckOptions{})
	if len(problems) > 0 {
		return problems, nil
	}
	news := declarationsOf(files)
	s.opened, s.checked, s.packageName = news, checked, checked.pkg.Name()
	s.qualifyDSL = s.qualifyDSL || shadowsDSL(news)
	if len(news) == 0 {
		return nil, nil
	}
	_, problems, err := s.declare(news, true)
	return problems, err
}

// declarationsOf returns the declarations in the go command's order of files. The files must have passed Check.
func declarationsOf(files []File) (out []*def) {
	byName := func(a, b File) int { return strings.Compare(a.Name, b.Name) }
	for _, f := range slices.SortedStableFunc(slices.Values(files), byName) {
		imports := map[string]string{}
		for _, p := range splitPieces(string(textfile.FromUTF16(f.Text))) {
			d := &def{filename: f.Name, piece: p, imports: imports, fromFile: true}
			if p.first == token.IMPORT {
				d.recordImports()
			}
			if !p.isDeclaration() {
				continue
			}
			d.names = p.declarations()
			out = append(out, d)
		}
	}
	return out
}

// shadowsDSL reports whether any of the declarations has the same name as something in the DSL.
func shadowsDSL(defs []*def) bool {
	return slices.ContainsFunc(defs, func(d *def) bool {
		return slices.ContainsFunc(d.names, func(n declaredName) bool { return exports(DSL, n.name) })
	})
}

// Changes reports how the session's definitions have changed since the previous call. It returns the new and modified
// definitions, and the sequence numbers of the removed ones. If isSnapshot is true, the first result holds every
// definition of the session.
func (s *Session) Changes() (updated []Definition, removed []int, isSnapshot bool) {
	for _, n := range slices.Sorted(maps.Keys(s.defs.changed)) {
		d := s.defs.changed[n]
		if d == nil {
			removed = append(removed, n)
			continue
		}
		def := Definition{N: n, Value: !d.isRestorable(), Opened: d.fromFile}
		for _, n := range d.names {
			if !def.Value || n.name != "_" {
				def.Names = append(def.Names, n.name)
			}
		}
		if !def.Value && !def.Opened {
			def.Shown, def.Text, def.Line, def.Col = d.filename, d.text, d.line, d.col
			def.Imports, def.Made = d.imports, d.kind == kindVar
		}
		updated = append(updated, def)
	}
	isSnapshot, s.defs.replacesAll = s.defs.replacesAll, false
	clear(s.defs.changed)
	return updated, removed, isSnapshot
}

// isRestorable reports whether running d in a new session gives the same result. Functions, types and constants are
// restorable. A variable is restorable only if it holds a module, a dataflow function or a dataflow operation.
func (d *def) isRestorable() bool {
	if d.kind == kindDecl && d.first != token.VAR {
		return true
	}
	for _, n := range d.names {
		if t := d.types[n.name]; n.name != "_" && t != "*ModuleDef" && t != "*Fn" && t != "*OpDef" {
			return false
		}
	}
	return true
}

// Restore loads the definitions of an earlier session into this one. A variable is restored only if it holds a module,
// a dataflow function or a dataflow operation. Other variables are lost, so Restore drops the definitions that use
// them. It returns a message for each dropped definition.
func (s *Session) Restore(ds []Definition) (dropped []string, err error) {
	if len(ds) == 0 {
		return nil, nil
	}
	var all []declaredName
	var old []*def
	for _, from := range ds {
		d := &def{filename: from.Shown, imports: from.Imports}
		d.text, d.line, d.col = from.Text, from.Line, from.Col
		if ps := splitPieces(from.Text); len(ps) > 0 {
			d.first = ps[0].first
		}
		for _, n := range from.Names {
			d.names = append(d.names, declaredName{name: n})
		}
		if from.Made {
			d.kind = kindVar
			d.rhsOffset = rightSide(from.Text)
		}
		s.assignID(d)
		all, old = append(all, d.names...), append(old, d)
	}
	s.defs = newDefs(append(withoutNames(s.defs.list, all), old...))
	t, problems, err := s.declare([]*def{{piece: piece{text: "const _ = 0", line: 1, col: 1, first: token.CONST}}}, true)
	if err == nil && len(problems) > 0 {
		err = problems[0]
	}
	for _, d := range s.defs.list {
		d.recordTypes(s.pkg)
	}
	s.defs = newDefs(s.defs.list)
	return t.Gone, err
}

// rightSide returns the offset in text of the first token after ":=".
func rightSide(text string) int {
	ws, _ := tokenize(text)
	for i, w := range ws[:len(ws)-1] {
		if w.tok == token.DEFINE {
			return ws[i+1].from
		}
	}
	return 0
}
