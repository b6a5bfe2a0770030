package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestOwnProgram runs the README's example as a standalone program, using the instructions in docs/modules/program.md.
func TestOwnProgram(t *testing.T) {
	// Skip this test in the default suite. CI still runs it (see .ci/run).
	suite.OnlyLong(t)
	t.Parallel()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	read := func(name string) string {
		b, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	blocks := func(kind, text string) []string {
		var out []string
		for _, m := range regexp.MustCompile("(?s)```"+kind+"\n(.*?)```").FindAllStringSubmatch(text, -1) {
			out = append(out, m[1])
		}
		return out
	}
	page := read("docs/modules/program.md")
	words, main, steps := blocks("go", read("README.md")), blocks("go", page), blocks("text", page)
	if len(words) != 2 || len(main) != 1 || len(steps) != 2 {
		t.Fatalf("%d, %d and %d blocks", len(words), len(main), len(steps))
	}
	dir := filepath.Join(t.TempDir(), "words")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"words.go": strings.Replace(words[0], "NewCluster()", `NewCluster(OnDisk("data"))`, 1),
		"main.go":  main[0], "go.sum": read("go.sum"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run := func(line string) string {
		cmd := exec.CommandContext(t.Context(), "go", strings.Fields(line)[1:]...)
		// All dependencies are cached, so the test needs no network.
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOFLAGS=-mod=readonly", "GOPROXY=off", "GOWORK=off")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
		return string(out)
	}
	for _, line := range strings.Split(steps[0]+steps[1], "\n") {
		switch {
		case !strings.HasPrefix(line, "go "):
		case line == "go mod tidy":
			// Copy the repository's requirements into the program's go.mod. This replaces "go mod tidy", which would
			// need the network to download the go.mod files of indirect dependencies.
			mod, err := modfile.Parse("go.mod", []byte(read("go.mod")), nil)
			if err != nil {
				t.Fatal(err)
			}
			edit := "go mod edit -require " + mod.Module.Mod.Path + "@v0.0.0"
			for _, r := range mod.Require {
				edit += " -require " + r.Mod.String()
			}
			run(edit)
		case line == "go run .":
			for _, want := range []string{"2", "4", "6"} {
				if out := strings.Fields(run(line)); len(out) == 0 || out[len(out)-1] != want {
					t.Errorf("%q, not %s", out, want)
				}
			}
		default:
			run(strings.ReplaceAll(line, "../ramaworkshop", root))
		}
	}
}
