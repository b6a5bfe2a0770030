package tui

import (
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"mvdan.cc/sh/v3/shell"
)

// installed reports whether a command can be started.
func installed(command string) bool {
	_, err := exec.LookPath(command)
	return err == nil
}

// commandWords takes a command apart that people have set in their environment: as a shell does, which is how git
// and others run it. Many set the bare path of a program with spaces in it, and options behind it: what is the
// name of a program belongs together.
func commandWords(command string, env environment) []string {
	command = strings.TrimSpace(command)
	if command == "" {
		return nil
	}
	words := shellWords(command, env)
	if len(words) > 0 && installed(words[0]) {
		return words
	}
	for end := 1; end <= len(command); end++ {
		if end < len(command) && command[end] != ' ' {
			continue
		}
		if strings.Contains(command[:end], " ") && installed(command[:end]) {
			return append([]string{command[:end]}, shellWords(command[end:], env)...)
		}
	}
	return words
}

func shellWords(s string, env environment) []string {
	if runtime.GOOS == "windows" {
		s = strings.ReplaceAll(s, `\`, `\\`) // there it stands between folders
	}
	words, err := shell.Fields(s, env.get)
	if err != nil { // a quote that is not closed, say
		return strings.Fields(s)
	}
	return words
}

// commandName is what a program is called, without its folder and, on Windows, without .exe or .cmd.
func commandName(path string) string {
	name := filepath.Base(path)
	if ext := filepath.Ext(name); runtime.GOOS == "windows" || strings.EqualFold(ext, ".exe") {
		name = strings.ToLower(strings.TrimSuffix(name, ext))
	}
	return name
}
