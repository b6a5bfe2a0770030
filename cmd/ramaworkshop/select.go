package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
)

func newSelect() *cobra.Command {
	pkey := ""
	var cmd *cobra.Command
	cmd = moduleCommand(&cobra.Command{
		Use: "select MODULE '$$PSTATE' PATH", Short: "Read values from a PState",
		Long: "Read from a PState, and print the values that PATH selects, one per line.\n\nWrite PATH as you would in Go, " +
			"with commas between the navigators. Write UUIDs\nwithout quotes.\n\nThe path must start with the Key navigator, " +
			"because the key determines which\npartition is read. If you choose the partition with --pkey instead, the path " +
			"can\nstart with any navigator.",
		Example: "  ramaworkshop select Words '$$counts' 'Key(\"hello\")'\n" +
			"  ramaworkshop select Users '$$users' 'Key(\"alice\"), MapVals'\n" +
			"  ramaworkshop select Words '$$counts' 'Subselect(All)' --pkey '\"hello\"'",
	}, 3, 3, func(ctx context.Context, c *client.Opened, args []string) ([]printable, error) {
		schema, err := pstateOf(c, args[0], args[1])
		if err != nil {
			return nil, err
		}
		p, err := cliargs.Path(args[2])
		if err != nil {
			return nil, err
		}
		var key *any
		if cmd.Flags().Changed("pkey") {
			k, err := cliargs.Value(pkey, sourceOf(ctx, c, args[0]))
			if err != nil {
				return nil, fmt.Errorf("--pkey: %w", err)
			}
			key = &k
		}
		vs, err := c.Select(ctx, args[0], args[1], p, key)
		if errors.Is(err, engine.ErrUnroutable) {
			return nil, fmt.Errorf("%w (on the command line, use --pkey KEY)", err)
		}
		hint := os.Getenv(clustercmd.BrowseHintVariable)
		if hint != "" && errcode.Of(err).Code == errcode.SubindexedValue {
			return nil, fmt.Errorf("%w\n%s", err, hint)
		}
		if errors.As(err, new(*task.Failure)) && schema != nil {
			return nil, fmt.Errorf("%w\nThe schema of %s is %s", err, args[1], schema)
		}
		if why := cliargs.CheckKeys(schema, p.Nav()); why != "" && err == nil {
			fmt.Fprintf(cmd.ErrOrStderr(), "The schema of %s is %s: %s\n", args[1], schema, why)
		}
		out := make([]printable, len(vs))
		for i, v := range vs {
			out[i] = printable{v}
		}
		return out, err
	}, func(cmd *cobra.Command, vs []printable) error {
		if len(vs) == 0 {
			fmt.Fprintln(cmd.ErrOrStderr(), "The path matched no values.")
		}
		for _, v := range vs {
			if _, err := fmt.Fprintln(cmd.OutOrStdout(), v); err != nil {
				return err
			}
		}
		return nil
	}, pstateNames, schemaHint)
	cmd.Flags().StringVar(&pkey, "pkey", "", "partitioning key, as JSON, that determines which partition is read")
	return cmd
}
