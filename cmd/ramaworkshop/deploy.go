package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

func newDeploy(f *flags) *cobra.Command {
	r := &targetFlags{}
	var action, source, module, system string
	var l deploy.Launched
	var del []string
	var settings settingFlags
	var native, dryRun, refuseWarnings, yes, asJSON bool
	cmd := &cobra.Command{
		Use: "deploy", Short: "Launch or update a module", Args: cobra.NoArgs,
		Long: "Launch or update a module. The source code is sent to the nodes, which check it\nand interpret it. With " +
			"--native, it is compiled with your Go toolchain and\ngo.mod instead, and can import any package.\n\nAn update " +
			"keeps the module's data and settings. If the new version no longer\ndeclares one of the module's depots or " +
			"PStates, you must list that depot or\nPState in --objects-to-delete.\n\nTo change only the settings, omit " +
			"--source, and pass the module's name to\n--module.",
		Example: "  ramaworkshop deploy --action launch --source words.go --tasks 4 --threads 2\n" +
			"  ramaworkshop deploy --action update --source words.go\n" +
			"  ramaworkshop deploy --action launch --native --source ./shop --set region=eu\n" +
			"  ramaworkshop deploy --action update --module Shop --set region=us\n" +
			"  ramaworkshop deploy --action launch --system-module monitoring --tasks 1",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if action != "launch" && action != "update" {
				return fmt.Errorf("--action must be launch or update, but got %q", action)
			}
			for _, name := range []string{"tasks", "threads", "workers", "replication-factor"} {
				if action == "update" && cmd.Flags().Changed(name) {
					return fmt.Errorf("--%s is only valid with --action launch; an update keeps the module's current value", name)
				}
			}
			if l.Replication < 1 {
				return fmt.Errorf("--replication-factor must be at least 1, but got %d", l.Replication)
			}
			// By default, use as many workers as replicas, so that each of the module's nodes can be the leader for one
			// worker. The thread count is the upper limit, because every worker needs a thread.
			if !cmd.Flags().Changed("workers") {
				l.Workers = max(1, min(l.Threads, l.Replication))
			}
			if action == "launch" && len(settings.unset) > 0 {
				return errors.New("--unset is only valid with --action update; a new module has no settings")
			}
			if action == "launch" && dryRun {
				return errors.New("--dry-run is only valid with --action update")
			}
			if action == "launch" && refuseWarnings {
				return errors.New("--refuse-warnings is only valid with --action update")
			}
			if native && system != "" {
				return errors.New("--system-module cannot be combined with --native")
			}
			if cmd.Flags().Changed("source") && source == "" && system == "" {
				return errors.New("--source is empty: specify the Go file or directory that defines the module")
			}
			code := &deploy.Code{Variable: module}
			var err error
			if code.Settings, err = settings.changes(); err != nil {
				return err
			}
			keepsCode := action == "update" && source == "" && system == "" && len(settings.set)+len(settings.unset) > 0
			temp := ""
			switch {
			case keepsCode && module == "":
				return errors.New("--module is required without --source: specify the name of the module whose settings change")
			case keepsCode:
				if temp, err = os.MkdirTemp("", "ramaworkshop-"); err == nil {
					defer os.RemoveAll(temp)
				}
			case !native || source == "":
				code.Source, err = readModuleSource(f, source, system, module)
			default:
				if _, err = os.Stat(source); err != nil {
					err = f.notThere(source, err)
				}
			}
			if err != nil {
				return err
			}
			if source != "" {
				refreshStubs(cmd, source)
			}
			if native && !keepsCode {
				remove, err := compile(cmd, r, source, code)
				if err != nil {
					return err
				}
				defer remove()
			}
			return unlessInterrupted(cmd.Context(), func() error {
				opened, err := r.open(cmd.Context())
				if err != nil {
					return err
				}
				defer opened.Close()
				defer warnIfNoLeader(cmd, opened.Node())()
				c := &deploy.Cluster{Opened: opened, Stdout: cmd.ErrOrStderr(), Seen: r.downWorkerReporter(cmd)}
				c.RefuseWarnings, c.AcceptDamage = refuseWarnings, yes
				if !yes && !asJSON && !dryRun && canAsk() {
					c.AcceptDamage = true
					c.Proceed = func() bool { return confirm(cmd, `Type "yes" to update: `) }
				}
				if keepsCode {
					changes := code.Settings
					if code, err = c.CurrentCode(cmd.Context(), module, temp); err == nil {
						code.Settings = changes
					}
					if err == nil && native && code.Executable == "" {
						err = fmt.Errorf("--native requires --source, because module %s is interpreted: add --source to "+
							"compile it, or omit --native to change only its settings", module)
					}
				} else if info, _ := os.Stat(source); !native && info != nil && (info.IsDir() || info.Mode().IsRegular()) {
					code.Source, err = sourceForNodes(cmd, c, source)
				}
				if err != nil {
					return err
				}
				if dryRun {
					plan, err := c.DryRun(cmd.Context(), code, del)
					if err != nil {
						return err
					}
					return printPlan(cmd.OutOrStdout(), plan, asJSON)
				}
				var m *meta.Module
				var readings []deploy.Reading
				if action == "launch" {
					m, err = c.LaunchCode(cmd.Context(), code, l)
				} else {
					m, readings, err = c.Update(cmd.Context(), code, del)
					err = withFlagAdvice(err)
				}
				if err != nil {
					return err
				}
				if asJSON {
					return printJSON(cmd.OutOrStdout(), struct {
						status.Row
						Readings []deploy.Reading `json:"readings,omitempty"`
					}{status.RowOf(m), readings})
				}
				if err := printDeployed(cmd.OutOrStdout(), status.RowOf(m)); err != nil {
					return err
				}
				return printSubscriptionChanges(cmd.OutOrStdout(), readings)
			})
		},
	}
	r.add(cmd)
	fs := cmd.Flags()
	fs.StringVar(&action, "action", "", "launch or update (required)")
	completeChoices(cmd, "action", "launch", "update")
	fs.StringVar(&source, "source", "", "Go file or package directory that defines the module")
	fs.StringVar(&module, "module", "",
		"Go variable that holds the module (default: the only module in the source); without --source, the module's name")
	fs.BoolVar(&native, "native", false, `compile the module with the Go toolchain; needs "serve --allow-native"`)
	settings.add(cmd)
	fs.StringVar(&system, "system-module", "", `name of a built-in module to deploy; only "monitoring" is available`)
	fs.IntVar(&l.Tasks, "tasks", 4, "number of tasks; must be a power of two, and cannot be changed later")
	fs.IntVar(&l.Threads, "threads", 1, "total number of task threads")
	fs.IntVar(&l.Workers, "workers", 1, "number of workers; with replicas, the default is min(threads, factor)")
	fs.IntVar(&l.Replication, "replication-factor", 1, "number of replicas of each worker, on distinct nodes")
	fs.StringSliceVar(&del, "objects-to-delete", nil, "depots and PStates that the update deletes, such as '$$p,*d'")
	fs.BoolVar(&dryRun, "dry-run", false, "print what the update would do or why it would be refused; change nothing")
	fs.BoolVar(&refuseWarnings, "refuse-warnings", false, "refuse the update if its dry run has a warning")
	fs.BoolVar(&yes, "yes", false, "apply an update that would damage stored data, without asking")
	fs.BoolVar(&asJSON, "json", false, "print the output as JSON")
	return cmd
}

