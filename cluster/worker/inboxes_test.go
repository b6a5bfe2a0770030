package worker

import (
	"testing"
	"testing/synctest"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func TestInboxAppliesBackpressure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, markers, added := newInbox(task.AppendQueue, 1000), make(chan task.Message, 100), 0
		go func() {
			for range 50 {
				in.add(100, 0, func(m task.Message) { markers <- m })
				added++
			}
		}()
		expect := func(when string, want int) {
			if synctest.Wait(); added != want {
				t.Errorf("%s: %d requests were admitted, want %d", when, added, want)
			}
		}
		expect("while the thread is blocked", 10)
		(<-markers).(*task.Measure).Report(task.Stats{})
		expect("after it has handled three requests", 13)
		in.disable()
		expect("when the worker stops", 50)
	})
}

func TestPossibleGroupIsNotReceivedDirectly(t *testing.T) {
	c := caller{w: &Worker{inboxes: map[inboxID]*inbox{{}: newInbox(task.AppendQueue, 512<<10)}}}
	if c.TryReceive(nil, make([]byte, 4096)) {
		t.Error("a message that can overfill the inbox was accepted on the path that must not block")
	}
}
