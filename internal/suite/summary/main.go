// Command summary reads the output of "go test -json", and prints the results of the packages and the output of the
// tests that did not pass. It writes two files to the directory that its argument names: "slowest" has the ten slowest
// tests, and "reduced" has the package and the name of each test that did not run at its medium size.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// event is a line of "go test -json".
type event struct {
	Action, Package, Test, Output, Key string
	Elapsed                            float64
}

type summary struct {
	out io.Writer
	// running holds the output of the unfinished tests, by package and test.
	running map[string]map[string][]string
	// seconds and reduced have a package and a top-level test as their keys.
	seconds map[string]float64
	reduced map[string]bool
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go test -json ./... | summary DIRECTORY")
	}
	if err := summarize(os.Stdin, os.Stdout, os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func summarize(in io.Reader, out io.Writer, dir string) error {
	s := &summary{out, map[string]map[string][]string{}, map[string]float64{}, map[string]bool{}}
	for events := json.NewDecoder(in); events.More(); {
		var e event
		if err := events.Decode(&e); err != nil {
			return fmt.Errorf("read the output of go test -json: %w", err)
		}
		s.add(e)
	}
	var slowest, reduced []byte
	slowerFirst := func(a, b string) int { return cmp.Compare(s.seconds[b], s.seconds[a]) }
	tests := slices.SortedFunc(maps.Keys(s.seconds), slowerFirst)
	for _, test := range tests[:min(10, len(tests))] {
		slowest = fmt.Appendf(slowest, "%6.1f s  %s\n", s.seconds[test], test)
	}
	for _, test := range slices.Sorted(maps.Keys(s.reduced)) {
		reduced = fmt.Appendln(reduced, test)
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "slowest"), slowest, 0o644),
		os.WriteFile(filepath.Join(dir, "reduced"), reduced, 0o644))
}

func (s *summary) add(e event) {
	name, _, _ := strings.Cut(e.Test, "/")
	key, running := e.Package+" "+name, s.running[e.Package]
	switch {
	case e.Action == "start":
		s.running[e.Package] = map[string][]string{}
	case e.Test == "" && e.Action == "fail": // after a crash or a timeout, some tests have no result
		for _, test := range slices.Sorted(maps.Keys(running)) {
			s.printFailure(test+" (unfinished)", running[test])
		}
	case e.Test == "":
		fmt.Fprint(s.out, e.Output)
	case e.Action == "attr" && e.Key == suite.ReducedAttr:
		s.reduced[key] = true
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== ") && !strings.HasPrefix(e.Output, "--- FAIL"):
		running[e.Test] = append(running[e.Test], e.Output)
	case e.Action == "fail":
		s.printFailure(e.Test, running[e.Test])
		fallthrough
	case e.Action == "pass", e.Action == "skip":
		delete(running, e.Test)
		s.seconds[key] = max(s.seconds[key], e.Elapsed) // a test's own time omits its parallel subtests
	}
}

func (s *summary) printFailure(test string, output []string) {
	fmt.Fprintf(s.out, "--- FAIL: %s\n%s", test, strings.Join(output, ""))
}
