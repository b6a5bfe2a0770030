package sandbox

import "os/exec"

// Apart makes c start in its own process group, so that the child does not receive the terminal's signals, such as
// SIGINT for ctrl+c. The parent then stops the child itself, and does not mistake the exit for a crash.
func Apart(c *exec.Cmd) *exec.Cmd {
	apart(c)
	return c
}
