package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// explainAfter is how long a command waits before it explains the delay.
const explainAfter = 3 * time.Second

// explainDelay starts a timer. If the module has not responded within explainAfter, the reason for the delay is printed
// on standard error. Call stop when the response arrives.
func (r *targetFlags) explainDelay(cmd *cobra.Command, c *client.Opened, module string) (stop func()) {
	return explainIfSlow(cmd, func(ctx context.Context) string { return r.delayReason(ctx, c, module) })
}

// explainIfSlow tells the user why a request is slow. Once explainAfter has passed, it calls explain in a goroutine and
// prints the result on standard error. Call stop when the request finishes, so that a fast request prints nothing.
func explainIfSlow(cmd *cobra.Command, explain func(context.Context) string) (stop func()) {
	ctx, cancel := context.WithCancel(cmd.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-ctx.Done():
			return
		case <-time.After(explainAfter):
		}
		if why := explain(ctx); why != "" && ctx.Err() == nil {
			fmt.Fprintf(cmd.ErrOrStderr(), "No response yet. %s\n", why)
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// delayReason describes what is blocking requests to a module, or returns "" if that is unknown.
func (r *targetFlags) delayReason(ctx context.Context, c *client.Opened, module string) string {
	ctx, cancel := context.WithTimeout(ctx, status.Answers)
	defer cancel()
	seen, err := c.Node().State(ctx, api.StateQuery{})
	if err != nil {
		return ""
	}
	m := seen.State.Modules[module]
	if m == nil || m.Now() == nil {
		return ""
	}
	var out []string
	for n, w := range m.Now().Workers {
		if w.State != meta.Serving {
			out = append(out, r.describeDownWorker(m, m.Now(), n))
		}
	}
	busy, err := c.Busy(ctx, module)
	blocked := lists.Filter(busy, task.Busy.Blocked)
	if err == nil && len(blocked) > 0 {
		var text strings.Builder
		printProblem(&text, "", status.BlockedThreads(m, blocked))
		out = append(out, strings.TrimSpace(text.String()))
	}
	return strings.Join(out, "\n")
}

const needsLeader = "Waiting for a leader: a majority of the conductors must be running."

// warnIfNoLeader prints a warning on standard error if a request is slow and the cluster has no leader. The check runs
// in the background. Call warnIfNoLeader before the request, and call stop when the request has finished.
func warnIfNoLeader(cmd *cobra.Command, c *api.Client) (stop func()) {
	return explainIfSlow(cmd, func(ctx context.Context) string {
		if seen, err := c.StateNow(ctx, api.StateQuery{}); api.Later(err) || err == nil && seen.Leader == "" {
			return needsLeader
		}
		return ""
	})
}

// destroyDelayReason describes what the destroy command is waiting for, or returns "" if that is unknown.
func destroyDelayReason(ctx context.Context, c *client.Opened, module string) string {
	seen, err := c.Node().State(ctx, api.StateQuery{})
	if err != nil {
		return ""
	}
	if seen.Leader == "" {
		return needsLeader
	}
	var out []string
	if m := seen.State.Modules[module]; m != nil {
		for _, i := range m.Instances {
			for n := range i.Workers {
				for _, w := range i.Processes(n) {
					if w.State != meta.Ended && w.State != meta.Lost {
						out = append(out, fmt.Sprintf("Waiting for worker %d on %s to stop, or for that node to be marked as "+
							"failed.", n, w.Node))
					}
				}
			}
		}
	}
	return strings.Join(out, "\n")
}

// describeDownWorker describes a worker that is not running, and how to restore it.
func (r *targetFlags) describeDownWorker(m *meta.Module, i *meta.Instance, n int) string {
	if i.Replicated() {
		return r.describeDownGroup(status.Evidence{}.Group(m, i, n))
	}
	w := i.Workers[n]
	s := fmt.Sprintf("Worker %d on %s is %s", n, w.Node, w.State)
	if w.Reason != "" {
		s += ": " + w.Reason
	}
	s += "."
	switch w.State {
	case meta.Down:
		s += " The node keeps trying to restart the worker."
	case meta.Lost:
		s += " To restart the worker's node, run " + r.restoreCommand(w.Node) + "."
	}
	return s
}

// describeDownGroup describes why a replicated worker is not serving, and how to restore its failed replicas.
func (r *targetFlags) describeDownGroup(g status.Group) string {
	s := fmt.Sprintf("Worker %d %s", g.Worker, status.Predicate(g.Condition))
	if g.Working < g.Quorum {
		s += fmt.Sprintf(": it needs %d of its %d replicas, but has %d", g.Quorum, g.Factor, g.Working)
	}
	s += "."
	for _, x := range g.Replicas {
		switch {
		case x.Condition == status.Condition(meta.Lost):
			s += fmt.Sprintf(" Its replica on %s is lost; to restart that node, run %s.", x.Node, r.restoreCommand(x.Node))
		case x.Failed():
			s += fmt.Sprintf(" Its replica on %s is %s: %s.", x.Node, x.Condition, x.Reason)
		}
	}
	return s
}

// restoreCommand returns the command that the user should run to bring an unavailable node back.
func (r *targetFlags) restoreCommand(node string) string {
	if r.local == nil {
		return `"ramaworkshop serve" on that machine, with the same flags as before ` +
			`(or "ramaworkshop cluster start ` + node + `" in its workshop folder, if "cluster up" created it)`
	}
	subcommand := "start"
	nodes, _ := r.local.Nodes() // an error is unlikely, because the same files were read a moment ago
	for _, n := range nodes {
		switch {
		case n.Name != node:
		case n.Paused:
			subcommand = "resume"
		case n.Cut:
			subcommand = "heal"
		}
	}
	f := &flags{dir: r.cmd.Flag("dir").Value.String()}
	return fmt.Sprintf("\"ramaworkshop cluster %s %s%s\"", subcommand, node, f.dirFlag())
}

// downWorkerReporter returns a callback that prints a module's lost or down workers to standard error, so that the user
// knows why an operation is waiting. Each message is printed only once.
func (r *targetFlags) downWorkerReporter(cmd *cobra.Command) func(m *meta.Module) {
	reported := map[string]bool{}
	return func(m *meta.Module) {
		if len(m.Instances) == 0 {
			return
		}
		i := m.Instances[len(m.Instances)-1]
		for n, w := range i.Workers {
			key := fmt.Sprint(n, w.Node, w.State)
			if w.State != meta.Lost && w.State != meta.Down || reported[key] {
				continue
			}
			reported[key] = true
			fmt.Fprintf(cmd.ErrOrStderr(), "Module %s (state: %s) is waiting for a worker. %s\n", m.Name, m.State,
				r.describeDownWorker(m, i, n))
		}
	}
}
