package supervisor

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// worker tracks one worker across restarts of its process.
type worker struct {
	s    *Supervisor
	want Want
	// Supervisor.mu guards status and stopped.
	status     Status
	stopped    bool   // the worker has stopped permanently
	exitReason string // the exit reason, if the shutdown was not clean
	// recentCrashes counts the unexpected exits of the worker's processes, and leaderCrashes those of processes that
	// have led their replica group. See resetCrashesWhenStable. crashReason is the reason for the last crash.
	recentCrashes, leaderCrashes int
	crashReason                  string
	// leader is the latest Want.Leader, and leaderSince is when it last changed. Supervisor.mu guards both.
	leader      uint64
	leaderSince time.Time
	// startCount is the number of processes that have been started for the worker. history describes the most recent
	// ones.
	startCount int
	history    []Process
	// exitKeyword is the kind of error that the last process reported before exiting: "failed", "stopped" or "damaged".
	// It is empty if the process reported no error.
	exitKeyword string
	// unresponsive is set while the current process is missing heartbeats. It is guarded by Supervisor.mu.
	unresponsive bool
	// health is the current process's latest report on whether the worker's data is damaged. The field is guarded by
	// Supervisor.mu.
	health meta.Health
	// froze is set if the last process was killed because it did not respond.
	froze bool
	// warnings limits the rate at which the worker's warnings are copied to the node's log.
	warnings RateLimit
	// alerts counts the "alert" lines of the worker's processes.
	alerts atomic.Int64

	// Each of these channels is closed to give the worker a command:
	//  - mayRun: take over from the worker that is being replaced.
	//  - leave: shut down gracefully.
	//  - leaveAlone: expect the module's other workers to keep running. Close it before leave.
	//  - skipGrace: cut the graceful shutdown short.
	//  - kill: kill the process immediately.
	mayRun, leaveAlone, leave, skipGrace, kill chan struct{}
}

func newWorker(s *Supervisor, w Want) *worker {
	return &worker{
		s: s, want: w, status: Status{State: meta.Starting},
		mayRun: make(chan struct{}), leaveAlone: make(chan struct{}), leave: make(chan struct{}),
		skipGrace: make(chan struct{}),
		kill:      make(chan struct{}), warnings: RateLimit{PerMinute: warningsPerMinute},
	}
}

