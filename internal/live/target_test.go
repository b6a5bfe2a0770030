package live_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
)

const refused = "changes to real data are refused"

func TestFailedSelectionRefusesCommands(t *testing.T) {
	t.Parallel()
	target, started := &clustercmd.Runner{Home: clustercmd.Target{Dir: t.TempDir()}}, 0
	u := open(t, streamSource, func(o *live.Options) {
		o.Cluster, o.Scripted, o.Start = target, true, func(*live.Job) { started++ }
	})
	check := func(failure string) {
		t.Helper()
		started = 0
		u.enter("destroy M", "append 1", "append M '*d' 1", "cluster down", "run main.go", "nodes & destroy M")
		if started > 0 {
			t.Errorf("%d commands ran after %s", started, failure)
		} else if u.sees(refused).enter("nodes", "connect", "destroy M"); started != 2 {
			t.Errorf("after %s, reading or connecting again does not work", failure)
		}
	}
	for _, failure := range []string{
		"connect a b", "connect --tls", "connect a --tls-dir missing", "connect [::1]:1 x", "connect 'a", "connect a; nodes",
		`connect("a")`, "connect a & nodes", "ramaworkshop connect a b", "ramaworkshop --dir d connect", "disconnect | x",
		"modules && connect a b", "modules; connect a b", "modules && use Typo",
		`c = OpenCluster(ctx, "a:b:c")`, `c, undeclared = OpenCluster(ctx, "a:b:c")`,
		`c, _ = OpenCluster(ctx, "a:b:c")`, `failed, _ := OpenCluster(ctx, "a:b:c"); c = failed`,
		"use Typo", "use --module M", `use("M")`, `c = NewCluster(OnDisk(""))`,
	} {
		u.enter("connect", failure)
		check(failure)
	}
	u.enter("connect", `failed, _ := OpenCluster(ctx, "a:b:c")`, "c = failed")
	check("assigning an earlier failure")
	u.enter("connect", "c = nil", `c, _ = OpenCluster(ctx, "a:b:c")`)
	check("a failure that leaves c nil")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := u.Enter(ctx, "connect"); err != nil {
		t.Fatal(err)
	}
	target.Use("M")
	check("an interrupt and the key m")
}

func TestNilIsNoFailedSelection(t *testing.T) {
	t.Parallel()
	target, started := &clustercmd.Runner{Home: clustercmd.Target{Dir: t.TempDir()}}, 0
	u := open(t, streamSource, func(o *live.Options) {
		o.Cluster, o.Scripted, o.Start = target, true, func(*live.Job) { started++ }
	})
	for _, inputs := range [][]string{
		{"c = nil"},
		{"c.Close(); c = nil"},
		{"var none *Cluster", "c = none"},
		{"c = nil", fmt.Sprintf("NewCluster(OnDisk(%q)).Close()", t.TempDir())},
		{`OpenCluster(ctx, "a:b:c")`, "c = NewCluster()", "connect", "c = nil"},
	} {
		u.enter("connect").enter(inputs...)
		started = 0
		u.enter("destroy M")
		if started != 1 {
			t.Errorf("a command was refused after %q", inputs)
		}
	}
}

func TestFailedSelectionRefusesGo(t *testing.T) {
	t.Parallel()
	for _, simulated := range []bool{true, false} {
		u := open(t, streamSource, func(o *live.Options) { o.Simulated, o.Cluster = simulated, &clustercmd.Runner{} })
		u.enter(fmt.Sprintf("c = NewCluster(OnDisk(%q))", t.TempDir()), "c.Launch(ctx, Visits, Launch{Tasks: 1})",
			`old, d := c, c.Depot("Visits", "*visits")`, "use Typo")
		for _, change := range []string{
			`append "zoe"`, `d.Append(ctx, "zoe", NoAck)`, `d.AppendAsync(ctx, "zoe").Wait(ctx)`, `d.AppendAtLeastOnce(ctx, "zoe")`,
			`old.Destroy(ctx, "Visits")`, "c.Update(ctx, Visits)", "c.Launch(ctx, Visits, Launch{Tasks: 1})",
			`c.PauseMicrobatch(ctx, "Visits", "m")`, `c.ResumeMicrobatch(ctx, "Visits", "m")`,
		} {
			u.enter(change).sees(refused)
		}
		u.counts("nil").enter("use Visits", `append "zoe"`).counts(1)
		u.enter("connect a b", "use Typo", "use Visits", `append "zoe"`).sees(refused)
		u.enter("c = NewCluster()", "c = old", "use := 1", "use + missing", `d.Append(ctx, "zoe")`).counts(2)
		u.Close()
	}
}

func TestValuesAndVariablesThatResembleNames(t *testing.T) {
	t.Parallel()
	u := open(t, edited("s := ", `t.Query("search", In("*w"), "*w", OriginPartition()); s := `))
	for text, want := range map[string]string{
		`"search"`: "search", `"search" + "es"`: "searches", `"search" "a"`: "a", `"search", "a"`: "a", `"search"[:3]`: "sea",
	} {
		u.enter("query " + text).sees(fmt.Sprintf("\n%q\n", want))
	}
	u.enter("status := 1\nstatus |= max(2,\n4)\nhelp\nstatus * 111").sees("555")
	u.enter("status |\n64\nhelp").sees("69").enter("status -max(1,\n82)\nhelp").sees("-77")
}
