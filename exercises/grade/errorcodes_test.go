package grade_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// errorOf returns the error of a simulated launch or of one record. A stream runs the statement after a hop.
func errorOf(t *testing.T, inBatch bool, statement Stmt) (err error) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		schema := MapSchema(String, FixedKeys{"n": Long})
		if inBatch {
			mb := topologies.Microbatch("mb")
			mb.DeclarePState("$$p", schema)
			mb.Source("*d", "%mb", Batch(Invoke("%mb").Out("*v"), statement))
		} else {
			s := topologies.Stream("s")
			s.DeclarePState("$$p", schema)
			s.SourceWith(SourceOptions{Depot: "*d", Retry: NoRetry}, "*v", AllPartition(), statement)
		}
	})
	grade.Run(t.Context(), func(g *grade.T) {
		c := g.Cluster()
		err = c.Launch(g.Context(), m, Launch{Tasks: 2, Threads: 2})
		if err == nil {
			_, err = c.Depot("M", "*d").Append(g.Context(), "a")
		}
		if err == nil && inBatch {
			err = g.Ask(func() error { return c.WaitForMicrobatch(g.Context(), "M", "mb", 1) })
		}
	}, grade.Options{Seeds: []uint64{1}})
	return err
}

func TestErrorCodes(t *testing.T) {
	write := func(path ...Nav) Stmt { return LocalTransform("$$p", path...) }
	for _, c := range []struct {
		inBatch   bool
		statement Stmt
		want      grade.ErrorInfo
	}{
		{false, AckReturn("*vv"), grade.ErrorInfo{Code: "unbound", Name: "*vv", Want: "*v"}},
		{false, ops.Inc(1).Out("*a", "*b"), grade.ErrorInfo{Code: "too-many-outputs"}},
		{false, write(Key("k"), TermVal(None)), grade.ErrorInfo{Code: "navigator-as-value"}},
		{false, AckReturn(ops.Inc("*v")), grade.ErrorInfo{Code: "wrong-type", Name: "ops.Inc", Got: "String", Value: `"a"`}},
		{false, Let("*v").Out(Keys("*a")), grade.ErrorInfo{Code: "wrong-type", Name: "Keys", Got: "String", Value: `"a"`}},
		{false, write(Key(1, "n"), TermVal(1)), grade.ErrorInfo{Code: "schema-key", Want: "String", Got: "Long", Value: "1"}},
		{false, write(Key("k", "m"), TermVal(1)), grade.ErrorInfo{Code: "schema-field", Value: `"m"`}},
		{
			false, write(Key("k", "n"), TermVal("b: c")),
			grade.ErrorInfo{Code: "schema-value", Want: "Long", Got: "String", Value: `"b: c"`},
		},
		{true, Let(1).Out("*v"), grade.ErrorInfo{Code: "already-bound", Name: "*v"}},
		{true, aggs.Count().Out("*n"), grade.ErrorInfo{Code: "no-partitioner"}},
		{true, Compound("$$p", M{"*v": 1}), grade.ErrorInfo{Code: "bad-template"}},
		{true, write(Key("k"), Term(ops.Inc)), grade.ErrorInfo{Code: "wrong-type", Name: "ops.Inc", Got: "nil", Value: "nil"}},
	} {
		err := errorOf(t, c.inBatch, c.statement)
		got := grade.Inspect(fmt.Errorf("wrapped: %w", errors.Join(errors.New("no code"), err)))
		if filepath.Base(got.File) != "errorcodes_test.go" || got.Line == 0 {
			t.Errorf("%v: the position is %s:%d", err, got.File, got.Line)
		}
		got.File, got.Line = "", 0
		if got != c.want {
			t.Errorf("%v:\ngot  %+v\nwant %+v", err, got, c.want)
		}
		if !grade.HasCode(err, c.want.Code, "other", c.want.Name) || grade.HasCode(err, c.want.Code, "other") ||
			grade.HasCode(err, "no-module") {
			t.Errorf("%v: HasCode disagrees with Inspect", err)
		}
	}
}

func TestUnknownErrorCodePanics(t *testing.T) {
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, `unknown error code "unbond"`) {
			t.Errorf("got the panic %s", got)
		}
	}()
	grade.HasCode(nil, "unbond")
}

func TestErrorCodesAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/dev/graders.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range errcode.All() {
		if !strings.Contains(string(page), "`"+string(code)+"`") {
			t.Errorf("docs/dev/graders.md does not list the error code %s", code)
		}
	}
}
