package interp

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// Go rejects a declaration whose name also comes from a dot import, so a name that a release adds could break a
// deployed module. This file prevents that: a dot import of one of our packages omits the program's own names.

// addedNames are the top-level names that the DSL gained after the first release. It gains no more.
var addedNames = strings.Fields(`
	AtDeclaration Batch Compound CompoundOf CountCost ErrNotDeterministic ErrSearchIncomplete ErrUnanswered
	ExploreFaults FaultError FaultRun Faults Gen GroupBy InvokeQuery Materialize MemoryBudget MicrobatchInfo
	MicrobatchPartition MicrobatchTopology NewAggregator OpenCluster OperationCost OriginPartition QueryClient
	ReplicaInfo Secret SubBatch`)

// mayHide reports whether a package exports a name that a program's own declaration can hide.
func mayHide(path, name string) bool {
	if path == DSL {
		return slices.Contains(addedNames, name)
	}
	return strings.HasPrefix(path, strings.TrimSuffix(DSL, "rama")) && exports(path, name)
}

// isReserved reports whether a program that dot-imports the DSL cannot declare a name.
func isReserved(name string) bool { return exports(DSL, name) && !mayHide(DSL, name) }

// ownNames returns the identifiers that the files declare at package level, and the names that they give to imports.
func ownNames(files []*ast.File) (names []*ast.Ident) {
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.File, *ast.GenDecl:
				return true
			case *ast.FuncDecl:
				if n.Recv == nil {
					names = append(names, n.Name)
				}
			case *ast.TypeSpec:
				names = append(names, n.Name)
			case *ast.ValueSpec:
				names = append(names, n.Names...)
			case *ast.ImportSpec:
				if n.Name != nil {
					names = append(names, n.Name)
				}
			}
			return false
		})
	}
	return names
}

// hidingNames returns the names in own that hide a name of an import, and the import's path.
func hidingNames(s *ast.ImportSpec, own []*ast.Ident) (names []*ast.Ident, path string) {
	path, _ = strconv.Unquote(s.Path.Value) // the parser has checked it
	for _, id := range own {
		if s.Name != nil && s.Name.Name == "." && mayHide(path, id.Name) {
			names = append(names, id)
		}
	}
	return names, path
}

// partialImporter imports packages that lack some names under made-up paths, and all others as usual.
type partialImporter map[string]*types.Package

func (im partialImporter) Import(path string) (*types.Package, error) {
	if p := im[path]; p != nil {
		return p, nil
	}
	return symbols.Types.Import(path)
}

// add returns the made-up path of a package without the given names. Its other objects are those of the original.
func (im partialImporter) add(path string, without []*ast.Ident) string {
	whole, err := symbols.Types.Import(path)
	if err != nil {
		return path // the type checker reports the error
	}
	p := types.NewPackage(path, whole.Name())
	for _, name := range whole.Scope().Names() {
		if !slices.ContainsFunc(without, func(id *ast.Ident) bool { return id.Name == name }) {
			p.Scope().Insert(whole.Scope().Lookup(name))
		}
	}
	p.SetImports(whole.Imports())
	p.MarkComplete()
	path = fmt.Sprint(path, "/", len(im))
	im[path] = p
	return path
}

// checkTypes is like conf.Check, but lets the program's own names hide imported ones.
//
// A grader shares the package with the learner's files, and could mean either declaration of a name. It gets the
// imported one, unless the learner's causes fewer errors.
func (c *checker) checkTypes(conf types.Config, fset *token.FileSet, files []*ast.File, in *types.Info) *types.Package {
	own := ownNames(files)
	isGrader := func(n ast.Node) bool { return slices.Contains(c.opts.Required, fset.Position(n.Pos()).Filename) }
	check := func(inGraders []*ast.Ident, info *types.Info, report func(error)) *types.Package {
		importer, hiding := partialImporter{}, map[token.Pos]bool{}
		for _, f := range files {
			for _, s := range f.Imports {
				names, path := hidingNames(s, own)
				for _, id := range names {
					hiding[id.Pos()] = true
				}
				if isGrader(f) {
					names, _ = hidingNames(s, inGraders)
				}
				if len(names) > 0 {
					defer func(literal string) { s.Path.Value = literal }(s.Path.Value)
					s.Path.Value = strconv.Quote(importer.add(path, names))
				}
			}
		}
		conf, isClash := conf, false
		conf.Importer = importer
		conf.Error = func(err error) {
			// Drop the clash with a grader's import, and its continuation, which starts with a tab.
			if e := (types.Error{}); errors.As(err, &e) && !strings.HasPrefix(e.Msg, "\t") {
				isClash = hiding[e.Pos] && dotImport.MatchString(e.Msg)
			}
			if !isClash {
				report(err)
			}
		}
		pkg, _ := conf.Check(files[0].Name.Name, fset, files, info) // the errors go to conf.Error
		return pkg
	}
	countErrors := func(inGraders []*ast.Ident) (n int) {
		check(inGraders, nil, func(error) { n++ })
		return n
	}
	inGraders := slices.DeleteFunc(slices.Clone(own), func(id *ast.Ident) bool { return !isGrader(id) })
	if len(c.opts.Required) > 0 && len(hidingIn(files, own)) > 0 && countErrors(own) < countErrors(inGraders) {
		inGraders = own
	}
	return check(inGraders, in, conf.Error)
}

// hidingIn returns the names in own that hide an imported name in any of the files.
func hidingIn(files []*ast.File, own []*ast.Ident) (all []*ast.Ident) {
	for _, f := range files {
		for _, s := range f.Imports {
			names, _ := hidingNames(s, own)
			all = append(all, names...)
		}
	}
	slices.SortFunc(all, func(a, b *ast.Ident) int { return int(a.Pos() - b.Pos()) })
	return slices.Compact(all)
}

// hidingWarnings returns a warning for each declaration that hides an imported name.
func (c *checker) hidingWarnings() (out []Problem) {
	for _, id := range hidingIn(c.parsed, ownNames(c.parsed)) {
		at := c.fset.Position(id.Pos())
		out = append(out, Problem{File: at.Filename, Line: at.Line, Col: at.Column, Kind: Type, Message: fmt.Sprintf(
			"your %s hides the DSL's %[1]s, which the Go compiler does not allow; to use the DSL's, or to compile the "+
				"program, rename yours", id.Name)})
	}
	return out
}
