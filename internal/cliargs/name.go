package cliargs

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Depot checks that a depot name on the command line starts with "*". The error shows how to quote the * for the shell,
// using one of depots as an example.
func Depot(name string, depots []string) error {
	if strings.HasPrefix(name, "*") {
		return nil
	}
	return fmt.Errorf("%q is not a depot name: depot names start with *. The shell expands an unquoted * to file names, "+
		"so use single quotes, as in %s", name, suggestName("*", name, depots))
}

// PState checks that a PState name on the command line starts with "$$". The prefix is often missing because the shell
// expands an unquoted $$ to its process ID. The error therefore recommends single quotes, with a name from pstates as
// the example.
func PState(name string, pstates []string) error {
	if strings.HasPrefix(name, "$$") {
		return nil
	}
	rest := strings.TrimLeft(name, "0123456789")
	if rest == name {
		return fmt.Errorf("%q is not a PState name: PState names start with $$. Put the name in single quotes, as in "+
			"%s", name,
			suggestName("$$", name, pstates))
	}
	return fmt.Errorf("%q is not a PState name: PState names start with $$. The shell replaces $$ with its process ID "+
		"unless you use single quotes, as in %s", name, suggestName("$$", rest, pstates))
}

// suggestName returns the name that was probably intended, quoted for the shell.
func suggestName(sign, name string, names []string) string {
	want := sign + strings.TrimLeft(name, "*$")
	like := near.Name(want, names)
	switch {
	case like != "":
		want = like
	case len(names) > 0:
		want = names[0]
	}
	return Quote(want)
}
