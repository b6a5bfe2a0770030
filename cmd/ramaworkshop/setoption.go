package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

// setting is the result of the set-option command.
type setting struct {
	Module string    `json:"module"`
	Object string    `json:"object,omitempty"`
	Option string    `json:"option"`
	Value  printable `json:"value"`
}

func newSetOption() *cobra.Command {
	return moduleCommand(&cobra.Command{
		Use: "set-option MODULE [OBJECT] OPTION VALUE", Short: "Set an option of a running module",
		Long: "Set an option of a running module. The setting persists across restarts.\n\nOBJECT is the name of a " +
			"topology or a depot. If you omit OBJECT, the setting\napplies to all of the module's topologies or depots that " +
			"support the option.\nWrite VALUE as JSON.",
		Example: "  ramaworkshop set-option Words topology.max.retries 5\n" +
			"  ramaworkshop set-option Words '*words' depot.max.entries.per.partition 1000000",
		Annotations: map[string]string{changesModule: ""},
	}, 3, 4, func(ctx context.Context, c *client.Opened, args []string) (setting, error) {
		s := setting{Module: args[0], Option: args[len(args)-2]}
		if len(args) == 4 {
			s.Object = args[1]
		}
		v, err := cliargs.Value(args[len(args)-1], sourceOf(ctx, c, s.Module))
		if err != nil {
			return s, err
		}
		s.Value = printable{v}
		return s, c.SetOption(ctx, s.Module, s.Object, s.Option, v)
	}, func(cmd *cobra.Command, s setting) error {
		target := s.Module
		if s.Object != "" {
			target = s.Object + " in " + target
		}
		_, err := fmt.Fprintf(cmd.OutOrStdout(), "Set %s to %s for %s.\n", s.Option, s.Value, target)
		return err
	}, optionTargets, optionsOf)
}
