package worker

import (
	"fmt"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// appliedOptions are the newest dynamic options that a worker has passed to its tasks.
type appliedOptions struct {
	mu      sync.Mutex
	version uint64
	all     []engine.Option
}

// SetOptions passes the options that the conductors have stored to all of the worker's tasks. version is that of the
// cluster state. It does nothing if the worker already has later options.
func (w *Worker) SetOptions(version uint64, all []engine.Option) error {
	applied := &w.options
	applied.mu.Lock()
	defer applied.mu.Unlock()
	if version <= applied.version {
		return nil
	}
	same := func(a, b engine.Option) bool {
		return a.Target == b.Target && a.Name == b.Name && value.Equal(a.Value, b.Value)
	}
	if !slices.EqualFunc(all, applied.all, same) {
		if err := w.storeOptions(all); err != nil {
			return err
		}
		layout := w.part.Program.Layout(w.cfg.Workers)
		for t := range w.part.Program.Tasks {
			if layout.WorkerOfTask(t) == w.cfg.Worker {
				w.part.Deliver(&task.Configure{Task: t, Options: all})
			}
		}
	}
	applied.version, applied.all = version, all
	return nil
}

// fromClient passes a client's message to its task.
func (w *Worker) fromClient(m task.Message) {
	if c, ok := m.(*task.Configure); ok {
		if err := w.SetOptions(c.Version, c.Options); err != nil {
			task.Refuse(m, err)
			return
		}
		// These options may be outdated. The message follows the worker's own, so its answer still confirms them.
		c.Options = nil
	}
	w.part.Send(m)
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

// storeOptions replaces the replica group's copy of the options. An unreplicated worker keeps no copy.
func (w *Worker) storeOptions(options []engine.Option) error {
	if w.cfg.Term == nil {
		return nil
	}
	all := []any{int64(w.cfg.Instance)}
	for _, o := range options {
		all = append(all, o.Target, o.Name, o.Value)
	}
	return setGroupKey(w.cfg.Term.Store, optionsKey, value.Encode(nil, value.NewList(all...)))
}
