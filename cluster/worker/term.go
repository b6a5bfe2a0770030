package worker

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Term is the storage that a replicated Worker uses in place of Config.Dir. It is valid for one Raft term.
//
// Each term gets a new Worker. To other processes, a failover therefore looks like a worker restart.
type Term struct {
	// Store is a handle whose writes go through the group's Raft log. Spill is the replica's local store, for temporary
	// data that is not replicated.
	Store, Spill *storage.DB
	// The Alive context is canceled when the term ends, before Store begins to return errors. The Worker sends nothing
	// after the cancellation.
	Alive context.Context
	// Group returns the status of the worker's replica group.
	Group func() *telemetry.Group
}

// Seal is the key that marks a replica group's data as copied by a scaling operation. A new leader must not serve
// sealed data, because the copy would miss any new writes.
//
// Term.Number(Seal) returns the instance that received the copy.
const Seal = "seal"

// Number returns the value stored under name in the group's replicated state, or 0 if there is none.
func (t *Term) Number(name string) (uint64, error) {
	b, _, err := t.Store.Get(nil, storage.GroupKey(name))
	n, _ := binary.Uvarint(b)
	return n, err
}

// SetNumber stores n under name in the group's replicated state.
func (t *Term) SetNumber(name string, n uint64) error {
	return setGroupKey(t.Store, name, binary.AppendUvarint(nil, n))
}

func setGroupKey(db *storage.DB, name string, val []byte) error {
	b := db.NewBatch()
	defer b.Close()
	b.Set(storage.GroupKey(name), val)
	return db.Apply(b)
}

// optionsKey is the key under which a replica group stores the module's dynamic options. A new leader reads them from
// here because the conductors may be unreachable or out of date.
const optionsKey = "options"

// loadOptions reads the replica group's copy of the module's dynamic options. It ignores a copy that is left over from
// another instance of the module, such as the one before an update.
func (w *Worker) loadOptions() ([]engine.Option, error) {
	b, found, err := w.cfg.Term.Store.Get(nil, storage.GroupKey(optionsKey))
	if !found || err != nil {
		return nil, err
	}
	v, err := value.Decode(b)
	list, ok := v.(*value.List)
	if err != nil || !ok || list.Len()%3 != 1 {
		return nil, fmt.Errorf("cannot decode the stored options of module %s: %v", w.module, err)
	}
	all := value.ElemsOf(list)
	if all[0] != int64(w.cfg.Instance) {
		return nil, nil
	}
	var options []engine.Option
	for o := range slices.Chunk(all[1:], 3) {
		target, _ := o[0].(string)
		name, _ := o[1].(string)
		options = append(options, engine.Option{Target: target, Name: name, Value: o[2]})
	}
	return options, nil
}

func (w *Worker) storeOption(m *task.Configure) error {
	w.optionsMu.Lock()
	defer w.optionsMu.Unlock()
	options, err := w.loadOptions()
	if err != nil {
		return err
	}
	same := func(o engine.Option) bool { return o.Target == m.Target && o.Name == m.Name }
	if n := len(options); n > 0 && same(options[n-1]) && value.Equal(options[n-1].Value, m.Value) {
		// Skip the write if the option is already stored. This is common, because the client sends the option to every
		// task.
		return nil
	}
	all := []any{int64(w.cfg.Instance)}
	for _, o := range slices.DeleteFunc(options, same) {
		all = append(all, o.Target, o.Name, o.Value)
	}
	all = append(all, m.Target, m.Name, m.Value)
	return setGroupKey(w.cfg.Term.Store, optionsKey, value.Encode(nil, value.NewList(all...)))
}

// fromClient passes a client's message to its task.
func (w *Worker) fromClient(m task.Message) {
	if c, ok := m.(*task.Configure); ok && w.cfg.Term != nil {
		if err := w.storeOption(c); err != nil {
			task.Refuse(m, err)
			return
		}
	}
	w.part.Send(m)
}
