package workshop_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/stubgen"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// vet runs go vet without network access, to simulate an editor's checks.
func vet(dir string, packages ...string) (string, error) { return goTool(dir, "vet", packages...) }

func goTool(dir, command string, packages ...string) (string, error) {
	cmd := exec.Command("go", append([]string{command}, packages...)...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GOPROXY=off", "GOFLAGS=", "GOWORK=off", "GOTOOLCHAIN=local")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// prepareForVet finds the exercises whose start file contains only imports, and replaces each such file with the
// solution. Otherwise go vet would report the imports as unused.
func prepareForVet(t *testing.T, f *workshop.Folder) {
	t.Helper()
	for _, e := range f.Catalog.Exercises {
		file, err := parser.ParseFile(token.NewFileSet(), "", e.Start, parser.SkipObjectResolution)
		if err == nil && len(file.Imports) > 0 && len(file.Decls) == 1 {
			write(t, f, e, string(e.Solution))
		}
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// TestChecksWithoutNetwork checks that Go tools work offline in a workshop folder. They must report no errors in the
// exercises, in the API stubs, or in a program that uses the supported Go version.
func TestChecksWithoutNetwork(t *testing.T) {
	suite.OnlyMedium(t)
	dir := t.TempDir()
	prepareForVet(t, open(t, dir))
	writeFile(t, filepath.Join(dir, "scratch", "main.go"), `package main

import (
	"fmt"
	"maps"
)

func main() {
	for k := range maps.Keys(map[string]int{"a": 1}) {
		fmt.Println(k, *new(3))
	}
}
`)
	for _, d := range []string{dir, filepath.Join(dir, ".ramaworkshop", "stubs", "ramaworkshop")} {
		if out, err := vet(d, "./..."); err != nil {
			t.Errorf("%s: %v\n%s", d, err, out)
		}
	}
}

// TestEditorFindsEveryPackage checks that a folder or project depends on every stub. gopls does not complete or import
// the other ones.
func TestEditorFindsEveryPackage(t *testing.T) {
	suite.OnlyMedium(t)
	for _, kind := range []string{"folder", "program", "service"} {
		dir := t.TempDir()
		if kind == "folder" {
			open(t, dir)
		} else if err := workshop.NewProject(dir, workshop.ProjectOptions{Service: kind == "service"}); err != nil {
			t.Fatal(err)
		}
		stubs, err := goTool(dir, "list", own+"...")
		if err != nil {
			t.Fatalf("%v\n%s", err, stubs)
		}
		deps, err := goTool(dir, "list", "-deps", "./...")
		if err != nil {
			t.Fatalf("%v\n%s", err, deps)
		}
		for stub := range strings.Lines(stubs) {
			if !strings.Contains(deps, stub) {
				t.Errorf("a new %s does not depend on %s", kind, stub)
			}
		}
	}
}

// TestEditorMarks checks the errors that an editor shows when it uses the DSL stubs. An invalid partitioner or option
// must be reported at the right source position.
func TestEditorMarks(t *testing.T) {
	suite.OnlyMedium(t)
	dir := t.TempDir()
	prepareForVet(t, open(t, dir))
	writeFile(t, filepath.Join(dir, "scratch", "main.go"), `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

var _ = Module("M", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*a", HashBy("k"), Global)
	setup.DeclareDepot("*b", HashPartition("*name"))
	setup.DeclareDepot("*c", Random, "Global")
})
`)
	out, err := vet(dir, "./scratch")
	if err == nil || !strings.Contains(out, "main.go:7:27: ") || strings.Contains(out, "main.go:6:") {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestLanguage checks the Go version in a workshop folder's go.mod. It must be the version that the workshop supports,
// or the installed Go version if that is older.
func TestLanguage(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the commands are scripts: run this test on Unix")
	}
	supported := "1.26"
	for _, c := range []struct{ version, script, want string }{
		{"", "", supported},
		{"go1.99.1\ntime 2030-01-01T00:00:00Z", "", supported},
		{"go1.24.6\ntime 2025-08-01T00:00:00Z", "", "1.24"},
		{"", "echo go1.23.4", "1.23"},        // a version manager's shim
		{"v0.16.0", "echo go1.23.4", "1.23"}, // a version manager with its own VERSION file
		{"", "exit 1", supported},
	} {
		home := t.TempDir()
		if c.version != "" {
			writeFile(t, filepath.Join(home, "VERSION"), c.version)
		}
		if c.version+c.script != "" {
			writeFile(t, filepath.Join(home, "bin", "go"), "#!/bin/sh\n"+c.script+"\n")
		}
		t.Setenv("PATH", filepath.Join(home, "bin"))
		dir := t.TempDir()
		open(t, dir)
		if mod := readFile(t, filepath.Join(dir, "go.mod")); !strings.Contains(mod, "\ngo "+c.want+"\n") {
			t.Errorf("%+v:\n%s", c, mod)
		}
	}
}

const firstModule = `// This module is for your editor. Programs in it run with ramaworkshop.
module workshop

go 1.22

require (
	github.com/ramaworkshop/ramaworkshop v0.0.0
	github.com/google/uuid v1.6.0
)

replace (
	github.com/ramaworkshop/ramaworkshop => ./.ramaworkshop/stubs/ramaworkshop
	github.com/google/uuid => ./.ramaworkshop/stubs/uuid
)
`

// TestModuleOfEarlierVersions opens a folder whose go.mod was written by an earlier release. The generated lines must
// be updated, and all other lines preserved.
func TestModuleOfEarlierVersions(t *testing.T) {
	suite.OnlyMedium(t)
	goLine := "go 1.26"
	without := func(text string, parts ...string) string {
		for _, p := range parts {
			text = strings.Replace(text, p, "", 1)
		}
		return text
	}
	own := strings.Replace(firstModule, "go 1.22\n", "go  1.22 // mine\n\nrequire   example.com/own v1.0.0\n", 1)
	const required, stub = "\tgithub.com/google/uuid v1.6.0\n", "\tgithub.com/google/uuid => ./.ramaworkshop/stubs/uuid\n"
	unixUpdated := strings.Replace(without(firstModule, required, stub), "go 1.22", goLine, 1)
	for name, c := range map[string]struct{ was, want string }{
		"as it was":  {firstModule, unixUpdated},
		"up to date": {unixUpdated, unixUpdated},
		"of Windows": {
			strings.ReplaceAll(firstModule, "\n", "\r\n"), strings.ReplaceAll(unixUpdated, "\n", "\r\n"),
		},
		"with own lines": {own, strings.Replace(without(own, required, stub), "go  1.22", goLine, 1)},
		"own uuid": {
			without(firstModule, stub), strings.Replace(without(firstModule, stub), "go 1.22", goLine, 1),
		},
		"another module":   {"module mine\n\ngo 1.22\n", "module mine\n\ngo 1.22\n"},
		"cannot be read":   {"module workshop\n\ngo 1.22\n)\n", "module workshop\n\ngo 1.22\n)\n"},
		"a later go patch": {strings.Replace(unixUpdated, goLine, goLine+".99", 1), unixUpdated},
	} {
		dir := t.TempDir()
		open(t, dir)
		mod := filepath.Join(dir, "go.mod")
		writeFile(t, mod, c.was)
		f := open(t, dir)
		prepareForVet(t, f)
		if got := readFile(t, mod); got != c.want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, c.want)
		}
		if name == "as it was" {
			if out, err := vet(dir, suite.Size(filepath.Dir(f.File(f.Catalog.Exercises[1])), "./...")); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		}
	}
}

const own = "github.com/ramaworkshop/ramaworkshop/"

// TestHoverTexts checks the doc comments that editors show for the DSL. Each comment must start with the declared name.
func TestHoverTexts(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for pkg, keep := range map[string][]string{
		"rama": nil, "rama/ops": {own + "rama"}, "rama/aggs": {own + "rama"}, "exercises/grade": {own + "rama"},
		"rama/helpers": {own + "rama"}, "rama/invariant": nil,
	} {
		src, err := stubgen.Generate(own+pkg, keep...)
		if err != nil {
			t.Fatal(err)
		}
		f, err := parser.ParseFile(token.NewFileSet(), pkg, src, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		names := 0
		checkDoc := func(name *ast.Ident, docs ...*ast.CommentGroup) {
			if !name.IsExported() {
				return
			}
			names++
			for _, doc := range docs {
				if begins := regexp.MustCompile(`^(An? |The )?` + name.Name + `\b`); begins.MatchString(doc.Text()) {
					return
				}
			}
			t.Errorf("%s.%s: %.60q", pkg, name, docs[0].Text())
		}
		for _, d := range f.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				// Error and String methods need no doc comment.
				if name := d.Name.Name; d.Recv == nil || name != "Error" && name != "String" {
					checkDoc(d.Name, d.Doc)
				}
			case *ast.GenDecl:
				for _, s := range d.Specs {
					switch s := s.(type) {
					case *ast.TypeSpec:
						checkDoc(s.Name, s.Doc, d.Doc)
					case *ast.ValueSpec:
						checkDoc(s.Names[0], s.Doc, d.Doc)
					}
				}
			}
		}
		if names < 20 {
			t.Errorf("%s has only %d names", pkg, names)
		}
	}
}

const inScope = "ctx context.Context, c *Cluster"

var (
	// declaration matches an import, function or type that an example declares.
	declaration = regexp.MustCompile(`(?m)^(import|func|type) (.*\{\n(?s:.*?)\n\}|.*)$`)
	// The REPL accepts some code that the Go compiler rejects, such as an unused variable. allowedAtPrompt matches the
	// compiler's messages about such code.
	allowedAtPrompt = regexp.MustCompile(`^#|is not used$|declared and not used|no new variables`)
)

// TestExamplesInTexts type-checks the code examples in the doc comments of the API stubs. It treats each example as
// input at the interactive prompt.
func TestExamplesInTexts(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	dir := t.TempDir()
	open(t, dir)
	declarations := filepath.Join(dir, ".ramaworkshop", "stubs", "ramaworkshop", "rama", "rama.go")
	f, err := parser.ParseFile(token.NewFileSet(), declarations, nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, d := range f.Decls {
		doc := ""
		switch d := d.(type) {
		case *ast.FuncDecl:
			doc = d.Doc.Text()
		case *ast.GenDecl:
			doc = d.Doc.Text()
		}
		var lines []string
		for _, l := range strings.Split(doc, "\n") {
			if strings.HasPrefix(l, "\t") {
				lines = append(lines, l[1:])
			}
		}
		example := strings.Join(lines, "\n")
		if !strings.Contains(example, "(") { // the comment has no example, or only a table
			continue
		}
		n++
		// Each package costs a compiler process, so only an example with top-level declarations gets its own.
		file := fmt.Sprintf("shared/e%d.go", n)
		if declaration.MatchString(example) {
			file = fmt.Sprintf("e%d/example.go", n)
		}
		example = strings.Join(declaration.FindAllString(example, -1), "\n") +
			"\nfunc _(" + inScope + ") {\n{\n" + declaration.ReplaceAllString(example, "") + "\n}\n}"
		writeFile(t, filepath.Join(dir, "examples", file), `package example

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

`+example+`

var _, _, _, _, _, _, _ = errors.New, fmt.Sprint, strconv.Itoa, strings.ToUpper, time.Now, ops.Inc, aggs.Sum
`)
	}
	if n < 30 {
		t.Errorf("there are only %d examples", n)
	}
	// Ignore the exit status, because the errors are read from the output.
	out, _ := goTool(dir, "build", "-gcflags=-e", "./examples/...")
	for line := range strings.Lines(out) {
		if !allowedAtPrompt.MatchString(strings.TrimSpace(line)) {
			t.Error(line)
		}
	}
}
