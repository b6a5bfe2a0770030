package main

import (
	"cmp"
	"os"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/nodeconfig"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

func newInspect(f *flags) *cobra.Command {
	r, readOnly := &targetFlags{}, false
	cmd := &cobra.Command{
		Use: "inspect [MODULE]", Short: "Watch a cluster's tasks, data and nodes", Args: cobra.MaximumNArgs(1),
		Long: `Show each task of a module with its node and some of its data, and mark
changes. In the PStates pane, press / to find a key, and enter to open a value.
The default is the module that was deployed last. The view only reads from the
cluster, and continues through another node if the first one fails.

Press 8 for a prompt that runs append, select, deploy and the other cluster
commands. With --plain, there is only the prompt, where browse finds a key.`,
		Example:           "  ramaworkshop inspect\n  ramaworkshop inspect Words --cluster 10.0.0.1:1973 --tls-dir tls",
		ValidArgsFunction: completeModuleArgs(r),
		RunE: func(cmd *cobra.Command, args []string) error {
			o := tui.InspectOptions{Module: cmp.Or(args...), ReadOnly: readOnly}
			o.Screen = tui.Options{Console: f.consoles(), Plain: f.plain}
			c, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			if o.Module != "" {
				_, err = runningInstance(cmd.Context(), c, o.Module)
			}
			if err = cmp.Or(err, c.Close()); err != nil {
				return err
			}
			if o.Target, err = r.target(); err != nil {
				return err
			}
			state, err := o.Target.State(cmd.Context())
			if err != nil {
				return err
			}
			o.Module = cmp.Or(o.Module, clustercmd.NewestModule(state))
			return tui.Inspect(cmd.Context(), o)
		},
	}
	r.add(cmd)
	cmd.Flags().BoolVar(&readOnly, "read-only", false, "refuse every input that can change the cluster")
	return cmd
}

// target returns the selected cluster. A local cluster is identified by its folder, so that any of its nodes can fail.
func (r *targetFlags) target() (t clustercmd.Target, err error) {
	address, tlsConfig, err := r.resolve()
	if r.local != nil {
		return clustercmd.Target{Dir: r.local.Folder()}, nil
	}
	t = clustercmd.At(address, "")
	if tlsConfig != nil {
		t.TLSDir, err = nodeconfig.InputPath(cmp.Or(r.tlsDir, os.Getenv("RAMAWORKSHOP_TLS_DIR")), "")
	}
	return t, err
}
