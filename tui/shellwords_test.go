package tui

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
)

// TestEditorCommand checks the parsing of the editor command. The command may contain quotes, escapes and variables, or
// it may be an unquoted path.
func TestEditorCommand(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the programs are scripts: run this test on Unix")
	}
	home := t.TempDir()
	subl := filepath.Join(home, "Sublime Text.app", "bin", "subl")
	if err := os.MkdirAll(filepath.Dir(subl), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(subl, []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	for value, want := range map[string][]string{
		`"` + subl + `" -w`:                         {subl, "-w"},
		`'` + subl + `' -w`:                         {subl, "-w"},
		strings.ReplaceAll(subl, " ", `\ `) + " -w": {subl, "-w"},
		subl:                                   {subl},
		"  " + subl + " -w --new ":             {subl, "-w", "--new"},
		`"$HOME/Sublime Text.app/bin/subl" -w`: {subl, "-w"},
		`~/'Sublime Text.app'/bin/subl`:        {subl},
		`nosuch-editor "a b" c`:                {"nosuch-editor", "a b", "c"},
		`nosuch-editor "a b`:                   {"nosuch-editor", `"a`, "b"},
		`emacsclient -a "" -t`:                 {"emacsclient", "-a", "", "-t"},
		`vim -c 'set tw=80'`:                   {"vim", "-c", "set tw=80"},
	} {
		e := newEditor("", environ.Env{"HOME=" + home, "VISUAL= ", "EDITOR=" + value})
		if !slices.Equal(e.args, want) {
			t.Errorf("%s: got %q, want %q", value, e.args, want)
		}
		if strings.HasSuffix(want[0], "subl") && e.at("f.go", 7)[len(want)] != "f.go:7" {
			t.Errorf("%s: opens %q", value, e.at("f.go", 7))
		}
	}
	if name, found := EditorFor([]string{"EDITOR=nosuch-editor -w"}); name != "nosuch-editor" || found {
		t.Error(name, found)
	}
	missing := newEditor("", environ.Env{"EDITOR=nosuch-editor", "TMUX=somewhere"})
	if msg := missing.openBeside(t.Context(), "f.go", 7, atRight); !strings.HasPrefix(fmt.Sprint(msg), "nosuch-editor is not installed") {
		t.Error(msg)
	}
	if name, found := EditorFor([]string{"EDITOR=" + subl}); name != subl || !found {
		t.Error(name, found)
	}
	if got := commandName("/mnt/c/Program Files/Notepad++/Notepad++.EXE"); got != "notepad++" {
		t.Error(got)
	}
}
