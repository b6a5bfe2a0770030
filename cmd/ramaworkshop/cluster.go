package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newCluster(f *flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "cluster", Short: "Manage a local cluster for learning and experiments", Args: cobra.ArbitraryArgs,
		Long: "Manage a local cluster for learning and experiments. Each node is a process on\nthis machine and keeps its " +
			"data in the workshop folder.\n\nCommands such as \"nodes\" and \"deploy\" use this cluster when you run them " +
			"inside\nthe workshop folder, or when you specify that folder with --dir.\n\n\"cluster stop\" stops the nodes " +
			"and keeps their data for the next \"cluster up\".\n\"cluster down\" stops the nodes and deletes their data.",
		Example: "  ramaworkshop cluster up\n  ramaworkshop nodes\n  ramaworkshop cluster stop",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmd.Help()
			}
			var names []string
			for _, sub := range cmd.Commands() {
				names = append(names, sub.Name())
			}
			return fmt.Errorf("unknown command \"cluster %s\"%s\nAvailable commands: %s", args[0],
				near.Suggestion(args[0], names), strings.Join(names, ", "))
		},
	}
	cmd.AddCommand(
		newClusterUp(f), newClusterStop(f), newClusterDown(f),
		f.nodeCommand("kill", "Kill a node and its workers to simulate a crash",
			`Kill a node and its workers immediately, as if the machine had lost power. The
node keeps its data. To restart it, use "ramaworkshop cluster start".`,
			local.Recorded(local.Killed, (*local.Cluster).Kill),
			"Killed %[1]s. The other nodes will detect the failure in a few seconds.\n"+
				"To restart it with its data, run \"ramaworkshop cluster start %[1]s\"."),
		newClusterStart(f),
		f.nodeCommand("pause", "Freeze a node and its workers",
			"Freeze the processes of a node and its workers. Their connections stay open, but\nthe processes do not respond. "+
				"To unfreeze them, use\n\"ramaworkshop cluster resume\".",
			(*local.Cluster).Pause,
			"Paused %[1]s. Its connections stay open, but it does not respond.\n"+
				"To resume it, run \"ramaworkshop cluster resume %[1]s\"."),
		f.nodeCommand("resume", "Resume a paused node",
			`Resume a node and its workers after "ramaworkshop cluster pause".`,
			(*local.Cluster).Resume, "Resumed %[1]s."),
		f.nodeCommand("partition", "Isolate a node to simulate a network partition",
			"Isolate a node and its workers from the other nodes. The isolated node keeps\nrunning, and commands and clients "+
				"can still reach every node. To reconnect the\nnode, use \"ramaworkshop cluster heal\".",
			local.Recorded(local.Partitioned, (*local.Cluster).Partition),
			"Partitioned %[1]s from the other nodes. It keeps running, and commands can still reach every node.\nTo reconnect "+
				`it, run "ramaworkshop cluster heal %[1]s".`),
		f.nodeCommand("heal", "Reconnect a partitioned node",
			`Reconnect a node that was isolated with "ramaworkshop cluster partition".`,
			(*local.Cluster).Heal,
			"Reconnected %[1]s. The other nodes will see it again in a few seconds."),
		newClusterDrill(f), newClusterLogs(f),
	)
	return cmd
}

// localCluster returns the cluster of the selected workshop folder.
func (f *flags) localCluster() (*local.Cluster, error) {
	dir, err := f.where()
	if err != nil {
		return nil, err
	}
	// If dir is inside a workshop folder, use the root of that folder.
	if _, err := os.Stat(dir); err == nil {
		dir = cmp.Or(workshop.Around(dir), dir)
	}
	c, err := local.At(dir)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	c.Command = []string{self, "serve"}
	return c, err
}

