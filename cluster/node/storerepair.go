package node

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A node can rebuild a damaged or missing store. The node reads its identity from identityFile, and fetches everything
// else from the other nodes. After a rebuild, or a restore from a backup, the node does not vote until its log has
// every committed entry.

// identityFile is the name of a file with two lines: an identityBackup as JSON, and the SHA-256 of the first line.
const identityFile = "identity"

// identityBackup is the copy of the node's identity in identityFile. It is used only if the store is lost.
type identityBackup struct {
	Identity identity `json:"identity"`
	Counter  uint64   `json:"counter"`
}

// hasPeers reports whether other nodes may have the cluster's metadata.
func (i identity) hasPeers() bool { return i.Cluster != "" && len(i.Peers)+len(i.Others) > 0 }

// writeIdentityBackup updates identityFile. The caller must hold f.mu.
func (f *dataDir) writeIdentityBackup() {
	b, _ := json.Marshal(identityBackup{f.ident, f.workerStarts}) // cannot fail
	b = fmt.Appendf(b, "\n%x\n", sha256.Sum256(b))
	if err := durable.WriteFile(filepath.Join(f.dir, identityFile), b, 0o644); err != nil {
		f.log.Warn("could not update the spare copy of the node's identity", "reason", err)
	}
}

// readIdentityBackup reads identityFile. It returns the zero value if the file is missing or damaged.
func readIdentityBackup(dir string) (s identityBackup) {
	b, _ := os.ReadFile(filepath.Join(dir, identityFile))
	text, sum, _ := bytes.Cut(b, []byte("\n"))
	if string(sum) != fmt.Sprintf("%x\n", sha256.Sum256(text)) || json.Unmarshal(text, &s) != nil {
		return identityBackup{}
	}
	return s
}

func (f *dataDir) nodeStoreDir() string { return filepath.Join(f.dir, "node") }

// lostStoreError means that the node's store is damaged or missing.
type lostStoreError struct{ error }

// openStore opens the node's store and verifies its files. For a damaged store, it returns a lostStoreError.
func (f *dataDir) openStore() (err error) {
	f.db, err = storage.Open(storage.Options{Dir: f.nodeStoreDir(), MemTable: 4 << 20, Restart: "start the node"})
	switch {
	case errors.Is(err, storage.ErrInUse):
		return &inUseError{f.dir}
	case errors.Is(err, storage.ErrCorrupt):
		return lostStoreError{errors.New(storage.Corruption(err))}
	case err != nil:
		return err
	}
	if _, err = f.db.Scrub(context.Background(), nil); err == nil {
		return nil
	}
	if errors.Is(err, storage.ErrCorrupt) {
		err = lostStoreError{err}
	}
	_ = f.db.Close() // ignore this error, because the read error matters more
	return err
}

// replaceStore moves the node's damaged store aside, and creates a new store with the identity saved in s.
func (f *dataDir) replaceStore(s identityBackup, cause error) error {
	f.log.Warn("the node's store is damaged, so the node will fetch the cluster's metadata from the other nodes",
		"reason", cause)
	if _, err := os.Stat(f.nodeStoreDir()); err == nil {
		to, err := f.setAside(f.nodeStoreDir(), "node")
		if err != nil {
			return err
		}
		f.log.Warn("moved the damaged store aside; delete it when this node has rejoined the cluster", "to", to)
	}
	stores, err := f.stores()
	if err == nil {
		err = f.openStore()
	}
	if err != nil {
		return err
	}
	f.workerStarts, f.workerStartsAtOpen = s.Counter, s.Counter
	// Write the identity last, because it marks the new store as complete. If a crash leaves the store incomplete, the
	// next start replaces it again.
	if err = f.saveCounter(); err == nil {
		err = f.updateIdentity(func(i *identity) {
			*i = s.Identity
			i.Restored, i.Unconfirmed = true, stores
		})
	}
	if err != nil {
		_ = f.db.Close() // ignore this error, because the write error matters more
	}
	return err
}

// irreparableError returns the error for a damaged store that the node cannot repair. The message includes advice for
// the operator.
func (f *dataDir) irreparableError(s identityBackup, cause error) error {
	const restoreAdvice = "restore the data directory from a copy, or start the node with an empty data " +
		"directory and restore the modules from their backups"
	what := fmt.Sprintf("the node's store in %s is damaged (%v)", f.nodeStoreDir(), cause)
	switch {
	case s.Identity.hasPeers():
		return fmt.Errorf("%s: run this command on another conductor, or start this node so that it fetches the cluster's "+
			"metadata from the other nodes", what)
	case s.Identity.Cluster != "":
		return fmt.Errorf("%s, and no other node has the cluster's metadata: %s. Nothing was deleted",
			what, restoreAdvice)
	}
	return fmt.Errorf("%s. If the cluster has other conductors, move that directory out of the data directory, and start "+
		"the node with --join: it keeps its modules' data. Otherwise, %s. Nothing was deleted", what, restoreAdvice)
}

// watchStore stops the node when its store is corrupt. The next start then rebuilds the store from the node's peers.
//
// A node without peers only logs an error, because it might never start again.
func (n *Node) watchStore(ctx context.Context) {
	f := n.data
	for f.db.Damage() == nil {
		if !sleep.For(ctx, time.Second) {
			return
		}
	}
	if !f.identity().hasPeers() {
		n.log.Error("the node's store is damaged, and no other node has the cluster's metadata", "reason", f.db.Damage(),
			"hint", `save each module with "ramaworkshop backup" before you stop this node, because it may not start again`)
		return
	}
	n.fail(fmt.Errorf("%w: start the node again, and it will fetch the cluster's metadata from the other nodes",
		f.db.Damage()))
}
