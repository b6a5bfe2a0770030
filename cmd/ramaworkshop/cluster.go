package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/shell"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newCluster(f *flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "cluster", Short: "A cluster on this machine, to try things with", Args: cobra.ArbitraryArgs,
		Long: "A cluster on this machine, to try things with: a process for each node, with its data in the workshop\n" +
			"folder. Commands such as nodes and deploy find it when they are given with or inside that folder.\n\n" +
			"stop ends the nodes and keeps their data, with which up starts them again. down removes the data, too.",
		Example: "  ramaworkshop cluster up\n  ramaworkshop nodes\n  ramaworkshop cluster stop",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmd.Help()
			}
			var names []string
			for _, sub := range cmd.Commands() {
				names = append(names, sub.Name())
			}
			return fmt.Errorf("there is no command \"cluster %s\"%s: there are %s", args[0], meant(args[0], names),
				strings.Join(names, ", "))
		},
	}
	cmd.AddCommand(
		newClusterUp(f), newClusterStop(f), newClusterDown(f),
		f.toNode("kill", "End a node and its workers at once, as if its machine had lost power", (*local.Cluster).Kill,
			"%[1]s is dead. The others notice in a few seconds; \"ramaworkshop cluster start %[1]s\" starts it with its data."),
		f.toNode("start", "Start a node that has ended, with its data", (*local.Cluster).Start, "%[1]s runs."),
		f.toNode("pause", "Stop a node and its workers where they are", (*local.Cluster).Pause,
			"%[1]s is paused: its connections stay, and nobody answers. \"ramaworkshop cluster resume %[1]s\" lets it go on."),
		f.toNode("resume", "Let a node go on that was paused", (*local.Cluster).Resume, "%[1]s goes on."),
		f.toNode("partition", "Cut a node and its workers off from the other nodes", (*local.Cluster).Partition,
			"%[1]s is cut off: it runs on, and neither it nor the others reach each other. Commands reach both sides.\n"+
				"\"ramaworkshop cluster heal %[1]s\" connects it again."),
		f.toNode("heal", "Connect a node again that was cut off", (*local.Cluster).Heal,
			"%[1]s is connected again. The others find it in a few seconds."),
		newClusterLogs(f),
	)
	return cmd
}

// local is the cluster of the workshop folder that a command means.
func (f *flags) local() (*local.Cluster, error) {
	dir, err := f.where()
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(dir); err == nil { // it may be a folder in the workshop's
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

// toNode makes a command that does something to a node.
func (f *flags) toNode(name, short string, do func(*local.Cluster, context.Context, string) error,
	said string) *cobra.Command {
	return &cobra.Command{
		Use: name + " NODE", Short: short, Args: cobra.ExactArgs(1), Example: "  ramaworkshop cluster " + name + " node2",
		ValidArgsFunction: f.nodeNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := f.local()
			if err != nil {
				return err
			}
			if err := do(c, cmd.Context(), args[0]); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), said+"\n", args[0])
			return err
		},
	}
}

// nodeNames completes the name of a node.
func (f *flags) nodeNames(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	c, err := f.local()
	if err != nil || len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	nodes, _ := c.Nodes() // without any there is nothing to complete
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func newClusterLogs(f *flags) *cobra.Command {
	follow := false
	cmd := &cobra.Command{
		Use: "logs NODE", Short: "What a node and its workers have said", Args: cobra.ExactArgs(1),
		Example: "  ramaworkshop cluster logs node1 --follow", ValidArgsFunction: f.nodeNames, PreRun: escapeOutput,
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := f.local()
			if err != nil {
				return err
			}
			if err := c.Logs(cmd.Context(), args[0], cmd.OutOrStdout(), follow); err != nil {
				return err
			}
			return left(cmd.Context())
		},
	}
	cmd.Flags().BoolVar(&follow, "follow", false, "go on with what comes, until ctrl+c")
	return cmd
}

