package engine_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// An edit has the start of the line that a plan must have when the edit is made, and when it is undone.
type edit struct {
	made, undone string
}

var edits = map[string]edit{
	"partitioner": {`change *in partitioner Random becomes HashBy("k")`, "change *in partitioner HashBy"},
	"builtin":     {"change *pairs partitioner HashBy(ops.First) becomes HashBy(ops.Last)", "change *pairs"},
	"disallow":    {"change *log partitioner Global becomes Disallow", "change *log partitioner Disallow"},
	"tick":        {"change *tick tick interval 1h0m0s becomes 2h0m0s", "change *tick tick interval 2h"},
	"owner":       {"change $$p owner topology s becomes microbatch m", "change $$p owner microbatch m"},
	"private":     {"change $$p visibility public becomes private", "change $$p visibility private"},
	"initial":     {"change $$p initial value nil becomes 7", "change $$p initial value 7"},
	"source":      {"add topology s source *in id more", "delete topology s source *in id more"},
	"retry":       {"change topology s source *pairs Retry Individual becomes NoRetry", "change topology s source"},
	"start":       {"change topology s source *pairs StartFrom End becomes Beginning", "change topology s source"},
	"ack":         {"change topology s source *pairs AckReturnAgg none", "change topology s source"},
	"mirror":      {"add mirror *more *a of module Other", "delete mirror *more"},
	"target":      {"change mirror *m *a of module Other becomes *b of module Other", "change mirror *m *b"},
	"arguments":   {"change query q number of arguments 1 becomes 2", "change query q"},
	"option":      {"add option depot.max.entries.per.partition of *in 5", "delete option depot.max"},
	"value":       {"change option topology.max.retries 1 becomes 2", "change option topology.max.retries 2"},
	"global":      {"add task global *g", "delete task global *g"},
	"secret":      {"add secret TOKEN", "delete secret TOKEN"},
}

func pick[T any](edited bool, original, edit T) T {
	if edited {
		return edit
	}
	return original
}

func editedModule(has map[string]bool) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", pick(has["partitioner"], Random, HashBy("k")))
		setup.DeclareDepot("*pairs", HashBy(pick[any](has["builtin"], ops.First, ops.Last)))
		setup.DeclareDepot("*log", pick(has["disallow"], Random, Disallow), Global)
		setup.DeclareTickDepot("*tick", pick(has["tick"], time.Hour, 2*time.Hour))
		setup.MirrorDepot("*m", "Other", pick(has["target"], "*a", "*b"))
		setup.SetOption("", "topology.max.retries", pick(has["value"], 1, 2))
		s, m := topologies.Stream("s"), topologies.Microbatch("m")
		pick[Topology](has["owner"], s, m).DeclarePState("$$p", Long,
			slices.Concat(pick(has["private"], nil, []Option{Private}), pick(has["initial"], nil, []Option{InitialValue(7)}))...)
		s.SourceWith(SourceOptions{
			Depot: "*pairs", Retry: pick(has["retry"], Individual, NoRetry),
			StartFrom: pick[any](has["start"], End, Beginning), AckReturnAgg: pick[any](has["ack"], nil, aggs.Count),
		}, "*v")
		topologies.Query("q", pick(has["arguments"], In("*a"), In("*a", "*b")), "*a", OriginPartition())
		if has["source"] {
			s.SourceWith(SourceOptions{Depot: "*in", ID: "more"}, "*v")
		}
		if has["mirror"] {
			setup.MirrorDepot("*more", "Other", "*a")
		}
		if has["option"] {
			setup.SetOption("*in", "depot.max.entries.per.partition", 5)
		}
		if has["global"] {
			setup.DeclareTaskGlobal("*g", func(int) any { return nil })
		}
		if has["secret"] {
			setup.Secret("TOKEN")
		}
	}).WithSecrets(map[string]string{"TOKEN": "not a real token"})
}

// planner runs modules with four tasks.
type planner struct {
	*engine.Cluster
	t rapid.TB
}

