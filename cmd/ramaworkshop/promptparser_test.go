package main

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// recordedValue accepts any value for a flag that is not a Boolean.
type recordedValue struct {
	pflag.Value
	text string
}

func (v *recordedValue) Set(text string) error { v.text = text; return nil }
func (v *recordedValue) String() string        { return v.text }

// executeInert executes a command line with cobra, and returns what the command receives, instead of running it.
func executeInert(root *cobra.Command, args []string) (in clustercmd.Invocation, err error) {
	cmd, _, _ := root.Find(args)
	cmd.Args, cmd.PreRun, cmd.PreRunE = cobra.ArbitraryArgs, nil, nil
	cmd.RunE = func(_ *cobra.Command, args []string) error { in.Operands = args; return nil }
	cmd.SetHelpFunc(func(*cobra.Command, []string) { in.Operands = cmd.Flags().Args() })
	root.SetArgs(args)
	root.SetErr(io.Discard)
	err = root.Execute()
	in.Command, in.Flags = strings.TrimPrefix(cmd.CommandPath(), "ramaworkshop "), map[string]string{}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			in.Flags[f.Name], f.Changed = f.Value.String(), false
		}
	})
	return in, err
}

// flagSpellings returns the ways to give a flag.
func flagSpellings(f *pflag.Flag) (all [][]string) {
	for _, name := range []string{"--" + f.Name, "-" + f.Shorthand} {
		switch {
		case name == "-":
		case f.NoOptDefVal != "":
			all = append(all, []string{name}, []string{name + "=0"}, []string{name + "=false", name + "=T"})
		default:
			all = append(all, []string{name + "=a=b"}, []string{name, "-1"}, []string{name, "--help"}, []string{name, "--"})
			if len(name) == 2 {
				all = append(all, []string{name + "down"})
			}
		}
	}
	return all
}

func TestPromptReadsEveryFlagAsItsCommandDoes(t *testing.T) {
	parse, root, lines := promptParser(), newRoot(), 0
	root.PersistentPreRunE = nil
	var check func(cmd *cobra.Command)
	check = func(cmd *cobra.Command) {
		path := strings.Fields(cmd.CommandPath())[1:]
		for _, sub := range cmd.Commands() {
			check(sub)
		}
		cmd.InitDefaultHelpFlag()
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() != "bool" {
				f.Value = &recordedValue{Value: f.Value}
			}
			for _, flag := range flagSpellings(f) {
				for _, args := range [][]string{
					slices.Concat(path, flag, []string{"M", "run"}),
					slices.Concat(path, []string{"M"}, flag, []string{"--", "-1"}, flag),
					slices.Concat(path[:1], []string{"--plain"}, path[1:], []string{"M", "-"}, flag),
				} {
					lines++
					got := parse(args)
					want, err := executeInert(root, args)
					same := got.Command == want.Command && slices.Equal(got.Operands, want.Operands)
					if err != nil || !same || !maps.Equal(got.Flags, want.Flags) {
						t.Fatalf("%q: got %+v, want %+v (%v)", args, got, want, err)
					}
				}
			}
		})
	}
	for _, name := range append([]string{"append", "select", "query"}, syntax.CLICommands...) {
		cmd, _, _ := root.Find([]string{name})
		check(cmd)
	}
	t.Logf("%d command lines", lines)
}

func TestPromptFindsTheFilesOfItsExercise(t *testing.T) {
	dir := t.TempDir()
	t.Setenv(clustercmd.FilesVariable, dir)
	file := filepath.Join(dir, "f.go")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for line, found := range map[string]bool{
		"deploy --source f.go": true, "deploy --native --source=f.go": true, "append --file=f.go M d": true,
		"export M d --file f.go": true, "run f.go": true, "run --timeout 1m f.go": true, "run --native -- f.go": true,
		"run g.go": false, "query M run f.go": false, "append -- M --file f.go": false, "skip-record --source f.go": false,
	} {
		in, err := executeInert(newRoot(), strings.Fields(line))
		got := slices.AppendSeq(in.Operands, maps.Values(in.Flags))
		if err != nil || slices.ContainsFunc(got, func(s string) bool { return strings.HasPrefix(s, dir) }) != found {
			t.Errorf("%s: the command receives %q (%v)", line, got, err)
		}
	}
}

func TestPromptPermitsOnlyReading(t *testing.T) {
	parse, r := promptParser(), &clustercmd.Runner{ReadOnly: true}
	r.Connect(clustercmd.Target{Dir: t.TempDir()})
	cases := map[string]bool{
		"token list": true, "token --plain list": true, "destroy --help": true, "destroy -h M": true,
		"ramaworkshop --help": true, "ramaworkshop help destroy": true, "cluster logs node1": true,
		"status M & destroy M": false, "cluster --dir logs down": false, "destroy M --help --help=false": false,
		"ramaworkshop --help M destroy --help=false": false,
	}
	allowed := []string{"status", "nodes", "modules", "depot", "export", "profile", "select", "query"}
	for _, word := range append([]string{"append", "select", "query", "check", "explain"}, syntax.CLICommands...) {
		for _, args := range []string{" M", " M -- --help", " M --tls-dir --help"} {
			cases["ramaworkshop "+word+args] = slices.Contains(allowed, word)
		}
	}
	for text, runs := range cases {
		lines, _ := syntax.CommandLines(text)
		if _, err := r.Lines(parse, lines); (err == nil) != runs {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestPromptCompletesCommandLines(t *testing.T) {
	parse, r := promptParser(), &clustercmd.Runner{}
	r.Connect(clustercmd.Target{Dir: t.TempDir()})
	r.SetCatalog(clustercmd.Catalog{Modules: []string{"M"}, Nodes: []string{"node1"}})
	for text, want := range map[string]string{
		"ramaworkshop cluster u": "up", "cluster --plain u": "up", "cluster --dir u": "", "ramaworkshop help cluster u": "up",
		"cluster kill ": "node1", "cluster start ": "node1", "cluster logs --follow ": "node1", "cluster kill node1 ": "",
		"ramaworkshop append ": "M", "nodes & status --json ": "M", "destroy --dir 'a b' ": "M", "status --cluster ": "",
		"deploy --action ": "launch update", "scale --module ": "M", "deploy --source status ": "", "x := ": "",
	} {
		_, found := r.Complete(parse, text, len(text))
		if !slices.EqualFunc(found, strings.Fields(want), func(c syntax.Completion, s string) bool { return c.Name == s }) {
			t.Errorf("%q: got %v, want %s", text, found, want)
		}
	}
}

func TestPromptKnowsWhatIsDeleted(t *testing.T) {
	r, dir := &clustercmd.Runner{}, t.TempDir()
	r.Connect(clustercmd.Target{Dir: dir})
	for text, want := range map[string]string{
		"destroy M":                        "the module M, with all its depots and PStates, from the cluster in " + dir,
		"destroy --cluster B --plain M":    "M, with all its depots and PStates, from the cluster at B",
		"nodes & destroy --tls-dir=x -- M": "the module M", "cluster --dir " + dir + "/x down": dir + "/x, with the data",
		"destroy M --help": "", "cluster stop": "", "cluster logs down": "",
		"destroy -h M --help=false": "the module M", "destroy --tls-dir --help M": "the module M",
	} {
		lines, _ := syntax.CommandLines(text)
		c, err := r.Lines(promptParser(), lines)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Deletes(t.Context()); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s deletes %q, want %q", text, got, want)
		}
	}
}
