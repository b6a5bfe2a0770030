package clustercmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
)

// TestMain makes the test binary stand in for the program. As a child process, it prints its arguments and cluster.
func TestMain(m *testing.M) {
	const child = "CLUSTERCMD_TEST_CHILD"
	if os.Getenv(child) == "" || slices.Contains(os.Args, "-test.fuzzworker") {
		os.Setenv(child, "1")
		os.Exit(m.Run())
	}
	fmt.Printf("%s @%s\n", strings.Join(os.Args[1:], "·"), os.Getenv("RAMAWORKSHOP_CLUSTER"))
	switch os.Args[len(os.Args)-1] {
	case "Hangs":
		time.Sleep(time.Hour)
	case "Fails":
		os.Exit(2)
	}
}

// connected returns a Runner whose address is only passed on to the stand-in.
func connected() *Runner {
	r := &Runner{}
	r.Connect(Target{Address: "A"})
	r.Use("M")
	return r
}

func transcript(ctx context.Context, r *Runner, text string) (out string) {
	err := r.Run(ctx, text, func(o live.Output) {
		if o.Kind == live.Printed {
			out += o.Text
		}
	})
	if err != nil {
		out += "error: " + err.Error()
	}
	return out
}

func TestRun(t *testing.T) {
	for text, want := range map[string]string{
		`append *d "$(id); it's" &`:                   `append·M·*d·"$(id); it's" @A`,
		`append *d -1`:                                `append·M·*d·--·-1 @A`,
		`select $$p Key("a"), All --pkey "a"`:         `select·M·$$p·--pkey·"a"·Key("a"), All @A`,
		`query q "a,b", [1, 2], T{1, 2}`:              `query·M·q·"a,b"·[1, 2]·T{1, 2} @A`,
		`query q true`:                                `query·M·q·true @A`,
		`query Other q '"a"'`:                         `query·Other·q·"a" @A`,
		`select Other $$p 'Key("a")' --json`:          `select·Other·$$p·Key("a")·--json @A`,
		"ramaworkshop append O '*d' \\\r\n  'T{1}' &": `append·O·*d·T{1} @A`,
		"# first\nnodes # it's up\nstatus $HOME `id`": "nodes @A\nstatus·$HOME·`id` @A",
		`backup M --to C:\my\ backups`:                `backup·M·--to·C:\my backups @A`,
		"status Fails\nnodes":                         "status·Fails @A\nerror: status: exit status 2",
		"nodes\nsleep 3":                              `error: "sleep" is not a command`,
		`ramaworkshop repl`:                           `error: "repl" is not a command`,
		`ramaworkshop`:                                `error: "ramaworkshop" is not a command`,
		`deplyo --action launch`:                      `error: "deplyo" is not a command of this prompt; did you mean deploy?`,
		`inspect`:                                     `error: the panes already`,
		`nodes | wc`:                                  `error: | needs a shell`,
		`nodes && modules`:                            `error: && needs a shell`,
		`status 'M`:                                   `error: the quote ' is not closed`,
		`destroy M \`:                                 `error: the command destroy ends with \`,
		`cluster down`:                                `error: cluster manages only a local cluster`,
		`append`:                                      `error: usage: append [*DEPOT] VALUE`,
		`undo`:                                        `error: undo works only in a simulation`,
		`replay`:                                      `error: replay works only in a simulation`,
		`load`:                                        `error: load works only in a simulation`,
	} {
		r := connected()
		if got := transcript(t.Context(), r, text); !r.Handles(text) || !strings.HasPrefix(got, want) {
			t.Errorf("%s: handled = %v, got\n%s\nwant\n%s", text, r.Handles(text), got, want)
		}
	}
}

func TestGoIsNotHandled(t *testing.T) {
	for _, text := range []string{"", "nodes := 3", "status, err := f()", "run()", "append(xs, 1)", "select {}", "scale * 2"} {
		if connected().Handles(text) {
			t.Errorf("%q is handled", text)
		}
	}
}

func TestNothingRunsUnlessConnected(t *testing.T) {
	r := &Runner{Home: Target{Dir: t.TempDir()}}
	for _, step := range []string{"", "connect", "disconnect"} {
		transcript(t.Context(), r, step)
		want := step == "connect"
		ran := strings.Contains(transcript(t.Context(), r, "ramaworkshop destroy M"), "destroy·M")
		if ran != want || r.Handles(`append "a"`) != want || (r.Status() != "") != want {
			t.Errorf("after %q: ran = %v, status %q", step, ran, r.Status())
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
		"deploy --source .": "--dir·" + dir + "·deploy·--source·" + r.Files,
		"run exercise":      "--dir·" + dir + "·run·exercise",
	} {
		if got := transcript(t.Context(), r, text); got != want+" @\n" {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestBackgroundAndInterrupt(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	started := 0
	err := connected().Run(ctx, "status Hangs &\nstatus Hangs", func(live.Output) {
		started++
		if started == 2 {
			cancel()
		}
	})
	if err == nil || started != 2 {
		t.Errorf("%d commands started, and the error is %v", started, err)
	}
}

func FuzzSplitUndoesQuote(f *testing.F) {
	for _, s := range []string{"", `it's "a"`, "a\nb", `\`, "#", "$$p & *d"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, arg string) {
		arg = strings.ReplaceAll(arg, "\r", "")
		got, err := split("status " + cliargs.Quote(arg))
		if want := []commandLine{{args: []string{"status", arg}}}; err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	})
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
		c, _ := live.Parse(text)
		if got, err := onlyName(shop, c); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestComplete(t *testing.T) {
	r := connected()
	r.SetCatalog(Catalog{[]string{"M"}, []string{"node1"}, shop, map[string][]string{"$$users": {`Key("a")`}}})
	for text, want := range map[string]string{
		"dep": "deploy depot", "ramaworkshop cluster u": "up", "cluster kill ": "node1", "use ": "M",
		"append ": "*users *orders Order{", "select ": `$$users Key("a")`, "ramaworkshop append ": "M", "x := ": "",
	} {
		_, got := r.Complete(text, len(text))
		if !slices.Equal(got, completions(strings.Fields(want)...)) {
			t.Errorf("%q: got %v, want %s", text, got, want)
		}
	}
}