func newPlanner(t rapid.TB, modules ...*ModuleDef) planner {
	c, err := engine.New(engine.Config{})
	p := planner{c, t}
	p.must(err)
	for _, m := range modules {
		p.must(c.Launch(context.Background(), p.built(m), engine.Launch{Tasks: 4}))
	}
	return p
}

func (p planner) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p planner) built(def *ModuleDef) *engine.Module {
	m, err := ramabridge.Module(def)
	p.must(err)
	return m
}

// store appends a record, and waits until it is processed.
func (p planner) store(module, depot string, record any) {
	p.t.Helper()
	pending, err := p.Append(module, depot, record, task.FullAck)
	p.must(err)
	_, err = pending.Wait(context.Background())
	p.must(err)
}

// plan returns the lines of an accepted dry run. With released, the old version has the metadata of v0.5.0.
func (p planner) plan(next *ModuleDef, released bool) []string {
	lines, refusal := p.dryRun(next, released)
	p.must(refusal)
	return lines
}

// dryRun is like plan, but also allows a refusal.
func (p planner) dryRun(next *ModuleDef, released bool) (lines []string, refusal error) {
	after, err := p.ModuleMetadata(context.Background(), next.Name)
	p.must(err)
	if released {
		both, _ := value.Decode(after)
		stored, _ := value.Decode(both.(*value.List).At(0).([]byte))
		stored = stored.(*value.Map).Set("declared", nil).Delete("history").Delete("progress")
		after = value.Encode(nil, value.NewList(value.Encode(nil, stored), both.(*value.List).At(1)))
	}
	r, err := p.Check(p.built(next), engine.Launch{Tasks: 4, After: after})
	if !errors.As(err, new(*engine.UpdateError)) { // the plan lists a refusal
		p.must(err)
	}
	for _, c := range r.Changes {
		lines = append(lines, strings.TrimSpace(c.Action+" "+c.Object+" "+c.Detail))
	}
	return lines, err
}

// In a series of versions, each plan has one line for each edit since the previous version, and no other.
func TestPlanListsEveryEdit(t *testing.T) {
	other := Module("Other", func(setup *Setup, _ *Topologies) {
		setup.DeclareDepot("*a", Random)
		setup.DeclareDepot("*b", Random)
	})
	rapid.Check(t, func(t *rapid.T) {
		has := map[string]bool{}
		p := newPlanner(t, other, editedModule(has))
		defer p.Close()
		for range 2 {
			var want []string
			released := rapid.Bool().Draw(t, "released")
			if released {
				want = []string{
					"warn module M last ran on a release that did not describe", "change *pairs may have a new partitioner",
				}
			}
			for _, name := range slices.Sorted(maps.Keys(edits)) {
				if e := edits[name]; rapid.Bool().Draw(t, name) {
					has[name] = !has[name]
					if !released {
						want = append(want, pick(has[name], e.undone, e.made))
					}
				}
			}
			got := p.plan(editedModule(has), released)
			for _, line := range want {
				if len(got) != len(want) || !slices.ContainsFunc(got, func(l string) bool { return strings.HasPrefix(l, line) }) {
					t.Fatalf("the plan is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
				}
			}
			if len(want) == 0 && len(got) > 0 {
				t.Fatalf("the plan of an unchanged module is %q", got)
			}
			p.must(p.Update(context.Background(), p.built(editedModule(has)), nil))
		}
	})
}

func TestRefusedPlanResumesNoMigration(t *testing.T) {
	version := func(values Schema) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			s := topologies.Stream("s")
			s.DeclarePState("$$p", MapSchema(String, values))
			s.Source("*in", "*k", LocalTransform("$$p", Key("*k"), TermVal(0)))
		})
	}
	p := newPlanner(t, version(Long))
	defer p.Close()
	p.store("M", "*in", "ann")
	failing := version(Migrated(Long, "m", func(n int) int { return 1 / n }))
	p.must(p.Update(t.Context(), p.built(failing), nil))
	p.store("M", "*in", "bob") // a migration that has changed no data could be removed
	if got := p.plan(failing, false); len(got) != 1 || !strings.HasPrefix(got[0], "migrate $$p resumes") {
		t.Errorf("the plan is %q, want only the resumed migration", got)
	}
	got, refusal := p.dryRun(version(Long), false)
	if refusal == nil || len(got) != 1 || !strings.HasPrefix(got[0], "refuse $$p") {
		t.Errorf("the plan is %q with the error %v, want only a refusal", got, refusal)
	}
}