func newClusterUp(f *flags) *cobra.Command {
	count := 0
	cmd := &cobra.Command{
		Use: "up", Short: "Start the nodes, or those that are missing", Args: cobra.NoArgs,
		Long: "Start the nodes, or those that are missing, with their data. They run on when the terminal is closed,\n" +
			"until \"ramaworkshop cluster stop\", which keeps their data, or \"ramaworkshop cluster down\", which removes it.",
		Example: "  ramaworkshop cluster up --nodes 3",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("nodes") && count < 1 {
				return fmt.Errorf("--nodes %d: a cluster has 1 to %d nodes", count, local.Most)
			}
			if _, err := f.open(cmd); err != nil { // it is made on first use
				return err
			}
			c, err := f.local()
			if err != nil {
				return err
			}
			nodes, began, err := c.Up(cmd.Context(), count)
			if err != nil {
				return err
			}
			w := cmd.OutOrStdout()
			switch {
			case len(began) == 0:
				fmt.Fprintf(w, "The cluster in %s runs already.\n", c.Folder())
			case len(began) < len(nodes):
				fmt.Fprintf(w, "The cluster in %s runs. Started just now: %s.\n", c.Folder(), strings.Join(began, ", "))
			default:
				fmt.Fprintf(w, "The cluster in %s runs.\n", c.Folder())
			}
			t := newTable(w, "NAME", "ADDRESS", "STATE")
			for _, n := range nodes {
				state := "runs"
				if n.Paused {
					state = "paused"
				}
				if n.Cut {
					state += ", cut off"
				}
				t.row(n.Name, n.RPC, state)
			}
			if err := t.Flush(); err != nil {
				return err
			}
			dir := f.again()
			if i := slices.IndexFunc(nodes, func(n *local.Node) bool { return !n.Paused }); i >= 0 {
				fmt.Fprintf(w, "A browser shows it at http://%s\n", nodes[i].HTTP)
			}
			_, err = fmt.Fprintf(w, "Type:\n  ramaworkshop nodes%s\n  ramaworkshop deploy%s --action launch --source FILE.go\n"+
				"  ramaworkshop cluster stop%s    # ends the nodes, and keeps their data\n"+
				"  ramaworkshop cluster down%s    # ends the nodes, and removes their data\n", dir, dir, dir, dir)
			return err
		},
	}
	cmd.Flags().IntVar(&count, "nodes", 0, "how many nodes there are to be (default: those that there are, else 3)")
	return cmd
}

// again is what a command that is given next needs to mean the same folder.
func (f *flags) again() string {
	if f.dir == "" {
		return ""
	}
	return " --dir " + shell.Quote(f.dir)
}

func newClusterStop(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "stop", Short: "End all nodes, and keep their data", Args: cobra.NoArgs,
		Long: "End all nodes, and keep their data. Workers finish what they have begun.\n" +
			"\"ramaworkshop cluster up\" starts all of them again.",
		Example: "  ramaworkshop cluster stop",
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := f.local()
			if err != nil {
				return err
			}
			ran, err := c.Stop(cmd.Context())
			if err != nil {
				return err
			}
			text := "The cluster in %s has ended, and its data is kept."
			if len(ran) == 0 {
				text = "No node of the cluster in %s runs. Its data is there."
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), text+" It goes on with: ramaworkshop cluster up%s\n", c.Folder(), f.again())
			return err
		},
	}
}

func newClusterDown(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "down", Short: "End all nodes and remove their data", Args: cobra.NoArgs,
		Long:    "End all nodes and remove their data, without a question. \"ramaworkshop cluster stop\" keeps it.",
		Example: "  ramaworkshop cluster down",
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := f.local()
			if err != nil {
				return err
			}
			was, err := c.Down(cmd.Context())
			if err != nil {
				return err
			}
			text := "The cluster in %s and its data are gone.\n"
			if !was {
				text = "%s has no cluster.\n"
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), text, c.Folder())
			return err
		},
	}
}
