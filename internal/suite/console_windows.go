package suite

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/windows"
)

// InOwnConsole runs the body of a top-level test in a process with a new console, so that its Ctrl+C and its console
// modes affect no other process.
func InOwnConsole(t *testing.T, body func()) {
	const variable, finished = "TEST_IN_OWN_CONSOLE", "the body has finished"
	if os.Getenv(variable) != "" {
		body()
		t.Log(finished)
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout="+Patience.String())
	cmd.Env = append(os.Environ(), variable+"=1")
	cmd.SysProcAttr = &windows.SysProcAttr{CreationFlags: windows.CREATE_NO_WINDOW}
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), finished) {
		t.Fatalf("the test failed or ended early (%v):\n%s", err, out)
	}
}
