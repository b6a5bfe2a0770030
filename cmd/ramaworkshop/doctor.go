package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// finding is what doctor says about one thing of the machine.
type finding struct {
	name string
	// said is how it is; err, what is wrong; advice is for what is only inconvenient.
	said, advice string
	err          error
}

func newDoctor(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "doctor", Short: "Check the environment for problems", Args: cobra.NoArgs,
		Long: `Check the workshop folder, the grader, your editor, the terminal and the Go
toolchain, and suggest fixes for any problems.

The exit status is 2 if a problem prevents the workshop from working.`,
		Example: "  ramaworkshop doctor",
		RunE: func(cmd *cobra.Command, _ []string) error {
			w := cmd.OutOrStdout()
			broken := false
			for _, look := range []func(context.Context) finding{
				f.doctorFolder, doctorSandbox, doctorEditor, doctorTerminal, doctorGo,
			} {
				found := look(cmd.Context())
				broken = broken || found.err != nil
				printFinding(w, found)
			}
			if broken {
				return exit(exitUsage)
			}
			return nil
		},
	}
}

func printFinding(w io.Writer, d finding) {
	switch {
	case d.err != nil:
		fmt.Fprintf(w, "✗ %-9s %v\n", d.name, d.err)
	case d.advice != "":
		fmt.Fprintf(w, "• %-9s %s\n            %s\n", d.name, d.said, d.advice)
	default:
		fmt.Fprintf(w, "✓ %-9s %s\n", d.name, d.said)
	}
}

// doctorFolder opens the folder, and checks that it is writable.
func (f *flags) doctorFolder(context.Context) finding {
	dir, err := f.where()
	d := finding{name: "folder", err: err}
	if err != nil {
		return d
	}
	folder, err := workshop.Open(dir)
	d.err = err
	if err == nil {
		d.said, d.err = folder.Dir, folder.CheckWritable()
		d.advice = strings.Join(folder.Notes, "\n            ")
	}
	return d
}

// doctorSandbox has a solution graded: that needs the child process, the interpreter and the
// engine.
func doctorSandbox(ctx context.Context) finding {
	d := finding{name: "grading"}
	g := program.NewGrader()
	defer g.Close()
	e := exercises.All().Exercises[0]
	v, err := g.Grade(ctx, e, e.Solution, exercises.Options{})
	switch {
	case err != nil:
		d.err = err
	case v.Status != grade.Passed:
		said := verdictText(io.Discard, e.ID, "", v, true)
		d.err = fmt.Errorf("the reference solution of %s did not pass: %s", e.ID, said)
	default:
		d.said = fmt.Sprintf("graded a reference solution in %d ms", v.DurationMS)
	}
	return d
}

func doctorEditor(context.Context) finding {
	command, found := tui.EditorFor(os.Environ())
	d := finding{name: "editor", said: command}
	switch {
	case command == "":
		d.said = "no editor found"
		d.advice = "set EDITOR, or open the files in any editor; they are graded when you save"
	case !found:
		d.said += " is not installed"
		d.advice = "set EDITOR to an installed editor, or open the files in any editor"
	}
	return d
}

func doctorTerminal(context.Context) finding {
	d := finding{name: "terminal", said: os.Getenv("TERM")}
	switch d.said {
	case "":
		d.said, d.advice = "TERM is not set", "the workshop will run without colors; try TERM=xterm-256color"
		if runtime.GOOS == "windows" { // colors do not depend on TERM there
			d.said, d.advice = "Windows console", ""
		}
	case "dumb":
		d.advice = "this terminal cannot show the full-screen UI, so the workshop will use plain text"
	}
	if l := locale(); d.advice == "" && runtime.GOOS != "windows" && l != "" &&
		!strings.Contains(strings.ToUpper(strings.ReplaceAll(l, "-", "")), "UTF8") {
		d.advice = fmt.Sprintf("the locale %s is not UTF-8, so diagrams may look broken; try LC_ALL=C.UTF-8", l)
	}
	return d
}

// locale is what decides which characters there are: the first of these that is set.
func locale() string {
	return cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_CTYPE"), os.Getenv("LANG"))
}

// doctorGo looks for the compiler, which only --native needs.
func doctorGo(ctx context.Context) finding {
	d := finding{name: "go"}
	out, err := exec.CommandContext(ctx, "go", "version").Output()
	if errors.Is(err, exec.ErrNotFound) {
		d.said = "not installed"
		d.advice = "Go is only required for --native and for code completion in editors"
		return d
	}
	if d.err = err; err == nil {
		d.said = strings.TrimSpace(strings.TrimPrefix(string(out), "go version "))
	}
	if version, _, _ := strings.Cut(d.said, " "); goversion.TooNew(version) {
		d.advice = "this version is too new for --native; run: " + goversion.Select
	} else if goversion.NeedsTag(version) {
		d.advice = "in a linked project, go build, go run and go test need -tags " + goversion.Tag
	}
	return d
}
