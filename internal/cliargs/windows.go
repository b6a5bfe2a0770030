package cliargs

import (
	"slices"
	"strings"
)

// WindowsAdvice returns a line to append to a command's error message on Windows, or "". The line is needed if the
// message recommends single quotes, or if the shell has passed single quotes on to the command.
func WindowsAdvice(args []string, message string) string {
	quoted := func(arg string) bool { return strings.HasPrefix(arg, "'") || strings.HasSuffix(arg, "'") }
	if !slices.ContainsFunc(args, quoted) && !strings.Contains(message, "in single quotes") &&
		!strings.Contains(strings.ToLower(message), "use single quotes") && !strings.Contains(message, `write '"`) {
		return ""
	}
	return "\nOn Windows, single quotes need PowerShell 7.3 or later. Older versions remove the double quotes inside " +
		"them, and cmd.exe does not treat them as quotes."
}
