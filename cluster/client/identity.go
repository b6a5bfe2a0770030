package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// Identity distinguishes instances that have the same module name and instance number. Such duplicates occur in two
// clusters that were set up in the same way, or in one cluster before and after a recovery. The address cannot
// distinguish them, because a worker may reuse a port of the other instance.
//
// An empty field matches any value, because callers of earlier releases send no Identity.
type Identity struct {
	// Cluster is meta.State.Cluster, and Store is meta.Instance.StoreID.
	Cluster string `json:"cluster,omitempty"`
	Store   string `json:"store,omitempty"`
}

// Admit returns an error if a worker process with this identity must refuse the caller. It is used as link.Guard.Check.
func (id Identity) Admit(c link.Caller) error {
	var hi Greeting
	if err := json.Unmarshal(c.Greeting, &hi); err != nil {
		return fmt.Errorf("invalid worker handshake: %w", err)
	}
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	// Treat a caller as internal if it uses the peer ID of a worker or replica, whatever its greeting requests, because
	// a connection with such an ID could disconnect the real process.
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

// wrongPeer matches link.ErrWrongPeer, so that the caller looks for the worker again.
type wrongPeer string

func (w wrongPeer) Error() string { return string(w) }
func (wrongPeer) Unwrap() error   { return link.ErrWrongPeer }
