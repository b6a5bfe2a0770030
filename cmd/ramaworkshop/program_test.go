package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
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
	if len(words) != 1 || len(main) != 1 || len(steps) != 1 {
		t.Fatalf("%d, %d and %d blocks", len(words), len(main), len(steps))
	}
	dir := filepath.Join(t.TempDir(), "words")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"words.go": strings.Replace(words[0], "NewCluster()", `NewCluster(OnDisk("data"))`, 1),
		"main.go":  main[0],
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run := func(line string) string {
		cmd := exec.CommandContext(t.Context(), strings.Fields(line)[0], strings.Fields(line)[1:]...)
		// All dependencies are cached, so the test needs no network.
		flags := goversion.Flags(runtime.Version(), "-mod=readonly")
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOFLAGS="+flags, "GOPROXY=off", "GOWORK=off")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
		return string(out)
	}
	for _, line := range strings.Split(strings.TrimSpace(steps[0]), "\n")[2:] { // after mkdir and cd
		run(line)
	}
	for _, want := range []string{"2", "4", "6"} {
		if out := strings.Fields(run("go run .")); len(out) == 0 || out[len(out)-1] != want {
			t.Errorf("%q, not %s", out, want)
		}
	}
}
