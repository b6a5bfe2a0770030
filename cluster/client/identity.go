package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// Identity uniquely identifies a module instance, so that a worker can refuse connections that are meant for another
// instance. The module name, instance number and address are not sufficient, because the same values can occur in
// another cluster or after a recovery.
//
// An empty field matches any value, because some callers know only the store, and old data has no store ID.
type Identity struct {
	// Cluster is the cluster's ID (meta.State.Cluster), and Store identifies the instance's data
	// (meta.Instance.StoreID).
	Cluster string `json:"cluster,omitempty"`
	Store   string `json:"store,omitempty"`
}

// Admit checks whether a worker with this identity may accept the caller, and returns an error if not. It is used as
// link.Guard.Check.
func (id Identity) Admit(c link.Caller) error {
	var greeting Greeting
	if err := json.Unmarshal(c.Greeting, &greeting); err != nil {
		return fmt.Errorf("invalid worker handshake: %w", err)
	}
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	// Only a caller with a node certificate may connect as a worker or a replica. Check the caller's ID as well as its
	// greeting. Otherwise, a client could use a worker's ID and displace that worker's connection.
	needsNodeCert := greeting.Worker != nil || greeting.Replica != 0 || greeting.Copy != nil ||
		strings.HasPrefix(c.ID, workerPrefix) || strings.HasPrefix(c.ID, replicaPrefix)
	switch {
	case differ(greeting.Cluster, id.Cluster):
		return wrongPeerError(fmt.Sprintf("this worker belongs to cluster %s, not to cluster %s",
			id.Cluster, greeting.Cluster))
	case differ(greeting.Store, id.Store):
		return wrongPeerError("this worker belongs to another launch than the one that the caller expects")
	case needsNodeCert && c.Certificate != nil && !certs.IsNode(c.Certificate):
		return errors.New("a link from a worker or a replica requires a node's certificate (node.pem)")
	}
	return nil
}

// wrongPeerError is the error for a caller that has reached the wrong worker. It matches link.ErrWrongPeer, which makes
// the caller look up the address again.
type wrongPeerError string

func (w wrongPeerError) Error() string { return string(w) }
func (wrongPeerError) Unwrap() error   { return link.ErrWrongPeer }