// signal gives the worker a command by closing a channel, such as w.kill. Repeating a command is harmless. The caller
// must hold Supervisor.mu.
func (w *worker) signal(c chan struct{}) {
	select {
	case <-c:
	default:
		close(c)
	}
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// updateStatus changes the worker's status under the lock, and signals the Changed channel.
func (w *worker) updateStatus(change func(*Status)) {
	w.s.mu.Lock()
	change(&w.status)
	w.s.mu.Unlock()
	w.s.notify()
}

// run keeps the worker's process running, restarting it as needed, until the worker is asked to stop.
func (w *worker) run() {
	defer w.markEnded()
	log, err := openLog(w.want.Log, w.s.cfg.LogLen)
	if err != nil {
		w.s.cfg.Log.Warn("cannot open worker log; the worker runs without one", "module", w.want.Spec.Module, "reason", err)
	}
	defer log.close()
	pause := time.Duration(0)
	w.exitReason = "the worker was not running when it was asked to stop"
	for !isClosed(w.leave) && !isClosed(w.kill) {
		start := time.Now()
		reason := w.runProcess(log)
		if isClosed(w.leave) || isClosed(w.kill) {
			if w.exitReason = reason; reason == cleanExit {
				w.exitReason = ""
			}
			return
		}
		if reason == meta.RestartsToRebuild { // a planned exit
			continue
		}
		if pause = max(2*pause, w.s.cfg.FirstPause); time.Since(start) > w.s.cfg.LongestPause {
			pause = w.s.cfg.FirstPause
		}
		pause = min(pause, w.s.cfg.LongestPause)
		// If the worker was stopped because it froze, the reason has already been logged.
		if !w.froze {
			w.logger().Warn("worker exited unexpectedly", "reason", reason, "restart delay", pause)
		}
		w.updateStatus(func(s *Status) {
			w.countCrash(reason)
			s.State, s.Reason, s.Address, s.PID, s.Leads = meta.Down, w.crashReason, "", 0, meta.Leadership{}
			s.Refuses, s.Damaged = w.exitKeyword == "failed", w.exitKeyword == "damaged"
		})
		select {
		case <-w.leave:
		case <-w.kill:
		case <-time.After(pause):
			w.updateStatus(func(s *Status) { s.Restarts++ })
		}
	}
}

// logger returns the node's logger with attributes that identify this worker.
func (w *worker) logger() *slog.Logger {
	return w.s.cfg.Log.With("module", w.want.Spec.Module, "worker", w.want.Spec.Worker)
}

// markEnded updates the status after the worker's final process has exited.
func (w *worker) markEnded() {
	w.updateStatus(func(s *Status) {
		w.stopped = true
		s.State, s.Reason, s.Address, s.PID, s.Leads = meta.Ended, w.exitReason, "", 0, meta.Leadership{}
		if isClosed(w.kill) {
			delete(w.s.workers, w.want.Spec.key())
		}
	})
}

// cleanExit is the exit reason of a process that exited cleanly.
const cleanExit = "the process exited with status 0"

// runProcess runs one process, and returns its exit reason.
func (w *worker) runProcess(log *logFile) (reason string) {
	spec := w.want.Spec
	w.froze, w.exitKeyword = false, ""
	command, err := w.commandLine()
	if err != nil {
		log.mark("cannot start: %v", err)
		return err.Error()
	}
	if spec.Incarnation, err = w.s.cfg.Incarnation(spec.Instance); err != nil {
		return err.Error()
	}
	spec.Successor = spec.Successor && !isClosed(w.mayRun)
	line, err := json.Marshal(spec)
	if err == nil {
		err = makeDir(spec.Dir, durable.SyncDir)
	}
	if err != nil {
		return err.Error()
	}
	w.updateStatus(func(s *Status) {
		w.unresponsive, w.health = false, meta.Health{}
		*s = Status{State: meta.Starting, Incarnation: spec.Incarnation, Reason: s.Reason, Restarts: s.Restarts}
	})
	log.mark("starting incarnation %d", spec.Incarnation)

	cmd := w.s.newCmd(command)
	stderr := w.s.secrets.Writer(log)
	cmd.Stderr = stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return err.Error()
	}
	out, outWriter := io.Pipe()
	cmd.Stdout = outWriter
	if err := w.s.starts.start(cmd); err != nil {
		return fmt.Sprintf("cannot start the process: %v", err)
	}
	w.updateStatus(func(s *Status) {
		s.PID = cmd.Process.Pid
		w.startCount++
		w.history = append(w.history[max(0, len(w.history)+1-maxProcessHistory):], Process{
			PID: s.PID, Incarnation: spec.Incarnation, Began: time.Now(),
		})
	})
	defer func() {
		w.updateStatus(func(*Status) {
			now := time.Now()
			p := &w.history[len(w.history)-1]
			if p.Ended, p.Why = &now, reason; reason == cleanExit && (isClosed(w.leave) || isClosed(w.kill)) {
				p.Why = "stopped by its node"
			}
		})
	}()

	var failure string
	exited := make(chan struct{})
	beat := newHeartbeat()
	var wg sync.WaitGroup
	wg.Go(func() { failure = w.readOutput(out, log, beat) })
	wg.Go(func() {
		if w.froze = w.watchHeartbeat(beat, log, exited); w.froze {
			stop(cmd)
		}
	})
	wg.Go(func() {
		defer in.Close()
		if _, err := in.Write(append(line, '\n')); err == nil {
			w.writeCommands(in, spec.Successor, beat.pings, exited)
		}
		<-exited
	})
	wg.Go(func() { w.killWhenDue(cmd, exited) })
	wg.Go(func() { w.resetCrashesWhenStable(exited) })
	err = cmd.Wait()
	_ = stderr.Flush() // writes to a logFile never fail
	outWriter.Close()
	close(exited)
	wg.Wait()
	last := log.lastLine()
	log.mark("incarnation %d exited: %v", spec.Incarnation, cmd.ProcessState)
	switch {
	case failure != "":
		return failure
	case w.froze:
		return w.freezeReason()
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return cleanExit
	}
	if last != "" {
		return fmt.Sprintf("%v; last output: %s; full log: %s", err, last, w.want.Log)
	}
	return err.Error()
}

