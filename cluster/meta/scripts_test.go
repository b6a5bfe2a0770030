package meta

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

//go:generate go test -tags medium -vet=off . -run Scripts -rewrite

// TestScripts runs the scripts in testdata/scripts. A script applies commands in sequence, one second apart.
// The directive "do" takes one command per line:
//
//	launch {"module": "todo", "tasks": 4}       an action, with its fields as they are stored
//	report todo/1/0 running                     worker 0 of instance 1 reports its state
//
// The directive "again" repeats the last command, and "log" prints the operation log. Each command prints the
// modules that it changed, or the reason why it was refused. If a command omits the module's source code, a
// placeholder is used.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/scripts", func(t *testing.T, path string) {
		s := &State{}
		var last Command
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			run := func(c Command) {
				last = c
				before := s
				next, a, err := s.Apply(c)
				switch s = next; {
				case err != nil:
					fmt.Fprintf(&out, "refused (%s): %s\n", err.(*Refusal).Kind, err)
				case next == before:
					fmt.Fprintf(&out, "nothing new: %+v\n", a)
				default:
					describe(&out, s)
				}
			}
			switch d.Cmd {
			case "do":
				for line := range strings.Lines(d.Input) {
					at := time.Date(2026, 12, 23, 20, 0, int(s.Version), 0, time.UTC)
					run(Command{ID: fmt.Sprint(s.Version), By: "ann", At: at, Do: parse(t, strings.TrimSpace(line))})
				}
			case "again":
				run(last)
			case "log":
				for _, o := range s.Log {
					fmt.Fprintf(&out, "%d %s %s: %s %s", o.Number, o.At.Format("05"), o.By, o.What, o.Module)
					if o.Ended != nil {
						fmt.Fprintf(&out, ", ended %s", o.Ended.Format("05"))
					}
					if o.Failed != "" {
						fmt.Fprintf(&out, ", failed: %s", o.Failed)
					}
					if worker, node, ok := Blamed(o.Failed); ok {
						fmt.Fprintf(&out, "; %s has the log of worker %d", node, worker)
					}
					out.WriteString("\n")
				}
			default:
				d.Fatalf(t, "no command %s", d.Cmd)
			}
			return out.String()
		})
	})
}

func parse(t *testing.T, line string) Action {
	t.Helper()
	word, args, _ := strings.Cut(line, " ")
	if word == "report" && !strings.HasPrefix(args, "{") {
		f := strings.SplitN(args, " ", 3)
		who := strings.Split(f[0], "/")
		r := &Report{Module: who[0], State: WorkerState(f[1]), Incarnation: 1}
		fmt.Sscan(who[1], &r.Instance)
		fmt.Sscan(who[2], &r.Worker)
		if len(who) > 3 {
			fmt.Sscan(who[3], &r.Incarnation)
		}
		if len(f) > 2 {
			r.Reason = f[2]
		}
		return r
	}
	newAction := actions[word]
	if newAction == nil {
		t.Fatalf("no action %s", word)
	}
	a := newAction()
	switch a := a.(type) {
	case *Launch:
		a.Source = []byte("source")
	case *Update:
		a.Source = []byte("new source")
	case *Mend:
		a.Source = []byte("mended source")
	}
	if err := json.Unmarshal([]byte(args), a); err != nil {
		t.Fatal(line, err)
	}
	return a
}

func describe(out *strings.Builder, s *State) {
	fmt.Fprintf(out, "version %d, %d sources\n", s.Version, len(s.sources))
	for _, hash := range slices.Sorted(maps.Keys(s.Tokens)) {
		t := s.Tokens[hash]
		fmt.Fprintf(out, "  token %s %q may %s, by %s at %s", t.ID, t.Name, t.Role, t.By, t.Made.Format("15:04:05"))
		if t.Until != nil {
			fmt.Fprintf(out, " until %s", t.Until.Format("15:04:05"))
		}
		out.WriteString("\n")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Modules)) {
		m := s.Modules[name]
		fmt.Fprintf(out, "  %s %s", name, m.State)
		if m.Reason != "" {
			fmt.Fprintf(out, ": %s", m.Reason)
		}
		if m.Metadata.Version > 0 {
			fmt.Fprintf(out, ", kept %d: %s", m.Metadata.Version, m.Metadata.Bytes)
		}
		for _, o := range m.Options {
			fmt.Fprintf(out, ", %s %s = %s", o.Target, o.Name, o.Value)
		}
		out.WriteString("\n")
		for _, i := range m.Instances {
			fmt.Fprintf(out, "    %d data %d source %.4s, %d tasks:", i.Number, i.Store, i.Source, i.Tasks)
			for n, w := range i.Workers {
				fmt.Fprintf(out, " %s %s", w.Node, w.State)
				for g, group := range i.Assignments {
					if group.Worker == n {
						fmt.Fprintf(out, " %d@%d", g, group.Epoch)
					}
				}
				out.WriteString(";")
			}
			if i.Binary != nil {
				fmt.Fprintf(out, " binary %.4s", i.Binary.Hash)
			}
			if i.Settings != nil {
				fmt.Fprintf(out, " settings %v", i.Settings)
			}
			if i.Leaving {
				out.WriteString(" leaving")
			}
			out.WriteString("\n")
		}
	}
}

// TestStoredStates checks that states written by earlier releases stay readable. Add a file for each new format, and
// never change the existing files.
func TestStoredStates(t *testing.T) {
	files, err := filepath.Glob("testdata/stored/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal("no files", err)
	}
	for _, name := range files {
		checkStored(t, name)
	}
}
