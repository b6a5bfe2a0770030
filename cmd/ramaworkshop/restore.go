package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

func newRestore(root *flags) *cobra.Command {
	r := &targetFlags{}
	var dir, id, source string
	var code deploy.Code
	var l deploy.Launched
	var settings settingFlags
	var check, native, asJSON bool
	cmd := &cobra.Command{
		Use: "restore MODULE", Short: "Launch a module from a backup", Args: cobra.ExactArgs(1),
		Long: `Launch a module from a backup, with the code, settings, options and data that it
had at that time. The cluster must not have a module of that name. The whole
backup is verified before anything is launched.

The command sends the data to the workers, so it must keep running until the
module has started.

With --source, the module gets that code instead of the backup's, which is
checked like an update. Use it if this release cannot run the backup's code.

If the directory has backups of the module from several clusters, and the latest
one is not the obvious choice, you must select a backup with --id.`,
		Example: "  ramaworkshop restore Words --from /srv/backups\n" +
			"  ramaworkshop restore Words --from /srv/backups --check\n" +
			"  ramaworkshop restore Shop --from /srv/backups --native --source ./shop",
		RunE: func(cmd *cobra.Command, args []string) error {
			if dir == "" {
				return errors.New("--from is required: specify the directory that contains the backup")
			}
			for _, name := range []string{"threads", "workers", "replication-factor"} {
				if n, _ := cmd.Flags().GetInt(name); n < 1 && cmd.Flags().Changed(name) {
					return fmt.Errorf("--%s must be at least 1; omit it to use the value in the backup", name)
				}
			}
			if source == "" && (native || code.Variable != "") {
				return errors.New("--native and --module require --source: specify the code that replaces the backup's")
			}
			var err error
			if code.Settings, err = settings.changes(); err != nil {
				return err
			}
			d := backup.At(dir, args[0])
			b, err := d.Manifest(id)
			if err == nil && id == "" && check {
				err = d.CheckLatest("")
			}
			if err == nil {
				err = d.Verify(cmd.Context(), b)
			}
			if err != nil {
				return err
			}
			out := cmd.OutOrStdout()
			label := fmt.Sprintf("%s (taken at %s)", b.ID, b.Time.Format(time.RFC3339))
			if check && source == "" && len(settings.set)+len(settings.unset) == 0 {
				note := ""
				if outdated := deploy.CheckProtocol(b); outdated != nil {
					note = fmt.Sprintf("Note: %v.", outdated)
				}
				return printIntact(out, b, label, asJSON, note)
			}
			if _, err := os.Stat(source); source != "" && err != nil {
				return root.notThere(source, err)
			}
			if native {
				remove, err := compile(cmd, r, source, &code)
				if err != nil {
					return err
				}
				defer remove()
			}
			opened, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			defer opened.Close()
			defer warnIfNoLeader(cmd, opened.Node())()
			c := &deploy.Cluster{Opened: opened, Stdout: cmd.ErrOrStderr(), Seen: r.downWorkerReporter(cmd)}
			clusterID, err := c.ID(cmd.Context())
			if err == nil && id == "" {
				err = d.CheckLatest(clusterID)
			}
			if err == nil && source != "" && !native {
				code.Source, err = sourceForNodes(cmd, c, source)
			}
			if err != nil {
				return err
			}
			if check {
				if err := c.CheckRestore(cmd.Context(), d, b, l, code); err != nil {
					return err
				}
				return printIntact(out, b, label, asJSON, "The code and the settings fit its data.")
			}
			m, err := c.Restore(cmd.Context(), d, b, l, code)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(out, struct {
					status.Row
					Backup string `json:"backup"`
				}{status.RowOf(m), b.ID})
			}
			fmt.Fprintf(out, "Restored backup %s.\n", label)
			if b.Cluster != "" && b.Cluster != clusterID {
				printLine(out, "It was taken from another cluster: %s.", strings.TrimPrefix(b.Describe(), "cluster "))
			}
			return printDeployed(out, status.RowOf(m))
		},
	}
	r.add(cmd)
	f := cmd.Flags()
	f.StringVar(&dir, "from", "", "backup directory (required)")
	f.StringVar(&id, "id", "", "ID of the backup (default: the latest)")
	f.BoolVar(&check, "check", false, "only verify the backup; test any --source or --set on the cluster")
	f.StringVar(&source, "source", "", "Go file or package directory that replaces the backup's code")
	f.StringVar(&code.Variable, "module", "", "Go variable that holds the module in --source (default: as in the backup)")
	f.BoolVar(&native, "native", false, "compile --source with the Go toolchain")
	settings.add(cmd)
	f.IntVar(&l.Threads, "threads", 0, "total number of task threads (default: as in the backup)")
	f.IntVar(&l.Workers, "workers", 0, "number of workers (default: as in the backup)")
	f.IntVar(&l.Replication, "replication-factor", 0, "number of replicas of each worker (default: as in the backup)")
	f.BoolVar(&asJSON, "json", false, "print the output as JSON")
	return cmd
}

// printIntact prints the result of a check that has succeeded. note may be empty.
func printIntact(out io.Writer, b *backup.Manifest, label string, asJSON bool, note string) error {
	if asJSON {
		return printJSON(out, map[string]string{"name": b.Module, "backup": b.ID})
	}
	_, err := fmt.Fprintf(out, "Backup %s of module %s is intact.\n", label, b.Module)
	if b.Cluster != "" {
		printLine(out, "It was taken from %s.", b.Describe())
	}
	if note != "" {
		printLine(out, "%s", note)
	}
	return err
}
