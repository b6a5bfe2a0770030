package ramatest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

// spy keeps the output of Review.
type spy struct {
	*testing.T
	errors, logs string
}

func (s *spy) Error(args ...any) { s.errors += strings.Join(strings.Fields(fmt.Sprint(args...)), " ") }
func (s *spy) Log(args ...any)   { s.logs += strings.Join(strings.Fields(fmt.Sprint(args...)), " ") }

func words(write Stmt) *ModuleDef {
	return Module("Words", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*words", Random)
		s := topologies.Stream("core")
		s.DeclarePState("$$words", MapSchema(String, Long))
		s.Source("*words", "*word", HashPartition("*word"), write)
	})
}

func sendOne(ctx context.Context, c *Cluster, write Stmt, want int) error {
	return errors.Join(c.Launch(ctx, words(write), Launch{Tasks: 4, Threads: 4}),
		ramatest.Send(ctx, c.Depot("Words", "*words"), "tea"),
		ramatest.Wait(ctx, c.PState("Words", "$$words"), want, Key("tea")))
}

var mark = LocalTransform("$$words", Key("*word"), TermVal(1))

func TestReview(t *testing.T) {
	calls := 0
	for name, test := range map[string]struct {
		write        Stmt
		errors, logs string
	}{
		"idempotent": {mark, "", "No errors found"},
		"counter":    {LocalTransform("$$words", Key("*word"), NilToVal(0), Term(ops.Inc)), `$$words["tea"] is 2 instead of 1`, ""},
		//review:accept not-idempotent an estimate is enough
		"accepted": {LocalTransform("$$words", Key("*word"), NilToVal(0), Term(ops.Inc)), "", "an estimate is enough"},
		"variable": {
			LocalTransform("$$words", Key("*word"), TermVal(Call(func() int { calls++; return calls }))), "volatile-state", "",
		},
		"failing Main": {Do(), "Main failed: want 1, got", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := &spy{T: t}
			ramatest.Review(s, func(ctx context.Context) error { return sendOne(ctx, NewCluster(), test.write, 1) }, &calls)
			if (s.errors == "") != (test.errors == "") || !strings.Contains(s.errors, test.errors) ||
				!strings.Contains(s.logs, test.logs) {
				t.Errorf("errors: %s\nlogs: %s", s.errors, s.logs)
			}
		})
	}
}

func TestReviewFailsOnAPoisonRecordOfMain(t *testing.T) {
	s := &spy{T: t}
	ramatest.Review(s, func(ctx context.Context) error {
		c := NewCluster()
		c.Assume(func(word string) bool { return word != "" })
		incrementNil := LocalTransform("$$words", Key("*word"), Term(ops.Inc))
		return errors.Join(c.Launch(ctx, words(incrementNil), Launch{Tasks: 4}),
			ramatest.Send(ctx, c.Depot("Words", "*words"), "tea"))
	})
	if !strings.Contains(s.errors, "error: poison-record") {
		t.Errorf("errors: %s\nlogs: %s", s.errors, s.logs)
	}
}

func TestSendAndWaitSurviveFaults(t *testing.T) {
	_, err := ExploreFaults(t.Context(), "stop; lose", 2, func(ctx context.Context, r *FaultRun) error {
		return sendOne(ctx, r.NewCluster(), mark, 1)
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestSendAndWaitReturnOtherErrors(t *testing.T) {
	c := NewCluster()
	defer c.Close()
	for _, err := range []error{
		ramatest.Send(t.Context(), c.Depot("None", "*d"), 1), ramatest.Wait(t.Context(), c.PState("None", "$$p"), 1),
	} {
		if !errors.Is(err, ErrModuleNotFound) {
			t.Errorf("got %v", err)
		}
	}
}
