package nativebuild

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The names that the generated code adds to the user's package and directory.
const (
	generatedFile = "ramaworkshop_native.go"
	generatedDir  = "ramaworkshop_main"
	generatedFunc = "RamaworkshopNativeMain"
	importPrefix  = "ramaworkshop_"
)

// generate creates the extra Go files for a worker binary, and returns the package to build. The files go into a build
// overlay, so the user's directory is unchanged.
//
// One of the files is part of the user's package, which gives it access to unexported names.
func (b *builder) generate(packages []listedPackage) (target string, err error) {
	root := packages[len(packages)-1]
	var imports, variables, named, constants strings.Builder
	var paths, anonymous []string
	seen := map[string]bool{}
	for n, p := range slices.Backward(packages) {
		isRoot := n == len(packages)-1
		if !isRoot && !inApplication(p, root) {
			continue
		}
		d, err := b.scan(p)
		if err != nil {
			return "", err
		}
		paths, anonymous = append(paths, p.ImportPath), append(anonymous, d.anonymous...)
		if p.Name == "main" {
			paths = append(paths, "main") // its path for reflection
		}
		if !isRoot && !canImport(root, p) {
			continue
		}
		qualifier := ""
		if isRoot {
			for _, name := range d.variables {
				fmt.Fprintf(&variables, "%q: &%[1]s,\n", name)
			}
		} else {
			unexported := func(name string) bool { return !token.IsExported(name) }
			d.types, d.constants = slices.DeleteFunc(d.types, unexported), slices.DeleteFunc(d.constants, unexported)
			if qualifier = fmt.Sprintf("%s%d.", importPrefix, n); len(d.types)+len(d.constants) > 0 {
				fmt.Fprintf(&imports, "import %s%d %q\n", importPrefix, n, p.ImportPath)
			}
		}
		for _, name := range d.types {
			fmt.Fprintf(&named, "(*%s%s)(nil),\n", qualifier, name)
		}
		for _, name := range d.constants {
			// Skip duplicate keys, which occur if two packages have the same name.
			if key := p.Name + "." + name; !seen[key] {
				seen[key] = true
				fmt.Fprintf(&constants, "%q: %s%s,\n", key, qualifier, name)
			}
		}
	}
	// These are not fields of native.Package, because the generated code must compile with a library of any release.
	// Otherwise a compiler error would take the place of the refusal that names both releases.
	fmt.Fprintf(&constants, "%q: %#v,\n%q: %#v,\n", "import paths", paths, "anonymous structs", anonymous)
	function := generatedFunc
	if root.Name == "main" {
		function = "main"
	}
	text := fmt.Sprintf(`package %[1]s
import %[2]snative %[3]q
%[4]s
func %[5]s() {
%[2]snative.Main(%[2]snative.Package{Name: %[1]q, Variables: map[string]interface{}{
%[6]s}, Types: []interface{}{
%[7]s}, Constants: map[string]interface{}{
%[8]s}})
}
`, root.Name, importPrefix, mainPackage, &imports, function, &variables, &named, &constants)
	if err := b.addOverlay(filepath.Join(root.Dir, generatedFile), []byte(text)); err != nil || root.Name == "main" {
		return ".", err
	}
	return "./" + generatedDir, b.addMain(root.ImportPath, generatedFunc)
}

// addMain adds a package main in generatedDir, which calls a function of the user's package.
func (b *builder) addMain(importPath, function string) error {
	text := fmt.Sprintf("package main\nimport module %q\nfunc main() { module.%s() }\n", importPath, function)
	return b.addOverlay(filepath.Join(b.dir, generatedDir, "main.go"), []byte(text))
}

// addOverlay makes the go command behave as if file existed and held content. The file exists only in the build
// overlay, so the user's directory is unchanged.
func (b *builder) addOverlay(file string, content []byte) (err error) {
	b.copies++
	b.overlay[file], err = b.write(fmt.Sprintf("%d_%s", b.copies, filepath.Base(file)), content)
	return err
}

// inApplication reports whether p belongs to the same application as the root package, and is not a third-party
// dependency.
func inApplication(p, root listedPackage) bool {
	return p.Module != nil && p.Module.Main && (p.Module.Path != libraryPath || below(p.ImportPath, root.ImportPath))
}