// The dry run and the update refuse exactly if new records would miss the data of their keys.
func TestRefusalOfSeparatedData(t *testing.T) {
	by := func(key string) func(map[string]any) any { return func(r map[string]any) any { return r[key] } }
	partitioners := []DepotPartitioner{HashBy("user"), HashBy("shop"), HashBy(by("user")), HashBy(by("shop")),
		PartitionBy(func(v any, n int) int { return n - 1 })}
	count := func() Stmt { return LocalTransform("$$n", Key("*user"), NilToVal(0), Term(ops.Inc)) }
	bodies := []struct {
		stmts []Stmt
		local bool
	}{
		{[]Stmt{count()}, true},
		{[]Stmt{If(true, count()), HashPartition("*user")}, true},
		{[]Stmt{DirectPartition(ops.CurrentTaskID()), count()}, true},
		{[]Stmt{Anchor("<a>"), GlobalPartition(), Hook("<a>"), count()}, true},
		{[]Stmt{HashPartition("*user"), count()}, false},
		{[]Stmt{Do(Select("$$n", Key("*user")).Out("*n")), count()}, false},
	}
	keys := []string{"user", "shop", "user", "shop", "none"}
	for b, body := range bodies {
		for _, versions := range [][2]int{{0, 0}, {0, 1}, {2, 2}, {2, 3}, {0, 3}, {2, 4}, {0, 2}, {2, 0}} {
			version := func(i int) *ModuleDef {
				return Module("M", func(setup *Setup, topologies *Topologies) {
					setup.DeclareDepot("*in", partitioners[versions[i]])
					s := topologies.Stream("s")
					s.DeclarePState("$$n", MapSchema(String, Long))
					s.Source("*in", Keys("*user"), body.stmts...)
				})
			}
			p := newPlanner(t, version(0))
			for i := range 8 {
				p.store("M", "*in", value.MapOf("user", fmt.Sprint("u", i), "shop", "north"))
			}
			plan, _ := p.dryRun(version(1), false)
			refusal := p.Update(context.Background(), p.built(version(1)), nil)
			p.must(p.Close())
			want := body.local && keys[versions[0]] != keys[versions[1]]
			planned := slices.ContainsFunc(plan, func(line string) bool { return strings.HasPrefix(line, "refuse *in") })
			if planned != want || (refusal != nil) != want || versions != [2]int{} && len(plan) == 0 {
				t.Errorf("body %d, partitioners %v: the plan is %q, and the update returns %v", b, versions, plan, refusal)
			}
		}
	}
}

// A topology can store records on other tasks than an unchanged partitioner selects.
func TestWarningMentionsDepotAppend(t *testing.T) {
	for name, c := range map[string]struct {
		copyRecord Stmt
		warns      bool
	}{
		"on the record's task": {Atomic(DirectPartition(3), DepotAppend("*in", "*r")), false},
		"on another task":      {Atomic(DirectPartition(1), DepotAppend("*in", "*r")), true},
		"in a branch":          {If(true, DirectPartition(2), DepotAppend("*in", "*r")), true},
	} {
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*first", Random)
			setup.DeclareDepot("*in", PartitionBy(func(_ any, n int) int { return n - 1 }))
			topologies.Stream("copy").Source("*first", "*r", c.copyRecord)
			s := topologies.Stream("s")
			s.DeclarePState("$$seen", MapSchema(String, Long))
			s.Source("*in", "*r", LocalTransform("$$seen", Key("*r"), TermVal(1)))
		})
		p := newPlanner(t, m)
		p.store("M", "*first", "a")
		plan := strings.Join(p.plan(m, false), "\n")
		if strings.Contains(plan, "warn *in") != c.warns || strings.Contains(plan, "a DepotAppend") != c.warns {
			t.Errorf("%s: the plan is\n%s", name, plan)
		}
		p.must(p.Close())
	}
}

