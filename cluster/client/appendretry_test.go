package client

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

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
	if (&appendCall{began: time.Now().Add(-2 * unavailableTimeout)}).allowRetry(task.ErrLost) {
		t.Error("an old append is retried")
	}
	if (&appendCall{began: time.Now()}).allowRetry(&task.Failure{Cause: task.CauseDied}) {
		t.Error("an append is retried although its outcome is known")
	}
}

func TestFailedRetryLeavesOutcomeUnknown(t *testing.T) {
	f := task.NewFuture()
	call := &appendCall{reply: f, began: time.Now()}
	call.allowRetry(task.ErrCrashed)
	call.Answer(nil, fmt.Errorf("%w: the worker is unavailable", task.ErrNotStored))
	err := resultError(t, f)
	if _, known := task.AppendOutcome(err); known || !errors.Is(err, task.ErrUnanswered) ||
		!strings.HasSuffix(err.Error(), "the retry failed: the worker is unavailable") {
		t.Errorf("the append returns: %v", err)
	}
}
