//go:build unix

package supervisor

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const asWorker, asNode = "SUPERVISOR_TEST_WORKER", "SUPERVISOR_TEST_NODE"

func TestMain(m *testing.M) {
	switch {
	case os.Getenv(asWorker) != "":
		fakeWorkerMain()
	case os.Getenv(asNode) != "":
		fakeNodeMain(os.Getenv(asNode))
	default:
		suite.MainWithoutLeaks(m)
	}
}

// fakeWorkerMain is the main function of a fake worker. It reads a Spec from standard input. Each word in Spec.Args
// names a step to perform.
func fakeWorkerMain() {
	in := bufio.NewReader(os.Stdin)
	line, _ := in.ReadBytes('\n')
	var s Spec
	var args string
	if json.Unmarshal(line, &s) != nil || json.Unmarshal(s.Args, &args) != nil {
		fmt.Println("failed its Spec is wrong")
		return
	}
	for _, word := range strings.Fields(args) {
		switch word {
		case "prepared":
			if s.Successor {
				fmt.Println("prepared")
				if line, _ := in.ReadString('\n'); line != "run\n" {
					os.Exit(0)
				}
			}
		case "source":
			if len(s.Source) == 0 {
				fmt.Println("failed it has no source")
				os.Exit(1)
			}
		case "fail":
			fmt.Println("failed main.go:3: undefined: x")
			os.Exit(1)
		case "breaks":
			fmt.Println("ready 127.0.0.1:1")
			fmt.Println("failed no space left on device")
			return
		case "panic":
			panic("out of luck")
		case "long":
			fmt.Println("failed", strings.Repeat("x", 3*maxStatusLine), "ready x")
		case "chatter":
			for n := range 300 {
				fmt.Println(strings.Repeat("x", 100), n)
			}
		case "heartbeat":
			answerPings(s, in)
			return
		case "warnings":
			for n := range 3 * warningsPerMinute {
				fmt.Printf("warn record %d \x1b[2J\n", n)
			}
			fmt.Println("outbox saved 2 NoAck appends")
		case "deaf":
			fmt.Println("ready 127.0.0.1:1")
			select {}
		}
	}
	fmt.Println("ready 127.0.0.1:" + fmt.Sprint(s.Incarnation))
	line, _ = in.ReadBytes('\n')
	fmt.Fprintf(os.Stderr, "told to %s", line)
}

// fakeNodeMain is the main function of a process that runs a supervisor until the test kills it.
func fakeNodeMain(dir string) {
	s, _ := newSupervisor(dir)
	s.Set([]Want{newWant(dir, 1, "")})
	for {
		for _, st := range s.Status() {
			if st.State == meta.Serving {
				fmt.Println(st.PID)
				select {}
			}
		}
		<-s.Changed()
	}
}

func newSupervisor(dir string) (*Supervisor, *atomic.Uint64) {
	var last atomic.Uint64
	return New(Config{
		Command: []string{os.Args[0]}, Env: []string{asWorker + "=1"}, Log: slog.New(slog.DiscardHandler),
		Incarnation: func(uint64) (uint64, error) { return last.Add(1), nil },
		FirstPause:  10 * time.Millisecond, LongestPause: time.Second, Patience: 300 * time.Millisecond, LogLen: 20_000,
	}), &last
}

func newWant(dir string, instance uint64, args string) Want {
	b, _ := json.Marshal(args)
	return Want{
		Spec: Spec{Module: "m", Instance: instance, Args: b, Dir: filepath.Join(dir, "data")},
		Log:  filepath.Join(dir, fmt.Sprint(instance, ".log")),
	}
}

func setupSupervisor(t *testing.T) (*Supervisor, string) {
	s, _ := newSupervisor(t.TempDir())
	t.Cleanup(s.Close)
	return s, t.TempDir()
}

// awaitStatus waits for a worker's status to satisfy ok, and returns that status.
func awaitStatus(t *testing.T, s *Supervisor, instance uint64, what string, ok func(Status) bool) Status {
	t.Helper()
	end := time.After(20 * time.Second)
	for {
		st, exists := s.Status()[Key{Instance: instance}]
		if !exists {
			st.State = "gone"
		}
		if ok(st) {
			return st
		}
		select {
		case <-s.Changed():
		case <-end:
			t.Fatalf("not in 20 seconds: %s; it is %+v", what, st)
		}
	}
}

