package main

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

func newProfile() *cobra.Command {
	r := &targetFlags{}
	var node, kind, file string
	duration := 10 * time.Second
	cmd := &cobra.Command{
		Use: "profile MODULE [WORKER]", Short: "Fetch a pprof profile from a worker or a node",
		Long: "Fetch a profile from a worker of a module, and save it for \"go tool pprof\".\nWORKER is the worker's " +
			"number, and defaults to 0. To profile a node instead, use\n--node and omit MODULE and WORKER.",
		Args: func(cmd *cobra.Command, args []string) error {
			if node != "" {
				return cobra.NoArgs(cmd, args)
			}
			return cobra.RangeArgs(1, 2)(cmd, args)
		},
		ValidArgsFunction: completeModuleArgs(r),
		Example: "  ramaworkshop profile Words\n" +
			"  ramaworkshop profile Words 1 --kind heap\n" +
			"  ramaworkshop profile --node node2",
		RunE: func(cmd *cobra.Command, args []string) error {
			if kind != "cpu" {
				duration = 0
			}
			if err := telemetry.CheckProfile(kind, duration); err != nil {
				return err
			}
			worker := 0
			if len(args) == 2 {
				var err error
				if worker, err = strconv.Atoi(args[1]); err != nil {
					return fmt.Errorf("invalid worker %q: expected a worker number, such as 0", args[1])
				}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), duration+nodeRequestTimeout)
			defer cancel()
			name := node
			var b []byte
			var err error
			if node != "" {
				b, err = r.profileNode(ctx, node, api.ProfileQuery{Kind: kind, Lasts: duration})
			} else {
				name = fmt.Sprintf("%s-%d", url.PathEscape(args[0]), worker)
				b, err = r.profileWorker(ctx, args[0], worker, kind, duration)
			}
			if err != nil {
				return err
			}
			file = cmp.Or(file, name+"-"+kind+".pprof")
			out, err := createOutput(cmd.Context(), file, 0o600)
			if err != nil {
				return err
			}
			_, err = out.Write(b)
			if err := out.finish(err); err != nil || out.isStdout() {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Saved the profile to %[1]s. "+
				"To view it, run: go tool pprof -top %[1]s\n", file)
			return err
		},
	}
	r.add(cmd)
	f := cmd.Flags()
	f.StringVar(&node, "node", "", "profile this node instead of a worker")
	f.StringVar(&kind, "kind", "cpu", "kind of profile: cpu, heap, allocs or goroutine")
	f.DurationVar(&duration, "lasts", duration, "duration of a CPU profile, at most 1m")
	f.StringVarP(&file, "output", "o", "", "output file (default: a name such as Words-0-cpu.pprof)")
	completeChoices(cmd, "kind", telemetry.Profiles...)
	return cmd
}

func (r *targetFlags) profileWorker(
	ctx context.Context, module string, worker int, kind string, duration time.Duration,
) ([]byte, error) {
	c, err := r.open(ctx)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return c.Profile(ctx, module, worker, kind, duration)
}

func (r *targetFlags) profileNode(ctx context.Context, name string, q api.ProfileQuery) ([]byte, error) {
	first, err := r.dial()
	if err != nil {
		return nil, err
	}
	defer first.Close()
	nodes, err := first.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(nodes, func(n api.Node) bool { return n.Name == name })
	if i < 0 {
		return nil, fmt.Errorf("unknown node %q; run \"ramaworkshop nodes\" to list the nodes", name)
	}
	_, tlsConfig, err := r.resolve()
	if err != nil {
		return nil, err
	}
	c, err := api.Dial(nodes[i].Address, tlsConfig)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return c.Profile(ctx, q)
}