// canAsk reports whether a user can see a question and answer it.
func canAsk() bool {
	return hasOperator() && isScreen(os.Stdout)
}

// hasOperator reports whether a user sees standard error and can press a key. Standard output may be piped.
func hasOperator() bool { return isScreen(os.Stdin) && isScreen(os.Stderr) && inForeground(os.Stdin) }

// readModuleSource reads the source of a user's module, or returns the source of a system module.
func readModuleSource(f *flags, source, system, module string) (*bundle.Source, error) {
	switch {
	case system == "monitoring" && source == "" && module == "":
		return monitoring.Source(), nil
	case system == "monitoring":
		return nil, fmt.Errorf("--system-module cannot be combined with --source or --module")
	case system != "":
		return nil, fmt.Errorf("unknown system module %q; the only system module is monitoring", system)
	case source == "":
		return nil, fmt.Errorf("--source is required: specify the Go file or directory that defines the module")
	}
	src, err := bundle.Read(source)
	// Ignore ErrExcluded. Build constraints may exclude the files on this platform but include them on the nodes'
	// platform.
	if err != nil && !errors.Is(err, bundle.ErrExcluded) {
		return nil, f.notThere(source, err)
	}
	return src, nil
}

// deleteAdvice matches the part of an engine error that recommends UpdateOptions.Delete.
var deleteAdvice = regexp.MustCompile(strings.Replace(regexp.QuoteMeta(engine.DeleteAdvice), "%q", `"([^"]*)"`, 1))

