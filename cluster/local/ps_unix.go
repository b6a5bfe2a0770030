//go:build unix

package local

import (
	"fmt"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
)

// ps lists the processes by running ps(1).
func ps() (table, error) {
	cmd := exec.Command("ps", "-axww", "-o", "pid=,ppid=,stat=,command=")
	// Outside a UTF-8 locale, ps escapes the non-ASCII characters of a path. Older versions of macOS lack C.UTF-8.
	locale := "C.UTF-8"
	if runtime.GOOS == "darwin" {
		locale = "en_US.UTF-8"
	}
	cmd.Env = append(cmd.Environ(), "LC_ALL="+locale)
	b, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("cannot list processes: ps: %w", err)
	}
	var out table
	for line := range strings.Lines(string(b)) {
		f := strings.Fields(line)
		if len(f) < 4 || strings.HasPrefix(f[2], "Z") {
			continue
		}
		pid, err := strconv.Atoi(f[0])
		parent, err2 := strconv.Atoi(f[1])
		if err != nil || err2 != nil {
			continue
		}
		_, args, _ := strings.Cut(line, f[2]+" ")
		out = append(out, process{pid, parent, strings.HasPrefix(f[2], "T"), strings.TrimSpace(args)})
	}
	return out, nil
}
