package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

func newBackup() *cobra.Command {
	r := &targetFlags{}
	var dir string
	var shared, asJSON bool
	cmd := &cobra.Command{
		Use: "backup MODULE", Short: "Back up a running module", Args: cobra.ExactArgs(1),
		Long: `Back up a running module to a directory on this machine. The backup contains the
module's source or binary, settings, options and data, and shows all tasks at
the same instant.

A directory can hold many backups. Only the data that has changed since the
module's previous backup in that directory is transferred.

The command refuses a directory in which the module's backups come from another
cluster, unless the module was restored from that cluster's backup.`,
		ValidArgsFunction: completeModuleArgs(r), Example: "  ramaworkshop backup Words --to /srv/backups",
		RunE: func(cmd *cobra.Command, args []string) error {
			if dir == "" {
				return errors.New("--to is required: specify the directory for the backup")
			}
			opened, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			defer opened.Close()
			defer warnIfNoLeader(cmd, opened.Node())()
			take := (*deploy.Cluster).Backup
			if shared {
				take = (*deploy.Cluster).BackupShared
			}
			s, err := take(&deploy.Cluster{Opened: opened}, cmd.Context(), args[0], dir)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), s)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Created backup %s of module %s in %s.\nIt has %s in %s, of which "+
				"%s had to be transferred.\n", s.ID, s.Module, dir, bytesize.Format(s.Bytes),
				plural.Count(s.Chunks, "chunk"), bytesize.Format(s.NewBytes))
			return err
		},
	}
	r.add(cmd)
	cmd.Flags().StringVar(&dir, "to", "", "backup directory; created if it does not exist (required)")
	cmd.Flags().BoolVar(&shared, "shared", false, "write to the directory even if it has another cluster's backups")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	return cmd
}
