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
func clientCommands(client []byte) (commands []appDeclaration) {
	declared := declarationsIn(File{Text: client})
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
	c := clientEditor{app: declarationsIn(app...)}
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

// appDeclaration is a package-level type or constant. Its file has its own FileSet, so a position is an offset plus 1.
type appDeclaration struct {
	spec      *ast.TypeSpec
	constants *ast.GenDecl // the whole group, because of iota
	file      *ast.File
	text      []byte
}

func declarationsIn(files ...File) map[string]appDeclaration {
	declared := map[string]appDeclaration{}
	for _, f := range files {
		file, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, parser.SkipObjectResolution)
		if err != nil {
			continue // grading reports it
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok {
				declared[spec.Name.Name] = appDeclaration{spec: spec, file: file, text: f.Text}
			}
			if group, ok := n.(*ast.GenDecl); ok && group.Tok == token.CONST {
				for name := range declaredNames(&ast.File{Decls: []ast.Decl{group}}) {
					declared[name] = appDeclaration{constants: group, file: file, text: f.Text}
				}
			}
			_, isBody := n.(*ast.BlockStmt)
			return !isBody
		})
	}
	return declared
}

func (d appDeclaration) source(from, to token.Pos) string { return string(d.text[from-1 : to-1]) }

func (d appDeclaration) fields() []*ast.Field {
	if d.spec != nil {
		if s, ok := d.spec.Type.(*ast.StructType); ok {
			return s.Fields.List
		}
	}
	return nil
}

// clientEditor collects the insertions into a client's file.
type clientEditor struct {
	app   map[string]appDeclaration
	file  *ast.File // of the client
	edits []edit
}

// addFields appends the fields that only the app's version of a command has.
func (c *clientEditor) addFields(command, inApp appDeclaration) {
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
		c.insertOnce(command.spec.End()-1, lines) // before the closing brace
	}
}

// copyDependencies adds the types, constants and imports that a part of a declaration uses, unless the client has them.
func (c *clientEditor) copyDependencies(part ast.Node, in appDeclaration) {
	ast.Inspect(part, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field: // its name refers to nothing
			c.copyDependencies(n.Type, in)
			return false
		case *ast.SelectorExpr:
			c.copyDependencies(n.X, in)
			return false
		case *ast.Ident:
			c.copyDeclaration(n.Name, in)
		}
		return true
	})
}

func (c *clientEditor) copyDeclaration(name string, in appDeclaration) {
	if d, ok := c.app[name]; ok && !declaredNames(c.file)[name] {
		var node ast.Node = d.spec
		keyword := "type "
		if d.constants != nil {
			node, keyword = d.constants, ""
		}
		if c.insertOnce(c.file.FileEnd, "\n"+keyword+d.source(node.Pos(), node.End())+"\n") {
			c.copyDependencies(node, d)
		}
	}
	if spec := importsByName(in.file)[name]; spec != nil && importsByName(c.file)[name] == nil {
		c.insertOnce(c.file.Imports[0].Pos(), in.source(spec.Pos(), spec.End())+"\n")
	}
}

// insertOnce reports whether the insertion is new.
func (c *clientEditor) insertOnce(at token.Pos, text string) bool {
	e := edit{int(at) - 1, text}
	if slices.Contains(c.edits, e) {
		return false
	}
	c.edits = append(c.edits, e)
	return true
}
