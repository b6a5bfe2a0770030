package released

import (
	_ "embed"
	"strings"
)

// list has a line for each release, oldest first, with the fields of a release. The scripts in .ci also read it.
//
//go:embed releases.txt
var list string

// A release is a version whose data later versions must open. Its test data is in testdata/dir.
type release struct{ version, commit, dir string }

func releases() (all []release) {
	for line := range strings.Lines(list) {
		f := strings.Fields(line)
		all = append(all, release{f[0], f[1], f[2]})
	}
	return all
}

func latest() release {
	all := releases()
	return all[len(all)-1]
}

// Latest returns the version of the latest release, such as "v0.12.0".
func Latest() string { return latest().version }
