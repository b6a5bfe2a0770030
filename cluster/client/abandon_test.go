package client

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// An outage makes worker 0 of the shop unavailable. The shop's global objects are on that worker.
type outage struct {
	begin func(s *shop, worker *link.Host) (end func())
	// answer is what the worker replies to a request that reaches it. If it is nil, the worker stays silent.
	answer error
	// mayStore is set if the client cannot know the outcome of an append.
	mayStore bool
}

func (o outage) reply(s *shop) {
	for _, reply := range s.takeRequests() {
		if o.answer != nil {
			reply.Answer(nil, o.answer)
		}
	}
}

func withoutWorkers(second string) func(*shop, *link.Host) func() {
	return func(s *shop, _ *link.Host) func() {
		table := s.awaitTable()
		s.setAddresses("", second)
		table.m.invalidate(table)
		return func() { s.start(0, "c"); s.start(1, "d"); s.setAddresses("c", "d") }
	}
}

// unnoticedByClient removes the worker from the addresses, which the client reads only after a failure.
func unnoticedByClient(s *shop, _ *link.Host) func() {
	s.setAddresses("", "b")
	return func() { s.start(0, "c"); s.setAddresses("c", "b") }
}

func partitioned(s *shop, worker *link.Host) func() {
	s.net.Listen("a", nil)
	s.net.Break("a")
	return func() { s.net.Listen("a", worker) }
}

var outages = map[string]outage{
	"down":        {begin: withoutWorkers("")},
	"electing":    {begin: withoutWorkers("b")},
	"partitioned": {begin: partitioned},
	"updating":    {begin: unnoticedByClient, answer: task.ErrMoved},
	"crashing":    {begin: unnoticedByClient, answer: task.ErrCrashed, mayStore: true},
	"paused": {mayStore: true, begin: func(s *shop, worker *link.Host) func() {
		return func() { worker.Close(); s.start(0, "c"); s.setAddresses("c", "b") }
	}},
}

func errorOf[T any](_ T, err error) error { return err }

func clientCalls(ctx context.Context, r *engine.Router) map[string]func() error {
	stay, _ := path.Compile(nil)
	return map[string]func() error{
		"Append": func() error {
			p, err := r.AppendContext(ctx, "Shop", "*global", "tea", task.FullAck)
			if err != nil {
				return err
			}
			return errorOf(p.Wait(ctx))
		},
		"Import": func() (err error) {
			records := 0
			next := func() (transfer.Record, bool) { records++; return transfer.Record{Value: "tea"}, records <= 3 }
			transfer.Depot{Client: r, Module: "Shop", Name: "*global"}.Send(ctx, next, func(o *transfer.Outcome) { err = o.Err })
			return cmp.Or(err, ctx.Err())
		},
		"PartitionInfo":     func() error { return errorOf(r.PartitionInfo(ctx, "Shop", "*global", 0)) },
		"Read":              func() error { return errorOf(r.Read(ctx, "Shop", "*global", 0, 0, 1)) },
		"Select":            func() error { return errorOf(r.Select(ctx, "Shop", "$$total", stay, nil)) },
		"Watch":             func() error { return errorOf(r.Watch(ctx, "Shop", "$$total", stay, nil, task.NewFuture())) },
		"Invoke":            func() error { return errorOf(r.Invoke(ctx, "Shop", "q", nil)) },
		"Migrations":        func() error { return errorOf(r.Migrations(ctx, "Shop")) },
		"Failing":           func() error { return errorOf(r.Failing(ctx, "Shop", "s")) },
		"Skip":              func() error { return r.Skip(ctx, "Shop", "s", "*orders", "", 0, 0) },
		"Progress":          func() error { return errorOf(r.Progress(ctx, "Shop", "mb")) },
		"WaitForMicrobatch": func() error { return r.WaitForMicrobatch(ctx, "Shop", "mb", 1) },
		"PauseMicrobatch":   func() error { return r.PauseMicrobatch(ctx, "Shop", "mb", true) },
		"Configure":         func() error { return r.Configure(ctx, "Shop", 1, nil) },
	}
}

// TestCallsEndWithTheirContexts makes each call during each outage, in virtual time.
func TestCallsEndWithTheirContexts(t *testing.T) {
	const deadline = 1500 * time.Millisecond
	for state, o := range outages {
		for method := range clientCalls(t.Context(), nil) {
			t.Run(state+"/"+method, func(t *testing.T) {
				withShop(t, func(t *testing.T, s *shop) {
					worker := s.start(0, "a")
					s.start(1, "b")
					s.setAddresses("a", "b")
					s.awaitTable()
					end := o.begin(s, worker)
					synctest.Wait()

					ctx, cancel := context.WithTimeout(t.Context(), deadline)
					defer cancel()
					began, result := time.Now(), make(chan error)
					go func() { result <- clientCalls(ctx, engine.NewRouter(s.c))[method]() }()
					synctest.Wait()
					o.reply(s)
					time.Sleep(deadline - time.Nanosecond)
					synctest.Wait()
					s.takeRequests()
					err := <-result
					want := context.DeadlineExceeded
					if state == "crashing" && slices.Contains([]string{"Skip", "PauseMicrobatch", "SetOption"}, method) {
						want = task.ErrUnanswered // these changes are not retried
					}
					if took := time.Since(began); !errors.Is(err, want) || took > deadline {
						t.Errorf("after %v: %v", took, err)
					}
					if stored, known := task.AppendOutcome(err); method == "Append" && (stored || known == o.mayStore) {
						t.Errorf("stored %v, known %v: %v", stored, known, err)
					}

					synctest.Wait()
					end()
					time.Sleep(2 * unavailableTimeout)
					if late := s.takeRequests(); len(late) > 0 {
						t.Errorf("%d requests were sent after the call had returned", len(late))
					}
					s.awaitTable().Send(requestTo(0)) // the outage is really over
					s.awaitMessage()
				})
			})
		}
	}
}

