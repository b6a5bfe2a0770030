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
// An empty field matches any value, because callers of earlier releases send no Identity.
type Identity struct {
	// Cluster is the cluster's ID (meta.State.Cluster), and Store identifies the instance's data
	// (meta.Instance.StoreID).
	Cluster string `json:"cluster,omitempty"`
	Store   string `json:"store,omitempty"`
}

// Admit checks whether a worker with this identity may accept the caller, and returns an error if not. It is used as
// link.Guard.Check.
func (id Identity) Admit(c link.Caller) error {
	var hi Greeting
	if err := json.Unmarshal(c.Greeting, &hi); err != nil {
		return fmt.Errorf("invalid worker handshake: %w", err)
	}
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	// Workers and replicas must present a node certificate. Recognize them by their peer ID as well as by their
	// greeting, so that a client cannot claim a worker's ID and displace that worker's connection.
	internal := hi.Worker != nil || hi.Replica != 0 || hi.Copy != nil ||
		strings.HasPrefix(c.ID, workerPrefix) || strings.HasPrefix(c.ID, replicaPrefix)
	switch {
	case differ(hi.Cluster, id.Cluster):
		return wrongPeer(fmt.Sprintf("this worker belongs to cluster %s, not to cluster %s", id.Cluster, hi.Cluster))
	case differ(hi.Store, id.Store):
		return wrongPeer("this worker belongs to another launch than the one that the caller expects")
	case internal && c.Certificate != nil && !certs.IsNode(c.Certificate):
		return errors.New("a link from a worker or a replica requires a node's certificate (node.pem)")
	}
	return nil
}

// wrongPeer is the error for a caller that has reached the wrong worker. It matches link.ErrWrongPeer, which makes the
// caller look up the address again.
type wrongPeer string

func (w wrongPeer) Error() string { return string(w) }
func (wrongPeer) Unwrap() error   { return link.ErrWrongPeer }
