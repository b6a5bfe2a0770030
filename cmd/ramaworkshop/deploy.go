package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/monitoring"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

func newDeploy(f *flags) *cobra.Command {
	r := &reach{}
	var action, source, module, system string
	var l deploy.Launched
	var del []string
	asJSON := false
	cmd := &cobra.Command{
		Use: "deploy", Short: "Launch or update a module on a cluster", Args: cobra.NoArgs,
		Long: "Launch or update a module on a cluster. Its source goes to the nodes, which check it and run it.\n\n" +
			"An update keeps the data. What the module no longer declares has to be named with --objects-to-delete.",
		Example: "  ramaworkshop deploy --action launch --source todo.go --module TodoApp --tasks 4\n" +
			"  ramaworkshop deploy --action update --source todo.go --module TodoApp",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if action != "launch" && action != "update" {
				return fmt.Errorf("--action is launch or update, not %q", action)
			}
			for _, name := range []string{"tasks", "threads", "workers", "replication-factor"} {
				if action == "update" && cmd.Flags().Changed(name) {
					return fmt.Errorf("--%s is for a launch: an update keeps how the module runs", name)
				}
			}
			src, err := deployable(f, source, system, module)
			if err != nil {
				return err
			}
			return unlessInterrupted(cmd.Context(), func() error {
				opened, err := r.open(cmd.Context())
				if err != nil {
					return err
				}
				defer opened.Close()
				c := &deploy.Cluster{Opened: opened, Stdout: cmd.ErrOrStderr(), Seen: r.sayAway(cmd)}
				var m *conductor.Module
				var readings []deploy.Reading
				if action == "launch" {
					m, err = c.Launch(cmd.Context(), src, module, l)
				} else {
					m, readings, err = c.Update(cmd.Context(), src, module, del)
					err = typed(err)
				}
				if err != nil {
					return err
				}
				if asJSON {
					return printJSON(cmd.OutOrStdout(), struct {
						status.Row
						Readings []deploy.Reading `json:"readings,omitempty"`
					}{status.RowOf(m), readings})
				}
				if err := deployed(cmd.OutOrStdout(), status.RowOf(m)); err != nil {
					return err
				}
				return printReadings(cmd.OutOrStdout(), readings)
			})
		},
	}
	r.add(cmd)
	fs := cmd.Flags()
	fs.StringVar(&action, "action", "", "launch or update")
	fs.StringVar(&source, "source", "", "the Go file that defines the module, or its folder")
	fs.StringVar(&module, "module", "", "the variable that holds the module (default: the only one)")
	fs.StringVar(&system, "system-module", "", "a module that comes with this program, instead of a source: monitoring")
	fs.IntVar(&l.Tasks, "tasks", 4, "how many partitions everything has: a power of two, for good")
	fs.IntVar(&l.Threads, "threads", 1, "how many threads run the tasks")
	fs.IntVar(&l.Workers, "workers", 1, "how many processes run the threads")
	fs.IntVar(&l.Replication, "replication-factor", 1, "how many copies there are of everything")
	fs.StringSliceVar(&del, "objects-to-delete", nil, "depots and PStates whose data an update deletes, such as '$$p,*d'")
	fs.BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// deployable reads the source of a module, or takes that of one which comes with this program.
func deployable(f *flags, source, system, module string) (*deploy.Source, error) {
	switch {
	case system == "monitoring" && source == "" && module == "":
		return monitoring.Source(), nil
	case system == "monitoring":
		return nil, fmt.Errorf("--system-module comes with its source: leave out --source and --module")
	case system != "":
		return nil, fmt.Errorf("there is no system module %q, only monitoring", system)
	case source == "":
		return nil, fmt.Errorf("--source is missing: name the Go file that defines the module, or its folder")
	}
	src, err := deploy.Read(source)
	if err != nil {
		return nil, f.notThere(source, err)
	}
	return src, nil
}

// listed is how the engine says what a program does for --objects-to-delete.
var listed = regexp.MustCompile(`list it in UpdateOptions\{Delete: \[\]string\{"([^"]*)"\}\}`)

// typed says what is to be typed, where an error says what is to be written in a program.
func typed(err error) error {
	if err == nil || !errors.As(err, new(*engine.UpdateError)) {
		return err
	}
	text := listed.ReplaceAllString(err.Error(), "delete it with --objects-to-delete '${1}'")
	return errors.New(strings.ReplaceAll(text, "was listed in Delete:", "was named with --objects-to-delete:"))
}

// many is a number of things.
func many(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprint(n, " ", what, "s")
}

func deployed(w io.Writer, m status.Row) error {
	_, err := fmt.Fprintf(w, "Module %s runs: %s, %s, %s.\n", m.Name, many(m.Tasks, "task"), many(m.Threads, "thread"),
		many(m.Workers, "worker"))
	return err
}

// printReadings says which topologies an update has ended or begun, and what became of their records.
func printReadings(w io.Writer, all []deploy.Reading) error {
	begun := false
	for _, r := range all {
		text := fmt.Sprintf("Topology %s begins with the records that come into %s from now on.", r.Topology, r.Depot)
		switch {
		case !r.Gone:
			begun = true
		case r.Depot != "":
			text = fmt.Sprintf("Topology %s has lost a source of %s, with the records that it had not processed.", r.Topology,
				r.Depot)
		case r.Left == nil:
			text = fmt.Sprintf("Topology %s is gone. Its workers did not tell how many records it had not processed.",
				r.Topology)
		case *r.Left == 0:
			text = fmt.Sprintf("Topology %s is gone. It had processed all records.", r.Topology)
		default:
			text = fmt.Sprintf("Topology %s is gone. It had not processed %s, and does not any more.", r.Topology,
				many(int(*r.Left), "record"))
		}
		if _, err := fmt.Fprintln(w, text); err != nil {
			return err
		}
	}
	if !begun {
		return nil
	}
	_, err := fmt.Fprintln(w, "A topology goes on where the one of its name was. A new one processes earlier records "+
		"only if its source has StartFrom when it is first deployed.")
	return err
}

func newDestroy() *cobra.Command {
	r := &reach{}
	cmd := &cobra.Command{
		Use: "destroy MODULE", Short: "End a module and delete its data", Args: cobra.ExactArgs(1),
		ValidArgsFunction: completed(r), Example: "  ramaworkshop destroy TodoApp",
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			defer c.Close()
			answered := whenSlow(cmd, func(ctx context.Context) string { return whyNotDestroyed(ctx, c, args[0]) })
			err = c.Destroy(cmd.Context(), args[0])
			if answered(); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Module %s and its data are gone.\n", args[0])
			return err
		},
	}
	r.add(cmd)
	return cmd
}
