package path

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// MaxWay is the maximum number of navigator steps to reach one value, including recursive steps. It prevents a fatal
// stack overflow: each step uses up to 1,300 bytes of stack.
//
// Only infinite recursion should reach the limit, because values nest at most value.MaxDepth levels deep.
const MaxWay = 50_000

// MaxNesting is the maximum nesting depth of paths. It keeps an encoded path within value.MaxDepth: each nested path
// adds three levels to the encoding.
const MaxNesting = 300

// maxQuoted is the length, in characters, at which a path is truncated in an error message.
const maxQuoted = 300

var errEndless = fmt.Errorf("more than %d navigator steps were taken to reach one value: check for infinite "+
	"recursion. To stop at a missing key, use the navigator Must instead of Key", MaxWay)

// customLength is the number of extra steps that a custom navigator counts toward MaxWay. A custom navigator uses much
// more stack than a built-in one, partly because it may be interpreted.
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
