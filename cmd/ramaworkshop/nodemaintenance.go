package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/user"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

func newNode() *cobra.Command {
	cmd := &cobra.Command{
		Use: "node", Short: "Drain, remove or recover a node", Args: cobra.NoArgs,
		Long: "Perform maintenance on a node. \"drain\" moves the node's workers to other nodes.\n\"remove\" removes the " +
			"node from the cluster. \"recover\" makes the node the only\nconductor after a majority of the conductors has " +
			"been lost.",
		Example: "  ramaworkshop node drain node3",
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newNodeDrain(), newNodeRemove(), newNodeRecover())
	return cmd
}

// findNode returns the node with the given name. If a lost node and its replacement share the name, it returns the one
// that is running.
func findNode(ctx context.Context, c *api.Client, name string) (api.Node, error) {
	nodes, err := c.Nodes(ctx)
	if err != nil {
		return api.Node{}, err
	}
	var names []string
	// A running node and a lost node can have the same name. The running one is listed first, so take the first match.
	for _, n := range nodes {
		if n.Name == name {
			return n, nil
		}
		names = append(names, n.Name)
	}
	return api.Node{}, fmt.Errorf("unknown node %q; the nodes are %s", name, strings.Join(names, ", "))
}

func newNodeDrain() *cobra.Command {
	r := &targetFlags{}
	undo := false
	cmd := &cobra.Command{
		Use: "drain NAME", Short: "Move all workers off a node without downtime", Args: cobra.ExactArgs(1),
		Long: "Move all workers off a node. The affected modules keep serving requests.\n\nA replicated module gets new " +
			"replicas on other nodes. Any other module is copied\nto new workers, as with \"ramaworkshop scale\", so the " +
			"other nodes need enough\ndisk space for a second copy of its data.\n\nA drained node gets no new workers until " +
			"you run this command with --undo.\nRestarting the node does not undo the drain.",
		Example: "  ramaworkshop node drain node3\n  ramaworkshop node drain --undo node3",
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, w := cmd.Context(), cmd.OutOrStdout()
			opened, err := r.open(ctx)
			if err != nil {
				return err
			}
			defer opened.Close()
			n, err := findNode(ctx, opened.Node(), args[0])
			if err != nil {
				return err
			}
			if n.State != api.NodeAlive {
				return fmt.Errorf("node %s is not running (its state is %s): start it first. "+
					"If it is lost permanently, use \"ramaworkshop node remove %[1]s\"", n.Name, n.State)
			}
			_, tlsConfig, err := r.resolve()
			if err != nil {
				return err
			}
			direct, err := api.Dial(n.Address, tlsConfig, api.IfRefused(fmt.Sprintf("Node %s is not running: start it "+
				`first. If it is lost permanently, use "ramaworkshop node remove %[1]s"`, n.Name)))
			if err != nil {
				return err
			}
			defer direct.Close()
			c := &deploy.Cluster{Opened: opened, Stdout: cmd.ErrOrStderr(), Seen: r.downWorkerReporter(cmd)}
			if undo {
				if err := c.Mark(ctx, n.Name, direct, false); err != nil {
					return err
				}
				_, err := fmt.Fprintf(w, "Node %s accepts new workers again. "+
					"To redistribute a module's workers, run \"ramaworkshop scale --module NAME\".\n", n.Name)
				return err
			}
			defer warnIfNoLeader(cmd, opened.Node())()
			err = c.Drain(ctx, n, direct, func(m *meta.Module) { printPlacement(w, m) })
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(w, "Node %s is drained: it has no workers and accepts no new ones. You can stop it now.\n",
				n.Name)
			return err
		},
	}
	r.add(cmd)
	cmd.Flags().BoolVar(&undo, "undo", false, "allow the node to accept new workers again")
	return cmd
}

func printPlacement(w io.Writer, m *meta.Module) {
	if m.Now() != nil {
		fmt.Fprintf(w, "Module %s now runs on %s.\n", cliargs.Quote(m.Name), strings.Join(m.Now().Nodes(), ", "))
	}
}

