package program_test

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func writeTree(t *testing.T, files map[string]string) (dir string) {
	dir = t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// randomLayout returns a Go module whose output depends on the selection and the order of its files, and on the name
// of its package. entry is the file with Main.
func randomLayout(r *rand.Rand) (files map[string]string, entry, goRun string) {
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	name := pick("main", "seats")
	entry = pick("main.go", "k.go", "zz.go")
	files = map[string]string{"go.mod": "module example.com/app\ngo 1.26\n"}
	key := pick(`map[string]int{Gold: 1}`, `[]map[string]int{{Gold: 1}}`, `Tiers{Gold: 1}`, `"alone"`, `"alone"`)
	files[entry] = fmt.Sprintf(`package %s
import ("context"; "fmt")
type Status struct{ N int }
type Tiers map[string]int
var trace string
func note(s string) int { trace += s + " "; return 0 }
var _ = note("var")
func init() { note("init") }
func Main(context.Context) error { fmt.Printf("%%s %%T %%[2]v %%v\n", trace, Status{}, %s); return nil }
`, name, key)
	if name == "main" {
		files[entry] += "func main() { _ = Main(nil) }\n"
		goRun = "."
	} else {
		files["cmd/main.go"] = "package main\nimport app \"example.com/app\"\nfunc main() { app.Main(nil) }\n"
		goRun = "./cmd"
	}
	files["gold.go"] = "package " + name + "\nconst Gold = \"gold\"\n"
	for i := range 7 {
		file := fmt.Sprint(pick("a", "Z", "m", "z", "_"), i, pick("", "", "", "_test", "_plan9", "_amd64"), ".go")
		constraint := pick("", "", "", "//go:build ignore", "//go:build amd64.v1 || arm64.v8.0", "//go:build go1.21")
		body := fmt.Sprintf(pick("func init() { note(%q) }", "var _ = note(%q)", "var v%[2]d = note(%[1]q)")+" // %[2]d", file, i)
		if i == 0 {
			body = `func (Status) String() string { return "open" }`
		}
		files[file] = fmt.Sprintf("%s\n\npackage %s\n%s\n", constraint, name, body)
	}
	return files, entry, goRun
}

// outputOf runs the program that a file or directory stands for.
func outputOf(t *testing.T, path string, native bool) string {
	t.Helper()
	files, err := program.FindFiles(path, true)
	if err != nil {
		t.Fatal(err)
	}
	run := program.Run
	if native {
		run = program.RunNative
	}
	var printed strings.Builder
	out, err := run(t.Context(), files.First, program.RunOptions{
		Beside: files.Beside, FrontEnd: files.FrontEnd, Stdout: &printed, Stderr: io.Discard,
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range out.Mistakes {
		printed.WriteString(m.String())
	}
	note, _, _ := strings.Cut(out.Note, ",")
	return printed.String() + note
}

func TestLayoutsAgreeWithGoRun(t *testing.T) {
	suite.OnlyMedium(t)
	suite.ShareBuildCache(t)
	for seed := range suite.Size[uint64](3, 24) {
		files, entry, target := randomLayout(rand.New(rand.NewPCG(seed, 0)))
		dir := writeTree(t, files)
		want, err := exec.Command("go", "-C", dir, "run", target).CombinedOutput()
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, want)
		}
		for _, path := range []string{dir, filepath.Join(dir, entry)} {
			if got := outputOf(t, path, false); got != string(want) {
				t.Errorf("seed %d, %s:\n got %s\nwant %s", seed, path, got, want)
			}
			deployed, _ := bundle.Read(path)
			if ran, _ := bundle.ReadProgram(path, true); string(ran.Pack()) != string(deployed.Pack()) {
				t.Errorf("seed %d, %s: run and deploy read different files", seed, path)
			}
		}
		found, _ := program.FindFiles(dir, true)
		opened, _ := found.Read()
		if got := newPrompt(t, 0, opened...).run("Main(ctx)", time.Minute); got != string(want) {
			t.Errorf("seed %d, at the prompt:\n got %s\nwant %s", seed, got, want)
		}
		if suite.Long() && seed%6 == 0 { // linking takes seconds
			if got := outputOf(t, dir, true); got != string(want) {
				t.Errorf("seed %d, compiled:\n got %s\nwant %s", seed, got, want)
			}
		}
	}
}

func TestNativeBuildsInTheUsersModule(t *testing.T) {
	suite.OnlyLong(t)
	suite.ShareBuildCache(t)
	const scenario = `package main
import ("context"; "fmt")
func Main(context.Context) error { fmt.Print("ok"); return nil }`
	const alone = "package main\nimport \"fmt\"\nfunc main() { fmt.Print(\"ok\") }\n"
	dir := writeTree(t, map[string]string{
		"app/go.mod":                  "module example.com/app\ngo 1.21\n",
		"app/internal/rules/rules.go": "package rules\nconst Limit = 3\n",
		"app/seats/greeting.txt":      "hello",
		"app/seats/seats.go": `package seats
import ("context"; _ "embed"; "fmt"; "example.com/app/internal/rules")
//go:embed greeting.txt
var greeting string
type Book struct{}
func Main(context.Context) error { fmt.Printf("%s %d %T", greeting, rules.Limit, Book{}); return nil }`,
		"app/two words/x_plan9.go": "//go:build ignore\n\n" + alone,
		"app/wrong/x.go":           "package main\nfunc main() { missing() }\n",
		"app/front/x.go":           scenario,
		"app/front/server.go":      "package main\nimport \"os\"\nvar n, _ = os.Stdout.WriteString(\"front \")\nfunc main() {}",
		"unfinished/x.go":          scenario,
		"unfinished/server.go":     "package main\nimport \"os\"\nfunc main() { os.Missing() }",
		"broken/go.mod":            "not a module",
		"broken/main.go":           alone,
	})
	for path, want := range map[string]string{
		"app/seats": "hello 3 seats.Book", "app/two words/x_plan9.go": "ok", "broken": "ok",
		"app/wrong": "x.go:2:15: undefined: missing", "app/front": "front ok", "unfinished": "okOmitting the front end",
	} {
		if got := outputOf(t, filepath.Join(dir, path), true); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "app", "go.sum")); err == nil {
		t.Error("the build wrote to the user's module")
	}
}

func TestOldLoopVariablesAreReported(t *testing.T) {
	for language, notes := range map[string]int{"1.21": 1, "1.22.0": 0} {
		dir := writeTree(t, map[string]string{
			"go.mod":      "module app\ngo " + language + "\n",
			"cmd/main.go": "package main\nfunc main() { for i := 0; i < 2; i++ { defer func() { println(i) }() } }\n",
		})
		if files, err := program.FindFiles(filepath.Join(dir, "cmd"), true); err != nil || len(files.Notes) != notes {
			t.Errorf("go %s: %v, %v", language, files, err)
		}
	}
}
