package main

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/bundle"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newRepl(f *flags) *cobra.Command {
	cluster, source := "", ""
	cmd := &cobra.Command{
		Use: "repl [FILE.go]", Short: "Start an interactive prompt for Go and the DSL",
		Long: "Start an interactive prompt (a REPL) that evaluates Go and the DSL: expressions,\npaths, dataflow code and " +
			"modules. If you give FILE.go or --source, you can use\nthe declarations of that file or package. Packages do " +
			"not need to be imported.\n\nTwo variables are predefined: ctx is a context, and c is a cluster. By default,\nc " +
			"connects to the workshop folder's cluster. If that cluster is not running, c\nis an in-process " +
			"cluster.\n\nAfter you append a record or run a query, enter \"step\" to view the resulting\nevents one at a " +
			"time.\nPress Ctrl+C to interrupt running code, and Ctrl+D to exit.",
		Example: "  ramaworkshop repl\n" +
			"  ramaworkshop repl main.go\n" +
			"  ramaworkshop repl --source ~/shop\n" +
			"  echo 'SelectIn(L{1, 2, 3}, All, Pred(ops.IsOdd))' | ramaworkshop repl",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			r := &repl{out: &lineWriter{w: cmd.OutOrStdout()}, err: &escaper{w: cmd.ErrOrStderr()}, plain: f.plain}
			o := program.SessionOptions{Stdout: &escaper{w: r.out}, Stderr: r.err, Show: r.show, Cluster: cluster}
			if o.Cluster == "" {
				o.Cluster = os.Getenv("RAMAWORKSHOP_CLUSTER")
			}
			near := "."
			switch {
			case len(args) == 1 && source != "":
				return errors.New("specify either a file or --source, not both; to load several files, pass their directory to " +
					"--source")
			case len(args) == 1:
				file, err := f.goFile(args[0])
				if err != nil {
					return err
				}
				near, r.read = file, func() ([]exercises.File, error) { return filesOf(file) }
			case source != "":
				near, r.read = source, func() ([]exercises.File, error) { return packageAt(source) }
			}
			if r.read != nil {
				var err error
				if o.Files, err = r.read(); err != nil {
					return f.notThere(near, err)
				}
				r.files = o.Files
			}
			if f.dir != "" {
				near = f.dir
			}
			if o.Cluster == "" {
				o.Cluster = clusterAround(near)
			}
			dir, err := f.where(near)
			if err != nil {
				return err
			}
			r.typed = workshop.TypedIn(workshop.Around(dir))
			return r.run(cmd, o)
		},
	}
	cmd.Flags().StringVar(&source, "source", "", "package directory or Go file to load")
	cmd.Flags().StringVar(&cluster, "cluster", "",
		"node address for the predefined cluster variable c (default: RAMAWORKSHOP_CLUSTER, or the workshop folder's "+
			"cluster)")
	return cmd
}

// filesOf are a file and, where they run together, those beside it.
func filesOf(file string) ([]exercises.File, error) {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	out := []exercises.File{{Name: filepath.Base(file), Text: text}}
	if filepath.Base(file) == "main.go" && workshop.Around(file) != "" {
		beside, err := exercises.Beside(file)
		return append(out, beside...), err
	}
	return out, nil
}

// packageAt are the files of a folder's package, or a file, as deploy reads them.
func packageAt(path string) (out []exercises.File, err error) {
	s, err := bundle.Read(path)
	if err != nil {
		return nil, err
	}
	for _, f := range s.Files {
		out = append(out, exercises.File{Name: f.Name, Text: []byte(f.Text)})
	}
	return out, nil
}

func consoles() tui.ConsoleOptions {
	return tui.ConsoleOptions{Open: openConsole, Whole: program.Whole}
}
