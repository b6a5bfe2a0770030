package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// mirrorsKey is the key under which a worker stores its mirrorRecord.
const mirrorsKey = "mirrors"

// mirrorRecord caches the information about mirrored modules that this module needs at startup.
//
// A worker stores the record when it first starts. During a later restart or failover, the mirrored modules may be
// down, or may be waiting for this module.
type mirrorRecord struct {
	Instance uint64            `json:"instance"`
	Catalogs map[string][]byte `json:"catalogs"`
	// Offsets holds the offset range of each mirrored depot partition. The key "Shop 0 3" means module Shop, depot 0,
	// partition 3.
	Offsets map[string]task.Offsets `json:"offsets"`
}

// otherModules gives a worker access to other modules. It implements engine.Elsewhere.
type otherModules struct {
	w *Worker
	// launching is set while this module launches. replaying is set if the launch uses a saved mirrorRecord instead of
	// querying the mirrored modules.
	launching atomic.Bool
	replaying bool

	mu       sync.Mutex
	record   mirrorRecord
	programs map[string]*task.Program
}

// Modules implements engine.Elsewhere.
func (o *otherModules) Modules(ctx context.Context) ([]string, error) { return o.w.others.Modules(ctx) }

// Module implements engine.Elsewhere.
func (o *otherModules) Module(ctx context.Context, name string) (*task.Program, task.Sender, error) {
	if name == o.w.module {
		return nil, nil, engine.ErrModuleNotFound
	}
	if !o.launching.Load() {
		p, to, err := o.w.others.Module(ctx, name)
		if err == nil {
			to = outboxSender{&o.w.outbox, name, p, to}
		}
		return p, to, err
	}
	o.mu.Lock()
	p := o.programs[name]
	o.mu.Unlock()
	if p == nil {
		var err error
		if p, _, err = o.w.others.Module(ctx, name); err != nil {
			return nil, nil, err
		}
		o.mu.Lock()
		o.programs[name], o.record.Catalogs[name] = p, task.EncodeCatalog(nil, p)
		o.mu.Unlock()
	}
	return p, offsetsSender{o, name, outboxSender{&o.w.outbox, name, p, o.w.others.Assume(name, p)}}, nil
}

// launch launches the worker's module.
func (o *otherModules) launch(ctx context.Context, m *engine.Module, l engine.Launch) error {
	if len(m.Mirrors) == 0 {
		return o.w.engine.Launch(ctx, m, l)
	}
	if err := o.load(); err != nil {
		return fmt.Errorf("cannot read what module %s has stored about the modules that it mirrors: %w", m.Name, err)
	}
	o.launching.Store(true)
	err := o.w.engine.Launch(ctx, m, l)
	if o.launching.Store(false); err != nil || o.replaying {
		return err
	}
	o.mu.Lock()
	b, _ := json.Marshal(o.record) // cannot fail
	o.mu.Unlock()
	return setGroupKey(o.w.engine.Store(), mirrorsKey, b)
}

func (o *otherModules) load() error {
	b, found, err := o.w.engine.Store().Get(nil, storage.GroupKey(mirrorsKey))
	if found && err == nil {
		err = json.Unmarshal(b, &o.record)
	}
	if o.replaying = o.record.Instance == o.w.cfg.Instance; !o.replaying {
		o.record = mirrorRecord{o.w.cfg.Instance, map[string][]byte{}, map[string]task.Offsets{}}
		maps.Copy(o.record.Catalogs, o.w.cfg.Pending)
	}
	o.programs = map[string]*task.Program{}
	for name, catalog := range o.record.Catalogs {
		if err == nil {
			o.programs[name], err = task.DecodeCatalog(catalog)
		}
	}
	return err
}

// offsetsSender forwards messages to a mirrored module, and caches the replies to requests for depot offsets.
type offsetsSender struct {
	o      *otherModules
	module string
	to     task.Sender
}

// Send implements task.Sender.
func (s offsetsSender) Send(m task.Message) {
	if info, ok := m.(*task.Info); ok {
		key := fmt.Sprint(s.module, " ", info.Depot, " ", info.Task)
		s.o.mu.Lock()
		offsets, known := s.o.record.Offsets[key]
		s.o.mu.Unlock()
		if s.o.w.cfg.Pending[s.module] != nil {
			// The offsets matter only to a source without stored progress. If that source starts at the end, the restored
			// depot rewinds it to the real end.
			offsets, known = task.Offsets{End: 1 << 62}, true
		}
		if known {
			info.Reply.Answer(offsets, nil)
			return
		}
		info.Reply = offsetsReply{s.o, key, info.Reply}
	}
	s.to.Send(m)
}

type offsetsReply struct {
	o   *otherModules
	key string
	to  task.Reply
}

// Answer implements task.Reply.
func (r offsetsReply) Answer(v any, err error) {
	if offsets, ok := v.(task.Offsets); ok {
		r.o.mu.Lock()
		r.o.record.Offsets[r.key] = offsets
		r.o.mu.Unlock()
	}
	r.to.Answer(v, err)
}
