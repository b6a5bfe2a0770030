// Package environ reads what the environment says about the terminal and the user.
package environ

import "strings"

// Env is the environment of the program, KEY=VALUE; the last of a name counts.
type Env []string

// Get returns the value of a variable, or "".
func (e Env) Get(name string) string {
	for i := len(e) - 1; i >= 0; i-- {
		if k, v, ok := strings.Cut(e[i], "="); ok && k == name {
			return v
		}
	}
	return ""
}

// NoColor reports whether colours are not wanted. Any value says so, and not only those that the
// library takes for true.
func (e Env) NoColor() bool { return e.Get("NO_COLOR") != "" }

// Links reports whether the terminal can be given links. The terminal of VS Code makes links of
// paths by itself, and better ones.
func (e Env) Links() bool {
	return e.Get("TERM_PROGRAM") != "vscode" && e.Get("TERM") != "linux"
}

// Tilde shortens a path below the home folder.
func (e Env) Tilde(path string) string {
	if home := e.Get("HOME"); home != "" && home != "/" {
		if rest, ok := strings.CutPrefix(path, strings.TrimRight(home, "/")+"/"); ok {
			return "~/" + rest
		}
	}
	return path
}
