package main

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
)

func newServe() *cobra.Command {
	c := node.Config{}
	var config, logFormat, logLevel string
	cmd := &cobra.Command{
		Use: "serve", Short: "Run a node of a cluster", Args: cobra.NoArgs,
		Long: "Run a node of a cluster, until ctrl+c. Alone it is a whole cluster; others find it with --join.\n\n" +
			"Each flag may also stand in a file, a line each, as in \"name = node1\", and in the environment, as in\n" +
			"RAMAWORKSHOP_NAME=node1. The command line counts before the environment, and that before the file.",
		Example: "  ramaworkshop serve\n" +
			"  ramaworkshop serve --name node2 --bind 127.0.0.1:0 --rpc 127.0.0.1:0 --http 127.0.0.1:0 --join 127.0.0.1:7946",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := settle(cmd, config); err != nil {
				return err
			}
			log, err := newLog(cmd.ErrOrStderr(), logFormat, logLevel)
			if err != nil {
				return err
			}
			if c.Name == "" {
				c.Name = hostname()
			}
			c.Data = cmp.Or(c.Data, filepath.Join("ramaworkshop-data", c.Name))
			self, err := os.Executable()
			if err != nil {
				return err
			}
			c.Worker = []string{self, workerCommand}
			c.Log, c.Version = log, version()
			return serve(cmd, c)
		},
	}
	f := cmd.Flags()
	f.StringVar(&c.Name, "name", "", "the node's name, unique in the cluster (default: that of this machine)")
	f.StringVar(&c.Data, "data", "", "the folder of its data (default: ramaworkshop-data/NAME)")
	f.StringVar(&c.Bind, "bind", "127.0.0.1:7946", "where other nodes find it (gossip, over TCP and UDP)")
	f.StringVar(&c.RPC, "rpc", "127.0.0.1:1973", "where it is asked, by commands and nodes")
	f.StringVar(&c.HTTP, "http", "127.0.0.1:8888", "where a browser, and programs without a client, reach the cluster")
	f.StringVar(&c.Advertise, "advertise", "",
		"the host at which other machines reach this node, as behind NAT (default: the one it listens on)")
	f.StringVar(&c.WorkerPorts, "worker-ports", "", "the ports for workers, as in 20000-20099 (default: any free port)")
	f.DurationVar(&c.WorkerTimeout, "worker-timeout", 30*time.Second,
		"restart a worker that has not responded for this long; a negative time means never")
	f.StringSliceVar(&c.Join, "join", nil, "where other nodes are found, with commas between")
	f.IntVar(&c.Expect, "bootstrap-expect", 1,
		"how many conductors found the cluster together; each names the same number")
	f.StringSliceVar(&c.Roles, "roles", []string{node.RoleConductor, node.RoleSupervisor},
		"what it does: conductors keep what the cluster knows of itself, supervisors run workers")
	f.StringVar(&c.Encrypt, "encrypt", "", "the key of gossip in base64 (default: the one in --tls-dir)")
	f.StringVar(&c.TLSDir, "tls-dir", "", "the folder with certificates, made by \"ramaworkshop tls init\"")
	f.StringVar(&logFormat, "log-format", "text", "text or json")
	f.StringVar(&logLevel, "log-level", "info", "debug, info, warn or error")
	f.StringVar(&config, "config", "", "a file with values of these flags")
	return cmd
}

func serve(cmd *cobra.Command, c node.Config) error {
	// Without a handler, Go exits when the reader of standard output or error is gone, such as a log collector that
	// restarts. Ignoring the signal instead would be inherited by the workers.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	n, err := node.Open(c)
	if err != nil {
		return err
	}
	w := cmd.OutOrStdout()
	fmt.Fprintf(w, "The node %s runs, with its data in %s.\n", c.Name, n.Data())
	fmt.Fprintf(w, "  %-22s commands ask it there\n  %-22s other nodes find it there\n", n.Address(), n.Gossip())
	if c.HTTP != "" {
		fmt.Fprintf(w, "  %-22s a browser shows the cluster there\n", n.HTTP())
	}
	fmt.Fprintf(w, "Type in another terminal:\n  ramaworkshop nodes%s\n", clientFlags(n, c))
	began := time.Now()
	select {
	case <-cmd.Context().Done():
		c.Log.Info("this node leaves", "after", time.Since(began).Round(time.Second))
	case <-n.Failed():
		err = n.Err()
	}
	if closed := n.Close(); err == nil {
		err = closed
	}
	return err
}

// clientFlags are those that commands need to reach the node from this machine.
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

func hostname() string {
	name, err := os.Hostname()
	if err != nil || name == "" {
		return "node1"
	}
	return strings.Map(func(r rune) rune {
		if r == '.' || r == '-' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '-'
	}, name)
}

func newLog(w io.Writer, format, level string) (*slog.Logger, error) {
	var o slog.HandlerOptions
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("--log-level %s: there are debug, info, warn and error", level)
	}
	o.Level = l
	switch format {
	case "json":
		return slog.New(slog.NewJSONHandler(w, &o)), nil
	case "text":
		return slog.New(slog.NewTextHandler(w, &o)), nil
	}
	return nil, fmt.Errorf("--log-format %s: there are text and json", format)
}

// version is the version of this program, short enough to be told to other nodes.
func version() string {
	bi, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	return bi.Main.Version[:min(40, len(bi.Main.Version))]
}
