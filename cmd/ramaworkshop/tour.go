package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/tui"
)

func newTour(f *flags) *cobra.Command {
	noMotion := false
	cmd := &cobra.Command{
		Use: "tour", Short: "Take the five-minute tour", Args: cobra.NoArgs,
		Long: `Watch records move between tasks, fix a wrong count, step backward, and crash a
leader. The tour runs on the simulator. It needs no editor, network ports or
workshop folder, and does not change your progress.`,
		Example: "  ramaworkshop tour\n  ramaworkshop tour --plain",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := tui.Tour(cmd.Context(), tui.Options{Plain: f.plain, NoMotion: noMotion}); err != nil {
				return err
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "To take the recommended route, which builds a to-do app, run: "+
				"ramaworkshop%s route core\nTo open the course, run: ramaworkshop%[1]s\n", f.dirFlag())
			return err
		},
	}
	cmd.Flags().BoolVar(&noMotion, "no-motion", false, "disable animations")
	return cmd
}
