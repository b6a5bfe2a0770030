// Package certs creates and loads a cluster's TLS directory. The directory holds a certificate authority (CA),
// CA-signed certificates for nodes and clients, and the gossip encryption key.
package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// The files of a TLS directory. Nodes need all of them except the CA key. Clients need the CA certificate and their
// own key pair.
const (
	authority = "ca"
	node      = "node"
	client    = "client"
	web       = "web" // an optional certificate for browsers; it uses the node's key
	GossipKey = "gossip.key"
)

// nodeName is the fixed host name that every node certificate contains, so that verifying a node does not depend on its
// address.
const nodeName = "node.ramaworkshop"

// recopyAdvice is the remedy for a damaged or missing file.
const recopyAdvice = "copy the files again from a directory that has the cluster's intact certificates"

func readPair(dir, name string) (tls.Certificate, error) {
	key := name
	if name == web {
		key = node
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, name+".pem"), filepath.Join(dir, key+"-key.pem"))
	if errors.Is(err, fs.ErrPermission) {
		return pair, permissionError(err)
	}
	if err != nil {
		return pair, fmt.Errorf("read %s.pem and %s-key.pem in %s: %w (%s)", name, key, dir, err, recopyAdvice)
	}
	return pair, nil
}

// permissionError adds advice to the error for a file that this process may not read.
func permissionError(err error) error {
	return fmt.Errorf("%w: the user that runs this process needs read access to the file and its directory. For the "+
		"systemd service, assign the file and the directory to the group ramaworkshop-tls. Then set the file's mode to "+
		"0640 and the directory's mode to 0750", err)
}

// Node returns a node's TLS configurations for incoming and outgoing connections.
//
// server.Certificates[0] is the node certificate. If dir also has a usable certificate for browsers, Node adds it as
// server.Certificates[1], for use by [Web] only.
func Node(dir string) (server, outgoing *tls.Config, err error) {
	pair, pool, err := load(dir, node, time.Now())
	if err != nil {
		return nil, nil, err
	}
	pairs := []tls.Certificate{pair}
	// The browser certificate is optional, so continue if it fails to load. The failure is logged by Watch.
	if forBrowsers, _, err := load(dir, web, time.Now()); err == nil {
		pairs = append(pairs, forBrowsers)
	}
	return &tls.Config{
		Certificates: pairs, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert,
		MinVersion: tls.VersionTLS13,
	}, clientConfig(pair, pool), nil
}

// Web returns the TLS configuration for HTTPS, given the server configuration from [Node]. HTTPS clients need no
// certificate.
//
// The server prefers the browser certificate (web.pem), because Apple's systems reject the long-lived node certificate.
// It falls back to the node certificate if web.pem is missing or expired.
func Web(server *tls.Config) *tls.Config {
	configFor := func(pair tls.Certificate) *tls.Config {
		return &tls.Config{
			Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"},
		}
	}
	c := configFor(server.Certificates[0])
	if len(server.Certificates) == 1 {
		return c
	}
	preferred, now := configFor(server.Certificates[1]), time.Now
	if server.Time != nil {
		now = server.Time
	}
	// The preferred certificate may expire while the node runs, so check it at each handshake. The GetCertificate hook
	// cannot do this, because crypto/tls skips it for clients that connect to an IP address.
	c.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		if now().After(preferred.Certificates[0].Leaf.NotAfter) {
			return nil, nil // a nil configuration makes crypto/tls use c
		}
		return preferred, nil
	}
	return c
}

// Client returns the TLS configuration for a client. It uses the node certificate if dir has no client certificate.
func Client(dir string) (*tls.Config, error) {
	name := client
	if _, err := os.Stat(filepath.Join(dir, client+".pem")); errors.Is(err, fs.ErrNotExist) {
		name = node
	}
	pair, pool, err := load(dir, name, time.Now())
	if err != nil {
		return nil, err
	}
	return clientConfig(pair, pool), nil
}

func clientConfig(pair tls.Certificate, pool *x509.CertPool) *tls.Config {
	return &tls.Config{
		Certificates: []tls.Certificate{pair}, RootCAs: pool, ServerName: nodeName, MinVersion: tls.VersionTLS13,
	}
}

func load(dir, name string, now time.Time) (pair tls.Certificate, pool *x509.CertPool, err error) {
	b, err := os.ReadFile(filepath.Join(dir, authority+".pem"))
	if errors.Is(err, fs.ErrPermission) {
		return pair, nil, permissionError(err)
	}
	if err != nil {
		return pair, nil, fmt.Errorf("%w: --tls-dir must be the directory that contains the cluster's certificates. For a "+
			`new cluster, run "ramaworkshop tls init --tls-dir %s" once to create the certificates for all nodes`, err, dir)
	}
	if pool = x509.NewCertPool(); !pool.AppendCertsFromPEM(b) {
		return pair, nil, fmt.Errorf("%s in %s is not a valid certificate: %s", authority+".pem", dir, recopyAdvice)
	}
	if pair, err = readPair(dir, name); err != nil {
		return pair, nil, err
	}
	usage := x509.ExtKeyUsageClientAuth
	if name == web {
		usage = x509.ExtKeyUsageServerAuth
	}
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: pool, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{usage}})
	if err != nil {
		for _, e := range expiries(dir, authority, name) {
			if now.After(e.At) {
				return pair, pool, errors.New(e.describe(dir, now))
			}
		}
		err = fmt.Errorf("%s.pem in %s failed verification against %s.pem: %w (check that all files in the directory "+
			"belong to the same cluster, and that the system clock is correct; if a file is damaged, %s)", name, dir,
			authority, err, recopyAdvice)
	}
	return pair, pool, err
}

// IsNode reports whether a verified certificate belongs to a node.
func IsNode(c *x509.Certificate) bool { return c.VerifyHostname(nodeName) == nil }