// nodeCommand builds a subcommand that takes one argument, a node name, and passes that name to action. If action
// succeeds, the subcommand prints successFormat with the node name filled in.
func (f *flags) nodeCommand(name, short, long string, action func(*local.Cluster, context.Context, string) error,
	successFormat string) *cobra.Command {
	return &cobra.Command{
		Use: name + " NODE", Short: short, Long: long, Args: cobra.ExactArgs(1),
		Example:           "  ramaworkshop cluster " + name + " node2",
		ValidArgsFunction: f.nodeNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := f.localCluster()
			if err != nil {
				return err
			}
			if err := action(c, cmd.Context(), args[0]); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), successFormat+"\n", args[0])
			return err
		},
	}
}

func newClusterStart(f *flags) *cobra.Command {
	var cmd *cobra.Command
	cmd = f.nodeCommand("start", "Restart a stopped or killed node",
		`Restart a stopped or killed node of the local cluster with its existing data.`,
		func(c *local.Cluster, ctx context.Context, node string) error {
			if err := c.Start(ctx, node); err != nil {
				return err
			}
			return f.warnMissingSecrets(cmd, c, []string{node})
		}, "Started %[1]s.")
	return cmd
}

// warnMissingSecrets warns if the cluster was restarted without a secret that it had before. This happens easily in a
// new shell, because secrets come from environment variables.
func (f *flags) warnMissingSecrets(cmd *cobra.Command, c *local.Cluster, started []string) error {
	if len(started) == 0 {
		return nil
	}
	missing, err := c.NoteSecrets()
	for _, variable := range missing {
		printLine(cmd.ErrOrStderr(), "Warning: %s is not set, although this cluster has been started with it before. A "+
			"module that reads this secret cannot run on %s. To fix that, export the variable, and run \"ramaworkshop "+
			"cluster stop%[3]s\" and \"ramaworkshop cluster up%[3]s\".",
			variable, strings.Join(started, ", "), f.dirFlag())
	}
	return err
}

// nodeNames returns the node names for shell completion.
func (f *flags) nodeNames(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	c, err := f.localCluster()
	if err != nil || len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	nodes, _ := c.Nodes() // after an error, there are no completions
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func newClusterLogs(f *flags) *cobra.Command {
	follow := false
	cmd := &cobra.Command{
		Use: "logs NODE", Short: "Print the logs of a node and its workers", Args: cobra.ExactArgs(1),
		Long:    `Print the logs of a node of the local cluster, and those of its workers.`,
		Example: "  ramaworkshop cluster logs node1 --follow", ValidArgsFunction: f.nodeNames, PreRun: escapeOutput,
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := f.localCluster()
			if err != nil {
				return err
			}
			if err := c.Logs(cmd.Context(), args[0], cmd.OutOrStdout(), follow); err != nil {
				return err
			}
			return left(cmd.Context())
		},
	}
	cmd.Flags().BoolVar(&follow, "follow", false, "keep printing new lines until you press Ctrl+C")
	return cmd
}

