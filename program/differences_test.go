package program

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// differencesIn checks the package-level definitions of a program. It does not compile modules, so their dataflow may
// be incomplete.
func differencesIn(source string) ([]differs.Warning, error) {
	own := ownFiles{{Name: ownFile, Text: []byte(source)}}
	checked, problems := interp.Check(checkable(own), interp.CheckOptions{FuncSources: true})
	if len(problems) > 0 {
		return nil, fmt.Errorf("%v", problems)
	}
	var builders []func() (any, error)
	defer runenv.ForgetWarnings()
	defer runenv.Set(runenv.Set(runenv.Settings{Stdout: io.Discard, Defined: func(build func() (any, error)) {
		builders = append(builders, build)
	}}))
	if _, err := checked.Load(interp.LoadOptions{Stdout: io.Discard}); err != nil {
		return nil, err
	}
	var definitions []definition
	for i := 0; i < len(builders); i++ { // a module can define operations
		v, err := builders[i]()
		if err != nil {
			return nil, err
		}
		definitions = append(definitions, definition{value: v})
	}
	return differences(checked, definitions), nil
}

func TestSolutionsArePortable(t *testing.T) {
	suite.OnlyMedium(t)
	for _, e := range exercises.All().Exercises {
		warnings, err := differencesIn(string(e.Solution))
		if err != nil {
			t.Errorf("%s: %v", e.ID, err)
		}
		for _, w := range warnings {
			t.Errorf("%s: %s: %s", e.ID, w.At, w.Text)
		}
	}
}

const exampleProgram = `package main
import (
	"fmt"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)
var _, _, _ = ops.Inc, aggs.Count, fmt.Sprint
var Check = RamaOp("check", In("*n")) // one example calls an operation from another
var Example = Module("Example", func(setup *Setup, topologies *Topologies) {
	s, mb := topologies.Stream("s"), topologies.Microbatch("mb")
	Run := func(body ...Stmt) { s.Source("*d", "*x", body...) }
	p := NewTestPState(Object)
	defer p.Close()
	_, _ = mb, Run
	{
%s
	}
})
%s`

// differencesInExample checks an example that consists of dataflow statements, Go statements or declarations.
func differencesInExample(code string) (warnings []differs.Warning, err error) {
	if strings.Contains(code, "package main") {
		return differencesIn(code)
	}
	if end := strings.Index(code, "\n)\n"); end >= 0 && strings.Count(code, "var ") == 1 {
		code = code[:end+3] // fragments that call the operation may follow it
	}
	code = strings.ReplaceAll(code, "(...)", "(true)")
	for _, parts := range [][2]string{{"Run(\n" + code + ")", ""}, {"", code}, {code, ""}} {
		if warnings, err = differencesIn(fmt.Sprintf(exampleProgram, parts[0], parts[1])); err == nil {
			break
		}
	}
	return warnings, err
}

func TestLessonExamplesArePortable(t *testing.T) {
	if w, err := differencesInExample(`Loop(In("*i", 0), If("*i", Continue(1)), Emit()),`); len(w) != 1 {
		t.Fatalf("an example that is not portable has the warnings %v (%v)", w, err)
	}
	example := regexp.MustCompile("(?s)```go\n(.*?)```")
	// Every rule involves one of these.
	relevant := regexp.MustCompile(`Continue\(|In\(.*"\$\$|Sorted|Schema\(List|DepotAppend|Subindexed|Hook|Branch|` +
		`OutStream|ops\.Count|GroupBy|NewVal|aggs\.M(in|ax)|LocalClear|HashBy\(func|AllowYield|NoRetry`)
	for _, c := range lessons.All() {
		for _, l := range c.Lessons {
			for _, m := range example.FindAllStringSubmatch(l.Text, -1) {
				if !relevant.MatchString(m[1]) {
					continue
				}
				warnings, err := differencesInExample(m[1])
				if err != nil {
					t.Errorf("%s: cannot check this example: %v\n%s", l.ID, err, m[1])
				}
				for _, w := range warnings {
					t.Errorf("%s: %s\n%s", l.ID, w.Text, m[1])
				}
			}
		}
	}
}