func TestWarningsOfOtherPlacements(t *testing.T) {
	version := func(key string, rebuild bool, options ...Option) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", HashBy(key))
			topologies.Stream("s").DeclarePState("$$p", MapSchema(String, Long), options...)
			if m := topologies.Microbatch("m"); rebuild {
				m.DeclarePState("$$n", MapSchema(String, Long))
				m.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "%all",
					Batch(Invoke("%all").Out(Keys("*user")), DirectPartition(ops.CurrentTaskID()),
						LocalTransform("$$n", Key("*user"), TermVal(1))))
			}
		})
	}
	p := newPlanner(t, version("shop", false),
		Module("Reader", func(setup *Setup, _ *Topologies) { setup.MirrorDepot("*m", "M", "*in") }))
	defer p.Close()
	for i := range 8 {
		p.store("M", "*in", value.MapOf("user", fmt.Sprint("u", i), "shop", "north"))
	}
	first := KeyPartitioner(func(int, any) int { return 0 })
	for _, step := range []struct {
		next *ModuleDef
		want string
	}{
		{version("user", false), "data of their keys in module Reader"},
		{version("user", false, first), "warn $$p has a new key partitioner"},
		{version("user", false, first), "warn $$p has a key partitioner, which cannot be compared"},
		{version("user", true, first), "refuse *in has records that an earlier partitioner placed"},
	} {
		if plan, _ := p.dryRun(step.next, false); !strings.Contains(fmt.Sprint(plan), step.want) {
			t.Errorf("the plan is %q, want %q", plan, step.want)
		}
		if err := p.Update(t.Context(), p.built(step.next), nil); (err != nil) != strings.HasPrefix(step.want, "refuse") {
			t.Errorf("want %q, but the update returns %v", step.want, err)
		}
	}
}

// A migration that changes the hashed value leaves records on the tasks of their old values.
func TestRefusalOfMigratedKeys(t *testing.T) {
	version := func(convert func(string) string, topology string, hop bool) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			var options []Option
			if convert != nil {
				options = append(options, DepotMigration("m", func(r map[string]any) any {
					return M{"user": convert(r["user"].(string))}
				}))
			}
			setup.DeclareDepot("*in", HashBy("user"), options...)
			if topology != "" {
				s := topologies.Stream(topology)
				s.DeclarePState("$$n", MapSchema(String, Long))
				s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, Keys("*user"),
					pick(hop, Do(), Do(HashPartition("*user"))), LocalTransform("$$n", Key("*user"), TermVal(1)))
			}
		})
	}
	for name, tc := range map[string]struct {
		versions []*ModuleDef
		refused  bool
	}{
		"new PState":      {[]*ModuleDef{version(nil, "", false), version(strings.ToUpper, "s", false)}, true},
		"existing PState": {[]*ModuleDef{version(nil, "s", false), version(strings.ToUpper, "s", false)}, true},
		"later update": {
			[]*ModuleDef{version(nil, "", false), version(strings.ToUpper, "", false), version(strings.ToUpper, "s", false)}, true,
		},
		"partitioned": {[]*ModuleDef{version(nil, "", false), version(strings.ToUpper, "s", true)}, false},
		"same keys":   {[]*ModuleDef{version(nil, "s", false), version(strings.ToLower, "s", false)}, false},
	} {
		p, last := newPlanner(t, tc.versions[0]), len(tc.versions)-1
		for i := range 8 {
			p.store("M", "*in", value.MapOf("user", fmt.Sprint("u", i)))
		}
		for _, next := range tc.versions[1:last] {
			p.must(p.Update(context.Background(), p.built(next), nil))
		}
		if plan, refusal := p.dryRun(tc.versions[last], false); (refusal != nil) != tc.refused {
			t.Errorf("%s: the plan is %q", name, plan)
		}
		p.must(p.Close())
	}
}

