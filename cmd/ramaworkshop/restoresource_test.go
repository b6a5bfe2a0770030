//go:build unix

package main

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestRestoreWithSource(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, backups := newLearner(t), t.TempDir()
	l.startCluster(1)
	l.expect("is running", "deploy", "--action", "launch", "--source", sourceFile(t, "counter.go", counterSource))
	l.expect("", "pause-topology", "Counter", "late")
	l.appendWords("Counter")
	l.expect("", "backup", "Counter", "--to", backups)
	check := []string{"restore", "Counter", "--from", backups, "--check", "--source"}
	l.expect("fit its data", append(check, sourceFile(t, "counter.go", counterSource))...)
	renamed := sourceFile(t, "counter.go", strings.ReplaceAll(counterSource, `"late"`, `"later"`))
	l.expect("!the source removes topology late", append(check, renamed)...)
	l.expectCounts("Counter", "$$live", 1)
	l.expect("", "destroy", "Counter", "--yes")
	restore := func(want string, edit ...string) {
		t.Helper()
		source := sourceFile(t, "counter.go", strings.NewReplacer(edit...).Replace(counterSource))
		l.expect(want, "restore", "Counter", "--from", backups, "--source", source)
	}
	const live = `"$$live", MapSchema(String, Long)`
	restore("!$$live", live, `"$$live", MapSchema(String, String)`)
	restore("!$$live", "$$live", "$$renamed")
	restore("!restore the backup with code that lacks this change", "HashBy(ops.Identity)", "Random")
	restore("!the source removes topology late or one of its subscriptions", `mb.Source("*words"`, `mb.Source("*new"`,
		`s := topologies`, `setup.DeclareDepot("*new", Random); s := topologies`)
	restore("!the source defines module Other", `Module("Counter"`, `Module("Other"`)
	l.expect("!require --source", "restore", "Counter", "--from", backups, "--native")

	restore("is running", live,
		`"$$live", MapSchema(String, Migrated(Long, "tens", func(n int64) int64 { return 10 * n }))`)
	l.expectCounts("Counter", "$$live", 10)
	l.expect("", "resume-topology", "Counter", "late")
	l.appendWords("Counter")
	l.expectCounts("Counter", "$$live", 11)
	l.expectCounts("Counter", "$$late", 2)
}

// TestNewSourceOnMirror restores two modules that mirror each other, and adds a topology to each. The first cannot know
// where its new source starts.
func TestNewSourceOnMirror(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, backups, source := newLearner(t), t.TempDir(), sourceFile(t, "app.go", mirrorsSource)
	l.startCluster(1)
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--module", "Ping")
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--module", "Pong", "--set", "other=Ping")
	l.expect("is running", "deploy", "--action", "update", "--module", "Ping", "--set", "other=Pong")
	l.expect("", "backup", "Ping", "--to", backups)
	l.expect("", "backup", "Pong", "--to", backups)
	l.expect("", "cluster", "down")
	l.startCluster(1)
	restore := func(want, module string, more ...string) {
		t.Helper()
		l.expect(want, append([]string{"restore", module, "--from", backups, "--set", "extra=yes"}, more...)...)
	}
	restore("!topology extra has a new source on *words of module Pong, which is not running", "Ping", "--source", source)
	l.expect("is running", "restore", "Ping", "--from", backups)
	restore("!restore it with the backup's settings", "Pong")
	restore("is running", "Pong", "--source", source)
	l.appendWords("Ping")
	l.expectCounts("Pong", "$$other", 1)
}

// A setting can change the declarations as much as new code does.
func TestRestoreWithDamagingSetting(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, backups := newLearner(t), t.TempDir()
	source := sourceFile(t, "app.go", strings.Replace(mirrorsSource, "HashBy(ops.Identity)",
		`map[string]DepotPartitioner{"": HashBy(ops.Identity), "random": Random}[setup.Setting("words", "")]`, 1))
	l.startCluster(1)
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--module", "Tail", "--set", "stream=a")
	l.appendWords("Tail")
	l.expect("", "backup", "Tail", "--to", backups)
	l.expect("", "destroy", "Tail", "--yes")
	restore := []string{"restore", "Tail", "--from", backups, "--set"}
	l.expect("!the new settings remove topology a", append(restore, "stream=b")...)
	l.expect("!*words has a new partitioner", append(restore, "words=random")...)
	l.expect("!restore the backup with its own settings, and then update the module", append(restore, "words=random")...)
	l.expect("No modules are deployed", "modules")
	l.expect("is running", append(restore, "start=works")...)
	l.expectCounts("Tail", "$$own", 1)
}

