//go:build unix

package supervisor

import (
	"bufio"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// answerPings is the main function of a fake worker that answers heartbeat pings. It reports "ready" after the first
// ping.
func answerPings(s Spec, in *bufio.Reader) {
	for n := 0; ; n++ {
		fmt.Println("pong")
		if n == 1 {
			fmt.Println("ready 127.0.0.1:1")
		}
		if line, _ := in.ReadString('\n'); line != "ping\n" {
			return
		}
	}
}

// logToFile sends the node's log to a file, and returns a function that reads it.
func logToFile(t *testing.T, s *Supervisor) func() string {
	f, err := os.Create(filepath.Join(t.TempDir(), "node.log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	s.cfg.Log = slog.New(slog.NewTextHandler(f, nil))
	return func() string { return readFile(t, f.Name()) }
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestFrozenWorkerIsRestarted(t *testing.T) {
	t.Parallel()
	s, dir := setupSupervisor(t)
	s.cfg.Heartbeat, s.cfg.FreezeLimit, s.cfg.LongestPause = 20*time.Millisecond, 2*time.Second, time.Hour
	nodeLog := logToFile(t, s)
	w := newWant(dir, 1, "heartbeat")
	s.Set([]Want{w})
	first := awaitStatus(t, s, 1, "it runs", inState(meta.Serving))
	if group, err := syscall.Getpgid(first.PID); err != nil || group != first.PID {
		t.Errorf("process %d is in group %d, want its own: %v", first.PID, group, err)
	}
	syscall.Kill(first.PID, syscall.SIGSTOP)
	second := awaitStatus(t, s, 1, "it has restarted", func(st Status) bool {
		return st.State == meta.Serving && st.PID != first.PID && !strings.HasPrefix(st.Reason, Unresponsive)
	})
	if alive(first.PID) || second.Restarts <= first.Restarts ||
		second.Reason != "restarted: the process did not respond for 2s and was killed" {
		t.Errorf("after %+v came %+v", first, second)
	}
	for _, line := range []string{`level=WARN msg="worker is not responding" module=m worker=0`, "level=ERROR"} {
		if !strings.Contains(nodeLog(), line) {
			t.Errorf("the node's log lacks %q:\n%s", line, nodeLog())
		}
	}
	if text := readFile(t, w.Log); strings.Contains(text, "pong") || !strings.Contains(text, "did not respond for 2s") {
		t.Errorf("the worker's log is:\n%s", text)
	}
}

// TestProbes checks how many unanswered pings it takes for watchHeartbeat to report a worker as unresponsive, and then
// to kill it. The test runs in virtual time.
func TestProbes(t *testing.T) {
	type probed struct {
		*heartbeat
		// expect waits for the given number of probes, then checks the worker's Reason and whether the worker was
		// killed.
		expect func(probes int, reason string, killed bool)
	}
	const suspected = Unresponsive + "; its node will restart it after 30s"
	for name, c := range map[string]struct {
		limit time.Duration
		run   func(p probed)
	}{
		"frozen": {0, func(p probed) {
			p.gotPong.Store(true)
			p.expect(5, "", false)
			p.expect(1, suspected, false)
			p.expect(24, suspected, false)
			p.expect(1, suspected, true)
		}},
		"an answer resets the count": {0, func(p probed) {
			for range 3 {
				p.gotPong.Store(true)
				p.expect(1, "", false)
				p.expect(29, suspected, false)
			}
		}},
		"no first pong": {0, func(p probed) { p.expect(100, "", false) }},
		"the node does not read": {0, func(p probed) {
			p.gotPong.Store(true)
			p.notReading.Store(true)
			p.expect(100, "", false)
		}},
		"no limit": {-1, func(p probed) {
			p.gotPong.Store(true)
			p.expect(100, Unresponsive, false)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &Supervisor{cfg: Config{
					Log: slog.New(slog.DiscardHandler), Heartbeat: time.Second, FreezeLimit: 30 * time.Second,
				}}
				if c.limit != 0 {
					s.cfg.FreezeLimit = c.limit
				}
				w, beat := newWorker(s, Want{}), newHeartbeat()
				w.status.State = meta.Serving
				s.workers = map[Key]*worker{{}: w}
				ended, kill := make(chan struct{}), make(chan struct{})
				defer close(ended)
				go func() {
					if w.watchHeartbeat(beat, &logFile{}, ended) {
						close(kill)
					}
				}()
				c.run(probed{beat, func(probes int, reason string, killed bool) {
					t.Helper()
					time.Sleep(time.Duration(probes) * time.Second)
					synctest.Wait()
					if got := s.Status()[Key{}].Reason; got != reason || isClosed(kill) != killed {
						t.Errorf("reason %q, killed %v; want %q, %v", got, isClosed(kill), reason, killed)
					}
				}})
			})
		})
	}
}

// TestStalledNodeKillsNobody checks that the supervisor does not kill a worker just because the node itself was paused.
// Such a pause counts as only one missed probe, even if it is longer than FreezeLimit.
func TestStalledNodeKillsNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// Simulate a pause of the node with a logger that blocks for an hour. watchHeartbeat stalls when it logs its
		// first warning.
		s := &Supervisor{cfg: Config{
			Log:       slog.New(slog.NewTextHandler(stallingWriter{}, &slog.HandlerOptions{Level: slog.LevelWarn})),
			Heartbeat: time.Second, FreezeLimit: 30 * time.Second,
		}}
		beat, ended := newHeartbeat(), make(chan struct{})
		beat.gotPong.Store(true)
		time.AfterFunc(time.Hour+20*time.Second, func() { close(ended) })
		if newWorker(s, Want{}).watchHeartbeat(beat, &logFile{}, ended) {
			t.Error("the worker was killed after fewer than 30 probes")
		}
	})
}

type stallingWriter struct{}

func (stallingWriter) Write(b []byte) (int, error) {
	time.Sleep(time.Hour)
	return len(b), nil
}

func TestAlerts(t *testing.T) {
	pongs := strings.Repeat("pong\n", 30)
	for name, c := range map[string]struct {
		output string
		want   int64
	}{
		"idle":    {pongs + "printed by the module\n", 0},
		"failing": {"alert\n" + pongs + "alert\n", 2},
	} {
		s, _ := setupSupervisor(t)
		w := newWorker(s, Want{})
		s.workers[Key{Instance: 1}] = w
		w.readOutput(strings.NewReader(c.output), &logFile{}, newHeartbeat())
		if got, other := s.Alerts(1), s.Alerts(2); got != c.want || other != 0 {
			t.Errorf("%s: got %d alerts, and %d for another instance; want %d and 0", name, got, other, c.want)
		}
	}
}
