package bundle

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func fileNames(s *Source) string {
	var names []string
	for _, f := range s.Files {
		names = append(names, f.Name)
	}
	return strings.Join(names, " ")
}

func TestReadSelectsWhatGoBuildSelects(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "shop[2]*")
	for name, text := range map[string]string{
		"../shop2/neighbour.go": "", "a.go": "", "dev.go": "//go:build dev\n\n", "prod.go": "//go:build !dev\n\n",
		"gen.go": "\ufeff//go:build ignore\r\n\r\n", "old.go": "// +build dev\n\n", "new.go": "//go:build go1.21 && unix\n\n",
		"x_linux.go": "", "x_windows.go": "", "x_arm64.go": "", "c.go": "//go:build cgo\n\n", "dir.go/b.go": "",
	} {
		file := filepath.Join(dir, name)
		if os.MkdirAll(filepath.Dir(file), 0o700) != nil || os.WriteFile(file, []byte(text+"package a\n"), 0o600) != nil {
			t.Skip("the file system does not allow the name", file)
		}
	}
	saved := filepath.Join(root, "env")
	if err := os.WriteFile(saved, []byte("GOFLAGS=-tags=dev\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ platform, flags, env, want string }{
		{"linux/amd64", "", "off", "a.go new.go prod.go x_linux.go"},
		{"windows/arm64", "", "off", "a.go prod.go x_arm64.go x_windows.go"},
		{"darwin/amd64", "-mod=mod -tags=x,dev", "off", "a.go dev.go new.go old.go"},
		{"darwin/amd64", "", saved, "a.go dev.go new.go old.go"},
		{"darwin/amd64", "-tags=dev --tags=x", saved, "a.go new.go prod.go"},
	} {
		t.Setenv("GOFLAGS", c.flags)
		t.Setenv("GOENV", c.env)
		if s, err := ReadFor(dir, c.platform); err != nil || fileNames(s) != c.want || len(s.Files)+len(s.Excluded) != 10 {
			t.Errorf("%+v: got %+v, %v", c, s, err)
		}
	}
	if s, err := Read(filepath.Join(dir, "gen.go")); err != nil || fileNames(s) != "gen.go" {
		t.Errorf("a file that is named: got %+v, %v", s, err)
	}
	if err := os.Rename(filepath.Join(dir, "gen.go"), filepath.Join(dir, "dir.go", "b.go")); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(filepath.Join(dir, "dir.go")); !errors.Is(err, ErrExcluded) {
		t.Errorf("a directory without a selected file: got %v", err)
	}
}

func TestInitializersWithSideEffects(t *testing.T) {
	const registry = `package main
var codes, limit = map[string]int{}, 5
func register(code string) bool { codes[code] = 1; return true }
func size(s string) int { return len(codes) + limit }
type Size int
func (Size) add() bool { return register("m") }`
	const command = "import \"os\"\n"
	for code, want := range map[string]string{
		`var _ = register("a")`:                                "kept",
		`var _ bool = register("a")`:                           "kept",
		`var ok = func() bool { codes["a"]++; return true }()`: "kept",
		"import \"log\"\nvar _, n = 0, quiet()\nfunc quiet() int { log.SetFlags(0); return 0 }": "kept",

		command + `var _ = os.Setenv("A", "b")`:                                        "only for its side effects",
		command + `var ok = []bool{register(os.Args[0])}`:                              "of ok may change codes",
		command + `var ok = Size(len(os.Args)).add()`:                                  "of ok may change codes",
		command + "var n = raise()\nfunc raise() int { limit++; return len(os.Args) }": "of n may change limit",
		"import \"C\"\nfunc init() {}":                                                 "cgo",

		command + `var n, _ = os.Stdout.Write(make([]byte, limit))`:                      "omitted",
		"var f = later()\nfunc later() func() { return func() { println() } }":           "kept", // as by run
		command + `var later = func() { register(os.Args[0]) }`:                          "omitted",
		command + "var n = use(Counts)\nfunc use(codes any) int { return len(os.Args) }": "omitted",
		command + "type T int\nvar _ any = T(os.O_RDONLY)\nvar _ = (*os.File)(nil)":      "omitted",
	} {
		s := &Source{Files: []File{
			{"counts.go", counts}, {"main.go", "package main\n" + command + "func main() { os.Exit(0) }"},
			{"other.go", "package main\n" + code}, {"registry.go", registry},
		}}
		_, shipped, err := s.LoadNeeded("", io.Discard)
		got := map[string]string{"counts.go other.go registry.go": "kept", "counts.go registry.go": "omitted"}[fileNames(shipped)]
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s:\ngot %s, want %s", code, got, want)
		}
	}
}

func TestCgoFiles(t *testing.T) {
	const size = "package main\nfunc size(s string) int { return 1 }\n"
	for _, c := range []struct{ enabled, cgo, pure, want string }{
		{"", "func init() {}", size, `import "C": c.go. To compile`},
		{"0", "func init() {}", size, "counts.go effect.go pure.go"},
		{"", "func main() {}", size, "counts.go effect.go pure.go"},
		{"", "func size(s string) int { return 2 }", "//go:build !cgo\n\n" + size, "counts.go effect.go pure.go"},
	} {
		t.Setenv("CGO_ENABLED", c.enabled)
		dir := t.TempDir()
		for name, text := range map[string]string{
			"counts.go": counts, "effect.go": "package main\nvar _ = size(\"\")", "pure.go": c.pure,
			"c.go": "package main\nimport \"C\"\n" + c.cgo,
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s, err := Read(dir)
		if err != nil {
			t.Fatal(err)
		}
		_, s, err = s.LoadNeeded("", io.Discard)
		got := fileNames(s)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) || err == nil && got != c.want || strings.Contains(got, "initializer") {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