// withFlagAdvice rewrites an error message to recommend the --objects-to-delete flag instead of the equivalent Go API.
func withFlagAdvice(err error) error {
	// Match on the message, because errors from a compiled module arrive as plain text.
	if err == nil || !strings.Contains(err.Error(), "Delete") {
		return err
	}
	text := deleteAdvice.ReplaceAllString(err.Error(), "delete it with --objects-to-delete '${1}'")
	return errors.New(strings.ReplaceAll(text, engine.ListedInDelete+":", "listed in --objects-to-delete:"))
}

func printDeployed(w io.Writer, m status.Row) error {
	replicas := ""
	if m.Replication > 1 {
		replicas = fmt.Sprintf(" with %d replicas each", m.Replication)
	}
	_, err := fmt.Fprintf(w, "Module %s is running: %s, %s, %s%s.\n", m.Name, plural.Count(m.Tasks, "task"),
		plural.Count(m.Threads, "thread"), plural.Count(m.Workers, "worker"), replicas)
	if err == nil && m.Replication == 2 {
		_, err = fmt.Fprintln(w, "With replication factor 2, the data survives the loss of a node, but a worker stops "+
			"while either of its replicas is down. Use factor 3 for automatic failover.")
	}
	return err
}

// printSubscriptionChanges prints how an update changes the topologies' depot subscriptions. For example, it reports
// that a new topology will skip a depot's existing records.
func printSubscriptionChanges(w io.Writer, all []deploy.Reading) error {
	added := false
	for _, r := range all {
		text := fmt.Sprintf("Topology %s will skip any existing records in depot %s and process only new ones.",
			r.Topology, r.Depot)
		switch {
		case !r.Gone:
			added = true
		case r.Depot != "":
			text = fmt.Sprintf("The update removed a subscription of topology %s to depot %s. Records that the subscription "+
				"had not processed are skipped.", r.Topology, r.Depot)
		case r.Left == nil:
			text = fmt.Sprintf("Topology %s was removed. Its workers did not report how many records were still unprocessed.",
				r.Topology)
		case *r.Left == 0:
			text = fmt.Sprintf("Topology %s was removed. Shortly before, it had no backlog.", r.Topology)
		default:
			text = fmt.Sprintf("Topology %s was removed. Shortly before, it had a backlog of %s.", r.Topology,
				plural.Count(int(*r.Left), "record"))
		}
		if _, err := fmt.Fprintln(w, text); err != nil {
			return err
		}
	}
	if !added {
		return nil
	}
	_, err := fmt.Fprintln(w, "Progress is tracked by topology name, so a renamed topology is treated as a new "+
		"topology. To make a new topology process the depot's existing records, set StartFrom on the topology's source "+
		"before you first deploy the topology.")
	return err
}
