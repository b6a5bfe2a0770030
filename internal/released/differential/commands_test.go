//go:build unix && medium

package differential

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// An invocation is a command that prints JSON. Its exit status and the types of all its fields are compared.
type invocation struct {
	args []string
	// exact matches the paths whose values are also compared. It excludes text for people, and measurements.
	exact string
	// fails is set if a failure is the expected result.
	fails bool
	// answer, if set, is written to the file of the exercise args[1] first.
	answer []byte
}

const everything = "^"

// randomJSON returns a value, with tags for the kinds that JSON lacks.
func randomJSON(g generator, depth int) string {
	if depth == 0 {
		return pick(g, "1", "-7", "1.0", "2.5e30", "9007199254740993", `"ann"`, `""`, `"é\n<"`, `"*a"`, "true", "null",
			`"#__L12"`, `"#__Kword"`, `"0190a6f0-0000-7000-8000-000000000001"`)
	}
	a, b := randomJSON(g, g.IntN(depth)), randomJSON(g, g.IntN(depth))
	return pick(g, a, "[]", "{}", "["+a+", "+b+"]", `{"b": `+a+`, "a": `+b+"}", `{"#__L1": `+a+"}")
}

// clusterCommands returns a session with a cluster, which stores n generated records.
func clusterCommands(g generator, n int) (all []invocation) {
	add := func(exact string, args ...string) {
		all = append(all, invocation{args: append(args, "--json"), exact: exact})
	}
	const names = `\.(name|module|state|action|kind|tasks|threads|workers|topology|paused)$`
	add(names, "deploy", "--action", "launch", "--source", "log", "--tasks", pick(g, "2", "4"))
	for i := range n {
		key, value := fmt.Sprint("k", i), randomJSON(g, 3)
		record := fmt.Sprintf(`{"key": %q, "value": %s}`, key, value)
		if g.oneIn(3) {
			record = fmt.Sprintf("Entry{%q, %s}", key, pick(g, "Set{1, 2}", "[]byte{1}", "MapOf(L{1}, 2)", "Entry{}", "1.0"))
		}
		add(everything, "append", "Log", "*entries", record)
		add(everything, "select", "Log", "$$latest", fmt.Sprintf("Key(%q)%s", key, pick(g, "", "", ", Subselect(All)")))
		add(everything, "query", "Log", "echo", "["+value+"]")
	}
	add(everything, "depot", "Log", "*entries")
	add(`^\.records|offset|record$`, "depot", "Log", "*entries", "--partition", "0", "--from", "0")
	all = append(all, invocation{args: []string{"export", "Log", "*entries"}, exact: everything},
		invocation{args: []string{"export", "Log", "$$latest"}, exact: everything})
	add(everything, "set-option", "Log", "topology.max.retries", fmt.Sprint(1+g.IntN(9)))
	add(everything, "pause-topology", "Log", "counts")
	add(names, "status", "Log")
	add(everything, "resume-topology", "Log", "counts")
	add(names, "modules")
	add(names, "nodes")
	add(names, "deploy", "--action", "update", "--source", "log", "--dry-run")
	add(names, "deploy", "--action", "update", "--source", "log")
	add(names, "scale", "--module", "Log", "--threads", "2")
	add(names, "verify", "Log")
	add(names, "backup", "Log", "--to", "backups")
	add(names, "restore", "Log", "--from", "backups", "--check")
	add(names, "token", "create", "--name", "ann", "--role", "read")
	add(names, "token", "list")
	for _, args := range [][]string{
		{"status", "Missing"}, {"append", "Log", "*missing", "1"}, {"append", "Log", "*entries", "{"},
		{"select", "Log", "$$latest", "Key("}, {"query", "Log", "echo"}, {"deploy", "--action", "launch", "--source", "log"},
	} {
		all = append(all, invocation{args: append(args, "--json"), exact: `\.(code|stored)$`, fails: true})
	}
	return all
}

