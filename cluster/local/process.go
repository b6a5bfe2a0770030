package local

import (
	"path/filepath"
	"slices"
	"strings"
)

// process is an entry in the operating system's process table.
type process struct {
	pid, parent int
	stopped     bool
	args        string // the command line, with the arguments separated by spaces
}

type table []process

// nodeArgs returns the first two flags on a node's command line. They are unique to the node, so they are also used to
// find its process.
func nodeArgs(dir, name string) []string {
	return []string{"--name=" + name, "--data=" + filepath.Join(dir, name)}
}

// node returns the process of a node, or nil if it is not running.
func (t table) node(dir, name string) *process {
	flags := " " + strings.Join(nodeArgs(dir, name), " ") + " --bind="
	i := slices.IndexFunc(t, func(p process) bool { return strings.Contains(p.args, flags) })
	if i < 0 {
		return nil
	}
	return &t[i]
}

// nodes returns the processes of all nodes whose data is under dir, whether or not cluster.json lists them.
func (t table) nodes(dir string) []process {
	var out []process
	for _, p := range t {
		_, after, ok := strings.Cut(p.args, " --name=")
		name, _, _ := strings.Cut(after, " ")
		if ok && strings.Contains(p.args, " "+strings.Join(nodeArgs(dir, name), " ")+" --bind=") {
			out = append(out, p)
		}
	}
	slices.SortFunc(out, func(a, b process) int { return strings.Compare(a.args, b.args) })
	return out
}

// subtree returns pid followed by its descendants.
func (t table) subtree(pid int) []int {
	out := []int{pid}
	for i := 0; i < len(out); i++ {
		for _, p := range t {
			if p.parent == out[i] && !slices.Contains(out, p.pid) {
				out = append(out, p.pid)
			}
		}
	}
	return out
}

func (t table) has(pid int) bool {
	return slices.ContainsFunc(t, func(p process) bool { return p.pid == pid })
}
