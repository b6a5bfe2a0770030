package grade_test

import (
	"context"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// pages is the model of a brief whose answer is clicksModule. A page is clicked at most once.
type pages struct{ clicks map[string]int64 }

func clicksBrief() (b *grade.Brief, click, count *grade.Function) {
	click = &grade.Function{
		Name:  "Click",
		Model: func(m *pages, page string) { m.clicks[page] = 1 },
		Answer: func(ctx context.Context, c *rama.Cluster, page string) error {
			_, err := c.Depot("Clicks", "*clicks").Append(ctx, page)
			return err
		},
	}
	count = &grade.Function{
		Name:  "Count",
		Model: func(m *pages, page string) int64 { return m.clicks[page] },
		Answer: func(ctx context.Context, c *rama.Cluster, page string) (n int64, err error) {
			err = c.PState("Clicks", "$$counts").SelectInto(ctx, &n, rama.Key(page), rama.NilToVal(0))
			return n, err
		},
	}
	return &grade.Brief{
		Module: clicksModule, Functions: []*grade.Function{click, count},
		Model: func() any { return &pages{map[string]int64{}} },
		Reads: func(any) []grade.Invocation { return []grade.Invocation{count.With("home")} },
	}, click, count
}

func TestPlayShortensAFailure(t *testing.T) {
	b, click, _ := clicksBrief()
	r := grade.Run(t.Context(), func(t *grade.T) {
		t.Require(b, "it counts", "twice").Play(click.With("a"), click.With("home"), click.With("b"), click.With("home"))
	}, grade.Options{})
	var inputs []string
	for _, in := range r.Labels.Inputs {
		inputs = append(inputs, in.Text)
	}
	const want = `Click(ctx, c, "home") Click(ctx, c, "home") Count(ctx, c, "home")`
	if got := strings.Join(inputs, " "); r.Status != grade.NotYet || got != want {
		t.Errorf("got %s with the calls %s", r.Status, got)
	}
}

func TestBriefReportsMistakesOfItsAuthor(t *testing.T) {
	for want, mistake := range map[string]func(t *grade.T, b *grade.Brief, click *grade.Function){
		"Click takes 1 argument":    func(_ *grade.T, _ *grade.Brief, click *grade.Function) { click.With() },
		"argument 1 of Click has":   func(_ *grade.T, _ *grade.Brief, click *grade.Function) { click.With(1) },
		"the Model of Click must":   func(_ *grade.T, _ *grade.Brief, click *grade.Function) { click.Model = nil },
		"the Allowed of Click must": func(_ *grade.T, _ *grade.Brief, click *grade.Function) { click.Allowed = func() {} },
		"a Model and Reads":         func(_ *grade.T, b *grade.Brief, _ *grade.Function) { b.Reads = nil },
		"Click is missing from":     func(_ *grade.T, b *grade.Brief, _ *grade.Function) { b.Functions = b.Functions[1:] },
		"the same pointer type": func(_ *grade.T, b *grade.Brief, _ *grade.Function) {
			b.Model = func() any { return pages{} }
		},
		"Overlap needs at least two": func(t *grade.T, b *grade.Brief, click *grade.Function) {
			t.Require(b, "it overlaps", "race").Overlap(click.With("home"))
		},
	} {
		b, click, _ := clicksBrief()
		r := grade.Run(t.Context(), func(t *grade.T) {
			mistake(t, b, click)
			t.Require(b, "it counts", "wrong").Play(click.With("home"))
		}, grade.Options{})
		if r.Status != grade.CouldNotJudge || !strings.Contains(r.Reason, want) {
			t.Errorf("got %s: %q, want %q", r.Status, r.Reason, want)
		}
	}
}