// workshopCommands grades n of the wrong answers of a release's course.
func workshopCommands(t *testing.T, g generator, source string, n int) (all []invocation) {
	course, err := exercises.Load(os.DirFS(source + "/exercises/content"))
	if err != nil {
		t.Fatal(err)
	}
	for len(all) < n {
		if e := pick(g, course.Exercises...); len(e.Wrong()) > 0 {
			all = append(all, invocation{
				args: []string{"check", e.ID, "--json"}, exact: `^\.(version|exercises\[0\]\.(id|status))$`,
				fails: true, answer: pick(g, e.Wrong()...).Text,
			})
		}
	}
	return append(all,
		invocation{args: []string{"progress", "--json"}},
		invocation{args: []string{"route", "--json"}},
		invocation{args: []string{"names", pick(g, "HashPartition", "Key", "ops.Plus"), "--json"}, exact: `\.(go|clojure|java)$`},
		invocation{args: []string{"run", "log", "--cost", "--json"}, exact: `\.(name|count)$`},
		invocation{args: []string{"review", "log", "--json"}, exact: `\.(code|level)$`, fails: true})
}

// commandProbes generates commands, and compares their JSON. Their answers to exercises come from source.
func commandProbes(t *testing.T, g generator, source string, n int) family {
	commands := slices.Concat([]invocation{{args: []string{"list", "--json"}}},
		workshopCommands(t, g, source, n), clusterCommands(g, n))
	probes := map[string]string{}
	for i, c := range commands {
		probes[fmt.Sprint("command", i)] = fmt.Sprintf("ramaworkshop %q\n%s", c.args, c.answer)
	}
	return family{"commands", probes, func(t *testing.T, v *version) results {
		n, all := startNode(t, v), results{}
		defer n.stop()
		for i, c := range commands {
			all[fmt.Sprint("command", i)] = n.invoke(c)
		}
		return all
	}}
}

func (n *node) invoke(c invocation) result {
	if c.answer != nil {
		files, _ := filepath.Glob(filepath.Join(n.dir, "ramaworkshop", "*", c.args[1], "main.go"))
		if len(files) != 1 {
			return result{Err: "the exercise does not exist"}
		}
		if err := os.WriteFile(files[0], c.answer, 0o644); err != nil {
			n.t.Fatal(err)
		}
	}
	cmd := n.cli(c.args...)
	stdout, _, err := output(cmd)
	if err != nil && !c.fails {
		return result{Err: err.Error() + stdout}
	}
	f := fields{regexp.MustCompile(cmp.Or(c.exact, "^none$")), map[string]string{}}
	f.values["exit status"] = fmt.Sprint(cmd.ProcessState.ExitCode())
	decoder := json.NewDecoder(strings.NewReader(stdout))
	decoder.UseNumber()
	for line := ""; ; line += "+" {
		var v any
		if err := decoder.Decode(&v); errors.Is(err, io.EOF) {
			return result{Values: f.values}
		} else if err != nil {
			return result{Err: fmt.Sprintf("%v in %s", err, stdout)}
		}
		f.add(line, v)
	}
}

// fields flattens JSON. It has the types of the fields by their paths without indexes, and the exact values by their
// full paths.
type fields struct {
	exact  *regexp.Regexp
	values map[string]string
}

var index = regexp.MustCompile(`\[\d+\]`)

func (f fields) add(path string, v any) {
	f.values[fmt.Sprintf("%s has the type %T", index.ReplaceAllString(path, "[]"), v)] = "true"
	switch v := v.(type) {
	case map[string]any:
		for key, e := range v {
			f.add(path+"."+key, e)
		}
	case []any:
		for i, e := range v {
			f.add(fmt.Sprintf("%s[%d]", path, i), e)
		}
	default:
		if f.exact.MatchString(path) {
			f.values[path] = fmt.Sprint(v)
		}
	}
}
