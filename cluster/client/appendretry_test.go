package client

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func TestFloorWaitsForOldestOpenAppend(t *testing.T) {
	var ids appendIDs
	send := func() (*appendCall, uint64) {
		id, call := ids.assign(&task.Append{Reply: task.NewFuture()}, nil)
		return call, id.Floor
	}
	first, _ := send()
	second, _ := send()
	second.Answer(nil, nil)
	third, floor := send()
	if floor != first.seq {
		t.Errorf("the floor is %d while append %d is open", floor, first.seq)
	}
	// id.Floor is the lowest sequence number that may still be retried. Make the first append too old to retry, and
	// check that the floor moves past it.
	first.began = first.began.Add(-time.Hour)
	if id, _ := ids.assign(&task.Append{}, third); id.Floor != third.seq || id.Seq != third.seq {
		t.Errorf("the retry of append %d has the ID %+v", third.seq, id)
	}
}

func TestRetriesAreLimited(t *testing.T) {
	now := time.Now()
	long := now.Add(-2 * unavailableTimeout)
	if (&appendCall{began: long}).allowRetry(task.ErrLost, long) {
		t.Error("an append is retried after a long outage")
	}
	if (&appendCall{began: now.Add(-depot.ReceiptLife * 2 / 3)}).allowRetry(task.ErrLost, now) {
		t.Error("an append is retried although its receipt may expire before the retry has run")
	}
	if (&appendCall{began: now}).allowRetry(&task.Failure{Cause: task.CauseDied}, now) {
		t.Error("an append is retried although its outcome is known")
	}
}

func TestSlowAppendKeepsALimitedNumberOfReceipts(t *testing.T) {
	var ids appendIDs
	_, slow := ids.assign(&task.Append{}, nil)
	slow.began = slow.began.Add(-10 * time.Minute)
	id, next := ids.assign(&task.Append{}, nil)
	if id.Floor != slow.seq {
		t.Errorf("the floor is %d while append %d may be retried", id.Floor, slow.seq)
	}
	next.done.Store(true)
	ids.pending = append(ids.pending, slices.Repeat([]*appendCall{next}, maxPendingIDs)...)
	if id, _ = ids.assign(&task.Append{}, nil); id.Floor != id.Seq || slow.allowRetry(task.ErrCrashed, time.Now()) {
		t.Errorf("the slow append still holds the floor, or is retried without its receipt: %+v", id)
	}
}

// An append waits in a worker's backlog for longer than all retry limits, and then its worker crashes. The same happens
// to its retries.
func TestRetryLimitCountsFromTheOutage(t *testing.T) {
	for _, async := range []bool{false, true} {
		for _, ends := range [][]error{{task.ErrCrashed}, {task.ErrCrashed, task.ErrLost}, {task.ErrLost, task.ErrMoved}} {
			withAsyncShop(t, func(t *testing.T, s *asyncShop) {
				s.failing = &outage{}
				result := appendAndWait(s, async)
				for i, cause := range ends {
					time.Sleep(3 * asyncRetryLimit)
					s.send("later", task.NoAck) // moves the floor, if the client has forgotten the first append
					s.setAddresses("", "b")
					s.endSilence(cause)
					time.Sleep(unavailableTimeout - 5*time.Second)
					if i == len(ends)-1 {
						s.failing = nil
					}
					s.setAddresses("a", "b")
				}
				if err := errors.Join(<-result, s.router.Flush()); err != nil {
					t.Errorf("async %v, %v: %v", async, ends, err)
				}
				s.expect(append([]any{"first"}, slices.Repeat([]any{"later"}, len(ends))...)...)
			})
		}
	}
}

// The outage begins when the connection fails, and not when the link stops waiting for a new one.
func TestRetryLimitIncludesReconnecting(t *testing.T) {
	withAsyncShop(t, func(t *testing.T, s *asyncShop) {
		s.failing = &outage{}
		result := appendAndWait(s, false)
		time.Sleep(time.Minute)
		partitioned(s.shop, s.worker)
		began := time.Now()
		err := <-result
		if waited := time.Since(began); !errors.Is(err, task.ErrUnanswered) || waited.Round(5*time.Second) != 30*time.Second {
			t.Errorf("after %v: %v", waited, err)
		}
	})
}

func appendAndWait(s *asyncShop, async bool) <-chan error {
	result := make(chan error, 1)
	start := s.router.AppendContext
	if async {
		start = s.router.AppendAsync
	}
	go func() {
		p, err := start(s.t.Context(), "Shop", "*global", "first", task.FullAck)
		if err == nil {
			_, err = p.Wait(s.t.Context())
		}
		result <- err
	}()
	return result
}

// endSilence fails the appends that the worker has not answered.
func (s *asyncShop) endSilence(cause error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, reply := range s.silent {
		reply.Answer(nil, cause)
	}
	s.silent = nil
}

func TestFailedRetryLeavesOutcomeUnknown(t *testing.T) {
	f := task.NewFuture()
	call := &appendCall{reply: f, began: time.Now()}
	call.allowRetry(task.ErrCrashed, time.Now())
	call.Answer(nil, fmt.Errorf("%w: the worker is unavailable", task.ErrNotStored))
	err := resultError(t, f)
	if _, known := task.AppendOutcome(err); known || !errors.Is(err, task.ErrUnanswered) ||
		!strings.HasSuffix(err.Error(), "the retry failed: the worker is unavailable") {
		t.Errorf("the append returns: %v", err)
	}
}