func newNodeRemove() *cobra.Command {
	r := &targetFlags{}
	cmd := &cobra.Command{
		Use: "remove NAME", Short: "Remove a stopped or failed node from the cluster", Args: cobra.ExactArgs(1),
		Long: "Remove a stopped or failed node from the cluster. The node is no longer listed\nand no longer counts toward " +
			"the quorum. The node rejoins if you start it\nagain.\n\nThe node's replicas are rebuilt on other nodes " +
			"from the remaining replicas. If\nno node can take them, add one and repeat the command.\n\nIf unreplicated " +
			"modules have workers on the node, run \"ramaworkshop node drain\"\nbefore you stop the node, so that those " +
			"modules stay available. Their data is\nnot deleted.",
		Example: "  ramaworkshop node remove node3",
		RunE: func(cmd *cobra.Command, args []string) error {
			name, w := args[0], cmd.OutOrStdout()
			state, err := removeNode(cmd, r, name)
			if err != nil {
				return err
			}
			fmt.Fprintf(w, "Node %s was removed.\n", name)
			var errs []error
			for _, m := range state.ModulesOn(name) {
				if state.Modules[m].Now().Replicated() {
					errs = append(errs, rebuildReplicas(cmd, r, m, name))
					continue
				}
				fmt.Fprintf(w, "Module %s still has data on the removed node. To keep using the module, start the node again. To "+
					"delete the module and all its data, run: ramaworkshop destroy %[1]s\n",
					cliargs.Quote(m))
			}
			return errors.Join(errs...)
		},
	}
	r.add(cmd)
	return cmd
}

// removeNode removes a node from the cluster and returns the resulting cluster state. Repeating a removal succeeds as
// long as modules are still assigned to the node.
func removeNode(cmd *cobra.Command, r *targetFlags, name string) (*meta.State, error) {
	c, err := r.dial()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(cmd.Context(), 2*nodeRequestTimeout)
	defer cancel()
	if _, findErr := findNode(ctx, c, name); findErr != nil {
		if seen, err := c.State(ctx, api.StateQuery{}); err == nil && len(seen.State.ModulesOn(name)) > 0 {
			return seen.State, nil
		}
		return nil, findErr
	}
	defer warnIfNoLeader(cmd, c)()
	if err := c.Remove(ctx, name); err != nil {
		return nil, err
	}
	seen, err := c.State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return nil, err
	}
	return seen.State, nil
}

// rebuildReplicas creates replacements for the replicas that a module had on a removed node.
func rebuildReplicas(cmd *cobra.Command, r *targetFlags, module, node string) error {
	opened, err := r.open(cmd.Context())
	if err != nil {
		return err
	}
	defer opened.Close()
	m, err := (&deploy.Cluster{Opened: opened}).MoveReplicas(cmd.Context(), module, node)
	if err != nil {
		return fmt.Errorf("the replicas of module %s were not rebuilt: %w", module, err)
	}
	printPlacement(cmd.OutOrStdout(), m)
	return nil
}

