package grade

import (
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// ReadFile returns the text of a file. The name is a slash-separated path relative to the learner's folder.
func (t *T) ReadFile(name string) (string, error) {
	text, err := textfile.ReadFile(filepath.Join(t.folder, filepath.FromSlash(name)))
	return string(text), err
}

// RunsSource reports whether a deployed module matches the current source in dir. dir is relative to the learner's
// folder, as in "10-deploy/places". The comparison ignores comments, formatting, and declarations that the module does
// not use, such as Main. A compiled module never matches.
func (d *Deployed) RunsSource(module, dir string) (bool, error) {
	i := d.instance(module)
	if i == nil || i.Binary != nil {
		return false, nil
	}
	deployed, err := d.source(i.Source)
	if err != nil {
		return false, fmt.Errorf("cannot get the deployed source of %s: %w", module, err)
	}
	dir = filepath.Join(d.folder, filepath.FromSlash(dir))
	entries, err := os.ReadDir(dir)
	if err != nil {
		return false, err
	}
	var local []string
	for _, e := range entries {
		name := e.Name()
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || name[0] == '.' || name[0] == '_' {
			continue
		}
		text, err := textfile.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return false, err
		}
		local = append(local, string(text))
	}
	return slices.Equal(moduleCode(module, deployed), moduleCode(module, local)), nil
}

// source returns the text of each file in the deployed source bundle with the given hash.
func (d *Deployed) source(hash string) (texts []string, err error) {
	node, err := api.Dial(d.address, nil)
	if err != nil {
		return nil, err
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(d.ctx, requestTimeout)
	defer cancel()
	packed, err := node.Source(ctx, api.SourceQuery{Hash: hash})
	if err != nil {
		return nil, err
	}
	// Redeclare the needed fields of bundle.Source, because package bundle is in a higher layer and cannot be imported.
	var source struct{ Files []struct{ Text string } }
	err = json.Unmarshal(packed, &source)
	for _, f := range source.Files {
		texts = append(texts, f.Text)
	}
	return texts, err
}

// A declaration holds the declared names and the tokens of a package-level Go declaration. A method goes by the name of
// its receiver type.
type declaration struct {
	names, tokens []string
}

// moduleCode parses the source texts, and returns the Go declarations that the named module depends on. The
// declarations are normalized and sorted, so that two versions of the source can be compared.
func moduleCode(module string, texts []string) (code []string) {
	var rest []declaration
	for _, text := range texts {
		rest = append(rest, parseDeclarations(text)...)
	}
	used := map[string]bool{"init": true}
	for more := true; more; {
		more = false
		rest = slices.DeleteFunc(rest, func(d declaration) bool {
			text := strings.Join(d.tokens, " ")
			defines := strings.Contains(text, "Module ( "+strconv.Quote(module))
			if !defines && !slices.ContainsFunc(d.names, func(name string) bool { return used[name] }) {
				return false
			}
			for _, word := range d.tokens {
				used[word] = true
			}
			code, more = append(code, text), true
			return true
		})
	}
	slices.Sort(code)
	return code
}

// parseDeclarations returns the declarations of a file. The result may be incomplete if the file has syntax errors.
func parseDeclarations(text string) (out []declaration) {
	files := token.NewFileSet()
	file, _ := parser.ParseFile(files, "", text, parser.SkipObjectResolution)
	add := func(n ast.Node, names ...*ast.Ident) {
		from, to := files.Position(n.Pos()).Offset, files.Position(n.End()).Offset
		d := declaration{tokens: tokens(text[from:max(from, to)])}
		for _, name := range names {
			d.names = append(d.names, name.Name)
		}
		out = append(out, d)
	}
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			names := []*ast.Ident{decl.Name}
			if decl.Recv != nil && len(decl.Recv.List) > 0 {
				names = nil
				for n := range ast.Preorder(decl.Recv.List[0].Type) {
					if name, ok := n.(*ast.Ident); ok {
						names = append(names, name)
					}
				}
			}
			add(decl, names...)
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					add(spec, spec.Name)
				case *ast.ValueSpec:
					add(spec, spec.Names...)
				}
			}
		}
	}
	return out
}

// tokens splits Go source into tokens. It omits comments, commas and semicolons, so that reformatting the source does
// not change the result.
func tokens(source string) (out []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)
	for _, tok, literal := s.Scan(); tok != token.EOF; _, tok, literal = s.Scan() {
		switch {
		case tok == token.SEMICOLON || tok == token.COMMA:
		case literal != "":
			out = append(out, literal)
		default:
			out = append(out, tok.String())
		}
	}
	return out
}