// These suffixes end the Reason of a replica that keeps crashing, whether it is down, starting or serving. They are
// stored in the cluster's metadata, so they must not change.
const (
	replicaCrashes = " (the replica has crashed repeatedly)"
	leaderCrashes  = " (the replica has crashed repeatedly as the leader)"
)

// CrashesAsLeader reports whether a replica has crashed repeatedly after it became the leader, and its worker has not
// yet been stable for long.
func CrashesAsLeader(r meta.Replica) bool { return strings.HasSuffix(r.Reason, leaderCrashes) }

// ReplicaKeepsCrashing reports whether a replica's Reason says that it has crashed repeatedly, in any role.
func ReplicaKeepsCrashing(reason string) bool {
	return strings.HasSuffix(reason, replicaCrashes) || strings.HasSuffix(reason, leaderCrashes)
}

// countCrash records an unexpected exit. The caller must hold Supervisor.mu.
func (w *worker) countCrash(reason string) {
	w.recentCrashes++
	if w.status.Led > 0 {
		w.leaderCrashes++
	} else if time.Since(w.leaderSince) >= w.s.cfg.LongestPause { // the worker is stable without this replica
		w.leaderCrashes = 0
	}
	switch {
	case w.leaderCrashes > 1:
		reason += leaderCrashes
	case w.recentCrashes > 1 && w.want.Spec.Replica != 0:
		reason += replicaCrashes
	}
	w.crashReason = reason
}

// resetCrashesWhenStable resets the crash count once the process has run for longer than the maximum restart delay. A
// replica's group must also have kept its leader for that long, because the replicas take turns at crashing.
func (w *worker) resetCrashesWhenStable(exited <-chan struct{}) {
	if w.recentCrashes == 0 {
		return
	}
	for left := w.s.cfg.LongestPause; left > 0; {
		select {
		case <-exited:
			return
		case <-time.After(left):
		}
		w.s.mu.Lock()
		left = w.s.cfg.LongestPause - time.Since(w.leaderSince)
		w.s.mu.Unlock()
	}
	w.updateStatus(func(s *Status) {
		w.recentCrashes, w.leaderCrashes = 0, 0
		if s.State == meta.Serving {
			s.Reason = w.servingReason()
		}
	})
}

// servingReason describes a serving worker's most urgent problem, or returns "" if there is none. The caller must hold
// Supervisor.mu.
func (w *worker) servingReason() string {
	switch {
	case w.unresponsive && w.s.cfg.FreezeLimit < 0:
		return Unresponsive
	case w.unresponsive:
		return fmt.Sprintf("%s; its node will restart it after %v", Unresponsive, w.s.cfg.FreezeLimit)
	case w.health.Reason != "" || w.recentCrashes == 0:
		return w.health.Reason
	case strings.HasPrefix(w.crashReason, w.freezeReason()):
		return "restarted: " + w.crashReason
	case w.recentCrashes == 1:
		return "restarted after an unexpected exit: " + w.crashReason
	}
	return fmt.Sprintf(repeatedCrashes+"; cause of the last exit: %s", w.recentCrashes, w.crashReason)
}

// repeatedCrashes starts the Reason of a worker that keeps crashing. The metadata stores it, so it must not change.
const repeatedCrashes = "restarted after %d unexpected exits"

// KeepsCrashing reports whether a serving worker has crashed repeatedly, and has not yet stayed up for long.
func KeepsCrashing(w meta.Worker) bool {
	_, err := fmt.Sscanf(w.Reason, repeatedCrashes, new(int))
	return w.State == meta.Serving && err == nil
}

// writeCommands forwards the supervisor's commands, such as "ping" and "leave", to a worker process's standard input.
// successor is true if the process replaces an older worker. Only such a process gets the "run" command, which lets it
// take over the data.
func (w *worker) writeCommands(in io.Writer, successor bool, pings, exited <-chan struct{}) {
	mayRun := w.mayRun
	if !successor {
		mayRun = nil
	}
	for {
		select {
		case <-mayRun:
			mayRun = nil
			io.WriteString(in, "run\n")
		case <-pings:
			io.WriteString(in, "ping\n")
		case <-w.leave:
			if isClosed(w.leaveAlone) {
				io.WriteString(in, "leave alone\n")
			} else {
				io.WriteString(in, "leave\n")
			}
			return
		case <-exited:
			return
		}
	}
}

