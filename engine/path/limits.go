package path

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// MaxWay prevents a stack overflow, which would kill the process. It limits the navigator steps that a path may take to
// reach one value, including recursive steps. Each step uses up to 1,300 bytes of stack.
//
// Only infinite recursion should reach the limit, because values nest at most value.MaxDepth levels deep.
const MaxWay = 50_000

// MaxNesting limits how deeply paths can be nested in each other. Real programs stay far below it. The limit keeps an
// encoded path within value.MaxDepth, because each nested path makes the encoded value three levels deeper.
const MaxNesting = 300

// maxQuoted is the length, in characters, at which a path is truncated in an error message.
const maxQuoted = 300

var errEndless = fmt.Errorf("more than %d navigator steps were taken to reach one value: check for infinite "+
	"recursion. To stop at a missing key, use the navigator Must instead of Key", MaxWay)

// MaxWay limits a path's steps to protect the stack. A custom navigator needs much more stack than a built-in one,
// because it may be interpreted, and calls the rest of the path itself. It therefore counts as customLength extra
// steps.
const customLength = 20

// lengthOf returns the most steps that path p can take to reach one value. Where the path branches, only the longest
// branch counts.
func lengthOf(p []Nav) int {
	sum := 0
	for i := range p {
		n, inner := &p[i], 0
		for _, q := range n.Paths {
			inner = max(inner, lengthOf(q))
		}
		sum += max(1, len(n.Args)) + inner // each argument is one step: Key("a", "b") counts as two
		if n.Fn != nil && n.Fn.Custom != nil {
			sum += customLength
		}
	}
	return sum
}

// CheckNesting returns an error if a navigator's paths are nested more than MaxNesting levels deep.
func CheckNesting(n Nav) error {
	if !deeperThan(n, MaxNesting) {
		return nil
	}
	return fmt.Errorf("%s: paths are nested more than %d levels deep", Brief([]Nav{n}), MaxNesting)
}

func deeperThan(n Nav, levels int) bool {
	if len(n.Paths) > 0 && levels == 0 {
		return true
	}
	for _, p := range n.Paths {
		for _, inner := range p {
			if deeperThan(inner, levels-1) {
				return true
			}
		}
	}
	return false
}

// Brief formats a path for an error message, truncating long arguments.
func Brief(p []Nav) string {
	short, err := MapArgs(p[:min(len(p), maxQuoted)], func(a any) (any, error) {
		if value.KindOf(a) == value.KindNone {
			return a, nil
		}
		return formattedArg(value.Brief(a)), nil
	})
	if err != nil {
		return ""
	}
	return value.Cut(String(short), maxQuoted)
}

// formattedArg is an argument that has already been formatted.
type formattedArg string

// PathArg returns the formatted text unchanged.
func (q formattedArg) PathArg() string { return string(q) }
