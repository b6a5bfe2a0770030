package clustercmd

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// TestMain makes the test binary stand in for the program. As a child process, it prints its arguments and settings.
func TestMain(m *testing.M) {
	const child = "CLUSTERCMD_TEST_CHILD"
	if os.Getenv(child) == "" || slices.Contains(os.Args, "-test.fuzzworker") {
		os.Setenv(child, "1")
		os.Exit(m.Run())
	}
	if slices.Contains(os.Args, "Resists") {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
	fmt.Printf("%s @%s%s\n", strings.Join(os.Args[1:], "·"), os.Getenv("RAMAWORKSHOP_CLUSTER"), os.Getenv(FilesVariable))
	switch os.Args[len(os.Args)-1] {
	case "Hangs", "Resists":
		time.Sleep(time.Hour)
	case "Fails":
		os.Exit(2)
	}
}

// withoutFlags stands in for the Parser of cmd/ramaworkshop, whose tests cover what depends on flags.
func withoutFlags(args []string) Invocation { return Invocation{Command: args[0], Operands: args[1:]} }

// connected returns a Runner whose address is only passed on to the stand-in.
func connected() *Runner {
	r := &Runner{}
	r.Connect(Target{Address: "A"})
	r.Use("M")
	return r
}

// transcript runs command lines, or a short command with its name.
func transcript(ctx context.Context, r *Runner, text string) (out string) {
	lines, err := syntax.CommandLines(text)
	if short, _ := syntax.Parse(text); (syntax.Scope{Declares: func(string) bool { return false }, Connected: true}).Classify(text) == syntax.Short {
		lines, err = []syntax.CommandLine{{Args: shortArgs(r.Module(), short)}}, nil
	}
	var c *Command
	if err == nil {
		c, err = r.Lines(withoutFlags, lines)
	}
	if err == nil {
		err = c.Run(ctx, Output{Print: func(text string) { out += text }})
	}
	if err != nil {
		out += "error: " + err.Error()
	}
	return out
}

func TestRun(t *testing.T) {
	for text, want := range map[string]string{
		`append *d "$(id); it's" &`:                 `append·M·*d·"$(id); it's" @A`,
		"query q `a`, 1<<3, nil":                    "query·M·q·any(`a`)·any(1<<3)·any(nil) @A",
		`append *d -1`:                              `append·M·*d·--·-1 @A`,
		`select $$p Key("a"), All --pkey "a"`:       `select·M·$$p·--pkey·"a"·Key("a"), All @A`,
		`query q "a,b", [1, 2], T{1, 2}`:            `query·M·q·"a,b"·[1, 2]·T{1, 2} @A`,
		`query q true`:                              `query·M·q·true @A`,
		`query Other q '"a"'`:                       `query·Other·q·"a" @A`,
		`select Other $$p 'Key("a")' --json`:        `select·Other·$$p·Key("a")·--json @A`,
		"ramaworkshop append O '*d' \\\n  'T{1}' &": `append·O·*d·T{1} @A`,
		"nodes # it's up\nstatus $HOME `id`":        "nodes @A\nstatus·$HOME·`id` @A",
		`backup M --to C:\my\ backups`:              `backup·M·--to·C:\my backups @A`,
		"status Fails\nnodes":                       "status·Fails @A\nerror: status: exit status 2",
		"nodes\nsleep 3":                            `error: "sleep" is not a command`,
		`ramaworkshop repl`:                         `error: "repl" is not a command`,
		`ramaworkshop`:                              `error: "ramaworkshop" is not a command`,
		`deplyo --action launch`:                    `error: "deplyo" is not a command of this prompt; did you mean deploy?`,
		`inspect`:                                   `error: the panes already`,
		`nodes | wc`:                                `^ | needs a shell`,
		`nodes && modules`:                          `^ && needs a shell`,
		`status 'M`:                                 `^ the quote ' is not closed`,
		`destroy M \`:                               `error: the command destroy ends with \`,
		`cluster down`:                              `error: cluster manages only a local cluster`,
	} {
		r := connected()
		if got := transcript(t.Context(), r, text); !strings.HasPrefix(got, want) && (want[0] != '^' || !strings.Contains(got, want)) {
			t.Errorf("%s: got\n%s\nwant\n%s", text, got, want)
		}
	}
}

// A folder without a cluster must not fall back to the default address or to the environment's cluster.
func TestFolderAndFiles(t *testing.T) {
	t.Setenv("RAMAWORKSHOP_CLUSTER", "production")
	dir := t.TempDir()
	r := &Runner{Files: filepath.Join(dir, "exercise")}
	for _, name := range []string{".ramaworkshop", "exercise"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	r.Connect(Target{Dir: dir})
	for text, want := range map[string]string{
		"cluster up":        "cluster·up",
		"deploy --source .": "--dir·" + dir + "·deploy·--source·.",
		"run exercise":      "--dir·" + dir + "·run·exercise",
	} {
		if got := transcript(t.Context(), r, text); got != want+" @"+r.Files+"\n" {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestBackgroundAndInterrupt(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	started := 0
	lines, _ := syntax.CommandLines("status Hangs & status Hangs")
	c, _ := connected().Lines(withoutFlags, lines)
	err := c.Run(ctx, Output{Print: func(string) {
		started++
		if started == 2 {
			cancel()
		}
	}})
	if err == nil || started != 2 {
		t.Errorf("%d commands started, and the error is %v", started, err)
	}
}

var shop = &task.Program{
	Name:   "M",
	Depots: []task.Depot{{Definition: &depot.Definition{Name: "*users"}}, {Definition: &depot.Definition{Name: "*orders"}}},
	PStates: []task.PState{
		{Definition: &pstate.Definition{Name: "$$users"}},
		{Definition: &pstate.Definition{Name: "$$secret", Private: true}},
	},
	Streams: []task.Stream{{Sources: []task.Source{{Depot: 1, Types: []string{"main.Order"}}}}},
}

func TestOmittedNames(t *testing.T) {
	for text, want := range map[string]string{"append Order{1}": "*orders", "append 1": "", "select All": "$$users", "query": ""} {
		c, _ := syntax.Parse(text)
		if got, err := onlyName(shop, c); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestCompleteKeyWithSpaces(t *testing.T) {
	const path = `Key("a \"  b")`
	r := connected()
	r.SetCatalog(Catalog{Program: shop, Paths: map[string][]string{"$$users": {path}}})
	for n := range len(path) {
		text := "select $$users " + path[:n]
		if start, got := r.Complete(withoutFlags, text, len(text)); start != len(text)-n || !slices.Equal(got, completions(path)) {
			t.Errorf("%q: got %v from %d", text, got, start)
		}
	}
}

func TestComplete(t *testing.T) {
	r := connected()
	r.SetCatalog(Catalog{[]string{"M"}, []string{"node1"}, shop, map[string][]string{"$$users": {`Key("a")`}}})
	for text, want := range map[string]string{
		"dep": "deploy depot", "use ": "M",
		"append ": "*users *orders Order{", "select ": `$$users Key("a")`, "x := ": "",
	} {
		_, got := r.Complete(withoutFlags, text, len(text))
		if !slices.Equal(got, completions(strings.Fields(want)...)) {
			t.Errorf("%q: got %v, want %s", text, got, want)
		}
	}
}