// killWhenDue kills the process on request, or when its graceful shutdown times out.
func (w *worker) killWhenDue(cmd *exec.Cmd, exited <-chan struct{}) {
	select {
	case <-exited:
		return
	case <-w.kill:
	case <-w.leave:
		select {
		case <-exited:
			return
		case <-w.kill:
		case <-w.skipGrace:
		case <-time.After(w.s.cfg.Patience):
			w.s.cfg.Log.Warn("worker did not shut down in time; killing it", "module", w.want.Spec.Module,
				"worker", w.want.Spec.Worker, "after", w.s.cfg.Patience)
		}
	}
	stop(cmd)
}

// maxStatusLine limits the length of a status line, because its text is stored in the cluster's metadata.
const maxStatusLine = 8 << 10

// readOutput reads a process's standard output. It returns the failure reason that the process reported, if any.
func (w *worker) readOutput(out io.Reader, log *logFile, beat *heartbeat) (failure string) {
	lines := bufio.NewReaderSize(out, maxStatusLine)
	redacted := w.s.secrets.Writer(log)
	defer redacted.Flush()
	for ready, midLine := false, false; ; {
		beat.notReading.Store(false)
		line, err := lines.ReadSlice('\n')
		beat.notReading.Store(true)
		word, rest, _ := strings.Cut(strings.TrimSpace(string(line)), " ")
		tooLong := errors.Is(err, bufio.ErrBufferFull)
		switch {
		case tooLong || midLine: // too long to be a status line
		case word == "pong" && rest == "":
			beat.gotPong.Store(true)
			line = nil
		case word == "alert" && rest == "":
			w.alerts.Add(1)
			line = nil
		case word == "":
			line = nil
		case word == "outbox" && rest != "":
			w.warnOfOutbox(log, w.s.secrets.String(rest))
			line = nil
		case word == "warn" && rest != "":
			w.warn(log, w.s.secrets.String(rest))
			line = nil
		case (word == "failed" || word == "stopped" || word == "damaged") && rest != "":
			w.exitKeyword, failure = word, w.s.secrets.String(rest)
		case word == "leads":
			var leads meta.Leadership
			if json.Unmarshal([]byte(rest), &leads) == nil {
				w.updateStatus(func(s *Status) { s.Leads, s.Led = leads, max(s.Led, leads.Term) })
			}
		case word == "health":
			var h meta.Health
			if json.Unmarshal([]byte(rest), &h) == nil {
				w.recordHealth(h)
			}
		case ready:
		case word == "ready" && rest != "":
			ready = true
			w.updateStatus(func(s *Status) { s.State, s.Address, s.Reason = meta.Serving, rest, w.servingReason() })
		case word == "prepared" && (rest == "" || isAddress(rest)):
			w.updateStatus(func(s *Status) { s.State, s.Address, s.Reason = meta.Prepared, rest, "" })
		case word == "copied" && rest == "":
			w.updateStatus(func(s *Status) { s.State = meta.Copied })
		}
		redacted.Write(line)
		if midLine = tooLong; err != nil && !tooLong {
			return failure
		}
	}
}

func (w *worker) recordHealth(h meta.Health) {
	switch h.Reason = w.s.secrets.String(h.Reason); {
	case h.Damaged && w.want.Spec.Replica == 0:
		// The Damaged flag requests a fresh copy of the data from another replica. This worker has no other replica, so
		// clear the flag and report only the reason.
		w.logger().Error("the only copy of a worker's data is damaged", "reason", h.Reason, "hint", meta.NoUndamagedCopy)
		h = meta.Health{Reason: fmt.Sprintf("%s: %s. %s", meta.DataDamaged, h.Reason, meta.NoUndamagedCopy)}
	case h.Damaged:
		w.logger().Warn("a replica is damaged; replacing it needs a quorum and an undamaged replica", "reason", h.Reason)
	}
	w.updateStatus(func(s *Status) {
		if w.health, s.Damaged = h, h.Damaged; s.State == meta.Serving {
			s.Reason = w.servingReason()
		}
	})
}

func isAddress(s string) bool {
	_, err := netip.ParseAddrPort(s)
	return err == nil
}
