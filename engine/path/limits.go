package path

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// MaxWay is how many navigators a path may go through on the way to one place, each round of a
// recursive path counted again. Values nest at most value.MaxDepth levels, so a path with more to go is
// one that never ends. Each takes up to 1,300 bytes of the stack, and Go ends the process when that is full.
const MaxWay = 50_000

// MaxNesting is how many paths may stand inside of each other: more than anybody writes, and as many as
// can travel, as a value with three levels for each.
const MaxNesting = 300

// mostQuoted is how many characters errors quote of a path.
const mostQuoted = 300

var errEndless = fmt.Errorf("more than %d navigator steps were taken to reach one value: check for infinite "+
	"recursion. To stop at a missing key, use the navigator Must instead of Key", MaxWay)

// customLength is what a navigator of the program's own counts for: it calls what follows, and may be
// interpreted.
const customLength = 20

// lengthOf counts the navigators on the longest way through a path, from above.
func lengthOf(p []Nav) int {
	sum := 0
	for i := range p {
		n, inner := &p[i], 0
		for _, q := range n.Paths {
			inner = max(inner, lengthOf(q))
		}
		sum += max(1, len(n.Args)) + inner // several keys are as many navigators
		if n.Fn != nil && n.Fn.Custom != nil {
			sum += customLength
		}
	}
	return sum
}

// CheckNesting refuses a navigator with paths that stand too deeply inside of each other.
func CheckNesting(n Nav) error {
	if !deeper(n, MaxNesting) {
		return nil
	}
	return fmt.Errorf("%s: paths are nested more than %d levels deep", Brief([]Nav{n}), MaxNesting)
}

func deeper(n Nav, levels int) bool {
	if len(n.Paths) > 0 && levels == 0 {
		return true
	}
	for _, p := range n.Paths {
		for _, inner := range p {
			if deeper(inner, levels-1) {
				return true
			}
		}
	}
	return false
}

// Brief prints a path for an error, without more of its arguments than errors quote.
func Brief(p []Nav) string {
	short, err := MapArgs(p[:min(len(p), mostQuoted)], func(a any) (any, error) {
		if value.KindOf(a) == value.KindNone {
			return a, nil
		}
		return quoted(value.Brief(a)), nil
	})
	if err != nil {
		return ""
	}
	return value.Cut(String(short), mostQuoted)
}

// quoted is the text of an argument.
type quoted string

// PathArg prints the argument.
func (q quoted) PathArg() string { return string(q) }
