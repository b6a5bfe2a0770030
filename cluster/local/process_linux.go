package local

import (
	"bytes"
	"os"
	"strconv"
	"strings"
)

// processes lists the processes on this machine.
func processes() (table, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return ps()
	}
	var out table
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		args, err := os.ReadFile("/proc/" + e.Name() + "/cmdline")
		if err != nil {
			// The process is gone. Processes with an empty cmdline are deliberately kept, because they may still have
			// files open while exiting.
			continue
		}
		stat, err := os.ReadFile("/proc/" + e.Name() + "/stat")
		if err != nil {
			continue
		}
		// The format is "PID (NAME) STATE PARENT …". NAME may contain any character, so search for the last
		// parenthesis.
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if len(fields) < 2 || fields[0] == "Z" || fields[0] == "X" {
			continue
		}
		parent, err := strconv.Atoi(fields[1])
		if err != nil {
			continue
		}
		out = append(out, process{pid, parent, fields[0] == "T",
			strings.TrimSpace(strings.ReplaceAll(string(args), "\x00", " "))})
	}
	return out, nil
}
