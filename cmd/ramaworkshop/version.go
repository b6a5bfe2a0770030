package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

func newVersion() *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version", Args: cobra.NoArgs,
		Long: `Print the version of ramaworkshop, the Go version that it was built with, and
the platform. A second line has the release and its protocol number, which must
be the same for a cluster and all programs that use it.`,
		Example: "  ramaworkshop version",
		RunE: func(cmd *cobra.Command, _ []string) error {
			version := "unknown"
			if bi, ok := debug.ReadBuildInfo(); ok {
				version = bi.Main.Version
				for _, s := range bi.Settings {
					if s.Key == "vcs.revision" {
						version += " " + s.Value[:min(12, len(s.Value))]
					}
				}
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "ramaworkshop %s, %s, %s/%s\nrelease %v\n",
				version, runtime.Version(), runtime.GOOS, runtime.GOARCH, protocol.Own)
			return err
		},
	}
}