func inState(state meta.WorkerState) func(Status) bool {
	return func(st Status) bool { return st.State == state }
}

func alive(pid int) bool { return syscall.Kill(pid, 0) == nil }

func TestKilledWorkerStartsAgain(t *testing.T) {
	t.Parallel()
	s, dir := setupSupervisor(t)
	s.Set([]Want{newWant(dir, 1, "")})
	first := awaitStatus(t, s, 1, "it runs", inState(meta.Serving))
	if first.Address != "127.0.0.1:1" || !alive(first.PID) {
		t.Errorf("it is %+v", first)
	}
	syscall.Kill(first.PID, syscall.SIGKILL)
	second := awaitStatus(t, s, 1, "it runs again", func(st Status) bool {
		return st.State == meta.Serving && st.PID != first.PID
	})
	if second.Incarnation <= first.Incarnation || second.Address == first.Address ||
		second.Reason != "restarted after an unexpected exit: signal: killed" {
		t.Errorf("after %+v came %+v", first, second)
	}
	if first.Restarts != 0 || second.Restarts != 1 {
		t.Errorf("restarts: %d before the crash and %d after it, want 0 and 1", first.Restarts, second.Restarts)
	}
	awaitStatus(t, s, 1, "it has run for long", func(st Status) bool {
		return st.State == meta.Serving && st.Reason == ""
	})
	s.Set(nil)
	awaitStatus(t, s, 1, "it is gone", inState("gone"))
	if alive(second.PID) {
		t.Error("it still runs")
	}
}

func TestReasons(t *testing.T) {
	t.Parallel()
	s, dir := setupSupervisor(t)
	for n, f := range []struct{ args, reason string }{
		{"fail", "main.go:3: undefined: x"},
		{"breaks", "no space left on device"},
		{"panic", "exit status 2; last output: panic: out of luck; full log: " + dir},
	} {
		i := uint64(n + 1)
		s.Set([]Want{newWant(dir, i, f.args)})
		if st := awaitStatus(t, s, i, "it is down", inState(meta.Down)); !strings.Contains(st.Reason, f.reason) {
			t.Errorf("%s: the reason is %q", f.args, st.Reason)
		}
		awaitStatus(t, s, i, "it was tried again, and again", func(st Status) bool {
			return st.Incarnation > uint64(3*n+3)
		})
	}
	text, err := ReadLog(filepath.Join(dir, "3.log"), 1<<20)
	if err != nil || !strings.Contains(text, "out of luck") {
		t.Errorf("its log is %q, %v", text, err)
	}

	s, _ = newSupervisor(dir)
	defer s.Close()
	s.cfg.Command = []string{filepath.Join(dir, "nothing")}
	s.Set([]Want{newWant(dir, 9, "")})
	st := awaitStatus(t, s, 9, "it is down", inState(meta.Down))
	if !strings.Contains(st.Reason, "cannot start the process") {
		t.Errorf("the reason is %q", st.Reason)
	}
}

func TestLeave(t *testing.T) {
	s, dir := setupSupervisor(t)
	wants := []Want{newWant(dir, 1, ""), newWant(dir, 2, "deaf")}
	s.Set(wants)
	for i := range uint64(2) {
		awaitStatus(t, s, i+1, "it runs", inState(meta.Serving))
	}
	for i := range wants {
		wants[i].Leave = true
	}
	s.Set(wants)
	for i := range uint64(2) { // worker 2 ignores the request to leave, so it is killed
		awaitStatus(t, s, i+1, "it has ended", inState(meta.Ended))
	}
	if text, err := ReadLog(filepath.Join(dir, "1.log"), 1<<20); err != nil || !strings.Contains(text, "told to leave") {
		t.Errorf("its log is %q, %v", text, err)
	}
}

