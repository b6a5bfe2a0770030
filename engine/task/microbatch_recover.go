package task

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Recover returns the microbatch writes that were committed but not yet applied when the thread stopped, including
// those of topologies that an update has removed. Writes that may still commit remain staged.
//
// The caller must apply and close the returned batch before calling NewThread, so that no reader sees a partial
// microbatch.
func Recover(env *Env, thread int) (*storage.Batch, error) {
	b := env.DB.NewBatch()
	for t := range env.Program.Layout(1).TasksOf(thread) {
		topologies, err := stagingTopologies(env.DB, env.Program.ID, t)
		for i := 0; i < len(topologies) && err == nil; i++ {
			err = recoverMicrobatch(env, b, t, topologies[i])
		}
		if err != nil {
			b.Close()
			return nil, err
		}
	}
	return b, nil
}

// stagingTopologies returns the object numbers of the topologies that have staged rows on a task.
func stagingTopologies(db *storage.DB, module uint32, task int) (objects []int, err error) {
	prefix := storage.TaskPrefix(module, task, storage.SpaceStaged)
	it, err := db.Iter(prefix, storage.After(prefix))
	if err != nil {
		return nil, err
	}
	for ok := it.First(); ok; {
		object := int(binary.BigEndian.Uint16(it.Key()[len(prefix):]))
		objects = append(objects, object)
		ok = it.SeekGE(storage.After(storage.ObjectPrefix(module, task, storage.SpaceStaged, object)))
	}
	return objects, it.Close()
}

func recoverMicrobatch(env *Env, b *storage.Batch, task, object int) error {
	db, p := env.DB, env.Program
	committed, err := loadDecision(db, p.ID, object)
	if err != nil {
		return err
	}
	s := stagingArea{prefix: storage.ObjectPrefix(p.ID, task, storage.SpaceStaged, object)}
	if err := s.load(db); err != nil {
		return err
	}
	// Apply the staged rows only if their attempt has committed. Either of these proves the commit:
	//  - The stored decision names the attempt. (Only task 0's worker stores decisions.)
	//  - Some rows have already been applied (s.first > 0).
	if s.attempt == committed.attempt || s.first > 0 {
		for s.hasRows() {
			if err := s.applyNext(db, b, nil); err != nil {
				return err
			}
		}
		return nil
	}
	name, err := displacedPState(env, s, object)
	switch {
	case name == "" || err != nil:
		return err
	case env.IsLocal(p.ThreadOf(0)): // the attempt has not committed, and the version that ran it has stopped
		s.drop(b)
		return nil
	}
	return fmt.Errorf("the previous version stopped during a microbatch that writes to %s on task %d, and this version "+
		"cannot finish it, because it moves the PState to another topology: let the previous "+
		"version finish the microbatch (resume its topology if it is paused), and repeat the update", name, task)
}

// displacedPState returns the name of a PState that the staged rows of a topology can no longer be applied to later,
// or "". After an update, the PState may belong to another topology, which would not wait for these rows.
func displacedPState(env *Env, s stagingArea, topology int) (name string, err error) {
	p, writes := env.Program, storage.NewDetachedBatch()
	defer writes.Close()
	for s.hasRows() {
		if err := s.applyNext(env.DB, writes, nil); err != nil {
			return "", err
		}
	}
	for _, ps := range p.PStates {
		if ps.Mirror != nil || p.Topology(ps.Owner).Object == topology {
			continue
		}
		writes.Each(func(key, _ []byte, _ bool) {
			if object, _, ok := nodeOf(key); ok && object == ps.Object {
				name = ps.Name
			}
		})
	}
	return name, nil
}

// obsoleteKeys returns a function that recognizes the rows of the subindexed structures that the PStates of p no
// longer have. An earlier version may have staged such rows, and applying them would undo their deletion.
func (p *Program) obsoleteKeys() func(key []byte) bool {
	nodes := map[int][]int{}
	for _, ps := range p.PStates {
		if ps.Mirror == nil {
			nodes[ps.Object] = pstate.StoredNodes(ps.Shape())
		}
	}
	return func(key []byte) bool {
		object, node, ok := nodeOf(key)
		return ok && nodes[object] != nil && !slices.Contains(nodes[object], node)
	}
}

// nodeOf returns the PState and the structure that a key belongs to. ok is set for the key of a row or a size.
func nodeOf(key []byte) (object, node int, ok bool) {
	module, task, space, _ := storage.TaskOf(key)
	rest := bytes.TrimPrefix(key, storage.TaskPrefix(module, task, space))
	if space != storage.SpaceRows && space != storage.SpaceSizes || len(rest) < 3 {
		return 0, 0, false
	}
	return int(binary.BigEndian.Uint16(rest)), int(rest[2]), true
}
