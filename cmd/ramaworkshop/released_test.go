package main

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/internal/released"
)

// describeCLI lists the commands, their arguments and flags, and their JSON fields, one per line.
func describeCLI() []string {
	var out []string
	add := func(words ...any) { out = append(out, strings.TrimSpace(fmt.Sprintln(words...))) }
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		add(append([]any{c.CommandPath()}, fields(c.Use)[1:]...)...)
		// A command that now takes "ID..." may have taken a single "ID" in the latest release. That form still works,
		// so list it too. Otherwise the comparison with that release would report it as missing.
		if one, many := strings.CutSuffix(c.Use, "..."); many {
			add(append([]any{c.CommandPath()}, fields(one)[1:]...)...)
		}
		// The same applies to an argument that has gained an alternative.
		if first, second, ok := strings.Cut(c.Use, "|"); ok && strings.Contains(first, "[") {
			add(append([]any{c.CommandPath()}, fields(first + "]")[1:]...)...)
			other := first[:strings.LastIndex(first, "[")+1] + strings.TrimSpace(second)
			add(append([]any{c.CommandPath()}, fields(other)[1:]...)...)
		} else if ok {
			add(append([]any{c.CommandPath()}, fields(first)[1:]...)...)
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
			if f.Type == reflect.SliceOf(reflect.PointerTo(t)) { // the elements have the fields that are being listed
				add(name, "list")
				continue
			}
			jsonFields(f.Type, func(path, kind string) { add(name+path, kind) })
		}
	default:
		add("", t.Kind().String())
	}
}

// TestCommandLine checks that the commands and flags of the latest release still exist, so scripts keep working.
func TestCommandLine(t *testing.T) { released.CheckListing(t, "commands.txt", 60, describeCLI()) }