// TestNeededAgain checks that the supervisor remembers a stopped worker's source code. A later Set can restart the
// worker without passing the source again.
func TestNeededAgain(t *testing.T) {
	s, dir := setupSupervisor(t)
	w := newWant(dir, 1, "source")
	w.Spec.Source = []byte("package m")
	s.Set([]Want{w})
	awaitStatus(t, s, 1, "it runs", inState(meta.Serving))
	w.Spec.Source = nil
	w.Leave = true
	s.Set([]Want{w})
	awaitStatus(t, s, 1, "it has ended", inState(meta.Ended))
	w.Leave = false
	for range 2 {
		s.Set([]Want{w})
		awaitStatus(t, s, 1, "it runs again", inState(meta.Serving))
	}
}

func TestEnd(t *testing.T) {
	s, dir := setupSupervisor(t)
	s.cfg.Patience = time.Hour
	w := newWant(dir, 1, "deaf")
	s.Set([]Want{w})
	awaitStatus(t, s, 1, "it runs", inState(meta.Serving))
	w.Leave = true
	s.Set([]Want{w})
	w.End = true
	s.Set([]Want{w})
	awaitStatus(t, s, 1, "it has ended", inState(meta.Ended))
}

func TestSuccessor(t *testing.T) {
	s, dir := setupSupervisor(t)
	w := newWant(dir, 1, "prepared")
	w.Spec.Successor = true
	s.Set([]Want{w})
	first := awaitStatus(t, s, 1, "it is prepared", inState(meta.Prepared))
	w.Run = true
	s.Set([]Want{w})
	awaitStatus(t, s, 1, "it runs", inState(meta.Serving))
	syscall.Kill(first.PID, syscall.SIGKILL)
	awaitStatus(t, s, 1, "it runs again without waiting", func(st Status) bool {
		return st.State == meta.Serving && st.PID != first.PID
	})
}

// TestLongLine checks that the supervisor does not split a very long line of worker output. The line ends in "ready x",
// which must not be mistaken for a new status line.
func TestLongLine(t *testing.T) {
	s, dir := setupSupervisor(t)
	s.Set([]Want{newWant(dir, 1, "long")})
	if st := awaitStatus(t, s, 1, "it runs", inState(meta.Serving)); st.Address != "127.0.0.1:1" {
		t.Errorf("it is %+v", st)
	}
}

func TestLogsAreBounded(t *testing.T) {
	s, dir := setupSupervisor(t)
	s.Set([]Want{newWant(dir, 1, "chatter")})
	awaitStatus(t, s, 1, "it runs", inState(meta.Serving))
	for _, name := range []string{"1.log", "1.log.1"} {
		if st, err := os.Stat(filepath.Join(dir, name)); err != nil || st.Size() > 20_200 {
			t.Errorf("%s: %v, %v", name, st, err)
		}
	}
	text, err := ReadLog(filepath.Join(dir, "1.log"), 500)
	if err != nil || len(text) > 500 || !strings.HasPrefix(stripTimestamps(t, text), "xxx") ||
		!strings.Contains(text, " 299\n") {
		t.Errorf("the end of the log is %q, %v", text, err)
	}
}

// TestKilledNode checks that no worker outlives its node, even if the node is killed.
func TestKilledNode(t *testing.T) {
	t.Parallel()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), asNode+"="+t.TempDir())
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var pid int
	if _, err := fmt.Fscan(out, &pid); err != nil || !alive(pid) {
		t.Fatal("no worker runs:", pid, err)
	}
	cmd.Process.Kill()
	cmd.Wait()
	for end := time.Now().Add(20 * time.Second); alive(pid); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the worker still runs")
		}
	}
}

// A node starts a worker only after the previous user of its directory has left the status list, so it must be notified
// of the removal.
func TestRemovingStoppedWorkerNotifies(t *testing.T) {
	s := New(Config{})
	defer s.Close()
	s.Set([]Want{{Log: filepath.Join(t.TempDir(), "log"), Leave: true}})
	s.running.Wait()
	<-s.Changed()
	s.Set(nil)
	if len(s.Status()) != 0 || len(s.Changed()) != 1 {
		t.Errorf("got workers %v and %d notifications, want no workers and one notification", s.Status(), len(s.Changed()))
	}
}