func newClusterUp(f *flags) *cobra.Command {
	count := 0
	cmd := &cobra.Command{
		Use: "up", Short: "Start the local cluster", Args: cobra.NoArgs,
		Long: "Start the local cluster. If some of its nodes are already running, only the\nothers are started. Existing " +
			"nodes keep their data. To add nodes, pass a larger\nnumber to --nodes.\n\nThe nodes keep running after you " +
			"close the terminal. To stop them and keep their\ndata, use \"cluster stop\". To stop them and delete their " +
			"data, use\n\"cluster down\".",
		Example: "  ramaworkshop cluster up --nodes 3",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("nodes") && count < 1 {
				return fmt.Errorf("invalid value %d for --nodes: expected 1 to %d", count, local.Most)
			}
			// Opening the workshop folder creates it if it does not exist.
			if _, err := f.open(cmd); err != nil {
				return err
			}
			c, err := f.localCluster()
			if err != nil {
				return err
			}
			nodes, started, err := c.Up(cmd.Context(), count)
			if err == nil {
				err = f.warnMissingSecrets(cmd, c, started)
			}
			if err != nil {
				return err
			}
			w := cmd.OutOrStdout()
			switch {
			case len(started) == 0:
				fmt.Fprintf(w, "The cluster in %s is already running.\n", c.Folder())
			case len(started) < len(nodes):
				fmt.Fprintf(w, "The cluster in %s is running. Nodes started: %s.\n", c.Folder(),
					strings.Join(started, ", "))
			default:
				fmt.Fprintf(w, "The cluster in %s is running.\n", c.Folder())
			}
			t := newTable(w, "NAME", "ADDRESS", "STATE")
			for _, n := range nodes {
				state := "running"
				if n.Paused {
					state = "paused"
				}
				if n.Cut {
					state += ", partitioned"
				}
				if slices.ContainsFunc(nodes, c.HasSecretFault) {
					state = "hidden during the drill"
				}
				t.row(n.Name, n.RPC, state)
			}
			if err := t.Flush(); err != nil {
				return err
			}
			dir := f.dirFlag()
			if i := slices.IndexFunc(nodes, func(n *local.Node) bool { return !n.Paused }); i >= 0 {
				fmt.Fprintf(w, "Web UI: http://%s\n", nodes[i].HTTP)
			}
			_, err = fmt.Fprintf(w, "Next steps:\n"+
				"  ramaworkshop nodes%s\n"+
				"  ramaworkshop deploy%s --action launch --source FILE.go\n"+
				"  ramaworkshop cluster stop%s    # stop the nodes and keep their data\n"+
				"  ramaworkshop cluster down%s    # stop the nodes and delete their data\n", dir, dir, dir, dir)
			return err
		},
	}
	cmd.Flags().IntVar(&count, "nodes", 0, "number of nodes (default: unchanged, or 3 for a new cluster)")
	return cmd
}

// dirFlag returns the --dir flag to add to a suggested command, so that the command uses the same folder. It returns ""
// if --dir was not given.
func (f *flags) dirFlag() string {
	if f.dir == "" {
		return ""
	}
	return " --dir " + cliargs.Quote(f.dir)
}

// reportRunningNodes reminds a user who quits of the nodes of the workshop folder dir, which may be "".
func reportRunningNodes(w io.Writer, dir string) {
	c, err := local.At(dir)
	if err != nil || dir == "" {
		return
	}
	nodes, _ := c.Nodes() // the cluster commands report an unreadable cluster
	nodes = slices.DeleteFunc(nodes, func(n *local.Node) bool { return n.PID == 0 })
	if len(nodes) > 0 {
		printLine(w, "The local cluster keeps running (%s). To stop it and keep its data, run:",
			plural.Count(len(nodes), "node"))
		printLine(w, "  ramaworkshop cluster stop --dir %s", cliargs.Quote(c.Folder()))
	}
}

func newClusterStop(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "stop", Short: "Stop all nodes and keep their data", Args: cobra.NoArgs,
		Long: `Stop all nodes of the local cluster and keep their data. Workers finish their
in-flight events first. To start the nodes again, run "ramaworkshop cluster up".`,
		Example: "  ramaworkshop cluster stop",
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := f.localCluster()
			if err != nil {
				return err
			}
			stopped, err := c.Stop(cmd.Context())
			if err != nil {
				return err
			}
			text := "Stopped the cluster in %s. Its data was kept."
			if len(stopped) == 0 {
				text = "The cluster in %s is already stopped. Its data was kept."
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), text+" To start it again, run: "+
				"ramaworkshop cluster up%s\n", c.Folder(), f.dirFlag())
			return err
		},
	}
}

func newClusterDown(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "down", Short: "Stop all nodes and delete their data", Args: cobra.NoArgs,
		Long: `Stop all nodes of the local cluster and delete their data, without asking for
confirmation. To keep the data, use "ramaworkshop cluster stop" instead.`,
		Example: "  ramaworkshop cluster down",
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := f.localCluster()
			if err != nil {
				return err
			}
			existed, err := c.Down(cmd.Context())
			if err != nil {
				return err
			}
			text := "Deleted the cluster in %s and its data.\n"
			if !existed {
				text = "%s has no cluster.\n"
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), text, c.Folder())
			return err
		},
	}
}
