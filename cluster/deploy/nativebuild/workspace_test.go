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

// A build without go.work must have the settings, versions and toolchain that the go command takes from the workspace.
func TestSettingsOfAWorkspace(t *testing.T) {
	const (
		godebug = "-find -f {{.DefaultGODEBUG}} ."
		version = "-m -f {{.Version}} x.test/dep"
		local   = "replace x.test/dep => ./dep"
		older   = "require x.test/dep v1.0.0\n"
		newer   = "require x.test/dep v1.1.0\n"
		exclude = "exclude x.test/dep v1.1.0\n"
		// toolchain stands in for another release of Go.
		toolchain = `#!/bin/sh
unset GOTOOLCHAIN_INTERNAL_SWITCH_VERSION
GOTOOLCHAIN=local go "$@" | sed 's/"GOVERSION": "[^"]*"/"GOVERSION": "go1.99.0"/; s/^installed$/selected/'
`
	)
	for name, tc := range map[string]struct{ work, app, other, list, want string }{
		"godebug":                {"godebug randseednop=0", "", "", godebug, "randseednop=0"},
		"godebug of go.mod":      {"godebug panicnil=1", "godebug (\npanicnil=0\nrandseednop=0\nrandseednop=0\n)", "", godebug, "panicnil=1"},
		"sibling excludes ours":  {local, newer, older + exclude, version, "v1.0.0"},
		"we exclude a sibling's": {local, older + exclude, newer, version, "v1.0.0"},
		"toolchain":              {"toolchain go1.99.0", "", "", "-find -f installed .", "selected"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("GOWORK", "")
			t.Setenv("GOPROXY", "off")
			t.Setenv("GOTOOLCHAIN", "path")
			t.Setenv("PATH", os.Getenv("PATH")+string(os.PathListSeparator)+dir)
			const main = "package main\n"
			for name, text := range map[string]string{
				"go.work":      "go 1.26.0\nuse ./app\nuse ./other\n" + tc.work + "\n",
				"app/go.mod":   "module app\ngo 1.26.0\n" + tc.app + "\n",
				"app/main.go":  main,
				"other/go.mod": "module other\ngo 1.26.0\n" + tc.other,
				"dep/go.mod":   "module x.test/dep\ngo 1.26.0\n",
				"go1.99.0":     toolchain,
			} {
				file := filepath.Join(dir, name)
				if os.MkdirAll(filepath.Dir(file), 0o700) != nil || os.WriteFile(file, []byte(text), 0o700) != nil {
					t.Fatal("cannot write", file)
				}
			}
			app, args := filepath.Join(dir, "app"), strings.Fields(tc.list)
			want, err := (&builder{dir: app, tempDir: t.TempDir()}).run(t.Context(), "list", args...)
			if !strings.Contains(string(want), tc.want) {
				t.Fatalf("the go command prints %q, want %q: %v", want, tc.want, err)
			}
			b, _, err := Program{Files: map[string][]byte{"main.go": []byte(main)}}.prepare(t.Context(), app, t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			if got, err := b.run(t.Context(), "list", args...); string(got) != string(want) {
				t.Errorf("got %q, want %q: %v", got, want, err)
			}
		})
	}
}
