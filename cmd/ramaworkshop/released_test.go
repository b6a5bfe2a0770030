package main

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var writeCommands = flag.Bool("write-commands", false, "write the command line of today, instead of comparing it")

// describeCLI lists the commands, their arguments and flags, and their JSON fields, one per line.
func describeCLI() []string {
	var out []string
	add := func(words ...any) { out = append(out, strings.TrimSpace(fmt.Sprintln(words...))) }
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		add(append([]any{c.CommandPath()}, fields(c.Use)[1:]...)...)
		// A command that now takes "ID..." may have taken a single "ID" in an earlier release. That form still works,
		// so list it too. Otherwise the comparison with that release would report it as missing.
		if one, many := strings.CutSuffix(c.Use, "..."); many {
			add(append([]any{c.CommandPath()}, fields(one)[1:]...)...)
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) { add(c.CommandPath(), "--"+f.Name, f.Value.Type()) })
		for _, sub := range c.Commands() {
			walk(sub)
		}
	}
	walk(newRoot())
	for name, v := range map[string]any{"list": listing{}, "check": checkReport{}, "names": namesReport{}} {
		jsonFields(reflect.TypeOf(v), func(path, kind string) { add("ramaworkshop", name, "--json"+path, kind) })
	}
	slices.Sort(out)
	return out
}

func fields(text string) (out []any) {
	for _, f := range strings.Fields(text) {
		out = append(out, f)
	}
	return out
}

func jsonFields(t reflect.Type, add func(path, kind string)) {
	switch t.Kind() {
	case reflect.Pointer:
		jsonFields(t.Elem(), add)
	case reflect.Slice:
		add("", "list")
		jsonFields(t.Elem(), func(path, kind string) { add("[]"+path, kind) })
	case reflect.Struct:
		for i := range t.NumField() {
			f := t.Field(i)
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if name == "-" {
				continue
			}
			if name != "" {
				name = "." + name
			}
			jsonFields(f.Type, func(path, kind string) { add(name+path, kind) })
		}
	default:
		add("", t.Kind().String())
	}
}

// TestCommandLine checks that the commands, flags and JSON fields of the first release still exist, so scripts keep
// working. Additions are allowed.
func TestCommandLine(t *testing.T) {
	const file = "../../internal/released/testdata/first/commands.txt"
	current := describeCLI()
	if *writeCommands {
		if err := os.WriteFile(file, []byte(strings.Join(current, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	saved := strings.Split(strings.TrimSpace(string(b)), "\n")
	if len(saved) < 60 {
		t.Errorf("%s has only %d lines", file, len(saved))
	}
	for _, line := range saved {
		if !slices.Contains(current, line) {
			t.Errorf("scripts may use what is not there any more, or has another form:\n%s", line)
		}
	}
}
