package interp_test

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// Probes run in the graded run itself, so they must not change what any program prints.
func TestProbesChangeNothing(t *testing.T) {
	lines := 0
	for i, name := range programs(t, corpus) {
		want, err := os.ReadFile(strings.TrimSuffix(name, ".go") + ".out")
		if err != nil || i%suite.Few(t, 40, suite.Size(4, 1)) != 0 {
			continue
		}
		files := []interp.File{{Name: filepath.Base(name), Text: readFile(t, name)}}
		plain, problems := interp.Check(files, interp.CheckOptions{})
		if len(problems) > 0 {
			continue
		}
		probed, problems := interp.Check(files, interp.CheckOptions{FuncSources: true})
		if len(problems) > 0 {
			t.Errorf("%s: %v", name, problems)
			continue
		}
		var out lockedBuffer
		var loaded *interp.Program
		o := interp.LoadOptions{Stdout: &out, Loaded: func(p *interp.Program) {
			loaded = p
			p.Lines().Begin(math.MaxInt)
		}}
		for _, o := range []interp.LoadOptions{o.Slow(), o} {
			out = lockedBuffer{}
			end := ends(probed, o)
			if d := storedDifference(out.String(), string(want)); d != "" {
				t.Errorf("%s: %s; it ended with %s", name, d, end)
			} else {
				lines += loaded.Lines().End()
			}
		}
		if p, err := plain.Load(interp.LoadOptions{}); err != nil || loaded == nil || len(loaded.OnYaegi()) > len(p.OnYaegi()) {
			t.Errorf("%s: the probes keep a function from the fast path, or loading failed: %v", name, err)
		}
	}
	if lines == 0 {
		t.Error("no lines were recorded")
	}
}
