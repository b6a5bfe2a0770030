package grade_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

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

// outboxModule leaves each clicked page in an outbox. A tick delivers the page, and then removes what the path
// selects from the outbox.
func outboxModule(delivered rama.Nav) *rama.ModuleDef {
	return rama.Module("Clicks", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*clicks", rama.Random, rama.Global)
		setup.DeclareTickDepot("*tick", 20*time.Second)
		s := topologies.Stream("core")
		s.DeclarePState("$$outbox", rama.MapSchema(rama.String, rama.Bool), rama.Global)
		s.DeclarePState("$$counts", rama.MapSchema(rama.String, rama.Long))
		s.Source("*clicks", "*page", rama.LocalTransform("$$outbox", rama.Key("*page"), rama.TermVal(true)))
		s.Source("*tick", "*now",
			rama.LocalSelect("$$outbox", rama.MapKeys).Out("*page"),
			rama.HashPartition("*page"),
			rama.LocalTransform("$$counts", rama.Key("*page"), rama.TermVal(1)),
			rama.GlobalPartition(),
			rama.LocalTransform("$$outbox", delivered, rama.None),
		)
	})
}

func TestOvertakeRacesWithATick(t *testing.T) {
	for name, test := range map[string]struct {
		delivered rama.Nav
		want      grade.Status
	}{
		"the tick removes its own page": {rama.Key("*page"), grade.Passed},
		"the tick empties the outbox":   {rama.MapVals, grade.NotYet},
	} {
		b, click, count := clicksBrief()
		b.Module, count.Lag = outboxModule(test.delivered), time.Minute
		r := grade.Run(t.Context(), func(t *grade.T) {
			t.Require(b, "it counts", "lost").Overtake(click.With("ann"), click.With("home"))
		}, grade.Options{})
		if r.Status != test.want {
			t.Errorf("%s: got %s, want %s: %+v", name, r.Status, test.want, r.Checks)
		}
	}
}

func TestCollideKeys(t *testing.T) {
	for name, test := range map[string]struct {
		pageKey, pstate, key string
		want                 grade.Status
	}{
		"a word beside the pages":       {"%s", "$$counts", "total", grade.NotYet},
		"a word with their prefix":      {"to%s", "$$counts", "total", grade.NotYet},
		"a word with their suffix":      {"%sal", "$$counts", "total", grade.NotYet},
		"a word without their prefix":   {"page%s", "$$counts", "total", grade.Passed},
		"a key that no page can have":   {"%s", "$$counts", "#total", grade.Passed},
		"a word in a PState of its own": {"%s", "$$totals", "total", grade.Passed},
	} {
		keyOf := func(page string) string { return fmt.Sprintf(test.pageKey, page) }
		b, click, count := clicksBrief()
		count.Answer = func(ctx context.Context, c *rama.Cluster, page string) (n int64, err error) {
			err = c.PState("Clicks", "$$counts").SelectInto(ctx, &n, rama.Key(keyOf(page)), rama.NilToVal(0))
			return n, err
		}
		b.Module = rama.Module("Clicks", func(setup *rama.Setup, topologies *rama.Topologies) {
			setup.DeclareDepot("*clicks", rama.Random)
			s := topologies.Stream("core")
			s.DeclarePState("$$counts", rama.MapSchema(rama.String, rama.Long))
			s.DeclarePState("$$totals", rama.MapSchema(rama.String, rama.Long))
			s.Source("*clicks", "*page",
				rama.Call(keyOf, "*page").Out("*key"),
				rama.HashPartition("*key"),
				rama.LocalTransform("$$counts", rama.Key("*key"), rama.TermVal(1)),
				rama.LocalTransform(test.pstate, rama.Key(test.key), rama.TermVal(100)),
			)
		})
		r := grade.Run(t.Context(), func(t *grade.T) {
			t.Require(b, "it counts", "collision").CollideKeys(`[a-z]+`, nil, click.With("home"))
		}, grade.Options{})
		namesKey := strings.Contains(r.Checks[len(r.Checks)-1].Finding, `also has the key "total" in $$counts`)
		if r.Status != test.want || namesKey != (test.want == grade.NotYet) {
			t.Errorf("%s: got %s, want %s: %+v", name, r.Status, test.want, r.Checks)
		}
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