// canImport reports whether the rule for internal packages lets root import p.
func canImport(root, p listedPackage) bool {
	at := strings.LastIndex(p.ImportPath+"/", "/internal/")
	return at < 0 || below(root.ImportPath, p.ImportPath[:at])
}

func below(path, parent string) bool { return strings.HasPrefix(path+"/", parent+"/") }

// packageDecls lists the package-level names that the generated code refers to.
type packageDecls struct {
	variables, types, constants []string
	// anonymous holds the field names of each anonymous struct, separated by spaces.
	anonymous []string
}

// scan returns the package-level declarations of p. It also disables p's main function, if any, because the binary uses
// a generated main function. This change is made in the build overlay, not in the user's files.
func (b *builder) scan(p listedPackage) (d packageDecls, err error) {
	specs := map[string]*ast.TypeSpec{}
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file := filepath.Join(p.Dir, name)
		text, err := os.ReadFile(file)
		if err != nil {
			return d, err
		}
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			continue // skip the file; the compiler will report its error
		}
		d.addAnonymous(f)
		for _, decl := range f.Decls {
			switch decl := decl.(type) {
			case *ast.FuncDecl:
				if p.Name == "main" && decl.Recv == nil && decl.Name.Name == "main" {
					// Rename main to _, padded with spaces so that source positions do not change.
					copy(text[fset.File(decl.Pos()).Offset(decl.Name.Pos()):], "_   ")
					if err := b.addOverlay(file, text); err != nil {
						return d, err
					}
				}
			case *ast.GenDecl:
				d.add(decl, specs)
			}
		}
	}
	d.types = slices.DeleteFunc(d.types, func(name string) bool { return !isConcrete(name, specs, len(specs)) })
	return d, nil
}

func (d *packageDecls) add(decl *ast.GenDecl, specs map[string]*ast.TypeSpec) {
	// typed is true if the current constant has a type. The flag is declared outside the loop because a constant can
	// inherit the previous constant's type.
	typed := false
	for _, spec := range decl.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			if name := spec.Name.Name; name != "_" && !spec.Assign.IsValid() {
				d.types, specs[name] = append(d.types, name), spec
			}
		case *ast.ValueSpec:
			if len(spec.Values) > 0 {
				typed = spec.Type != nil
			}
			for n, name := range spec.Names {
				switch {
				case name.Name == "_":
				case decl.Tok == token.VAR:
					d.variables = append(d.variables, name.Name)
				case typed || n < len(spec.Values) && isString(spec.Values[n]):
					// Include only typed constants and strings. An untyped numeric constant may be too large for any Go
					// type.
					d.constants = append(d.constants, name.Name)
				}
			}
		}
	}
}

func (d *packageDecls) addAnonymous(f *ast.File) {
	named := map[ast.Node]bool{}
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.TypeSpec:
			named[n.Type] = !n.Assign.IsValid()
		case *ast.StructType:
			var fields []string
			for _, field := range n.Fields.List {
				for _, name := range field.Names {
					fields = append(fields, name.Name)
				}
			}
			if !named[n] && slices.ContainsFunc(fields, token.IsExported) {
				d.anonymous = append(d.anonymous, strings.Join(fields, " "))
			}
		}
	}
}

func isString(e ast.Expr) bool {
	literal, ok := e.(*ast.BasicLit)
	return ok && literal.Kind == token.STRING
}

// isConcrete reports whether name is an ordinary type: not generic, and not an interface, which might be usable only as
// a constraint. When in doubt, it returns false.
//
// maxDepth limits the recursion through definitions such as "type A B".
func isConcrete(name string, specs map[string]*ast.TypeSpec, maxDepth int) bool {
	spec := specs[name]
	if spec == nil {
		predeclared := types.Universe.Lookup(name)
		return predeclared != nil && predeclared.Type() != nil && !types.IsInterface(predeclared.Type())
	}
	switch t := spec.Type.(type) {
	case *ast.StructType, *ast.ArrayType, *ast.MapType:
		return spec.TypeParams == nil
	case *ast.Ident:
		return spec.TypeParams == nil && maxDepth > 0 && isConcrete(t.Name, specs, maxDepth-1)
	}
	return false
}
