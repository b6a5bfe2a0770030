package torture

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// callTimeout is how long a test client waits for an append or a read. A failed append is retried automatically for 30
// seconds, so the limit must be longer than that.
const callTimeout = 45 * time.Second

// These are the names of two special clients. The probe client tests whether a module is available. The burst client
// writes large records.
const probeClient, burstClient = "probe", "burst"

// recordName returns the string that identifies a record in the history of operations. The string is
// value.String(record). If it is too long, it is truncated, and its length and checksum are appended.
func recordName(record any) string {
	const longest = 200
	text := value.String(record)
	if len(text) <= longest {
		return text
	}
	return fmt.Sprintf("%.60s... (%d bytes, checksum %x)", text, len(text), xxhash.Sum64String(text))
}

// session is a client of one workload. It records its operations in the workload's history.
type session struct {
	*load
	client string
	router *engine.Router
}

// append appends a record and waits for the full acknowledgement. It returns o with the outcome and the times filled
// in.
func (s session) append(ctx context.Context, o op, depot string, record any) op {
	v, err := value.From(record)
	if err != nil {
		panic(err) // workloads use only plain values
	}
	o.Workload, o.Client, o.Depot, o.Record = s.name, s.client, depot, recordName(v)
	end := s.history.begin(o)
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	pending, err := s.router.Append(s.module, depot, v, task.FullAck)
	if err != nil { // the record was never sent
		return end(rejected, nil, err)
	}
	if _, err = pending.Wait(ctx); err == nil || errors.Is(err, task.ErrAcksLost) { // no workload uses return values
		return end(acknowledged, nil, nil)
	} else if ctx.Err() != nil {
		pending.GiveUp()
	}
	switch kept, known := task.AppendOutcome(err); {
	case !known:
		return end(unknown, nil, err)
	case kept:
		return end(stored, nil, err)
	}
	return end(rejected, nil, err)
}

// read reads a key, and records the operation in the history.
func (s session) read(ctx context.Context, key string) op {
	end := s.history.begin(op{Workload: s.name, Client: s.client, Key: key})
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	result, err := s.workload.read(ctx, s, key)
	if err != nil {
		return end(unknown, nil, err)
	}
	return end(acknowledged, result, nil)
}

// selectInto runs a select on a PState, and converts each result to a T. The read is not recorded in the run's history.
func selectInto[T any](ctx context.Context, s session, pstate string, navs ...rama.Nav) ([]T, error) {
	path, err := ramabridge.Path(navs)
	if err != nil {
		return nil, err
	}
	values, err := s.router.Select(ctx, s.module, pstate, path, nil)
	if err != nil {
		return nil, err
	}
	out := make([]T, len(values))
	for i, v := range values {
		if err := value.Into(v, &out[i]); err != nil {
			return nil, fmt.Errorf("select from %s: %w", pstate, err)
		}
	}
	return out, nil
}

// pinnedMap is a client.Map that never learns of new leaders. It lets the test check whether a replaced leader serves
// stale reads. An ordinary client would rarely detect this, because it switches to the new leader within milliseconds.
type pinnedMap struct{ state *meta.State }

// Place implements client.Map.
func (p pinnedMap) Place(ctx context.Context, module string, after uint64) (*client.Place, error) {
	if after != 0 {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	i := p.state.Modules[module].Now()
	place := &client.Place{Version: 1, Instance: i.Number}
	for _, w := range i.Workers {
		place.Workers = append(place.Workers, client.Worker{Address: w.Address, Incarnation: w.Incarnation})
	}
	return place, nil
}

// Modules implements client.Map. It returns nothing, because sessions never list modules.
func (pinnedMap) Modules(context.Context) ([]string, error) { return nil, nil }

// pinnedClient returns a client that always sends its requests to the leaders listed in state, even after new leaders
// have been elected. Each client needs a unique id.
func pinnedClient(state *meta.State, id int, security *tls.Config) (router *engine.Router, closeClient func()) {
	self := link.Peer{ID: fmt.Sprint("pinned client ", id), Incarnation: 1}
	host := link.New(link.Options{Self: self, Dial: client.Dial(security)})
	modules := client.New(pinnedMap{state}, host)
	return engine.NewRouter(modules), sync.OnceFunc(func() {
		modules.Close()
		host.Close()
	})
}
