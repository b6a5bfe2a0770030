package node

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/internal/privatedir"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// dataDir is the data directory of a node:
//
//	node/                     the store with the node's identity and Raft log; it also locks the directory
//	identity                  a spare copy of the identity, used to replace a damaged store
//	modules/STORE/WORKER/     a worker's data
//	modules/STORE/owner.json  identifies the module launch that the data belongs to
//	binaries/SHA256           the executable of a compiled module
//	gossip.key                the gossip key of a node without certificates
//	orphaned/                 module data that is unknown to the cluster, and damaged copies of node/
//	started-ID                a marker file, used to detect that the directory has been copied
//	disk-probe                rewritten every second to detect a slow or stalled disk
//	logs/MODULE-WORKER.log    a worker's output
//
// STORE is the number of the module instance that created the data.
type dataDir struct {
	dir string
	db  *storage.DB
	log *slog.Logger

	mu sync.Mutex
	// identMu guards ident. It is never held during a disk write, so that a hung disk does not block readers.
	identMu sync.Mutex
	ident   identity
	// vouchedAt is when the node last promised to join a new cluster, and determines when that promise expires. A
	// restart resets vouchedAt to the current time.
	vouchedAt time.Time
	// workerStarts counts the worker processes ever started with this data directory. workerStartsAtOpen is the count
	// when the directory was opened.
	workerStarts, workerStartsAtOpen uint64
}

// identity is the node's persistent identity, together with the addresses of its peers.
type identity struct {
	Name    string `json:"name"`
	ID      string `json:"id"`
	Cluster string `json:"cluster,omitempty"`
	// Vouched is the ID of the bootstrapping node, if any, whose cluster this node has promised to join.
	Vouched string   `json:"vouched,omitempty"`
	Others  []string `json:"others,omitempty"` // used by earlier releases instead of Peers
	// Bind is the gossip address that the node last used. It is saved so that the node can reuse the port if possible.
	Bind string `json:"bind,omitempty"`
	RPC  string `json:"rpc,omitempty"`

	// Peers maps the names of the other nodes to their gossip addresses. Never modify the map; replace it with a copy.
	Peers map[string]string `json:"peers,omitempty"`
	// Epoch increases each time the cluster is recovered (see Recovery). It is 0 if there has been no recovery.
	Epoch int64 `json:"epoch,omitempty"`
	// Cleanup deletes the module stores that the cluster state does not mention. But that state can be incomplete, for
	// example after a recovery. Unconfirmed lists the stores that existed at such a time, and cleanup moves them aside
	// instead of deleting them. The first successful cleanup clears the list.
	Unconfirmed []uint64 `json:"unconfirmed,omitempty"`
	// Drained is set while the node takes no new workers.
	Drained bool `json:"drained,omitempty"`
	// Marker and MarkerTime detect a copied data directory. They are the name and change time of a file that the node
	// creates at each start. In a copy, that file has a different change time.
	Marker     string `json:"marker,omitempty"`
	MarkerTime int64  `json:"marker_time,omitempty"`
	// Restored is set if the data directory is a copy, such as a restored backup. The Raft state in a copy may be
	// outdated. The flag is cleared once that state is safe to use.
	Restored bool `json:"restored,omitempty"`
}

var (
	identityKey    = storage.MetaKey("node")
	incarnationKey = storage.MetaKey("incarnation")
)

// HasData reports whether a node has used dir as its data directory.
func HasData(dir string) bool {
	// Ignore the error. If the directory is unreadable, opening the data directory fails later and reports the problem.
	entries, _ := os.ReadDir(filepath.Join(dir, "node"))
	return len(entries) > 0
}

