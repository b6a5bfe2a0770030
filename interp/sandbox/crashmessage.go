package sandbox

import (
	"fmt"
	"regexp"
	"strings"
)

var fatalLine = regexp.MustCompile(`(?m)^(?:fatal error|panic): (.*)$`)

// lastWords determines why the child process crashed, by examining what the Go runtime wrote to stderr. It returns the
// kind of crash and a message for the user.
func (r *Run) lastWords(o Outcome) (Kind, string) {
	text := r.p.stderr.String()
	fatal := ""
	if m := fatalLine.FindStringSubmatch(text); m != nil {
		fatal = strings.TrimSpace(m[1])
	}
	switch {
	case strings.Contains(text, "goroutine stack exceeds") || fatal == "stack overflow":
		return StackOverflow, "stack overflow" + at(o.Pos) +
			"; look for a recursive call that never reaches its base case"
	case r.ranOutOfMemory(fatal, text):
		return Memory, fmt.Sprintf("the program exceeded the memory limit of %d MB%s; look for data that keeps growing in "+
			"a loop", or(r.box.MemoryMB, 512), at(o.Pos))
	case strings.HasPrefix(fatal, "concurrent map"):
		return Crash, "concurrent map access" + at(o.Pos) +
			": one goroutine wrote to a map while another was using it; protect the map with a sync.Mutex"
	case strings.HasPrefix(fatal, "all goroutines are asleep"):
		return Crash, "deadlock" + at(o.Pos) + ": all goroutines are blocked"
	case strings.HasPrefix(fatal, "sync: "):
		return Crash, fatal + at(o.Pos)
	case fatal != "":
		return Crash, "unrecovered panic" + at(o.Pos) + ": " + fatal
	case r.killedByOthers():
		return Memory, fmt.Sprintf("the operating system killed the program%s, probably because it used too much "+
			"memory", at(o.Pos))
	}
	return Broken, fmt.Sprintf("the child process exited without a result: %v", r.p.cmd.ProcessState)
}

// maxCrashOutput limits the crash output in a report, in bytes. The limit leaves enough space for the cause of the
// crash and the top stack frames.
const maxCrashOutput = 1500

// shortWords truncates a child's crash output to maxCrashOutput bytes.
func shortWords(text string) string {
	if len(text) <= maxCrashOutput {
		return text
	}
	return strings.ToValidUTF8(text[:maxCrashOutput], "") + "\n…"
}