// A topology without PStates can have a backlog too.
func TestRestoreWithSettingThatRemovesATopology(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, backups := newLearner(t), t.TempDir()
	source := sourceFile(t, "app.go", strings.Replace(mirrorsSource, `notes := `, `if setup.Setting("mail", "") == "" {
			topologies.Microbatch("mail").Source("*words", "%words", Invoke("%words").Out("*word"))
		}
		notes := `, 1))
	l.startCluster(1)
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--module", "Tail")
	l.expect("", "pause-topology", "Tail", "mail")
	l.appendWords("Tail")
	l.expect("", "backup", "Tail", "--to", backups)
	l.expect("!remove topology mail", "restore", "Tail", "--from", backups, "--set", "mail=off", "--check")
	l.expect("", "destroy", "Tail", "--yes")
	l.expect("!the new settings remove topology mail", "restore", "Tail", "--from", backups, "--set", "mail=off")
	l.expect("No modules are deployed", "modules")
}

// The check of a restore cannot sample a depot, but it knows that Random has placed the records.
func TestRestoreWithRebuildFromARandomDepot(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, backups := newLearner(t), t.TempDir()
	random := strings.Replace(counterSource, "HashBy(ops.Identity)", "Random", 1)
	l.startCluster(1)
	l.expect("is running", "deploy", "--action", "launch", "--source", sourceFile(t, "counter.go", random))
	l.appendWords("Counter")
	l.expect("", "backup", "Counter", "--to", backups)
	// The running module has no records, so a check that sampled it would find none misplaced.
	l.expect("", "destroy", "Counter", "--yes")
	l.expect("is running", "deploy", "--action", "launch", "--source", sourceFile(t, "counter.go", random))
	rebuilding := sourceFile(t, "counter.go", strings.Replace(counterSource, `s := topologies`, `
		rebuild := topologies.Stream("rebuild")
		rebuild.DeclarePState("$$seen", MapSchema(String, Long))
		rebuild.SourceWith(SourceOptions{Depot: "*words", StartFrom: Beginning}, "*word",
			LocalTransform("$$seen", Key("*word"), TermVal(1)))
		s := topologies`, 1))
	l.expect("!*words has a new partitioner", "restore", "Counter", "--from", backups, "--source", rebuilding, "--check")
	l.expect("", "destroy", "Counter", "--yes")
	l.expect("!*words has a new partitioner", "restore", "Counter", "--from", backups, "--source", rebuilding)
	l.expect("is running", "restore", "Counter", "--from", backups, "--source", sourceFile(t, "counter.go", counterSource))
}

// functionsSource has the parts that the check of a restore cannot compare or test.
const functionsSource = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

type Old struct{ N int64 }

type Count struct{ Total int64 }

var Counter = Module("Counter", func(setup *Setup, topologies *Topologies) {
	setup.Setting("url", "")
	same := func(word string) string { return word }
	setup.DeclareDepot("*words", HashBy(same))
	setup.DeclareDepot("*long", PartitionBy(func(word any, n int) int { return len(word.(string)) % n }),
		DepotMigration("same", same))
	s := topologies.Stream("live")
	s.DeclarePState("$$live", MapSchema(String, ClassOf(Old{})))
	for _, depot := range []string{"*words", "*long"} {
		s.Source(depot, "*word", LocalTransform("$$live", Key("*word"), TermVal(Old{1})))
	}
})
`

func TestRestoreWithHarmlessSetting(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, backups := newLearner(t), t.TempDir()
	migrated := strings.NewReplacer("TermVal(Old{1})", "TermVal(Count{1})",
		"ClassOf(Old{})", `Migrated(ClassOf(Count{}), "total", func(o Old) Count { return Count{o.N} })`,
	).Replace(functionsSource)
	l.startCluster(1)
	l.expect("is running", "deploy", "--action", "launch", "--source", sourceFile(t, "counter.go", functionsSource))
	l.appendWords("Counter")
	l.expect("is running", "deploy", "--action", "update", "--source", sourceFile(t, "counter.go", migrated))
	l.expect("", "backup", "Counter", "--to", backups)
	l.expect("", "destroy", "Counter", "--yes")
	l.expect("is running", "restore", "Counter", "--from", backups, "--set", "url=new")
}
