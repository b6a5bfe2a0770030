package main

import (
	"context"
	"fmt"
	"math"
	"sync"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

func newQuery() *cobra.Command {
	return moduleCommand(&cobra.Command{
		Use: "query MODULE QUERY ARGUMENT...", Short: "Invoke a query topology",
		Long: `Invoke a query topology and print its result. Pass one JSON value for each
parameter of the query.`,
		Example: "  ramaworkshop query Words total '[\"hello\", \"world\"]'",
	}, 2, math.MaxInt, func(ctx context.Context, c *client.Opened, args []string) (printable, error) {
		source := sync.OnceValues(sourceOf(ctx, c, args[0]))
		var vs []any
		for i, text := range args[2:] {
			v, err := cliargs.Value(text, source)
			if err != nil {
				return printable{}, fmt.Errorf("argument %d: %w", i+1, err)
			}
			vs = append(vs, v)
		}
		v, err := c.Invoke(ctx, args[0], args[1], vs)
		return printable{v}, err
	}, func(cmd *cobra.Command, v printable) error {
		_, err := fmt.Fprintln(cmd.OutOrStdout(), v)
		return err
	}, queryNames)
}