// restrictAccess keeps other users from reading the node's data. It leaves the data directory itself unchanged, because
// that can be a directory with other purposes, such as the user's home.
func (f *dataDir) restrictAccess() error {
	for _, name := range []string{"node", "modules", "orphaned", "logs"} {
		if err := privatedir.Restrict(filepath.Join(f.dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// openDataDir opens or creates the data directory of the named node, and replaces the node's store if the store is
// damaged. If name is "", the directory may belong to any node, and nothing is repaired.
func openDataDir(dir, name string, log *slog.Logger) (*dataDir, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	f, s := &dataDir{dir: dir, log: log, vouchedAt: time.Now()}, readIdentityBackup(dir)
	if err = f.openStore(); err == nil {
		if err = f.load(name, s); err != nil {
			f.db.Close()
		}
	}
	switch {
	case !errors.As(err, new(lostStoreError)):
	case name == "" || !s.Identity.hasPeers():
		err = f.irreparableError(s, err)
	default:
		if nameErr := f.checkName(s.Identity, name); nameErr != nil {
			return nil, nameErr
		}
		err = f.replaceStore(s, err)
	}
	if err != nil {
		return nil, err
	}
	return f, nil
}

// load reads the node's identity and its count of worker starts from the store. For a new node, it creates an identity.
func (f *dataDir) load(name string, s identityBackup) error {
	b, ok, err := f.db.Get(nil, identityKey)
	switch {
	case err != nil:
		return err
	case !ok && s.Identity.Cluster != "":
		return lostStoreError{errors.New("its files are missing or empty")}
	case !ok && name == "":
		return fmt.Errorf("%s contains no node data", f.dir)
	case !ok:
		// Create a node identity. If a lost identity left module stores behind, list them as Unconfirmed to protect
		// them from cleanup.
		stores, err := f.stores()
		if err != nil {
			return err
		}
		return f.updateIdentity(func(i *identity) {
			*i = identity{Name: name, ID: uuid.NewString(), Unconfirmed: stores}
		})
	}
	if err := json.Unmarshal(b, &f.ident); err != nil {
		return lostStoreError{err}
	}
	if b, _, err = f.db.Get(nil, incarnationKey); len(b) == 8 {
		f.workerStartsAtOpen = binary.BigEndian.Uint64(b)
		f.workerStarts = f.workerStartsAtOpen
	}
	return cmp.Or(err, f.checkName(f.ident, name))
}

func (f *dataDir) checkName(owner identity, name string) error {
	if name == "" || owner.Name == name {
		return nil
	}
	return fmt.Errorf("the data directory %s belongs to node %s: use --name %[2]s, or use --data to give node %s its own "+
		"directory", f.dir, owner.Name, name)
}

// inUseError means that a running node has locked the data directory.
type inUseError struct{ dir string }

func (e *inUseError) Error() string {
	return "the data directory " + e.dir + " is in use by another node: stop that node, or specify a different " +
		"directory with --data"
}

func (f *dataDir) identity() identity {
	f.identMu.Lock()
	defer f.identMu.Unlock()
	return f.ident
}

// updateIdentity updates the identity and stores it durably.
func (f *dataDir) updateIdentity(update func(*identity)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	next := f.ident
	update(&next)
	v, err := json.Marshal(next)
	if err != nil {
		return err
	}
	if err := f.put(identityKey, v); err != nil {
		return err
	}
	f.identMu.Lock()
	f.ident = next
	f.identMu.Unlock()
	f.writeIdentityBackup()
	return nil
}

// vouch records this node's promise to join the cluster that the node founderID is bootstrapping. It returns false if
// this node made such a promise to another node less than ttl ago.
func (f *dataDir) vouch(founderID string, ttl time.Duration) (ok bool, err error) {
	err = f.updateIdentity(func(i *identity) {
		if ok = i.Vouched == "" || i.Vouched == founderID || time.Since(f.vouchedAt) > ttl; ok {
			i.Vouched, f.vouchedAt = founderID, time.Now()
		}
	})
	return ok, err
}

// nextIncarnation returns a new incarnation number, which identifies one start of a worker process. Its high 32 bits
// are the instance number, and its low 32 bits count the worker starts. Incarnations therefore increase both within an
// instance and from one instance to the next.
func (f *dataDir) nextIncarnation(instance uint64) (uint64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.workerStarts++
	f.writeIdentityBackup()
	return instance<<32 | f.workerStarts&counterMask, f.saveCounter()
}

func (f *dataDir) saveCounter() error {
	return f.put(incarnationKey, binary.BigEndian.AppendUint64(nil, f.workerStarts))
}

// counterMask extracts the worker start counter from an incarnation number. The remaining high bits hold the instance
// number.
const counterMask = 1<<32 - 1

// advanceCounter ensures that new worker processes get a higher incarnation number than the given one. This is needed
// because restoring the data directory from a backup sets the counter back.
func (f *dataDir) advanceCounter(incarnation uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.workerStarts = max(f.workerStarts, incarnation&counterMask)
}
