package tui

import (
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"mvdan.cc/sh/v3/shell"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
)

// installed reports whether a command can be started.
func installed(command string) bool {
	_, err := exec.LookPath(command)
	return err == nil
}

// commandWords splits the value of a variable such as $EDITOR into a program and its arguments, by shell rules. It also
// accepts an unquoted program path that contains spaces, because such settings are common.
func commandWords(command string, env environ.Env) []string {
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

func shellWords(s string, env environ.Env) []string {
	if runtime.GOOS == "windows" {
		// Escape backslashes, because they are path separators on Windows.
		s = strings.ReplaceAll(s, `\`, `\\`)
	}
	words, err := shell.Fields(s, env.Get)
	if err != nil { // for example, an unclosed quote
		return strings.Fields(s)
	}
	return words
}

// commandName extracts a program's name from its path, such as "vim" from "bin/vim.exe". Extensions other than .exe are
// removed only on Windows.
func commandName(path string) string {
	name := filepath.Base(path)
	if ext := filepath.Ext(name); runtime.GOOS == "windows" || strings.EqualFold(ext, ".exe") {
		name = strings.ToLower(strings.TrimSuffix(name, ext))
	}
	return name
}
