package path

import (
	"fmt"
	"slices"
)

// Def is the definition of a navigator. All definitions are in table.go.
type Def struct {
	// Name is the name in Go. Clojure and Java are Rama's names, or "" if none is known.
	Name, Clojure, Java string
	Form
	Move   Move
	traits Trait
	locate locate
	build  build
}

// Move says where a navigator leads. Schema checks and watches rely on it, so Other is the only safe guess.
type Move uint8

// The moves.
const (
	Other       Move = iota // none of the following
	Stays                   // to its input, or nowhere
	ToKeys                  // to the value at each argument in turn
	ToIndexes               // likewise, but only in lists
	ToElements              // to existing or new elements; those of a map are [key value] pairs
	ToMapValues             // to values of a map
	ToMapKeys               // to keys of a map
	ToPart                  // to a collection with some of its input's elements
	Delegates               // wherever its branches lead
	Computes                // to a value that is computed from its input
	Writes                  // nowhere: it is a terminal
)

// Trait is a set of optional properties of a navigator.
type Trait uint8

// The traits.
const (
	Filters   Trait = 1 << iota // it continues only if a condition holds
	Defaults                    // it replaces nil with its argument, or with an empty collection
	Collects                    // it adds to the collected values
	Forks                       // it has more than one branch
	Range                       // it depends on the order of keys, and takes RangeOptions
	NeedsCode                   // only a program can construct it, so the REST API omits it
	finds                       // it visits only existing values, whose depth needs no check
	few                         // the number of its visits does not grow with the data
)

// Has reports whether the navigator has a trait.
func (d *Def) Has(t Trait) bool { return d.traits&t != 0 }

// Form describes the arguments of a navigator.
type Form struct {
	// Args is the minimum number of values. Fn means that a function precedes them.
	Args, maxArgs int
	Fn            bool
	// Path means that the arguments are one path, and Paths that each of them is one.
	Path, Paths bool
}

const many = -1

func args(least, most int) Form { return Form{Args: least, maxArgs: most} }

var (
	noArgs, oneArg    = args(0, 0), args(1, 1)
	onePath, anyPaths = Form{Path: true}, Form{Paths: true}
	function          = Form{Fn: true, maxArgs: many}
)

// check compares a navigator with its definition.
func (d *Def) check(n *Nav) error {
	switch {
	case len(n.Args) < d.Args || d.maxArgs != many && len(n.Args) > d.maxArgs:
		return fmt.Errorf("wrong number of arguments for %s: got %d", n.Name, len(n.Args))
	case d.Fn != (n.Fn != nil):
		return fmt.Errorf("%s needs a function as its first argument", n.Name)
	case !d.Path && !d.Paths && len(n.Paths) > 0, d.Path && len(n.Paths) != 1:
		return fmt.Errorf("wrong number of inner paths for %s: got %d", n.Name, len(n.Paths))
	}
	return nil
}

var (
	// byInitial groups the definitions by their first letter. Writes look them up, and this is faster than a map.
	byInitial [256][]*Def
	undefined Def
)

// Defs returns the definitions of all navigators.
func Defs() []*Def { return slices.Concat(byInitial[:]...) }

// DefOf returns the definition of a navigator. For an unknown name, all of its fields are zero.
func DefOf(name string) *Def {
	if name != "" {
		for _, d := range byInitial[name[0]] {
			if d.Name == name {
				return d
			}
		}
	}
	return &undefined
}

// IsTerminal reports whether the named navigator ends the path of a transform.
func IsTerminal(name string) bool { return DefOf(name).Move == Writes }

// IsCondition reports whether n.Paths[i] only chooses a branch of n.
func IsCondition(n Nav, i int) bool {
	return n.Name == "IfPath" && i == 0 || n.Name == "CondPath" && i%2 == 0
}
