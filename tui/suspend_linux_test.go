package tui

import (
	"context"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestSuspendWhileStartingChildren acts as the shell of a job that starts children while it suspends itself. The shell
// must see the job stop every time.
func TestSuspendWhileStartingChildren(t *testing.T) {
	suite.OnlyMedium(t)
	const jobVariable, rounds = "RAMAWORKSHOP_TEST_SUSPEND", 300
	if os.Getenv(jobVariable) != "" {
		suspendForever(t)
	}
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	job := exec.CommandContext(ctx, self, "-test.run=^"+t.Name()+"$")
	job.Env = append(os.Environ(), jobVariable+"=1", "TMPDIR="+t.TempDir())
	job.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	defer func() {
		cancel()
		_ = job.Wait()
	}()
	if err := job.Start(); err != nil {
		t.Fatal(err)
	}
	for round := range rounds {
		var status syscall.WaitStatus
		if _, err := syscall.Wait4(job.Process.Pid, &status, syscall.WUNTRACED, nil); err != nil || !status.Stopped() {
			t.Fatalf("round %d: the job did not stop: status %#x, error %v", round, status, err)
		}
		if err := syscall.Kill(-job.Process.Pid, syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
	}
}

// suspendForever starts children on several goroutines, and suspends the process whenever one of them has exited.
func suspendForever(t *testing.T) {
	exited := make(chan error, 1)
	for range 4 {
		go func() {
			for {
				child := exec.Command("true")
				child.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
				exited <- child.Run()
			}
		}()
	}
	for err := range exited {
		if err != nil {
			t.Fatal(err)
		}
		(&suspendExec{lending{ctx: t.Context()}}).stop()
	}
}