func TestRefusalOfRepeatedRecords(t *testing.T) {
	version := func(topology, pstate string, source SourceOptions) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			setup.DeclareDepot("*input", Random)
			topologies.Stream("other").DeclarePState("$$other", Long)
			m := topologies.Microbatch(topology)
			m.DeclarePState("$$n", Long)
			if pstate != "$$n" {
				m.DeclarePState(pstate, Long)
			}
			m.SourceWith(source, "%all", Invoke("%all").Out("*r"), LocalTransform(pstate, NilToVal(0), Term(ops.Inc)))
		})
	}
	replay := SourceOptions{Depot: "*in", StartFrom: Beginning}
	p := newPlanner(t, version("a", "$$n", replay))
	defer p.Close()
	p.appendThree("M")
	p.must(p.WaitForMicrobatch(t.Context(), "M", "a", 3))
	for name, tc := range map[string]struct {
		next    *ModuleDef
		refused bool
	}{
		"renamed topology": {version("b", "$$n", replay), true},
		"new source ID":    {version("a", "$$n", SourceOptions{Depot: "*in", ID: "2", StartFrom: Beginning}), true},
		"unchanged":        {version("a", "$$n", replay), false},
		"new PState":       {version("b", "$$m", replay), false},
		"no replay":        {version("b", "$$n", SourceOptions{Depot: "*in"}), false},
		"other depot":      {version("a", "$$n", SourceOptions{Depot: "*input", StartFrom: Beginning}), false},
	} {
		for _, released := range []bool{false, true} {
			if plan, refusal := p.dryRun(tc.next, released); strings.Contains(fmt.Sprint(refusal), "count twice") != tc.refused {
				t.Errorf("%s, released %v: the plan is %q", name, released, plan)
			}
		}
	}
}

// A worker saves its metadata when it starts, so the metadata of a module that is down lacks the later records.
func TestRefusalOfRepeatedRecordsWhileDown(t *testing.T) {
	version := func(topology string) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			s := topologies.Stream(topology)
			s.DeclarePState("$$n", Long)
			s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "*r",
				LocalTransform("$$n", NilToVal(0), Term(ops.Inc)))
		})
	}
	started, down := newPlanner(t, version("a")), newPlanner(t)
	defer started.Close()
	defer down.Close()
	saved, err := started.ModuleMetadata(t.Context(), "M")
	down.must(err)
	saved, err = engine.MarkOutdated("M", saved)
	down.must(err)
	for topology, want := range map[string]bool{"a": false, "b": true} {
		r, err := down.Check(down.built(version(topology)), engine.Launch{Tasks: 4, After: saved})
		got := r != nil && slices.ContainsFunc(r.Changes, func(c engine.Change) bool {
			return c.Damage && strings.HasPrefix(c.Detail, "would receive an unknown number of records of *in again")
		})
		if got != want || (err != nil) != want {
			t.Errorf("topology %s: got %+v, %v", topology, r, err)
		}
	}
}

func TestReplayCountOfMigratedDepot(t *testing.T) {
	version := func(topology string, options ...Option) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random, options...)
			s := topologies.Stream(topology)
			s.DeclarePState("$$n", Long)
			s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "*r", LocalTransform("$$n", TermVal(1)))
		})
	}
	p := newPlanner(t, version("a"))
	defer p.Close()
	p.appendThree("M")
	drop := DepotMigration("m", func(any) any { return Tombstone })
	for want, next := range map[string]*ModuleDef{"receive 3 ": version("b"), "receive up to 3 ": version("b", drop)} {
		if plan, _ := p.dryRun(next, false); !strings.Contains(fmt.Sprint(plan), want) {
			t.Errorf("the plan is %q, want %q", plan, want)
		}
	}
}
