package exercises

import (
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// IsAppClient reports whether the exercise's file sends commands to the to-do app that the learner has deployed.
func (e *Exercise) IsAppClient() bool {
	return e.App() == RunsApp && e.Commands != "" && len(clientCommands(e.Start)) > 0
}

// clientCommands returns a client's own declarations of the app's commands.
func clientCommands(client []byte) (commands []declaredType) {
	declared := typesIn(File{Text: client})
	for _, other := range All().Exercises {
		if command, ok := declared[other.Handler]; ok {
			commands = append(commands, command)
		}
	}
	return commands
}

// WithAppFields returns the file of a client of the to-do app, whose commands also have the fields that the
// learner has added in app. A handler would read nil for a field that the client lacks, and could fail on every retry.
func WithAppFields(client []byte, app []File) []byte {
	c := clientEditor{app: typesIn(app...), copied: map[string]bool{}}
	for _, command := range clientCommands(client) {
		c.file = command.file
		c.addFields(command, c.app[command.spec.Name.Name])
	}
	text, err := format.Source(applyEdits(client, c.edits))
	if err != nil || c.edits == nil {
		return client
	}
	return text
}

// declaredType is a package-level type. Its file has its own FileSet, so a position is an offset plus 1.
type declaredType struct {
	spec *ast.TypeSpec
	file *ast.File
	text []byte
}

func typesIn(files ...File) map[string]declaredType {
	declared := map[string]declaredType{}
	for _, f := range files {
		file, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, parser.SkipObjectResolution)
		if err != nil {
			continue // grading reports it
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok {
				declared[spec.Name.Name] = declaredType{spec, file, f.Text}
			}
			_, isBody := n.(*ast.BlockStmt)
			return !isBody
		})
	}
	return declared
}

func (d declaredType) source(from, to token.Pos) string { return string(d.text[from-1 : to-1]) }

func (d declaredType) fields() []*ast.Field {
	if d.spec != nil {
		if s, ok := d.spec.Type.(*ast.StructType); ok {
			return s.Fields.List
		}
	}
	return nil
}

// clientEditor collects the insertions into a client's file.
type clientEditor struct {
	app    map[string]declaredType
	file   *ast.File       // of the client
	copied map[string]bool // the names of types and imports
	edits  []edit
}

// addFields appends the fields that only the app's version of a command has.
func (c *clientEditor) addFields(command, inApp declaredType) {
	var given []string
	for _, f := range command.fields() {
		for _, name := range f.Names {
			given = append(given, name.Name)
		}
	}
	lines := ""
	for _, f := range inApp.fields() {
		var added []string
		for _, name := range f.Names {
			if !slices.Contains(given, name.Name) {
				added = append(added, name.Name)
			}
		}
		if isEmbedded := f.Names == nil; isEmbedded || added != nil {
			lines += strings.Join(added, ", ") + " " + inApp.source(f.Type.Pos(), f.End()) + "\n"
			c.copyDependencies(f.Type, inApp)
		}
	}
	if lines != "" {
		c.insert(command.spec.End()-1, lines) // before the closing brace
	}
}

// copyDependencies adds the types and imports that a part of a declaration uses, unless the client has them.
func (c *clientEditor) copyDependencies(part ast.Node, in declaredType) {
	for n := range ast.Preorder(part) {
		id, ok := n.(*ast.Ident)
		if !ok || c.copied[id.Name] {
			continue
		}
		c.copied[id.Name] = true
		if t, ok := c.app[id.Name]; ok && !declaredNames(c.file)[id.Name] {
			c.insert(c.file.FileEnd, "\ntype "+t.source(t.spec.Pos(), t.spec.End())+"\n")
			c.copyDependencies(t.spec, t)
		}
		if spec := importsByName(in.file)[id.Name]; spec != nil && importsByName(c.file)[id.Name] == nil {
			c.insert(c.file.Imports[0].Pos(), in.source(spec.Pos(), spec.End())+"\n")
		}
	}
}

func (c *clientEditor) insert(at token.Pos, text string) {
	c.edits = append(c.edits, edit{int(at) - 1, text})
}
