//go:build unix

package local

import (
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"
)

// TestProcesses checks that /proc and ps give the same information about a process, both while the process runs and
// while a signal has paused it.
func TestProcesses(t *testing.T) {
	cmd := exec.Command("sleep", "60")
	cmd.Args[0] = "/Jürgen/sleep"
	t.Setenv("LC_ALL", "C")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer cmd.Process.Kill()
	want := process{pid: cmd.Process.Pid, parent: os.Getpid(), args: "/Jürgen/sleep 60"}
	for _, stopped := range []bool{false, true} {
		if want.stopped = stopped; stopped {
			if err := signal([]int{want.pid}, pause); err != nil {
				t.Fatal(err)
			}
		}
		for name, all := range map[string]func() (table, error){"the kernel": processes, "ps": ps} {
			var got process
			// Poll, because the process takes a moment to start.
			for end := time.Now().Add(10 * time.Second); got != want && time.Now().Before(end); {
				seen, err := all()
				if err != nil {
					t.Fatal(err)
				}
				if i := slices.IndexFunc(seen, func(p process) bool { return p.pid == want.pid }); i >= 0 {
					got = seen[i]
				}
			}
			if got != want {
				t.Errorf("%s sees %+v, not %+v", name, got, want)
			}
		}
	}
}
