//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// warningTable says how often each command shows each warning of testdata/warnings. The manual explains the zeros
// (docs/modules/program.md). A review has its own check for a key on the wrong task, and does not repeat the warning.
const warningTable = `
text                          | run | step | native | check | review | explain | deploy | repl | workbench
parameter user is never used  | 1   | 1    | 1      | 1     | 1      | 1       | 1      | 1    | 1
"k1" is a literal string here | 1   | 1    | 1      | 1     | 1      | 1       | 1      | 1    | 1
HashBy takes a key name       | 1   | 1    | 1      | 1     | 1      | 1       | 1      | 1    | 1
stored in $$sizes as a Long   | 1   | 1    | 1      | 1     | 1      | 1       | 1      | 1    | 1
stored in $$accepted as a     | 0   | 0    | 0      | 0     | 0      | 0       | 0      | 0    | 0
which has no key "k3"         | 1   | 1    | 1      | 1     | 1      | 0       | 0      | 1    | 1
has no field "nmae"           | 1   | 1    | 1      | 0     | 1      | 0       | 0      | 1    | 1
but the key is stored on task | 1   | 1    | 1      | 0     | 0      | 0       | 0      | 1    | 1
discards the error            | 1   | 1    | 0      | 0     | 1      | 0       | 0      | 1    | 1`

// exerciseWith copies Go files into the exercise mend-the-counts of a new workshop folder. It returns a function that
// runs a command there, and returns its output on one line.
func exerciseWith(t *testing.T, files map[string]string) func(stdin string, args ...string) string {
	root := t.TempDir()
	dir := root
	run := func(stdin string, args ...string) string {
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", args...)
		cmd.Dir, cmd.Stdin = dir, strings.NewReader(stdin)
		out, _ := cmd.CombinedOutput() // the caller checks the output
		return strings.Join(strings.Fields(string(out)), " ")
	}
	run("", "list", "--dir", filepath.Join(root, "workshop"))
	dir = filepath.Join(root, "workshop", "03-streams", "mend-the-counts")
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return run
}

func warningFiles(t *testing.T) map[string]string {
	files := map[string]string{}
	for _, name := range []string{"main.go", "module.go"} {
		text, err := os.ReadFile(filepath.Join("testdata", "warnings", name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	return files
}

func TestWarningsOfEveryCommand(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	commands := map[string]struct {
		line, stdin string
		long        bool
	}{
		"run":       {line: "run main.go"},
		"step":      {line: "step main.go --plain", long: true},
		"native":    {line: "run main.go --native", long: true},
		"check":     {line: "check"},
		"review":    {line: "review main.go", long: true},
		"explain":   {line: "explain main.go"},
		"deploy":    {line: "deploy --action launch --source ."},
		"repl":      {line: "repl main.go", stdin: "Main(ctx)\n"},
		"workbench": {line: "main.go --plain", long: true},
	}
	rows := strings.Split(strings.TrimSpace(warningTable), "\n")
	cell := func(row string, i int) string { return strings.TrimSpace(strings.Split(row, "|")[i]) }
	for column := 1; column <= len(commands); column++ {
		name := cell(rows[0], column)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			command := commands[name]
			if command.long && !suite.Long() {
				suite.OnlyLong(t)
			}
			args := strings.Fields(command.line)
			if name == "deploy" {
				args = append(args, "--cluster", startNode(t, "node1").address)
			}
			out := exerciseWith(t, warningFiles(t))(command.stdin, args...)
			for _, row := range rows[1:] {
				got, want := strings.Count(out, cell(row, 0)), int(cell(row, column)[0]-'0')
				if got != want {
					t.Errorf("%q appears %d times, want %d", cell(row, 0), got, want)
				}
			}
			if t.Failed() {
				t.Log(out)
			}
		})
	}
}

// TestPositionOfVerdict checks which position a failed check gets when the module is not in main.go.
func TestPositionOfVerdict(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const module = `package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Item struct{ K1, K2 string }

var StreamModule = Module("StreamModule", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*depot", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.Source("*depot", Keys("*k1", "*k2"),
		HashPartition(KEY),
		LocalTransform("$$counts", Key("*k1"), NilToVal(0), TERM))
})
`
	const unused = `
func byUser(user string) []Nav { return Path(Key("user")) }

var twice = RamaFn("twice", In("*n"), Emit(ops.Times(2, "n")))
`
	for _, test := range []struct{ name, key, term, more, at, text string }{
		{"a warning", `"*k1"`, "Term(ops.Plus)", "", `"at": "module.go:16:`, "adds nothing"},
		{"an error", `"*k1"`, "Term(ops.Div, 0)", "", `"at": "module.go:16:`, "by zero"},
		{"an unrelated warning", `"k1"`, "Term(ops.Div, 0)", "", `"at": "module.go:16:`, `"finding": "The topology core failed`},
		{"unused code", `"*k1"`, "Term(ops.Div, 0)", unused, `"at": "module.go:16:`, "Warning: module.go:19:"},
		{"unused code only", `"*k1"`, "Term(ops.Inc)", unused, "", "Warning: module.go:21:"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			text := strings.NewReplacer("KEY", test.key, "TERM", test.term).Replace(module) + test.more
			run := exerciseWith(t, map[string]string{"main.go": "package main\n", "module.go": text})
			// A suspect and a line of the trace have a position of their own, followed by their text or code.
			out := regexp.MustCompile(`"at": "\S+", "(text|code)"`).ReplaceAllString(run("", "check", "--json"), "")
			stray := strings.Contains(out, `"at": "module.go:15:`) || strings.Contains(out, `"at": "module.go:19:`) ||
				strings.Contains(out, `"at": "module.go:21:`) || strings.Contains(out, "module.go:15:3: ")
			if stray || !strings.Contains(out, test.at) || !strings.Contains(out, test.text) {
				t.Errorf("want %s and %q in %s", test.at, test.text, out)
			}
		})
	}
}

func TestPassedAnswerWarnsOfDifferences(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const warning = "The PState parameter $$p is used after a hop"
	answer := strings.Replace(string(exercises.All().Find("mend-the-counts").Solution),
		`LocalTransform("$$counts", Key("*k2"), NilToVal(0), Term(ops.Inc))`, `add.Call("$$counts", "*k2")`, 1) + `
var add = RamaOp("add", In("$$p", "*k"), HashPartition("*k"),
	LocalTransform("$$p", Key("*k"), NilToVal(0), Term(ops.Inc)))`
	for comment, want := range map[string]int{"": 1, " //review:accept differs-from-rama not ported": 0} {
		run := exerciseWith(t, map[string]string{"main.go": answer + comment})
		for _, out := range []string{run("", "check"), run("", "check", "--json")} {
			if !regexp.MustCompile(`: "?passed`).MatchString(out) || strings.Count(out, warning) != want {
				t.Errorf("want a pass with %d warnings: %s", want, out)
			}
		}
	}
}
