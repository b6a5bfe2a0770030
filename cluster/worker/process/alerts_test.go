package process

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func TestAlerts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &process{failures: newFailureLog(time.Now)}
		var printed strings.Builder
		out := &syncWriter{w: &printed}
		var blocked atomic.Bool
		defer p.sendAlerts(func(time.Duration) []task.Busy {
			if blocked.Load() {
				return []task.Busy{{}}
			}
			return nil
		}, out)()
		expect := func(when, want string) {
			t.Helper()
			time.Sleep(alertInterval)
			synctest.Wait()
			out.mu.Lock()
			defer out.mu.Unlock()
			if got := printed.String(); got != want {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
			printed.Reset()
		}
		fail := func(attempt int, final bool) {
			p.failures.add(task.FailedAttempt{Attempt: attempt, Final: final, Why: &task.Failure{}})
		}

		fail(1, false)
		expect("a first attempt", "")
		for attempt := 2; attempt < 5; attempt++ { // the log's rate limit drops the later ones
			fail(attempt, false)
			expect("a retry", "alert\n")
		}
		expect("idle", "")
		fail(1, true)
		expect("no retries", "alert\n")
		blocked.Store(true)
		expect("a blocked thread", "alert\n")
	})
}
