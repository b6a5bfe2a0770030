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
	cmd := &cobra.Command{Use: "tls", Short: "Certificates for the nodes of a cluster"}
	sub := &cobra.Command{
		Use: "init", Short: "Make an authority, certificates for nodes and clients, and a key of gossip", Args: cobra.NoArgs,
		Long: "Make a folder with an authority, certificates for nodes and clients, and a key of gossip.\n\n" +
			"In a directory that already has an authority, this renews all certificates, including the authority's. The\n" +
			"previous certificates remain valid until they expire, so nodes can be restarted one at a time.",
		Example: "  ramaworkshop tls init --tls-dir tls\n  ramaworkshop tls init --host 10.0.0.1,10.0.0.2,nodes.example.org",
		RunE: func(cmd *cobra.Command, _ []string) error {
			renewed, err := certs.Create(dir, hosts...)
			if err != nil {
				return err
			}
			w := cmd.OutOrStdout()
			if renewed {
				fmt.Fprintf(w, "The certificates in %s are new; the authority and the key of gossip are as before.\n", dir)
				fmt.Fprintln(w, "Copy the files, including ca.pem, to the nodes and clients, and restart the nodes one at a time.")
				printExpiries(w, dir)
				return nil
			}
			fmt.Fprintf(w, "The folder %s is made. Keep ca-key.pem here: whoever has it makes certificates that count.\n", dir)
			fmt.Fprintf(w, "  nodes need    ca.pem node.pem node-key.pem %s web.pem\n", certs.GossipKey)
			fmt.Fprintln(w, "  clients need  ca.pem client.pem client-key.pem")
			fmt.Fprintln(w, "Start each node with --tls-dir and a folder of these, and name it in commands, too.")
			printExpiries(w, dir)
			return nil
		},
	}
	sub.Flags().StringVar(&dir, "tls-dir", "tls", "the folder to make")
	sub.Flags().StringSliceVar(&hosts, "host", nil,
		"IP addresses and names at which browsers reach the nodes, with commas between (default: those of before)")
	cmd.AddCommand(sub)
	return cmd
}

func printExpiries(w io.Writer, dir string) {
	for _, e := range certs.Expiries(dir) {
		fmt.Fprintf(w, "  %-12s  expires on %s\n", e.File, e.At.Format(time.DateOnly))
	}
}
