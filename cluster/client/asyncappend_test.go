package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// asyncShop is a shop whose workers store and deduplicate appends, except during an outage.
type asyncShop struct {
	*shop
	router *engine.Router
	worker *link.Host

	mu      sync.Mutex
	failing *outage
	silent  []task.Reply // of the appends that were not answered
	stored  []any
	ids     map[uint64]bool
	floor   uint64
}

func withAsyncShop(t *testing.T, test func(t *testing.T, s *asyncShop)) {
	withShop(t, func(t *testing.T, base *shop) {
		s := &asyncShop{shop: base, router: engine.NewRouter(base.c), ids: map[uint64]bool{}}
		s.onAppend = s.store
		s.worker = s.start(0, "a")
		s.start(1, "b")
		s.setAddresses("a", "b")
		s.awaitTable()
		test(t, s)
	})
}

func (s *asyncShop) store(a *task.Append) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.failing != nil && s.failing.answer != nil:
		a.Reply.Answer(nil, s.failing.answer)
	case s.failing != nil:
		s.silent = append(s.silent, a.Reply)
	case s.ids[a.ID.Seq]:
		a.Reply.Answer(nil, nil)
	case a.ID.Seq < s.floor:
		a.Reply.Answer(nil, depot.ErrExpired)
	default:
		s.ids[a.ID.Seq], s.floor, s.stored = true, max(s.floor, a.ID.Floor), append(s.stored, a.Value)
		a.Reply.Answer(nil, nil)
	}
}

// begin starts an outage. The function that it returns ends the outage, and waits for the client to notice.
func (s *asyncShop) begin(state string) (end func()) {
	set := func(o *outage) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.failing = o
	}
	o := outages[state]
	set(&o)
	heal := o.begin(s.shop, s.worker)
	synctest.Wait()
	return func() {
		synctest.Wait()
		set(nil)
		heal()
		time.Sleep(unavailableTimeout / 2)
		synctest.Wait()
	}
}

// send appends a record on behalf of a request, whose context then ends.
func (s *asyncShop) send(record any, level task.AckLevel) engine.Pending {
	request, done := context.WithTimeout(s.t.Context(), 100*time.Millisecond)
	defer done()
	p, err := s.router.AppendAsync(request, "Shop", "*global", record, level)
	if err != nil {
		s.t.Fatal(err)
	}
	synctest.Wait()
	return p
}

func (s *asyncShop) expect(want ...any) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(s.stored, want) {
		s.t.Errorf("stored %.20v, want %.20v", s.stored, want)
	}
}

func TestAsyncAppendsOutlastOutages(t *testing.T) {
	for state := range outages {
		for _, length := range []time.Duration{time.Second, 3 * unavailableTimeout} {
			t.Run(fmt.Sprint(state, "/", length), func(t *testing.T) {
				withAsyncShop(t, func(t *testing.T, s *asyncShop) {
					end := s.begin(state)
					impatient := s.send("a", task.FullAck)
					s.send("b", task.NoAck)
					s.send("c", task.AppendAck)
					brief, cancel := context.WithTimeout(t.Context(), time.Millisecond)
					defer cancel()
					if _, err := impatient.Wait(brief); err != context.DeadlineExceeded {
						t.Error(err)
					}
					time.Sleep(length)
					s.send("d", task.NoAck)
					end()
					s.send("e", task.NoAck)
					if err := errors.Join(errorOf(impatient.Wait(t.Context())), s.router.Flush()); err != nil {
						t.Error(err)
					}
					s.expect("a", "b", "c", "d", "e")
				})
			})
		}
	}
}

// TestReportedAppendsAreNotSent has Wait report a failure in each of the ways in which it can.
func TestReportedAppendsAreNotSent(t *testing.T) {
	for _, state := range []string{"down", "electing", "partitioned", "updating"} {
		t.Run(state, func(t *testing.T) {
			withAsyncShop(t, func(t *testing.T, s *asyncShop) {
				end := s.begin(state)
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				blocking, err := s.router.AppendAsync(ctx, "Shop", "*global", "blocking", task.FullAck)
				if err != nil {
					t.Fatal(err)
				}
				if _, err = blocking.Wait(ctx); !errors.Is(err, task.ErrNotStored) || !errors.Is(err, ctx.Err()) {
					t.Error(err)
				}
				early, late := s.send("early", task.FullAck), s.send("late", task.FullAck)
				s.send("kept", task.FullAck)
				_, earlyErr := early.Wait(t.Context())
				time.Sleep(queueCheckInterval)
				synctest.Wait()
				began := time.Now()
				_, lateErr := late.Wait(t.Context())
				if !errors.Is(earlyErr, task.ErrNotStored) || !errors.Is(lateErr, task.ErrNotStored) || time.Since(began) > 0 {
					t.Errorf("%v; after %v: %v", earlyErr, time.Since(began), lateErr)
				}
				end()
				s.expect("kept")
			})
		})
	}
}

// TestFullBacklog fills the queue while a worker is down, and while one is connected but does not answer.
func TestFullBacklog(t *testing.T) {
	suite.OnlyMedium(t)
	for _, state := range []string{"down", "paused"} {
		withAsyncShop(t, func(t *testing.T, s *asyncShop) {
			const records = 32
			large := strings.Repeat("x", engine.MaxBacklog/records-engine.AppendOverhead)
			end := s.begin(state)
			var want []any
			for range records {
				s.send(large, task.NoAck)
				want = append(want, large)
			}
			_, err := s.send("told", task.NoAck).Wait(t.Context())
			if !errors.Is(err, task.ErrNotStored) || !errors.Is(err, context.DeadlineExceeded) {
				t.Error(err)
			}
			s.send("untold", task.NoAck)
			returned := make(chan error, 1)
			go func() { returned <- errorOf(s.router.AppendAsync(t.Context(), "Shop", "*global", "last", task.NoAck)) }()
			time.Sleep(2 * unavailableTimeout)
			if len(returned) > 0 {
				t.Error("the call did not block")
			}
			end()
			if err := <-returned; err != nil {
				t.Error(err)
			}
			err = s.router.Flush()
			if !errors.Is(err, engine.ErrUndelivered) || !strings.Contains(err.Error(), " 1 asynchronous append;") {
				t.Error(err)
			}
			s.expect(append(want, "last")...)
		})
	}
}

func TestFlush(t *testing.T) {
	for name, test := range map[string]struct {
		state   string
		recover func(s *asyncShop, end func())
		want    error
	}{
		"short outage": {"down", func(_ *asyncShop, end func()) { time.Sleep(unavailableTimeout / 2); end() }, nil},
		"long outage":  {"down", func(*asyncShop, func()) {}, engine.ErrUndelivered},
		"slow worker": {"paused", func(s *asyncShop, _ func()) {
			for _, reply := range s.silent {
				time.Sleep(unavailableTimeout - time.Second)
				reply.Answer(nil, nil)
			}
		}, nil},
	} {
		withAsyncShop(t, func(t *testing.T, s *asyncShop) {
			end := s.begin(test.state)
			for range 3 {
				s.send("tea", task.NoAck)
			}
			flushed := make(chan error, 1)
			go func() { flushed <- s.router.Flush() }()
			synctest.Wait()
			if _, err := s.send("late", task.NoAck).Wait(t.Context()); !errors.Is(err, task.ErrClosed) {
				t.Errorf("%s: %v", name, err)
			}
			test.recover(s, end)
			if err := <-flushed; !errors.Is(err, test.want) {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}
