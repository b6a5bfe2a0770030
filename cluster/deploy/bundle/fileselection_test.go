package bundle

import (
	"io"
	"strings"
	"testing"
)

const counts = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Counts = Module("Counts", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*d", Random)
	s := topologies.Stream("s")
	s.Source("*d", "*x", Call(size, "*x").Out("*n"))
})
`

// TestCommandsAreLeftOut checks that deploying a module omits the command-line code in the same package. A file must
// still be kept if it declares an init function or a method on one of the module's types.
func TestCommandsAreLeftOut(t *testing.T) {
	const main = "package main\n\nimport \"os\"\n\nfunc main() { os.Exit(size(\"\")) }\n"
	const size = "package main\n\nfunc size(s string) int { return len(s) }\n"
	for _, f := range []struct {
		name, other, want string
	}{
		{"a command", "package main\n\nimport \"os\"\n\nvar dir = os.Getenv(\"DIR\")\n", "counts.go size.go"},
		{"a method", "package main\n\nimport \"os\"\n\nfunc (Size) Save() { os.Exit(0) }\n", ""},
		{"an init", "package main\n\nimport \"os\"\n\nfunc init() { os.Exit(0) }\n", ""},
	} {
		s := &Source{Files: []File{
			{"counts.go", counts}, {"main.go", main}, {"other.go", f.other}, {"size.go", size + "\ntype Size int\n"},
		}}
		m, shipped, err := s.LoadNeeded("", io.Discard)
		if f.want == "" {
			if err == nil || !strings.Contains(err.Error(), "other.go:3:8") || strings.Contains(err.Error(), "main.go") {
				t.Errorf("%s: got %v", f.name, err)
			}
			continue
		}
		if err != nil || m.Name != "Counts" {
			t.Fatalf("%s: got %v, %v", f.name, m, err)
		}
		var names []string
		for _, f := range shipped.Files {
			names = append(names, f.Name)
		}
		if got := strings.Join(names, " "); got != f.want {
			t.Errorf("%s: %s are shipped, want %s", f.name, got, f.want)
		}
	}
}

// TestMistakesBesideCommands uses a package that contains both a faulty module and a command-line program. It checks
// that the module's error is reported, and not the program's unsupported imports.
func TestMistakesBesideCommands(t *testing.T) {
	s := &Source{Files: []File{
		{"counts.go", counts}, {"main.go", "package main\n\nimport \"os\"\n\nfunc main() { os.Exit(0) }\n"},
	}}
	_, _, err := s.LoadNeeded("Counts", io.Discard)
	if err == nil || !strings.Contains(err.Error(), "size") || strings.Contains(err.Error(), "main.go") {
		t.Errorf("got %v", err)
	}
}
