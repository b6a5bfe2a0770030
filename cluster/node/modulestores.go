package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/privatedir"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

func (f *dataDir) modulesDir() string { return filepath.Join(f.dir, "modules") }

func (f *dataDir) storeDir(store uint64) string {
	return filepath.Join(f.modulesDir(), strconv.FormatUint(store, 10))
}

// workerDir returns the data directory of a worker or, if replica is not 0, of that replica.
//
// A replica's directory is named WORKER.REPLICA instead of WORKER, so that an old release without replication cannot
// find it. Such a release would change the data without updating the replica's Raft log.
func (f *dataDir) workerDir(store uint64, worker int, replica uint64) string {
	name := strconv.Itoa(worker)
	if replica != 0 {
		name = fmt.Sprintf("%d.%d", worker, replica)
	}
	return filepath.Join(f.storeDir(store), name)
}

// owner identifies the launch or scaling operation that created a store. It is saved in modules/STORE/owner.json.
type owner struct {
	Cluster string `json:"cluster"`
	Module  string `json:"module"`
	StoreID string `json:"store_id,omitempty"` // empty if an earlier release created the store
}

func (o owner) matches(other owner) bool {
	return o.Cluster == other.Cluster && o.Module == other.Module &&
		(o.StoreID == other.StoreID || o.StoreID == "" || other.StoreID == "")
}

// errForeignStore means that a store holds the data of another cluster, of another module, or of another launch of the
// same module.
var errForeignStore = errors.New("was written by another launch")

// claim records o as the owner of a store, in the file owner.json. It returns errForeignStore if:
//   - the file names another owner, or
//   - the file is missing or damaged, and a store that should be empty holds data.
//
// A store should be empty if isNew is set and no local worker has used it. An older store may lack the file,
// because earlier releases did not write it.
func (f *dataDir) claim(store uint64, o owner, isNew bool) error {
	dir := f.storeDir(store)
	file := filepath.Join(dir, "owner.json")
	want, _ := json.Marshal(o) // cannot fail
	b, err := os.ReadFile(file)
	exists := err == nil
	var recorded owner
	switch {
	case !exists && !errors.Is(err, os.ErrNotExist):
		return fmt.Errorf("%w: make the file readable, or delete it so that the node writes it again", err)
	case bytes.Equal(b, want):
		return nil
	case o.StoreID != "" && almostEqual(b, want):
		// This is our own file with a few damaged bytes, so rewrite it below. A file from another launch would differ
		// far more, because it would hold a different random store ID.
	case json.Unmarshal(b, &recorded) == nil && recorded.Cluster != "" && recorded.Module != "":
		if !recorded.matches(o) {
			return fmt.Errorf("%s %w (of module %s), according to its owner.json (delete that file if you know that it "+
				"is wrong)", dir, errForeignStore, recorded.Module)
		}
		return nil
	case isNew && !f.hasUsed(store):
		entries, _ := os.ReadDir(dir) // ignore the error: a new store usually has no directory
		if slices.ContainsFunc(entries, fs.DirEntry.IsDir) {
			return fmt.Errorf("%s %w", dir, errForeignStore)
		}
	}
	if err := os.MkdirAll(dir, privatedir.Mode); err != nil {
		return err
	}
	if exists {
		f.log.Warn("rewriting a damaged file from the cluster's metadata", "file", file)
	}
	return errors.Join(durable.WriteFile(file, want, 0o644), durable.SyncDir(f.modulesDir()), durable.SyncDir(f.dir))
}

// almostEqual reports whether two byte slices have the same length and differ in at most four bytes.
func almostEqual(a, b []byte) bool {
	different := 0
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			different++
		}
	}
	return len(a) == len(b) && different <= 4
}

// hasUsed reports whether a worker on this node has used the store, according to the saved cluster state.
func (f *dataDir) hasUsed(store uint64) bool {
	s, _ := f.savedState()
	if s == nil {
		return false
	}
	ranHere := func(r meta.Replica) bool { return r.Node == f.identity().Name && r.Incarnation != 0 }
	for _, m := range s.Modules {
		for _, i := range m.Instances {
			for number := range i.Workers {
				if i.Store == store && slices.ContainsFunc(i.Processes(number), ranHere) {
					return true
				}
			}
		}
	}
	return false
}

// orphan moves a store to the directory "orphaned", and returns its new path.
func (f *dataDir) orphan(store uint64) (string, error) {
	return f.setAside(f.storeDir(store), strconv.FormatUint(store, 10))
}

// setAside moves a file or directory into the directory "orphaned", and returns the new path. The new name is prefix
// followed by a timestamp.
func (f *dataDir) setAside(path, prefix string) (string, error) {
	to := filepath.Join(f.dir, "orphaned", prefix+"-"+time.Now().UTC().Format("20060102T150405.000"))
	if err := os.MkdirAll(filepath.Dir(to), privatedir.Mode); err != nil {
		return "", err
	}
	if err := durable.SyncDir(f.dir); err != nil {
		return "", err
	}
	return to, durable.Rename(path, to)
}

// stores returns the store number of each module store in the data directory.
func (f *dataDir) stores() ([]uint64, error) {
	entries, err := os.ReadDir(f.modulesDir())
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	var out []uint64
	for _, e := range entries {
		if store, parseErr := strconv.ParseUint(e.Name(), 10, 64); parseErr == nil {
			out = append(out, store)
		}
	}
	return out, err
}

// A node saves the last cluster state that it acted on, so that it can start workers even without a leader. The state
// is stored under stateKey, and the modules' source code under keys that begin with sourcePrefix.
var stateKey, sourcePrefix = storage.MetaKey("last state"), storage.MetaKey("last source ")

func sourceKey(hash string) []byte { return storage.MetaKey("last source " + hash) }

// saveState stores the cluster state s, except for the fields Log, Done and Tokens. If s is nil, saveState deletes the
// stored state.
func (f *dataDir) saveState(s *meta.State) error {
	if s == nil {
		return f.put(stateKey, nil)
	}
	short := *s
	short.Log, short.Done, short.Tokens = nil, nil, nil
	b, err := json.Marshal(short)
	if err != nil {
		return err
	}
	return f.put(stateKey, b)
}

// savedState returns the cluster state that saveState last stored, or nil if there is none.
func (f *dataDir) savedState() (s *meta.State, err error) {
	b, ok, err := f.db.Get(nil, stateKey)
	if ok && err == nil {
		err = json.Unmarshal(b, &s)
	}
	return s, err
}

// pruneSources deletes the cached module sources whose hashes are not in keep.
func (f *dataDir) pruneSources(keep map[string]bool) error {
	it, err := f.db.Iter(sourcePrefix, storage.After(sourcePrefix))
	if err != nil {
		return err
	}
	b := f.db.NewBatch()
	defer b.Close()
	for ok := it.First(); ok; ok = it.Next() {
		if !keep[string(it.Key()[len(sourcePrefix):])] {
			b.Delete(it.Key())
		}
	}
	return errors.Join(it.Close(), f.db.Apply(b))
}

// put durably sets a key of the node's store, or deletes it if the value is nil.
func (f *dataDir) put(key, value []byte) error {
	b := f.db.NewBatch()
	defer b.Close()
	if value == nil {
		b.Delete(key)
	} else {
		b.Set(key, value)
	}
	return f.db.Apply(b)
}