// TestNodeCallsEndWithTheirContexts makes the calls that a node answers, instead of a worker. The fake node
// never finishes an operation, like one that is busy with an update.
func TestNodeCallsEndWithTheirContexts(t *testing.T) {
	t.Parallel()
	for state, begin := range map[string]func(*fakeNode){
		"down":     (*fakeNode).Stop,
		"paused":   func(n *fakeNode) { n.stalled.Store(true) },
		"electing": func(n *fakeNode) { n.retryLater.Store(true) },
		"updating": func(*fakeNode) {},
	} {
		c := &fakeCluster{t: t}
		node := c.start("n1")
		o := c.openClient(node, time.Hour)
		begin(node)
		for method, call := range map[string]func(context.Context) error{
			"Modules":  func(ctx context.Context) error { return errorOf(o.Modules(ctx)) },
			"Destroy":  func(ctx context.Context) error { return o.Destroy(ctx, "Shop") },
			"Replicas": func(ctx context.Context) error { return errorOf(o.Node().StateNow(ctx, api.StateQuery{})) },
		} {
			cause := errors.New("the caller's deadline")
			ctx, cancel := context.WithTimeoutCause(t.Context(), 30*time.Millisecond, cause)
			err := call(ctx)
			cancel()
			answeredEarlier := map[string]bool{
				"down":     errors.Is(err, api.ErrUnreachable),
				"electing": method == "Replicas" && api.Later(err),
				"updating": method != "Destroy" && err == nil,
			}
			saysUnknown := err != nil && strings.Contains(err.Error(), "may or may not have taken effect")
			if !errors.Is(err, cause) && !answeredEarlier[state] || saysUnknown != (method == "Destroy") {
				t.Errorf("%s/%s: %v", state, method, err)
			}
		}
	}
}

// BenchmarkCancel reports the longest time that any call takes to return after it is canceled during an outage.
func BenchmarkCancel(b *testing.B) {
	var slowest time.Duration
	for b.Loop() {
		for _, o := range outages {
			s := newShop(b)
			worker := s.start(0, "a")
			s.start(1, "b")
			s.setAddresses("a", "b")
			s.awaitTable()
			o.begin(s, worker)
			for method := range clientCalls(b.Context(), nil) {
				ctx, cancel := context.WithCancel(b.Context())
				result := make(chan error)
				go func() { result <- clientCalls(ctx, engine.NewRouter(s.c))[method]() }()
				time.Sleep(20 * time.Millisecond)
				o.reply(s)
				canceled := time.Now()
				cancel()
				<-result
				slowest = max(slowest, time.Since(canceled))
			}
		}
	}
	b.ReportMetric(slowest.Seconds()*1000, "max-ms")
}

// takeRequests returns the Replies of the requests that have reached a worker.
func (s *shop) takeRequests() (replies []task.Reply) {
	for len(s.received) > 0 {
		if r := <-s.received; r != nil {
			replies = append(replies, r)
		}
	}
	return replies
}

// TestHeldAppends checks which appends are sent after a partition, and their order.
func TestHeldAppends(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		worker := s.start(0, "a")
		s.setAddresses("a", "")
		s.awaitTable()
		heal := partitioned(s, worker)
		synctest.Wait()
		ended, cancel := context.WithCancel(t.Context())
		start := func(ctx context.Context, level task.AckLevel) engine.Pending {
			p, err := engine.NewRouter(s.c).AppendContext(ctx, "Shop", "*global", "tea", level)
			if err != nil {
				t.Fatal(err)
			}
			return p
		}
		first, dropped := start(t.Context(), task.FullAck), start(ended, task.FullAck)
		acknowledged, last := start(ended, task.NoAck), start(t.Context(), task.FullAck)
		cancel()
		if _, err := first.Wait(ended); err != context.Canceled { // a later Wait can still succeed
			t.Error(err)
		}
		heal()
		for i, p := range []engine.Pending{first, acknowledged, last} {
			s.awaitMessage().Answer(int64(i), nil)
			if got, err := p.Wait(t.Context()); got != int64(i) {
				t.Errorf("append %d: %v, %v", i, got, err)
			}
		}
		if _, err := dropped.Wait(t.Context()); !errors.Is(err, task.ErrNotStored) || !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

// The client waits in the background for a worker that has not responded. That must end if the attempt to connect
// fails, or synctest reports the goroutine.
func TestFailedConnectLeavesNoGoroutine(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		for worker, address := range []string{"garbled", "silent"} {
			h := link.New(link.Options{
				Self: link.Peer{ID: WorkerID(1, worker), Incarnation: 1},
				Accept: func(l *link.Link, _ []byte) (link.Handler, error) {
					if address == "silent" {
						return nopHandler{}, nil
					}
					return nopHandler{}, l.Send([]byte("no catalog"))
				},
			})
			t.Cleanup(h.Close)
			s.net.Listen(address, h)
		}
		s.setAddresses("garbled", "silent")
		ctx, cancel := context.WithTimeout(t.Context(), 3*stragglerTimeout)
		defer cancel()
		if _, _, err := s.c.Module(ctx, "Shop"); err == nil {
			t.Error("the client has connected")
		}
	})
}
