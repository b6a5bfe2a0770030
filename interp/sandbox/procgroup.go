package sandbox

import "os/exec"

// Apart makes c start in its own process group, so that the child does not receive the terminal's signals. Otherwise
// ctrl+c would kill the child directly, and the parent would mistake that for a crash.
func Apart(c *exec.Cmd) *exec.Cmd {
	apart(c)
	return c
}
