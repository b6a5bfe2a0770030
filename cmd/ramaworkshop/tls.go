package main

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
)

func newTLS() *cobra.Command {
	dir := ""
	var hosts []string
	cmd := &cobra.Command{
		Use: "tls", Short: "Manage the TLS certificates of a cluster",
		Long: "Manage the TLS certificates that nodes and clients use to authenticate each\nother. A node must have " +
			"certificates if it is reachable from other machines.",
		Example: "  ramaworkshop tls init --tls-dir tls",
	}
	sub := &cobra.Command{
		Use: "init", Short: "Generate or renew the certificates of a cluster", Args: cobra.NoArgs,
		Long: "Create a directory that contains a certificate authority, certificates for nodes\nand clients, and the key " +
			"that encrypts gossip between nodes.\n\nIf the directory already has a certificate authority, the command renews " +
			"all\ncertificates, including the authority's certificate. The previous certificates\nremain valid until they " +
			"expire. You can therefore restart the nodes one at a\ntime to switch to the new certificates.",
		Example: "  ramaworkshop tls init --tls-dir tls\n  ramaworkshop tls init --host 10.0.0.1,10.0.0.2,nodes.example.org",
		RunE: func(cmd *cobra.Command, _ []string) error {
			renewed, err := certs.Create(dir, hosts...)
			if err != nil {
				return err
			}
			w := cmd.OutOrStdout()
			if renewed {
				fmt.Fprintf(w, "Renewed the certificates in %s. "+
					"The certificate authority's key and the gossip key are unchanged.\n", dir)
				fmt.Fprintln(w, "Copy the files, including ca.pem, to the nodes and clients, and restart the nodes one at a time.")
				printExpiries(w, dir)
				return nil
			}
			fmt.Fprintf(w, "Created %s. Keep ca-key.pem private: anyone who has it can issue valid certificates.\n", dir)
			fmt.Fprintf(w, "  nodes need    ca.pem node.pem node-key.pem %s web.pem\n", certs.GossipKey)
			fmt.Fprintln(w, "  clients need  ca.pem client.pem client-key.pem")
			fmt.Fprintln(w, "Copy these files to each node and client, and pass their directory with --tls-dir.")
			printExpiries(w, dir)
			return nil
		},
	}
	sub.Flags().StringVar(&dir, "tls-dir", "tls", "directory to write the files to")
	sub.Flags().StringSliceVar(&hosts, "host", nil,
		"comma-separated IP addresses and host names that browsers use to reach the nodes (default: the hosts that you "+
			"specified last time)")
	cmd.AddCommand(sub)
	return cmd
}

func printExpiries(w io.Writer, dir string) {
	for _, e := range certs.Expiries(dir) {
		fmt.Fprintf(w, "  %-12s  expires on %s\n", e.File, e.At.Format(time.DateOnly))
	}
}
