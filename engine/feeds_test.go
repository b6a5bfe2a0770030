package engine_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// wired builds a module from a list of sources such as "a Beginning *in $$p": a topology, its start, its depot and its
// target. The start "-" omits the source. *m1 and *m2 mirror one depot. wired also returns the stored objects.
func wired(sources string) (*ModuleDef, []string) {
	objects := slices.DeleteFunc(strings.Fields(strings.ReplaceAll(sources, ",", " ")), func(word string) bool {
		return !strings.ContainsAny(word, "*$") || strings.HasPrefix(word, "*m")
	})
	objects = slices.Compact(slices.Sorted(slices.Values(objects)))
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*m1", "Other", "*in")
		setup.MirrorDepot("*m2", "Other", "*in")
		for _, name := range objects {
			if name[0] == '*' {
				setup.DeclareDepot(name, Random)
			}
		}
		for source := range strings.SplitSeq(sources, ",") {
			f := strings.Fields(source)
			s, write := topologies.Stream(f[0]), Stmt(DepotAppend(f[3], "*r", AppendAck))
			if f[3][0] == '$' {
				s.DeclarePState(f[3], Long)
				write = LocalTransform(f[3], TermVal(1))
			}
			if f[1] != "-" {
				starts := map[string]any{"Beginning": Beginning, "End": End, "Day": OffsetAgo(1, "days")}
				s.SourceWith(SourceOptions{Depot: f[2], StartFrom: starts[f[1]]}, "*r", write)
			}
		}
	}), objects
}

// Each version receives three records. The dry run and the update of the last one must have the same findings.
func TestOverlapsAndGaps(t *testing.T) {
	const direct, indirect = "a Beginning *in $$p", "r Beginning *in *x, a Beginning *x $$p"
	var findings []string
	defer func(old func(string)) { value.Warn = old }(value.Warn)
	value.Warn = func(text string) { findings = append(findings, "warn "+strings.TrimPrefix(text, "module M: ")) }
	for _, tc := range [][]string{
		{direct, "b Day *in $$p", "refuse $$p would receive up to 3 records"},
		{"a - *in $$p", "b Day *in $$p", direct, "refuse $$p would receive up to 6 records"},
		{direct, "b End *in $$p", ""},
		{direct, "b Beginning *in $$q", ""},
		{direct, "a Beginning *in $$q", "refuse $$q would miss 3 records of *in that the omitted or deleted"},
		{direct, "a - *in $$p", direct, "refuse $$p would receive 3 records of *in again"},
		{direct, "a - *in $$p", "a End *in $$p", "refuse $$p would miss 3 records"},
		{"a - *in $$p", "a End *in $$p", "b End *in $$p", direct, "refuse $$p would receive 6 records"},
		{direct, "a - *y $$p", "b Beginning *in $$q", "refuse $$q would miss up to 3 records of an earlier depot *in"},
		{"a Beginning *m1 $$p", "a Beginning *m2 $$p", "refuse $$p would receive up to 3 records of *in of module Other"},
		{"a Beginning *m1 $$p", "a - *m1 $$p", "a End *m2 $$p", "refuse $$p would miss up to 3 records of *in of module Other"},
		{indirect, "s Beginning *in *x, a Beginning *x $$p", "refuse $$p would receive up to 3 records of *in again"},
		{indirect, "s Beginning *in *y, a End *y $$p", "refuse $$p would receive up to 3 records of *in again"},
		{indirect, direct, "refuse $$p would receive up to 3 records of *in again"},
		{direct, indirect, "refuse $$p would receive up to 3 records of *in again"},
		{direct + ", r End *in *x", indirect, "refuse $$p would receive up to 3 records of *in again"},
		{direct, "r End *in *x, a Beginning *x $$p", ""},
		{direct, "a - *y $$p", "a - *y $$p, b Beginning *in $$q", "warn $$q would miss up to 3 records of an earlier depot"},
		{indirect, indirect + ", b Beginning *x $$q", ""},
	} {
		ctx, sim, want := context.Background(), sched.NewSim(1), tc[len(tc)-1]
		c, err := engine.New(engine.Config{Scheduler: sim})
		p, launch := planner{c, t}, engine.Launch{Tasks: 2}
		p.must(err)
		other := Module("Other", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) })
		first, objects := wired(tc[0])
		p.must(c.Launch(ctx, p.built(other), engine.Launch{Tasks: 4}))
		p.must(c.Launch(ctx, p.built(first), launch))
		var planned []string
		for _, sources := range tc[1 : len(tc)-1] {
			p.appendThree(pick(slices.Contains(objects, "*in"), "Other", "M"))
			sim.Advance(1000)
			next, kept := wired(sources)
			launch.Delete = slices.DeleteFunc(objects, func(name string) bool { return slices.Contains(kept, name) })
			launch.After, err = c.ModuleMetadata(ctx, "M")
			p.must(err)
			plan, err := c.Check(p.built(next), launch)
			if plan == nil || !plan.Compatible {
				t.Fatal(err)
			}
			objects, planned, findings = kept, nil, nil
			accepting := p.built(next)
			accepting.Confirmed = map[string][]string{}
			for _, change := range plan.Changes {
				if change.Name != "" {
					detail := strings.Replace(change.Detail, ". The count can change until the running version stops", "", 1)
					planned = append(planned, change.Action+" "+change.Object+" "+detail)
					accepting.Confirmed[change.Object] = append(accepting.Confirmed[change.Object], change.Name)
				}
			}
			if refusal := c.Update(ctx, p.built(next), launch.Delete); refusal != nil {
				for line := range strings.Lines(strings.TrimPrefix(refusal.Error(), "update M: ")) {
					findings = append(findings, "refuse "+strings.TrimSpace(line))
				}
				p.must(c.Update(ctx, accepting, launch.Delete))
			}
		}
		if !slices.Equal(planned, findings) || !strings.Contains(fmt.Sprint(findings), want) || want == "" && findings != nil {
			t.Errorf("%q: the dry run has %q, and the update %q", tc, planned, findings)
		}
		p.must(c.Close())
	}
}

func (p planner) appendThree(module string) {
	for i := range int64(3) {
		p.store(module, "*in", i)
	}
}