func newNodeRecover() *cobra.Command {
	dir, yes := "", false
	cmd := &cobra.Command{
		Use: "recover", Short: "Recover a lost quorum from one surviving conductor", Args: cobra.NoArgs,
		Long: "Recover the cluster after a majority of the conductors has been lost\npermanently.\n\n" +
			"Choose one surviving conductor, stop it, and run this command on its machine.\nThat node becomes the only " +
			"conductor. The command shows what may be lost and\nasks for confirmation.\n\n" +
			"Any change to the cluster's metadata that this node has not received is lost. " +
			"If\nyou can restart a majority of the conductors, restart them instead.",
		Example: "  ramaworkshop node recover --data /var/lib/ramaworkshop",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if dir == "" {
				return errors.New("--data is required: specify the data directory of the stopped node")
			}
			plan, err := node.PlanRecovery(dir)
			if err != nil {
				return err
			}
			defer func() { err = errors.Join(err, plan.Close()) }()
			w := cmd.OutOrStdout()
			printRecovery(w, plan)
			if !yes && !confirm(cmd, `Type "yes" to recover: `) {
				return errors.New("recovery canceled; nothing was changed. To skip the confirmation, add --yes")
			}
			by := ""
			if u, err := user.Current(); err == nil {
				by = u.Username
			}
			if err := plan.Apply(by); err != nil {
				return err
			}
			_, err = fmt.Fprintf(w, "Node %s is now the only conductor. Start it as usual, then add nodes with --join.\n",
				plan.Name)
			return err
		},
	}
	cmd.Flags().StringVar(&dir, "data", "", "data directory of the stopped node (required)")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return cmd
}

// confirm asks the user a question, and reports whether the answer is yes.
func confirm(cmd *cobra.Command, question string) bool {
	fmt.Fprint(cmd.OutOrStdout(), question)
	select {
	case a := <-readAnswer(cmd.InOrStdin()):
		if a.err != nil {
			fmt.Fprintln(cmd.OutOrStdout())
		}
		return a.isYes()
	case <-cmd.Context().Done():
		return false
	}
}

// typedAnswer is a line of input, trimmed and in lower case. err is set if the input ended before the line did.
type typedAnswer struct {
	text string
	err  error
}

func (a typedAnswer) isYes() bool { return a.text == "yes" || a.text == "y" }

// readAnswer reads one line in a goroutine, so that the caller can stop waiting. The read itself cannot be canceled.
func readAnswer(in io.Reader) <-chan typedAnswer {
	answer := make(chan typedAnswer, 1)
	go func() {
		line, err := bufio.NewReader(in).ReadString('\n')
		answer <- typedAnswer{strings.ToLower(strings.TrimSpace(line)), err}
	}()
	return answer
}

func printRecovery(w io.Writer, r *node.Recovery) {
	fmt.Fprintf(w, "This will make %s the only conductor", r.Name)
	if len(r.Dropped) > 0 {
		fmt.Fprintf(w, " and remove %s from the voters", strings.Join(r.Dropped, ", "))
	}
	fmt.Fprintf(w, ".\nThe cluster will continue from version %d of its metadata.\n", r.State.Version)
	if r.Seen > r.State.Version {
		fmt.Fprintf(w, "This node is missing a newer version of the metadata (version %d). If another conductor survived, "+
			"consider running this command on that conductor instead.\n", r.Seen)
	}
	if len(r.State.Log) > 0 {
		o := r.State.Log[len(r.State.Log)-1]
		fmt.Fprintf(w, "The last operation that this node recorded is %q, at %s.\n", strings.TrimSpace(o.What+" "+o.Module),
			o.At.Local().Format(time.DateTime))
	}
	fmt.Fprint(w, "\nWhat may be lost:\n  - Launches, updates, scaling operations, options and tokens that this node "+
		"had\n    not received. Destroyed modules and revoked tokens can reappear.\n  - The data of workers on nodes that "+
		"do not return.\n")
	for _, name := range slices.Sorted(maps.Keys(r.State.Modules)) {
		var needs []string
		for _, host := range slices.Sorted(maps.Keys(r.State.Hosts())) {
			if host != r.Name && slices.Contains(r.State.ModulesOn(host), name) {
				needs = append(needs, host)
			}
		}
		if len(needs) > 0 {
			fmt.Fprintf(w, "    Module %s has workers on %s.\n", cliargs.Quote(name), strings.Join(needs, ", "))
		} else {
			fmt.Fprintf(w, "    Module %s has no workers on other nodes.\n", cliargs.Quote(name))
		}
	}
	fmt.Fprint(w, "\nIf the other conductors are unreachable but still running (a network partition), stop them before "+
		"you continue.\n")
}
