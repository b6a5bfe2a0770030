package main

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/nodeconfig"
)

func newServe() *cobra.Command {
	c := node.Config{WorkerMemory: worker.DefaultBudget.Bytes()}
	var config, logFormat, logLevel string
	cmd := &cobra.Command{
		Use: "serve", Short: "Run a cluster node", Args: cobra.NoArgs,
		Long: "Run a cluster node until it receives Ctrl+C or SIGTERM. A single node is a\ncomplete cluster. To add more " +
			"nodes, start them with --join.\n\nYou can also set each flag in an environment variable or in the --config " +
			"file.\nFor example, --name node1 is RAMAWORKSHOP_NAME=node1 in the environment, and the\nline \"name = node1\" " +
			"in the file. The command line overrides the environment, and\nthe environment overrides the file.",
		Example: "  ramaworkshop serve\n" +
			"  ramaworkshop serve --name node2 --bind 127.0.0.1:0 --rpc 127.0.0.1:0 --http 127.0.0.1:0 --join 127.0.0.1:7946",
		RunE: func(cmd *cobra.Command, _ []string) error {
			settings, err := nodeconfig.Load(cmd, config)
			if err != nil {
				return err
			}
			log, err := newLog(cmd.ErrOrStderr(), logFormat, logLevel)
			if err != nil {
				return err
			}
			self, err := os.Executable()
			if err != nil {
				return err
			}
			c.Worker = []string{self, workerCommand}
			c.Log = log
			if err := settings.Complete(&c); err != nil {
				return err
			}
			return serve(cmd, c)
		},
	}
	f := cmd.Flags()
	f.StringVar(&c.Name, "name", "", "node name, unique in the cluster (default: the host name)")
	f.StringVar(&c.Data, "data", "", "data directory (default: ramaworkshop-data/NAME)")
	f.StringVar(&c.Bind, "bind", "127.0.0.1:7946", "listen address for gossip, over TCP and UDP")
	f.StringVar(&c.RPC, "rpc", "127.0.0.1:1973", "listen address for RPC from nodes, the CLI and Go clients")
	f.StringVar(&c.HTTP, "http", "127.0.0.1:8888", "listen address for the web UI, the REST API and metrics")
	f.StringVar(&c.HTTPPrefix, "http-prefix", "",
		"path or public URL under which a reverse proxy serves the web UI and the REST API, such as /rama or "+
			"https://ops.example.org/rama")
	f.StringVar(&c.Advertise, "advertise", "",
		"host name or IP address that other machines use to reach this node, for example behind NAT (default: the host "+
			"that the node listens on)")
	f.StringVar(&c.WorkerPorts, "worker-ports", "", "port range for workers, such as 20000-20099 (default: any free port)")
	f.DurationVar(&c.WorkerTimeout, "worker-timeout", 30*time.Second,
		"restart a worker that has not responded for this long; a negative value disables the restart")
	f.Var(sizeFlag{&c.WorkerMemory}, "worker-memory",
		"memory budget of each worker process, such as 256MB or 2GB; a soft limit that sizes its caches and buffers")
	f.StringSliceVar(&c.Join, "join", nil, "gossip addresses of other nodes (their --bind values), separated by commas")
	f.IntVar(&c.Expect, "bootstrap-expect", 1,
		"number of conductors needed to bootstrap a new cluster; use the same value on each of those conductors")
	f.StringSliceVar(&c.Roles, "roles", []string{node.RoleConductor, node.RoleSupervisor},
		"roles of the node: conductor (stores cluster metadata), supervisor (runs workers), or both")
	f.StringVar(&c.Encrypt, "encrypt", "", "gossip encryption key, in base64 (default: in --tls-dir, or per user)")
	f.StringVar(&c.TLSDir, "tls-dir", "", `directory with the certificates from "ramaworkshop tls init"`)
	f.BoolVar(&c.AllowNative, "allow-native", false,
		`run compiled modules ("deploy --native"), whose code has the privileges of the node`)
	f.StringVar(&logFormat, "log-format", "text", "log format: text or json")
	f.StringVar(&logLevel, "log-level", "info", "log level: debug, info, warn or error")
	f.StringVar(&config, "config", "", "configuration file with one NAME = VALUE line per flag")
	return cmd
}

func serve(cmd *cobra.Command, c node.Config) error {
	// Catch SIGPIPE, so that the node survives a closed output pipe, as when a log collector restarts. Do not use
	// signal.Ignore, because the worker processes would inherit that setting.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	n, err := node.Open(c)
	if err != nil {
		return err
	}
	w := cmd.OutOrStdout()
	fmt.Fprintf(w, "Node %s is running. Its data directory is %s.\n", c.Name, n.Data())
	fmt.Fprintf(w, "  %-22s RPC (--cluster)\n  %-22s gossip (--join)\n", n.Address(), n.Gossip())
	if c.HTTP != "" {
		fmt.Fprintf(w, "  %-22s web UI\n", n.HTTP())
	}
	fmt.Fprintf(w, "In another terminal, run:\n  ramaworkshop nodes%s\n", clientFlags(n, c))
	began := time.Now()
	select {
	case <-cmd.Context().Done():
		c.Log.Info("shutting down", "after", time.Since(began).Round(time.Second))
	case <-n.Failed():
		err = n.Err()
	}
	if closeErr := n.Close(); err == nil {
		err = closeErr
	}
	return err
}

// clientFlags returns the CLI flags, such as --cluster, for connecting to the node from this machine.
func clientFlags(n *node.Node, c node.Config) string {
	flags := ""
	if a := n.Address(); a != "127.0.0.1:1973" {
		flags += " --cluster " + a
	}
	if c.TLSDir != "" {
		flags += " --tls-dir " + c.TLSDir
	}
	return flags
}

func newLog(w io.Writer, format, level string) (*slog.Logger, error) {
	var o slog.HandlerOptions
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("invalid value %q for --log-level: expected debug, info, warn or error", level)
	}
	o.Level = l
	switch format {
	case "json":
		return slog.New(slog.NewJSONHandler(w, &o)), nil
	case "text":
		return slog.New(slog.NewTextHandler(w, &o)), nil
	}
	return nil, fmt.Errorf("invalid value %q for --log-format: expected text or json", format)
}
