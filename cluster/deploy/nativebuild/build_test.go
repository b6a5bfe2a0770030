//go:build medium

package nativebuild

import (
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// readTree returns the contents of all files under dir, keyed by path.
func readTree(t *testing.T, dir string) map[string]string {
	all := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		all[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// projectFiles holds the files of the test project. To keep the builds small, the project has its own fake rama
// library. The fake native.Main prints what the generated code passes to it.
var projectFiles = map[string]string{
	"lib/go.mod":       "module " + libraryPath + "\ngo 1.26\n",
	"lib/rama/rama.go": "package rama\ntype ModuleDef struct{}\n",
	"lib/rama/native/native.go": `package native
type Package struct { Name string; Variables, Constants map[string]any; Types []any }
func Main(p Package) {
	println(p.Name, len(p.Variables), len(p.Types), len(p.Constants))
}`,
	"app/go.mod": "module app\ngo 1.26\nrequire " + libraryPath + " v0.0.0\nreplace " + libraryPath + " => ../lib\n",
	"app/internal/model/model.go": `package model
type User struct{}
type hidden struct{}
type Role int
const ( Guest Role = iota; Admin; Huge = 1 << 100 )`,
	"app/shop/shop.go": `package shop
import ( "app/internal/model"; "` + libraryPath + `/rama" )
var module, _ = &rama.ModuleDef{}, model.User{}
type ( order struct{}; number interface{ ~int }; alias number; box[T any] struct{} )
const p = "p"`,
	"app/cmd/main.go": "package main\nimport \"" + libraryPath + "/rama\"\nvar M *rama.ModuleDef\nfunc main() { panic(1) }\n",
}

func TestLayouts(t *testing.T) {
	suite.OnlyLong(t)
	suite.ShareBuildCache(t)
	const shop, vendored = "shop 1 3 5\n", "package shop\nimport _ \"" + mainPackage + "\"\n"
	const broken = "package main\nimport _ \"" + libraryPath + "/rama\"\nfunc main() { x() }\n"
	const cgo = "package shop\nimport \"C\"\nfunc sum() {}\n"
	// These files create a version conflict. The application requires dep.test/dep v1.0.0. The build adds package
	// rama/native, which indirectly requires v1.1.0.
	upgrade := map[string]string{
		"app/go.mod": projectFiles["app/go.mod"] + "require dep.test/dep v1.0.0\nreplace dep.test/dep => ../dep\n" +
			"replace dep.test/gateway => ../gateway\n",
		"app/shop/dep.go":        "package shop\nimport _ \"dep.test/dep\"\n",
		"lib/go.mod":             projectFiles["lib/go.mod"] + "require dep.test/gateway v1.0.0\n",
		"lib/rama/native/dep.go": "package native\nimport _ \"dep.test/gateway\"\n",
		"gateway/go.mod":         "module dep.test/gateway\ngo 1.26\nrequire dep.test/dep v1.1.0\n",
		"gateway/gateway.go":     "package gateway\n",
		"dep/go.mod":             "module dep.test/dep\ngo 1.26\n",
		"dep/dep.go":             "package dep\n",
	}
	for name, c := range map[string]struct {
		source string
		change map[string]string // files to add or replace; empty content removes the file
		vendor bool
		want   string // the binary's output, or a part of the error
	}{
		"package":       {source: "app/shop", want: shop},
		"package main":  {source: "app/cmd", want: "main 1 0 2\n"},
		"file":          {"app/cmd/main.go", map[string]string{"app/cmd/other.go": "package other"}, false, "main 1 0 2\n"},
		"compile error": {"app/cmd", map[string]string{"app/cmd/main.go": broken}, false, ":\n./main.go:3:15: undefined: x"},
		"fence":         {"app/cmd", map[string]string{"app/cmd/main.go": "```go\n" + broken + "```"}, false, "Markdown code fence"},
		"CR":            {"app/cmd", map[string]string{"app/cmd/main.go": strings.ReplaceAll(broken, "\n", "\r")}, false, "(CR)"},
		"mixed CR":      {"app/cmd/main.go", map[string]string{"app/cmd/main.go": broken + "var a int\rvar b int"}, false, "(CR)"},
		"workspace": {"app/shop", map[string]string{
			"app/go.mod": "module app\ngo 1.26\nrequire " + libraryPath + " v0.0.0\n",
			"go.work":    "go 1.26\nuse ./app\nreplace " + libraryPath + " => ./lib\n",
		}, false, shop},
		"absolute paths in go.work": {"app/shop", map[string]string{
			"app/go.mod": "module app\ngo 1.26\n", "go.work": "go 1.26\nuse ./app\nuse $DIR/lib\n",
		}, false, shop},
		"upgraded dependency":   {"app/shop", upgrade, false, "go get dep.test/dep@v1.1.0"},
		"unreferenced cgo file": {"app/shop", map[string]string{"app/shop/c.go": cgo}, false, "need it: app/shop/c.go"},
		"cgo in another package": {"app/shop", map[string]string{
			"app/shop/use.go": "package shop\nimport _ \"app/c\"\n", "app/c/c.go": cgo,
		}, false, "need it: app/c/c.go"},
		"cgo with a fallback": {"app/shop", map[string]string{
			"app/shop/c.go": cgo, "app/shop/pure.go": "//go:build !cgo\n\npackage shop\n",
		}, false, "Note: " + cgoUse{files: []string{"app/shop/c.go"}}.String() + ".\n" + shop},
		"vendor":            {"app/shop", map[string]string{"app/shop/native.go": vendored}, true, shop},
		"incomplete vendor": {"app/shop", nil, true, `"go mod vendor"`},
		"old library":       {"app/shop", map[string]string{"lib/rama/native/native.go": ""}, false, "does not support"},
		"no go.mod":         {"app/cmd", map[string]string{"app/go.mod": ""}, false, `"go mod init NAME"`},
		"no module":         {source: "app/internal/model", want: "does not import"},
	} {
		t.Run(name, func(t *testing.T) {
			dir, all := t.TempDir(), maps.Clone(projectFiles)
			maps.Copy(all, c.change)
			for name, text := range all {
				if file := filepath.Join(dir, name); text != "" {
					if os.MkdirAll(filepath.Dir(file), 0o700) != nil || os.WriteFile(file, []byte(strings.ReplaceAll(text, "$DIR", dir)), 0o600) != nil {
						t.Fatal("cannot write", file)
					}
				}
			}
			if c.vendor {
				if out, err := exec.Command("go", "-C", filepath.Join(dir, "app"), "mod", "vendor").CombinedOutput(); err != nil {
					t.Fatalf("%s%v", out, err)
				}
			}
			before := readTree(t, dir)
			var notes strings.Builder
			t.Setenv("CGO_ENABLED", "")
			binary, err := Build(t.Context(), filepath.Join(dir, c.source), runtime.GOOS+"/"+runtime.GOARCH, t.TempDir(), &notes)
			if !maps.Equal(before, readTree(t, dir)) {
				t.Error("the build has changed the user's files")
			}
			if err != nil {
				if !strings.Contains(err.Error(), c.want) {
					t.Errorf("got %v, want %q", err, c.want)
				}
			} else if out, err := exec.Command(binary).CombinedOutput(); err != nil || notes.String()+string(out) != c.want {
				t.Errorf("the binary prints %q, %v; want %q", out, err, c.want)
			}
		})
	}
}
