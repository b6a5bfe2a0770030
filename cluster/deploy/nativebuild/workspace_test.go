//go:build medium

package nativebuild

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// A project with stubs is built with this command's library, and with the other modules of its workspace.
func TestStubsInAWorkspace(t *testing.T) {
	suite.OnlyLong(t)
	t.Setenv("GOWORK", "")
	t.Setenv("GOPROXY", "off")
	withStubs := func(name string) string {
		return "module " + name + "\ngo 1.26\nrequire " + libraryPath + " v0.0.0-stubs-" + name[:1] + "\nreplace " +
			libraryPath + " v0.0.0-stubs-" + name[:1] + " => ./.rama-stubs\n"
	}
	for name, tc := range map[string]struct{ work, imports, want string }{
		"sibling":       {"use (\n./app\n./other\n)", "other", "other"},
		"major version": {"use (\n./app\n./next\n)", "x.test/next/v2", "next"},
		"its replace":   {"use (\n./app\n./other\n)", "x.test/dep", "dep"},
		"work replace":  {"use (\n./app\n./other\n)\nreplace x.test/dep => ./fork", "x.test/dep", "fork"},
		"not a member":  {"use ./missing", "app/own", "app/own"},
	} {
		t.Run(name, func(t *testing.T) {
			dir, err := filepath.EvalSymlinks(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			for name, text := range map[string]string{
				"go.work":      "go 1.26.1\n" + tc.work + "\n",
				"app/go.mod":   withStubs("app"),
				"other/go.mod": withStubs("other") + "require x.test/dep v1.0.0\nreplace x.test/dep => ../dep\n",
				"next/go.mod":  "module x.test/next/v2\ngo 1.26.1\nrequire app v1.0.0\nreplace app => ../app\n",
				"dep/go.mod":   "module x.test/dep\ngo 1.26\n", "fork/go.mod": "module x.test/dep\ngo 1.26\n",
				tc.want + "/p.go": "package p\n",
			} {
				file := filepath.Join(dir, name)
				if os.MkdirAll(filepath.Dir(file), 0o700) != nil || os.WriteFile(file, []byte(text), 0o600) != nil {
					t.Fatal("cannot write", file)
				}
			}
			before := readTree(t, dir)
			p := Program{Files: map[string][]byte{"a.go": []byte("package p\nimport _ \"" + tc.imports + "\"\n")}}
			b, _, err := p.prepare(t.Context(), filepath.Join(dir, "app"), t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			out, err := b.run(t.Context(), "list", "-f", "{{.Dir}}", tc.imports)
			if got := strings.TrimSpace(string(out)); got != filepath.Join(dir, tc.want) {
				t.Errorf("%s is in %q, want %s: %v", tc.imports, got, tc.want, err)
			}
			if !maps.Equal(before, readTree(t, dir)) {
				t.Error("the build has changed the user's files")
			}
		})
	}
}
